import { useState } from "preact/hooks";
import { type Agent, Refusal } from "../../../client/rondo";
import { CopyableText } from "../../components/CopyableText";
import { runAction } from "../../data/actions";
import { api, liveNode } from "../../data/api";
import { selectableAgents } from "../../data/directory";
import { formatError } from "../../data/draft";
import { usePolled } from "../../data/poll";
import { routeUrl, routeUrlWithParams } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { awaitsSignIn, SignInLabel } from "./agentLabels";

interface Outcome {
  text: string;
  /** Set if the admin must pass the link on. */
  link?: string;
  hasFailed?: boolean;
}

async function inviteAgent(agent: Agent, typedEmail: string | undefined): Promise<Outcome> {
  const path = { id: agent.id };
  const email = typedEmail?.trim() ?? agent.email;
  try {
    if (email && email !== agent.email) await api.call("PATCH /v1/agents/{id}", { path, body: { email } });
    const query = { unless: "can_sign_in", ...(email && { send: "email" as const }) } as const;
    const { data } = await api.call("POST /v1/agents/{id}/invite", { path, query, body: {} });
    if (data.emailed_to) return { text: interpolate(t.invitations.emailed, { address: data.emailed_to }) };
    if (!data.path) return { text: t.invitations.linkLost, hasFailed: true };
    const link = data.url ?? liveNode.value + data.path;
    if (!data.email_error) return { text: t.invitations.passOn, link };
    return { text: `${interpolate(t.agents.linkNotEmailed, { reason: data.email_error })} ${t.invitations.passOn}`, link, hasFailed: true };
  } catch (error) {
    if (error instanceof Refusal && error.problem.code === "needs_no_invitation") return { text: t.invitations.notNeeded };
    return { text: formatError(error), hasFailed: true };
  }
}

/** Invites agents who have not signed in, and shows for each whether the email was sent. */
export function Invitations({ agents }: { agents: Agent[] }) {
  const [emails, setEmails] = useState(new Map<string, string>());
  const [outcomes, setOutcomes] = useState(new Map<string, Outcome>());
  const [busy, setBusy] = useState(false);
  const invite = async (chosen: Agent[]) => {
    if (busy) return;
    setBusy(true);
    for (const agent of chosen) {
      const outcome = await inviteAgent(agent, emails.get(agent.id));
      setOutcomes((before) => new Map(before).set(agent.id, outcome));
    }
    setBusy(false);
  };
  // A second invitation would void a link that was just passed on.
  const remaining = agents.filter(({ id }) => !outcomes.has(id) || outcomes.get(id)?.hasFailed);
  return (
    <div class="invitations">
      <p class="soft">{t.invitations.about}</p>
      <EmailRequirements />
      <ul class="rows">
        {agents.map((agent) => (
          <li key={agent.id} class="wrap">
            <span class="grow">
              <bdi>{agent.name}</bdi> <SignInLabel agent={agent} />
            </span>
            <input
              type="email"
              aria-label={interpolate(t.invitations.emailOf, { agent: agent.name })}
              placeholder={t.invitations.email}
              value={emails.get(agent.id) ?? agent.email ?? ""}
              onInput={(event) => setEmails(new Map(emails).set(agent.id, event.currentTarget.value))}
            />
            <button
              type="button"
              class="button"
              aria-label={interpolate(t.invitations.inviteAgent, { agent: agent.name })}
              aria-disabled={busy}
              onClick={() => invite([agent])}
            >
              {t.invitations.invite}
            </button>
            <InvitationOutcome outcome={outcomes.get(agent.id)} />
          </li>
        ))}
      </ul>
      <button type="button" class="button main" aria-disabled={busy || !remaining.length} onClick={() => invite(remaining)}>
        {t.invitations.inviteAll}
      </button>
    </div>
  );
}

function InvitationOutcome({ outcome }: { outcome: Outcome | undefined }) {
  return (
    <div class="invitation-outcome" aria-live="polite">
      {outcome && <p class={outcome.hasFailed ? "wrong" : "soft"}>{outcome.text}</p>}
      {outcome?.link && <CopyableText name={t.invitations.copy} text={outcome.link} />}
    </div>
  );
}

/** Leads from the end of a setup to the invitations, if members have not signed in. */
export function InvitationReminder() {
  const pending = selectableAgents().filter((agent) => agent.teams.length > 0 && awaitsSignIn(agent));
  if (!pending.length) return null;
  return (
    <p>
      {t.invitations.pending(pending.length)}.{" "}
      <a class="link" href={routeUrlWithParams("people", { invite: "open" })}>
        {t.invitations.title}
      </a>
    </p>
  );
}

/** A change of the public URL has no event. */
const requirementsPollMs = 10_000;

async function readRequirements() {
  const [connectors, publicUrl] = await Promise.all([api.all("GET /v1/connectors", {}), api.call("GET /v1/cluster/url", {})]);
  return { hasNotifier: connectors.items.some(({ kind }) => kind === "smtp"), hasUrl: Boolean(publicUrl.data.url) };
}

/** Says what Rondo lacks to email a link, and offers to set it up. */
export function EmailRequirements() {
  const { value, reload } = usePolled(readRequirements, requirementsPollMs);
  const url = liveNode.value;
  if (!value || (value.hasNotifier && value.hasUrl)) return null;
  if (!value.hasNotifier)
    return (
      <p>
        {t.invitations.noNotifier}{" "}
        <a class="link" href={routeUrl("connections")} target="_blank" rel="noopener">
          {t.connections.in.create}
        </a>
      </p>
    );
  return (
    <p>
      {t.invitations.noUrl}{" "}
      <button type="button" class="button" onClick={() => runAction("PUT /v1/cluster/url", { body: { url } }).then(reload)}>
        {interpolate(t.invitations.useUrl, { url })}
      </button>
    </p>
  );
}
