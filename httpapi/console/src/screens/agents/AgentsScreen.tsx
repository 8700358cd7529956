import { useState } from "preact/hooks";
import type { Agent } from "../../../client/rondo";
import { CreateButton } from "../../components/CreateButton";
import { lazyScreen } from "../../components/lazyScreen";
import { NotFound } from "../../components/NotFound";
import { compareNames } from "../../components/ParticipantPicker";
import { api } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { agentName, agents } from "../../data/directory";
import { groups } from "../../data/groups";
import { availableAgentsUrl, useOverview } from "../../data/overview";
import { canAdminister } from "../../data/roles";
import { routeParams, routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { AgentTable } from "./AgentTable";
import { awaitsSignIn } from "./agentLabels";
import { RedistributeHoldings, useHoldings } from "./Holdings";
import { Invitations } from "./Invitations";
import { NewAgentForm } from "./NewAgentForm";

const GroupSettings = lazyScreen(
  () => t.agents.title,
  async () => (await import("../adminScreens")).GroupSettings,
);

const AgentSettings = lazyScreen(
  () => t.agents.title,
  async () => (await import("./AgentSettings")).AgentSettings,
);

/** The page of an agent who does not exist, with whatever a deleted agent still owns. */
function DeletedAgentPage({ id }: { id: string }) {
  const holdings = useHoldings(id);
  return (
    <>
      <NotFound backLink={["people", t.agents.title]} text={t.agents.notFound} />
      {holdings?.deleted && <RedistributeHoldings holdings={holdings} />}
    </>
  );
}

/** The list of agents and groups, an agent at #/people/id/tab, or a group at #/people/groups/id. */
export function AgentsScreen({ rest: [id, second] }: { rest: string[] }) {
  const group = id === "groups" ? second : undefined;
  const found = group !== undefined ? groups.value.get(group) : undefined;
  if (found) return <GroupSettings key={found.id} group={found} />;
  const agent = id ? agents.value.get(id) : undefined;
  if (agent) return <AgentSettings key={agent.id} agent={agent} />;
  if (id && group === undefined) return <DeletedAgentPage key={id} id={id} />;
  if (id) return <NotFound key={group ?? id} backLink={["people", t.agents.title]} text={t.agents.notFound} />;
  const all = [...agents.value.values()].sort((a, b) => compareNames(a.name, b.name));
  return (
    <>
      <header class="head">
        <h1>{t.agents.title}</h1>
        <Availability />
        {canAdminister() && (
          <div class="row wrap end">
            <a class="button" href={routeUrl("import", "agents")}>
              {t.imports.open.agents}
            </a>
            <NewAgentForm />
          </div>
        )}
      </header>
      {canAdminister() && <NotSignedIn pending={all.filter(awaitsSignIn)} />}
      {all.length > 0 ? <AgentTable all={all} /> : <p class="soft">{t.agents.none}</p>}
      <GroupList />
    </>
  );
}

/** A problem's link opens the list, for its team. */
function NotSignedIn({ pending }: { pending: Agent[] }) {
  const { invite, team } = routeParams.value;
  const [isOpen, setOpen] = useState(Boolean(invite));
  const ofTeam = pending.filter((agent) => agent.teams.some((id) => id === team));
  const shown = ofTeam.length ? ofTeam : pending;
  if (!shown.length) return null;
  return (
    <details class="not-signed-in" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{t.invitations.pending(shown.length)}</summary>
      {isOpen && <Invitations agents={shown} />}
    </details>
  );
}

/** The figure comes from the overview, so that both screens agree. */
function Availability() {
  const figures = useOverview().value?.all;
  if (!figures?.members) return null;
  return (
    <a class="link soft" href={availableAgentsUrl(figures)}>
      {t.agents.available(figures.available, figures.members)}
    </a>
  );
}

function GroupList() {
  const all = [...groups.value.values()].sort((a, b) => compareNames(a.name, b.name));
  const create = async (name: string) => {
    const response = await createWithUniqueId(name, (id) =>
      api.call("PUT /v1/groups/{id}", { path: { id }, body: { name } }, { create: true }),
    );
    location.hash = routeUrl("people", "groups", response.data.id);
  };
  return (
    <section class="part">
      <h2>{t.agents.groups}</h2>
      <p class="soft">{t.agents.aboutGroups}</p>
      <ul class="rows">
        {all.map((group) => (
          <li key={group.id}>
            <a href={routeUrl("people", "groups", group.id)}>
              <b>{group.name}</b>
            </a>
            <span class="soft grow">{t.list(group.members.map((listedAgent) => agentName(listedAgent.agent)))}</span>
          </li>
        ))}
      </ul>
      {canAdminister() && <CreateButton name={t.agents.createGroup} field={t.agents.groupName} create={create} />}
    </section>
  );
}
