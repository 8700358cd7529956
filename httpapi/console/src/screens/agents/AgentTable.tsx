import { useState } from "preact/hooks";
import type { Agent, AgentSignOn } from "../../../client/rondo";
import { AgentLoad, Avatar } from "../../components/Avatar";
import { AwaySwitch } from "../../components/AwaySetting";
import { FilterMenu, toSortedOptions } from "../../components/FilterMenu";
import { Icon } from "../../components/Icon";
import { useVirtualWindow } from "../../components/useVirtualWindow";
import { SortHeader } from "../../components/VirtualTable";
import { api, hasPermission, isUpgradedTo } from "../../data/api";
import { agentLoadUrl } from "../../data/conversationFilter";
import { rings, teamName, teams } from "../../data/directory";
import { anyTeam } from "../../data/overview";
import { usePolled } from "../../data/poll";
import { canSupervise } from "../../data/roles";
import { matchesSearch } from "../../data/search";
import { openRoute, type RouteParams, routeParams, routeUrl, routeUrlWithParams } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";
import { languageName, PresenceLabel, SignInLabel } from "./agentLabels";

/** Above this number of agents, the table is virtualised. */
const virtualizeThreshold = 60;
const rowHeight = 44; // must match the row height in agents.css

const statuses = ["available", "in_break", "away", "unavailable", "suspended"];

const statusOf = (agent: Agent) => (agent.suspended ? "suspended" : agent.presence.status);
const teamsOf = (agent: Agent) => (agent.teams.length ? [anyTeam, ...agent.teams] : []);

/** Sort keys by column. The agents arrive sorted by name, which also breaks ties. */
const sortKeys: Record<string, (agent: Agent) => number> = {
  status: (agent) => statuses.indexOf(statusOf(agent)),
  open: (agent) => agent.open,
};

/** Applies the filter and sort order in the URL. */
function filterAndSortAgents(all: Agent[], { team, status, sort = "name" }: RouteParams): Agent[] {
  const allows = (list: string | undefined, values: string[]) => !list || list.split(",").some((item) => values.includes(item));
  const found = all.filter((agent) => allows(team, teamsOf(agent)) && allows(status, [statusOf(agent)]));
  const key = sortKeys[sort.replace("-", "")];
  const sign = sort.startsWith("-") ? -1 : 1;
  if (key) return found.sort((a, b) => sign * (key(a) - key(b)));
  return sign < 0 ? found.reverse() : found;
}

const updateParams = (change: RouteParams) => openRoute(routeUrlWithParams("people", { ...routeParams.value, ...change }));

/** A rejected sign-in has no event. */
const signOnsPollMs = 60_000;

/** Returns the last single sign-on by agent, or nothing if the user may not see it. */
async function readSignOns(): Promise<Map<string, AgentSignOn> | undefined> {
  if (!hasPermission("access.read") || !isUpgradedTo(16)) return undefined;
  const { items } = await api.all("GET /v1/sign-ons", {});
  return items.length ? new Map(items.map((item) => [item.agent, item])) : undefined;
}

