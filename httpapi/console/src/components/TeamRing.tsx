import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Rotation } from "../../client/rondo";
import { inboxes } from "../data/directory";
import { t } from "../texts";
import { InlineLabel, Select } from "./formControls";
import type { RingRotation } from "./Ring";

interface Props {
  ring: Rotation;
  /** Leaves out the note about rules and owners, for a list of teams that shows it once. */
  isInList?: boolean;
  children: (ring: RingRotation) => ComponentChildren;
}

/** Returns a team's rotation as one of its inboxes sees it. */
function narrowToInbox(ring: Rotation, { inbox, next, no_access }: Rotation["next_by_inbox"][number]): RingRotation {
  const members = ring.members.map((member) =>
    no_access.includes(member.agent) ? { ...member, eligible: false, reason: "no_access" as const } : member,
  );
  return { ...ring, inbox, next, members };
}

/** Shows a team's rotation. If who is next depends on the inbox, the user selects the inbox. */
export function TeamRing({ ring, isInList, children }: Props) {
  const [selected, setSelected] = useState("");
  const { next_by_inbox: all, next_depends_on: dependsOn } = ring;
  const differs = dependsOn.includes("inbox");
  const shown = all.find(({ inbox }) => inbox === selected) ?? all.find(({ next }) => next.length > 0) ?? all[0];
  const names = Object.fromEntries(all.map(({ inbox }) => [inbox, inboxes.value.get(inbox)?.name ?? inbox]));
  const notes = [
    differs && t.overview.dependsOnInbox,
    !isInList && dependsOn.includes("customer") && t.overview.dependsOnCustomer,
    (shown?.reason === "outside_hours" || shown?.reason === "after_hours") && t.overview.inboxClosed,
  ].filter(Boolean);
  return (
    <>
      {shown && all.length > 1 && (differs || ring.per === "inbox") && (
        <InlineLabel name={t.overview.ringOf} class="own-ring">
          <Select value={shown.inbox} options={names} onSelect={setSelected} />
        </InlineLabel>
      )}
      {children(shown ? narrowToInbox(ring, shown) : ring)}
      {notes.length > 0 && <p class="small dim">{notes.join(" ")}</p>}
    </>
  );
}
