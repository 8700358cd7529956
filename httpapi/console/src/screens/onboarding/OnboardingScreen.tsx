import { useEffect, useRef, useState } from "preact/hooks";
import type { Agent, Rotation } from "../../../client/rondo";
import { Select } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { Interpolate } from "../../components/Interpolate";
import { compareNames } from "../../components/ParticipantPicker";
import { Ring } from "../../components/Ring";
import { currentUser, isUpgradedTo } from "../../data/api";
import { agentName, agents, rings, teams } from "../../data/directory";
import { formatError } from "../../data/draft";
import { storedDraft, useTextDraft } from "../../data/textDraft";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { awaitsSignIn } from "../agents/agentLabels";
import { Invitations } from "../agents/Invitations";
import { channelName } from "../inboxes/channelName";
import { FirstTeam, type NewAgent } from "./firstTeam";
import { addPeople, parsePeople } from "./parsePeople";
import { usePhoneCountry } from "./phoneCountry";
import { findTrial, type OnboardingDraft, storeTrial } from "./trial";

/** Leaves out bots, and the admin account from `rondo init`, whose name is its id. */
const takesTurns = (agent: Pick<Agent, "id" | "name" | "kind" | "role">) =>
  agent.kind !== "bot" && !(agent.role === "admin" && agent.name === agent.id);

/** Returns the existing agents and the names in the draft. An agent may have been created or deleted since the draft was stored. */
function restoreDraft(draft: OnboardingDraft | undefined): OnboardingDraft {
  const existing = [...agents.value.values()].filter(takesTurns).map(({ id, name }) => ({ id, name }));
  const unsaved = draft?.people.filter(({ id, name }) => !id && !existing.some((agent) => agent.name === name)) ?? [];
  return { kind: "sms", strategy: "round_robin", ...draft, people: [...existing, ...unsaved] };
}

const useNamesDraft = () => useTextDraft("onboarding name");

/** The first-run screen: add agents, send a test message, and invite the agents. */
export function OnboardingScreen() {
  const [trial] = useState(findTrial);
  const [first] = useState(() => new FirstTeam(trial?.progress));
  const [draft, storeDraft] = storedDraft<OnboardingDraft>("onboarding");
  const [form, setForm] = useState(() => trial?.form ?? restoreDraft(draft.peek()));
  const { people, kind, strategy } = form;
  const [typedNames, setTypedNames] = useNamesDraft();
  const everyone = addPeople(people, parsePeople(typedNames));
  const isForm = kind === "form";
  const kinds: Record<string, string> = { ...(isUpgradedTo(12) && { form: channelName("form") }), ...t.inboxes.kinds };
  const [message, setMessage] = useState(trial?.result);
  const change = (part: Partial<OnboardingDraft>) => {
    setForm({ ...form, ...part });
    if (!first.team) storeDraft({ ...form, ...part });
    else if (message) storeTrial({ progress: first.progress, form: { ...form, ...part }, result: message });
  };
  const [error, setError] = useState("");
  const [busy, setBusy] = useState(false);
  const phoneCountry = usePhoneCountry(first.team !== "");

  if (teams.value.size && !first.team && !busy) return <ExistingSetupNotice />;
  const ring = rings.value.get(first.team) ?? buildPreviewRing([...people].sort((a, b) => compareNames(a.name, b.name)));
  const attempt = async (work: () => Promise<void>) => {
    if (busy) return;
    setBusy(true);
    setError("");
    await work().catch((error) => setError(formatError(error)));
    setBusy(false);
  };
  const write = () =>
    everyone.length > 0 &&
    attempt(async () => {
      change({ people: everyone });
      setTypedNames("");
      await phoneCountry.store();
      await first.create({ people: everyone, team: t.onboarding.team, inbox: channelName(kind), kind, strategy });
      storeDraft(undefined);
      const count = (message?.count ?? 0) + 1;
      const customer = interpolate(t.onboarding.customer, { n: String(count) });
      const agent = await (isForm ? first.submitTestLead(customer) : first.sendTestMessage(customer));
      setMessage({ agent, count });
      storeTrial({ progress: first.progress, form: { ...form, people: everyone }, result: { agent, count } });
    });
  const tidy = () =>
    attempt(async () => {
      await first.closeTestConversations();
      storeTrial(undefined);
      location.hash = routeUrl("now", first.team);
    });
  return (
    <div class="begin">
      <Ring ring={ring} offers={[]} />
      <section>
        <h1>{t.onboarding.who}</h1>
        <p class="soft">{t.onboarding.how}</p>
        <AgentNamesField people={people} fixed={first.team !== ""} onChange={(people) => change({ people })} />
        {!first.team && (
          <p class="soft sentence">
            <Interpolate
              text={t.onboarding.share}
              values={{
                kind: <Select name={t.inboxes.fields.kind} value={kind} options={kinds} onSelect={(kind) => change({ kind })} />,
                strategy: (
                  <Select
                    name={t.teams.fields.strategy}
                    value={strategy}
                    options={{ round_robin: t.teams.options.strategy.round_robin, least_open: t.teams.options.strategy.least_open }}
                    onSelect={(strategy) => change({ strategy })}
                  />
                ),
              }}
            />
          </p>
        )}
        {phoneCountry.field}
        <button type="button" class="button main" aria-disabled={busy || !everyone.length} onClick={write}>
          {isForm ? t.onboarding.sendLead : message ? t.onboarding.another : t.onboarding.sendTest}
        </button>
        <p role="status" class="got">
          {message &&
            (message.agent ? (
              <Interpolate
                text={t.onboarding.has}
                values={{
                  agent: <b>{agentName(message.agent)}</b>,
                  customer: interpolate(t.onboarding.customer, { n: String(message.count) }),
                }}
              />
            ) : (
              t.onboarding.waits
            ))}
        </p>
        <p role="alert" class="wrong">
          {error}
        </p>
        {message && <InvitationStep people={people} />}
        {message && (
          <p class="row wrap">
            <button type="button" class="button" aria-disabled={busy} onClick={tidy}>
              {t.onboarding.closeTests}
            </button>
            <a class="link" href={routeUrl("teams", first.team)}>
              {t.onboarding.settings}
            </a>
            <a class="link" href={isForm ? `${routeUrl("connect", "form")}?inbox=${first.inbox}` : routeUrl("connect")}>
              {isForm ? t.onboarding.connectForm : t.onboarding.connect}
            </a>
          </p>
        )}
      </section>
    </div>
  );
}

