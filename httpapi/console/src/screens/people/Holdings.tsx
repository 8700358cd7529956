import { useState } from "preact/hooks";
import type { Agent, Holdings } from "../../../client/rondo";
import { act } from "../../data/acts";
import { api, may } from "../../data/api";
import { conversationsAt } from "../../data/conversationFilter";
import { agents, nameOf, teams } from "../../data/directory";
import { useLive } from "../../data/live";
import { Remove } from "../../parts/Remove";
import { Select, Setting } from "../../parts/settings";
import { at, atWith } from "../../shell/route";
import { fill, t } from "../../texts";

const pauseMs = 1000;

/** Keeps an agent's holdings up to date. They are undefined until loaded, and for an agent who never existed. */
export const useHoldings = (id: string) =>
  useLive(
    `holdings ${id}`,
    async (query) => (await api.call("GET /v1/agents/{id}/holdings", { path: { id }, query })).data,
    (event) => /^(agent|contact|conversation|inbox|rule|team)\./.test(event.type),
    pauseMs,
  ).value;

/** Converts a choice of `Successor` to request fields. */
function destinationOf(choice: string): { to_team?: string; to_agent?: string } {
  const id = choice.slice(choice.indexOf(":") + 1);
  if (!choice) return {};
  return choice.startsWith("team:") ? { to_team: id } : { to_agent: id };
}

interface SuccessorProps {
  leaver: string;
  value: string;
  choose: (choice: string) => void;
  /** The label of the empty choice. */
  none: string;
}

function Successor({ leaver, value, choose, none }: SuccessorProps) {
  const words = t.leads.holdings;
  const people = [...agents.value.values()].filter((one) => one.id !== leaver && one.kind !== "bot" && one.onboarded && !one.suspended);
  const options: Record<string, string> = Object.fromEntries([
    ["", none],
    ...[...teams.value.values()].map((team) => [`team:${team.id}`, fill(words.team, { name: team.name })]),
    ...people.map((one) => [`agent:${one.id}`, one.name]),
  ]);
  return (
    <Setting name={words.successor} hint={words.about}>
      <Select value={value} options={options} choose={choose} />
    </Setting>
  );
}

/** What an agent owns, with links to the lists, and the settings that refer to the agent. */
function Summary({
  holdings: { agent, contacts, accounts, conversations, leads, exact, references, redistributing },
}: {
  holdings: Holdings;
}) {
  const words = t.leads.holdings;
  const assigned = (kind: string) => conversationsAt({ assignee: agent, kind, status: "open,pending,snoozed" });
  const counts: [string, number, string][] = [
    [words.contacts, contacts, atWith("contacts", { owner: agent })],
    [t.accounts.title, accounts, atWith("contacts", { show: "accounts", owner: agent })],
    [words.conversations, conversations, assigned("conversation")],
    [words.leads, leads, assigned("lead")],
  ];
  return (
    <>
      <p class="row wrap">
        {counts.map(([name, n, to]) => (
          <a key={name} href={to}>
            {`${name}: ${n.toLocaleString(t.language)}${exact ? "" : "+"}`}
          </a>
        ))}
      </p>
      {references.length > 0 && (
        <ul aria-label={words.references}>
          {references.map(({ kind, id, blocks_deletion }) => (
            <li key={`${kind} ${id}`}>
              {words.kinds[kind]} <bdi>{id}</bdi> {blocks_deletion && <span class="late">({words.blocks})</span>}
            </li>
          ))}
        </ul>
      )}
      {redistributing && <p role="status">{words.running}</p>}
    </>
  );
}

/** An agent's holdings and the form that passes them on. It also serves deleted agents. */
export function Ownership({ holdings }: { holdings: Holdings }) {
  const [choice, setChoice] = useState("");
  const { agent: id, contacts, accounts, conversations, leads } = holdings;
  const words = t.leads.holdings;
  const done = fill(words.started, { agent: nameOf(id) });
  const redistribute = () => void act("POST /v1/agents/{id}/redistribute", { path: { id }, body: destinationOf(choice) }, { done });
  return (
    <section class="part" aria-label={words.title}>
      <h2>{words.title}</h2>
      {holdings.deleted && <p>{words.deleted}</p>}
      <Summary holdings={holdings} />
      {may("agents.write") && contacts + accounts + conversations + leads > 0 && (
        <>
          <Successor leaver={id} value={choice} choose={setChoice} none={words.choose} />
          <p>
            <button type="button" class="button" disabled={!choice} onClick={redistribute}>
              {words.redistribute}
            </button>
          </p>
        </>
      )}
    </section>
  );
}

/** The delete button. Its dialog lists what the agent owns and asks who takes over. */
export function DeleteAgent({ agent: { id, name }, holdings }: { agent: Agent; holdings: Holdings | undefined }) {
  const [choice, setChoice] = useState("");
  return (
    <Remove
      name={t.people.remove}
      question={fill(choice ? t.leads.holdings.removing : t.people.removing, { agent: name })}
      call="DELETE /v1/agents/{id}"
      given={{ path: { id }, query: destinationOf(choice), body: {} }}
      done={fill(t.setup.removed, { name })}
      subject={`agents/${id}`}
      then={(holdings?.contacts || holdings?.accounts) && !choice ? at("people", id) : at("people")}
    >
      {holdings && <Summary holdings={holdings} />}
      {!!(holdings?.contacts || holdings?.accounts) && (
        <Successor leaver={id} value={choice} choose={setChoice} none={t.leads.holdings.later} />
      )}
    </Remove>
  );
}
