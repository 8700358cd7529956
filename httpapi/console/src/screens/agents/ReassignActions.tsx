import type { Agent } from "../../../client/rondo";
import { ConfirmButton } from "../../components/ContactActions";
import { indefiniteField } from "../../components/presence";
import { runAction } from "../../data/actions";
import { currentAgentId, hasPermission } from "../../data/api";
import { conversationsUrl } from "../../data/conversationFilter";
import { canSupervise } from "../../data/roles";
import { interpolate, t } from "../../texts";

function describeRelease({ name: agent, release }: Agent): string {
  if (!release) return interpolate(t.agents.released, { agent });
  const { number } = t.sla;
  return interpolate(t.elsewhere.released, {
    agent,
    requeued: number(release.requeued),
    kept: number(release.kept),
    owners_changed: number(release.owners_changed),
  });
}

/** The two ways to hand over an absent agent's conversations: release them all, or choose in the list where they go. */
export function ReassignActions({ agent }: { agent: Agent }) {
  const placeholders = { agent: agent.name };
  const hasTimeOff = agent.presence.status !== "available" && Boolean(agent.presence.until ?? agent.presence.deputy);
  const question = interpolate(t.lists.releasing, placeholders);
  const release = () =>
    runAction(
      "POST /v1/agents/{id}/release",
      { path: { id: agent.id }, body: { to: "requeue", ...indefiniteField(true) } },
      { successMessage: describeRelease },
    );
  return (
    <div class="row wrap hand-over">
      {(canSupervise() || agent.id === currentAgentId()) && hasPermission("agents.presence") && (
        <ConfirmButton
          name={t.agents.release}
          question={hasTimeOff ? `${question} ${t.lists.releasingTimeOff}` : question}
          confirmLabel={t.lists.releaseNow}
          run={release}
        />
      )}
      {hasPermission("conversations.assign") && (
        <a class="button" href={conversationsUrl({ assignee: agent.id, select: "all" })}>
          {t.lists.reassignAll}
        </a>
      )}
    </div>
  );
}