/** The table of agents with status, load and rotation positions. */
export function AgentTable({ all }: { all: Agent[] }) {
  const [text, setText] = useState("");
  const signOns = usePolled(readSignOns, signOnsPollMs).value;
  const found = filterAndSortAgents(all, routeParams.value).filter((agent) => matchesSearch(agent.name, text));
  const sorting = { sort: routeParams.value.sort ?? "name", onChange: (sort: string) => updateParams({ sort }) };
  const { box, look, first, last } = useVirtualWindow<HTMLDivElement>(found.length, rowHeight);
  const long = all.length > virtualizeThreshold;
  const rows = long ? found.slice(first, last) : found;
  return (
    <>
      <fieldset class="list-filters" aria-label={t.lists.filters}>
        <input
          aria-label={t.setup.findPeople}
          placeholder={t.setup.findPeople}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <FilterMenu
          name={t.lists.filter.team}
          value={routeParams.value.team}
          onChange={(team) => updateParams({ team })}
          options={() => [[anyTeam, t.agents.anyTeam], ...toSortedOptions(teams.value)]}
        />
        <FilterMenu
          name={t.agents.status}
          value={routeParams.value.status}
          onChange={(status) => updateParams({ status })}
          options={() => statuses.map((status) => [status, t.status[status] ?? t.agents.fields.suspended])}
        />
        {found.length < all.length && <span class="soft">{t.setup.people(found.length)}</span>}
      </fieldset>
      <div ref={box} class={long ? "many" : ""} onScroll={look} {...(long && { tabIndex: 0, role: "group", "aria-label": t.agents.title })}>
        <table
          class="people"
          aria-rowcount={found.length + 1}
          {...(long && { style: { marginBlock: `${first * rowHeight}px ${(found.length - last) * rowHeight}px` } })}
        >
          <thead>
            <tr>
              <SortHeader name={t.setup.name} orders={["name", "-name"]} {...sorting} />
              <SortHeader name={t.agents.status} orders={["status", "-status"]} {...sorting} />
              <SortHeader name={t.agents.open} orders={["-open", "open"]} {...sorting} />
              <th class="roomy">{t.agents.position}</th>
              <th class="roomy wide-only">{t.agents.languages}</th>
              {signOns && <th class="roomy">{t.agents.lastSignOn}</th>}
              {canSupervise() && <th class="number">{t.setup.away}</th>}
            </tr>
          </thead>
          <tbody>
            {rows.map((agent, index) => (
              <AgentRow key={agent.id} agent={agent} at={(long ? first : 0) + index + 2} signOns={signOns} />
            ))}
          </tbody>
        </table>
      </div>
      {!found.length && <p class="soft">{t.setup.nobodyFound}</p>}
    </>
  );
}

function AgentRow({ agent, at: position, signOns }: { agent: Agent; at: number; signOns: Map<string, AgentSignOn> | undefined }) {
  return (
    <tr aria-rowindex={position}>
      <td>
        <a class="row" href={routeUrl("people", agent.id)}>
          <Avatar agent={agent.id} next={agent.teams.some((team) => rings.value.get(team)?.next[0] === agent.id)} />
          <b dir="auto">{agent.name}</b>
        </a>
      </td>
      <td>
        <span class="row">
          <PresenceLabel agent={agent} />
          <span class="roomy">
            <SignInLabel agent={agent} />
          </span>
        </span>
      </td>
      <td>
        <a class="row load-link" href={agentLoadUrl(agent.id)} title={t.agents.has(agent.open)}>
          <AgentLoad agent={agent} />
        </a>
      </td>
      <td class="roomy soft">{rotationPositions(agent)}</td>
      <td class="roomy wide-only soft">{agent.languages.map(languageName).join(", ")}</td>
      {signOns && <SignOnCell signOn={signOns.get(agent.id)} />}
      {canSupervise() && (
        <td>
          <span class="row away-cell" hidden={agent.suspended}>
            <a
              class="button plain roomy"
              href={`${routeUrl("people", agent.id)}?timeOff=new`}
              aria-label={interpolate(t.timeOff.titleFor, { agent: agent.name })}
            >
              <Icon name="week" />
              {t.timeOff.title}
            </a>
            <AwaySwitch agent={agent} />
          </span>
        </td>
      )}
    </tr>
  );
}

function SignOnCell({ signOn }: { signOn: AgentSignOn | undefined }) {
  const reason = signOn?.rejection ? t.problems.rejections[signOn.rejection] : undefined;
  return (
    <td class="roomy soft" title={reason}>
      {reason && <span class={signOn?.rejection_open ? "late" : ""}>{t.agents.signOnRejected} </span>}
      {signOn?.last_sign_on_at && formatClockTime(signOn.last_sign_on_at)}
    </td>
  );
}

/** Shows the agent's position or skip reason in each of their teams. */
function rotationPositions(agent: Agent): string {
  const places = agent.teams.map((team) => {
    const ring = rings.value.get(team);
    const position = [...new Set(ring?.next)].indexOf(agent.id);
    const reason = ring?.members.find((member) => member.agent === agent.id)?.reason ?? "";
    const words = position === 0 ? t.teams.isNext : position > 0 ? String(position + 1) : (t.reason[reason] ?? reason);
    return words ? `${teamName(team)}: ${words}` : teamName(team);
  });
  return places.join("; ");
}
