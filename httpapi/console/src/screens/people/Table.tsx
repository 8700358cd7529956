import { useState } from "preact/hooks";
import type { Agent } from "../../../client/rondo";
import { loadAt } from "../../data/conversationFilter";
import { rings, teamName, teams } from "../../data/directory";
import { isPartOf } from "../../data/fold";
import { supervises } from "../../data/roles";
import { AwaySwitch } from "../../parts/Away";
import { Face, Load } from "../../parts/Face";
import { Facet, optionsOf } from "../../parts/Facet";
import { SortHeader } from "../../parts/LongTable";
import { useWindow } from "../../parts/useWindow";
import { at, atWith, type Params, params } from "../../shell/route";
import { t } from "../../texts";
import { languageName, Presence } from "./agentLabels";

/** Above this number of agents, the table is virtualised. */
const many = 60;
const height = 44; // must match the row height in people.css

const statuses = ["available", "in_break", "away", "unavailable"];

/** Sort keys by column. The agents arrive sorted by name, which also breaks ties. */
const sortKeys: Record<string, (agent: Agent) => number> = {
  status: (agent) => statuses.indexOf(agent.presence.status),
  open: (agent) => agent.open,
};

/** Applies the filter and sort order in the URL. */
function matching(all: Agent[], { team, status, sort = "name" }: Params): Agent[] {
  const allows = (list: string | undefined, values: string[]) => !list || list.split(",").some((one) => values.includes(one));
  const found = all.filter((agent) => allows(team, agent.teams) && allows(status, [agent.presence.status]));
  const key = sortKeys[sort.replace("-", "")];
  const sign = sort.startsWith("-") ? -1 : 1;
  if (key) return found.sort((one, other) => sign * (key(one) - key(other)));
  return sign < 0 ? found.reverse() : found;
}

const set = (change: Params) => location.assign(atWith("people", { ...params.value, ...change }));

/** The table of agents with status, load and rotation positions. */
export function Table({ all }: { all: Agent[] }) {
  const [text, setText] = useState("");
  const found = matching(all, params.value).filter((agent) => isPartOf(agent.name, text));
  const sorting = { sort: params.value.sort ?? "name", set: (sort: string) => set({ sort }) };
  const { box, look, first, last } = useWindow<HTMLDivElement>(found.length, height);
  const long = all.length > many;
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
        <Facet name={t.lists.filter.team} value={params.value.team} set={(team) => set({ team })} options={() => optionsOf(teams.value)} />
        <Facet
          name={t.people.status}
          value={params.value.status}
          set={(status) => set({ status })}
          options={() => statuses.map((one) => [one, t.status[one] ?? one])}
        />
        {found.length < all.length && <span class="soft">{t.setup.people(found.length)}</span>}
      </fieldset>
      <div ref={box} class={long ? "many" : ""} onScroll={look} {...(long && { tabIndex: 0, role: "group", "aria-label": t.people.title })}>
        <table
          class="people"
          aria-rowcount={found.length + 1}
          {...(long && { style: { marginBlock: `${first * height}px ${(found.length - last) * height}px` } })}
        >
          <thead>
            <tr>
              <SortHeader name={t.setup.name} orders={["name", "-name"]} {...sorting} />
              <SortHeader name={t.people.status} orders={["status", "-status"]} {...sorting} />
              <SortHeader name={t.people.open} orders={["-open", "open"]} {...sorting} />
              <th class="roomy">{t.people.place}</th>
              <th class="roomy wide-only">{t.people.speaks}</th>
              {supervises() && <th class="number">{t.setup.away}</th>}
            </tr>
          </thead>
          <tbody>
            {rows.map((agent, k) => (
              <Row key={agent.id} agent={agent} at={(long ? first : 0) + k + 2} />
            ))}
          </tbody>
        </table>
      </div>
      {!found.length && <p class="soft">{t.setup.nobodyFound}</p>}
    </>
  );
}

function Row({ agent, at: place }: { agent: Agent; at: number }) {
  return (
    <tr aria-rowindex={place}>
      <td>
        <a class="row" href={at("people", agent.id)}>
          <Face agent={agent.id} next={agent.teams.some((team) => rings.value.get(team)?.next[0] === agent.id)} />
          <b>{agent.name}</b>
        </a>
      </td>
      <td>
        <Presence agent={agent} />
      </td>
      <td>
        <a class="row load-link" href={loadAt(agent.id)} title={t.people.has(agent.open)}>
          <Load agent={agent} />
        </a>
      </td>
      <td class="roomy soft">{placesOf(agent)}</td>
      <td class="roomy wide-only soft">{agent.languages.map(languageName).join(", ")}</td>
      {supervises() && (
        <td>
          <AwaySwitch agent={agent} />
        </td>
      )}
    </tr>
  );
}

/** Shows the agent's position or skip reason in each of their teams. */
function placesOf(agent: Agent): string {
  const places = agent.teams.map((team) => {
    const ring = rings.value.get(team);
    const place = [...new Set(ring?.next)].indexOf(agent.id);
    const reason = ring?.members.find((member) => member.agent === agent.id)?.reason ?? "";
    const words = place === 0 ? t.teams.isNext : place > 0 ? String(place + 1) : (t.reason[reason] ?? reason);
    return words ? `${teamName(team)}: ${words}` : teamName(team);
  });
  return places.join("; ");
}
