import { useState } from "preact/hooks";
import type { Agent, Holdings } from "../../../client/rondo";
import { ConfirmAllButton } from "../../components/ConfirmAllButton";
import { DeleteButton } from "../../components/DeleteButton";
import { Select, SettingRow } from "../../components/formControls";
import { runAction } from "../../data/actions";
import { api, hasPermission } from "../../data/api";
import { conversationsUrl } from "../../data/conversationFilter";
import { agentName, agents, teams } from "../../data/directory";
import { useLive } from "../../data/live";
import { ruleTopics } from "../../data/topics";
import { routeUrl, routeUrlWithParams } from "../../shell/route";
import { interpolate, t } from "../../texts";

const throttleMs = 1000;

/** Keeps an agent's holdings up to date. They are undefined until loaded, and for an agent who never existed. */
export const useHoldings = (id: string) =>
  useLive(
    `holdings ${id}`,
    async (query) => (await api.call("GET /v1/agents/{id}/holdings", { path: { id }, query })).data,
    [`assignee:${id}`, "agent.*", "account.*", "contact.*", "inbox.*", "team.*", "token.*", "webhook.*", ...ruleTopics],
    throttleMs,
  ).value;

/** Converts a choice of `SuccessorSelect` to request fields. */
function toDestinationFields(choice: string): { to_team?: string; to_agent?: string } {
  const id = choice.slice(choice.indexOf(":") + 1);
  if (!choice) return {};
  return choice.startsWith("team:") ? { to_team: id } : { to_agent: id };
}

interface SuccessorSelectProps {
  leaver: string;
  value: string;
  onSelect: (choice: string) => void;
  /** The label of the empty choice. */
  none: string;
}

function SuccessorSelect({ leaver, value, onSelect, none }: SuccessorSelectProps) {
  const texts = t.leads.holdings;
  const people = [...agents.value.values()].filter(
    (agent) => agent.id !== leaver && agent.kind !== "bot" && agent.onboarded && !agent.suspended,
  );
  const options: Record<string, string> = Object.fromEntries([
    ["", none],
    ...[...teams.value.values()].map((team) => [`team:${team.id}`, interpolate(texts.team, { name: team.name })]),
    ...people.map((agent) => [`agent:${agent.id}`, agent.name]),
  ]);
  return (
    <SettingRow name={texts.successor} hint={texts.description}>
      <Select value={value} options={options} onSelect={onSelect} />
    </SettingRow>
  );
}

/** What an agent owns, with links to the lists, and the settings that refer to the agent. */
function HoldingsSummary({
  holdings: { agent, contacts, accounts, conversations, leads, exact, references, redistributing },
}: {
  holdings: Holdings;
}) {
  const texts = t.leads.holdings;
  const assigned = (kind: string) => conversationsUrl({ assignee: agent, kind, status: "open,pending,snoozed" });
  const counts: [string, number, string][] = [
    [texts.contacts, contacts, routeUrlWithParams("contacts", { owner: agent })],
    [t.accounts.title, accounts, routeUrlWithParams("contacts", { show: "accounts", owner: agent })],
    [texts.conversations, conversations, assigned("conversation")],
    [texts.leads, leads, assigned("lead")],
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
        <ul aria-label={texts.references}>
          {references.map(({ kind, id, blocks_deletion }) => (
            <li key={`${kind} ${id}`}>
              {texts.kinds[kind]} <bdi>{id}</bdi> {blocks_deletion && <span class="late">({texts.blocks})</span>}
            </li>
          ))}
        </ul>
      )}
      {redistributing && <p role="status">{texts.running}</p>}
    </>
  );
}

/** An agent's holdings and the form that passes them on. It also serves deleted agents. */
export function RedistributeHoldings({ holdings }: { holdings: Holdings }) {
  const [choice, setChoice] = useState("");
  const { agent: id, contacts, accounts, conversations, leads } = holdings;
  const texts = t.leads.holdings;
  const successMessage = interpolate(texts.started, { agent: agentName(id) });
  const redistribute = () =>
    void runAction("POST /v1/agents/{id}/redistribute", { path: { id }, body: toDestinationFields(choice) }, { successMessage });
  const restore = () =>
    void runAction(
      "PUT /v1/agents/{id}",
      { path: { id }, body: { name: agentName(id), restore: true } },
      { successMessage: texts.restored },
    );
  return (
    <section class="part" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      {holdings.deleted && <p>{texts.deleted}</p>}
      {holdings.deleted && hasPermission("agents.write") && <ConfirmAllButton name={texts.restore} run={restore} />}
      <HoldingsSummary holdings={holdings} />
      {hasPermission("agents.write") && contacts + accounts + conversations + leads > 0 && (
        <>
          <SuccessorSelect leaver={id} value={choice} onSelect={setChoice} none={texts.choose} />
          <fieldset disabled={!choice}>
            <ConfirmAllButton name={texts.redistribute} run={redistribute} />
          </fieldset>
        </>
      )}
    </section>
  );
}

/** The delete button. Its dialog lists what the agent owns and asks who takes over. */
export function DeleteAgent({ agent: { id, name }, holdings }: { agent: Agent; holdings: Holdings | undefined }) {
  const [choice, setChoice] = useState("");
  return (
    <DeleteButton
      name={t.agents.remove}
      question={interpolate(choice ? t.leads.holdings.confirmDelete : t.agents.confirmDelete, { agent: name })}
      operation="DELETE /v1/agents/{id}"
      args={{ path: { id }, query: toDestinationFields(choice), body: {} }}
      successMessage={interpolate(t.setup.removed, { name })}
      subject={`agents/${id}`}
      redirectTo={(holdings?.contacts || holdings?.accounts) && !choice ? routeUrl("people", id) : routeUrl("people")}
    >
      {holdings && <HoldingsSummary holdings={holdings} />}
      {!!(holdings?.contacts || holdings?.accounts) && (
        <SuccessorSelect leaver={id} value={choice} onSelect={setChoice} none={t.leads.holdings.later} />
      )}
    </DeleteButton>
  );
}
