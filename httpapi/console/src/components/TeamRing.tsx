import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Rotation } from "../../client/rondo";
import { api } from "../data/api";
import { affectsRotation, inboxes } from "../data/directory";
import { useLive } from "../data/live";
import { t } from "../texts";
import { InlineLabel, Select } from "./formControls";
import type { RingRotation } from "./Ring";

interface Props {
  ring: Rotation;
  children: (ring: RingRotation) => ComponentChildren;
}

/** Shows a team's rotation. If the team has one rotation per inbox, the user selects the inbox. */
export function TeamRing({ ring, children }: Props) {
  const [selected, setSelected] = useState("");
  const all = ring.per === "inbox" ? [...inboxes.value.values()].filter((inbox) => inbox.assignment.team === ring.team) : [];
  const inbox = (all.find(({ id }) => id === selected) ?? all[0])?.id;
  const inboxRing = useLive(
    `${ring.team} ${inbox}`,
    async (freshness) =>
      inbox && (await api.call("GET /v1/teams/{id}/rotation", { path: { id: ring.team }, query: { ...freshness, inbox } })).data,
    affectsRotation,
  );
  return (
    <>
      {inbox && all.length > 1 && (
        <InlineLabel name={t.overview.ringOf} class="own-ring">
          <Select value={inbox} options={Object.fromEntries(all.map(({ id, name }) => [id, name]))} onSelect={setSelected} />
        </InlineLabel>
      )}
      {children(inbox && inboxRing.value ? { ...inboxRing.value, inbox } : ring)}
    </>
  );
}
