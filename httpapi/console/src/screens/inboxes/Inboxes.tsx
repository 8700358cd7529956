import { useState } from "preact/hooks";
import type { Inbox } from "../../../client/rondo";
import { api } from "../../data/api";
import { inboxes, nameOf, teamName, teams } from "../../data/directory";
import { make } from "../../data/make";
import { administers } from "../../data/roles";
import { useCountLinks } from "../../parts/CountLinks";
import { Create } from "../../parts/Create";
import { Missing } from "../../parts/Missing";
import { byName } from "../../parts/People";
import { at } from "../../shell/route";
import { fill, t } from "../../texts";
import { kindName } from "./channelName";
import { InboxSettings } from "./InboxSettings";
import { RulesFirst, useAssigningRules } from "./RulesFirst";
import "./inboxes.css";

/** The list of inboxes, or the settings of one. */
export function Inboxes({ rest: [id] }: { rest: string[] }) {
  const inbox = id ? inboxes.value.get(id) : undefined;
  if (inbox) return <InboxSettings key={inbox.id} inbox={inbox} />;
  if (id) return <Missing key={id} up={["inboxes", t.inboxes.title]} text={t.inboxes.gone} />;
  return <List />;
}

function List() {
  const rules = useAssigningRules();
  const countLinks = useCountLinks("inbox");
  const all = [...inboxes.value.values()].sort((one, other) => byName(one.name, other.name));
  return (
    <>
      <header class="head">
        <h1>{t.inboxes.title}</h1>
        <p class="soft">{t.inboxes.about}</p>
      </header>
      <ul class="rows">
        {all.map((inbox) => (
          <li key={inbox.id}>
            <a class="grow" href={at("inboxes", inbox.id)}>
              <b>{inbox.name}</b> <Channel inbox={inbox} />
            </a>
            <span class="soft number takes">
              {whoTakes(inbox)}
              <RulesFirst inbox={inbox} rules={rules} />
            </span>
            {countLinks(inbox.id)}
          </li>
        ))}
      </ul>
      {!all.length && <p class="soft">{t.inboxes.none}</p>}
      {administers() && <NewInbox />}
    </>
  );
}

export function Channel({ inbox }: { inbox: Inbox }) {
  const { kind, address } = inbox.channel;
  return <bdi class="small dim">{[kindName(kind), address].filter(Boolean).join(" ")}</bdi>;
}

function whoTakes({ assignment: { mode, team, agent } }: Inbox): string {
  if (mode === "rotation") return fill(t.inboxes.takes.rotation, { team: teamName(team) });
  return mode === "manual" ? t.inboxes.takes.manual : fill(t.inboxes.takes.default_assignee, { agent: nameOf(agent) });
}

/** If there is exactly one team, a new inbox is assigned to it. */
function NewInbox() {
  const [kind, setKind] = useState("sms");
  const create = async (name: string) => {
    const [team, ...more] = [...teams.value.keys()];
    const body = { name, channel: { kind }, ...(team && !more.length && { assignment: { mode: "rotation" as const, team } }) };
    const answer = await make(name, (id) => api.call("PUT /v1/inboxes/{id}", { path: { id }, body }, { create: true }));
    location.hash = at("inboxes", answer.data.id);
  };
  return (
    <Create name={t.inboxes.create} field={t.inboxes.name} create={create}>
      <label>
        {t.inboxes.fields.kind}
        <select value={kind} onChange={(event) => setKind(event.currentTarget.value)}>
          {Object.entries(t.inboxes.kinds).map(([one, name]) => (
            <option key={one} value={one}>
              {name}
            </option>
          ))}
        </select>
      </label>
    </Create>
  );
}