function InvitationStep({ people }: { people: NewAgent[] }) {
  if (!currentUser.value?.controlled) return <p class="soft">{t.invitations.trial}</p>;
  const pending = people.flatMap(({ id }) => agents.value.get(id ?? "") ?? []).filter(awaitsSignIn);
  if (!pending.length) return null;
  return (
    <>
      <h2>{t.invitations.title}</h2>
      <Invitations agents={pending} />
    </>
  );
}

/** Returns an agent's id once the directory has loaded their name. */
const loadedAgentId = ({ id, name }: NewAgent) => (id && agents.value.has(id) ? id : name);

/** Builds a preview rotation of agents that have not been saved yet. */
const buildPreviewRing = (people: NewAgent[]): Rotation => ({
  team: t.onboarding.team,
  strategy: "round_robin",
  order: "name",
  per: "team",
  order_stale: false,
  cursors: [],
  credits: [],
  next_by_inbox: [],
  next_depends_on: [],
  next: people.map(loadedAgentId),
  members: people.map((newAgent, position) => ({
    agent: loadedAgentId(newAgent),
    eligible: true,
    reason: null,
    position,
    draining: false,
    allowance: null,
    next_allowance_at: null,
    open: 0,
    capacity: null,
    rate: null,
    total: null,
    skips: 0,
    credited: 0,
  })),
  waiting: { count: 0, oldest_since: null, alerted: false },
});

interface AgentNamesFieldProps {
  people: NewAgent[];
  /** Once the team exists, agents can be added here but not removed. */
  fixed: boolean;
  onChange: (people: NewAgent[]) => void;
}

function AgentNamesField({ people, fixed, onChange }: AgentNamesFieldProps) {
  const [text, setText] = useNamesDraft();
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const frame = requestAnimationFrame(() => input.current?.focus()); // after Frame has focused the screen
    return () => cancelAnimationFrame(frame);
  }, []);
  const add = (event: Event) => {
    event.preventDefault();
    onChange(addPeople(people, parsePeople(text)));
    setText("");
    input.current?.focus();
  };
  return (
    <>
      <form class="names" onSubmit={add}>
        <input
          ref={input}
          type="text"
          class="grow"
          aria-label={t.setup.name}
          placeholder={t.onboarding.example}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <button type="submit" class="button">
          {t.onboarding.add}
        </button>
      </form>
      <ul class="chosen">
        {people.map((newAgent) => (
          <li key={`${newAgent.name} ${newAgent.email}`} class="tag">
            <bdi>{newAgent.name}</bdi>
            {newAgent.email && <bdi class="soft">{`<${newAgent.email}>`}</bdi>}
            {!(fixed && newAgent.id) && (
              <button
                type="button"
                class="button plain"
                aria-label={interpolate(t.setup.removeAgent, { agent: newAgent.name })}
                onClick={() => {
                  onChange(people.filter((other) => other !== newAgent));
                  input.current?.focus();
                }}
              >
                <Icon name="close" />
              </button>
            )}
          </li>
        ))}
      </ul>
    </>
  );
}

function ExistingSetupNotice() {
  return (
    <div class="empty">
      <h1>{t.onboarding.already}</h1>
      <p>
        <a class="link" href={routeUrl("now")}>
          {interpolate(t.frame.goTo, { screen: t.overview.title })}
        </a>
      </p>
      <p>
        <a class="link" href={routeUrl("teams")}>
          {t.teams.title}
        </a>
      </p>
    </div>
  );
}
