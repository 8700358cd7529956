import { api } from "../../data/api";
import { agents, nameOf } from "../../data/directory";
import { groups } from "../../data/groups";
import { make } from "../../data/make";
import { administers } from "../../data/roles";
import { Create } from "../../parts/Create";
import { Missing } from "../../parts/Missing";
import { byName } from "../../parts/People";
import { at, atWith } from "../../shell/route";
import { t } from "../../texts";
import { GroupSettings } from "./GroupSettings";
import { Ownership, useHoldings } from "./Holdings";
import { Person } from "./Person";
import "./people.css";
import { Table } from "./Table";

/** The page of an agent who does not exist, with whatever a deleted agent still owns. */
function Departed({ id }: { id: string }) {
  const holdings = useHoldings(id);
  return (
    <>
      <Missing up={["people", t.people.title]} text={t.people.gone} />
      {holdings?.deleted && <Ownership holdings={holdings} />}
    </>
  );
}

/** The list of agents and groups, or the settings of one. */
export function People({ rest: [id, group] }: { rest: string[] }) {
  const found = group !== undefined ? groups.value.get(group) : undefined;
  if (found) return <GroupSettings key={found.id} group={found} />;
  const agent = id && group === undefined ? agents.value.get(id) : undefined;
  if (agent) return <Person key={agent.id} agent={agent} />;
  if (id && group === undefined) return <Departed key={id} id={id} />;
  if (id) return <Missing key={group ?? id} up={["people", t.people.title]} text={t.people.gone} />;
  const all = [...agents.value.values()].sort((one, other) => byName(one.name, other.name));
  const free = all.filter((one) => one.presence.status === "available").length;
  return (
    <>
      <header class="head">
        <h1>{t.people.title}</h1>
        {all.length > 0 && (
          <a class="link soft" href={atWith("people", { status: "available" })}>
            {t.people.available(free, all.length)}
          </a>
        )}
      </header>
      {all.length > 0 ? <Table all={all} /> : <p class="soft">{t.people.none}</p>}
      {administers() && <Create name={t.people.create} field={t.people.name} create={createAgent} />}
      <Groups />
    </>
  );
}

async function createAgent(name: string): Promise<void> {
  const answer = await make(name, (id) => api.call("PUT /v1/agents/{id}", { path: { id }, body: { name } }, { create: true }));
  location.hash = at("people", answer.data.id);
}

function Groups() {
  const all = [...groups.value.values()].sort((one, other) => byName(one.name, other.name));
  const create = async (name: string) => {
    const answer = await make(name, (id) => api.call("PUT /v1/groups/{id}", { path: { id }, body: { name } }, { create: true }));
    location.hash = at("people", "groups", answer.data.id);
  };
  return (
    <section class="part">
      <h2>{t.people.groups}</h2>
      <p class="soft">{t.people.aboutGroups}</p>
      <ul class="rows">
        {all.map((group) => (
          <li key={group.id}>
            <a href={at("people", "groups", group.id)}>
              <b>{group.name}</b>
            </a>
            <span class="soft grow">{t.list(group.members.map((one) => nameOf(one.agent)))}</span>
          </li>
        ))}
      </ul>
      {administers() && <Create name={t.people.createGroup} field={t.people.groupName} create={create} />}
    </section>
  );
}
