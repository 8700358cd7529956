import type { Agent } from "../../client/rondo";
import { runAction } from "../data/actions";
import { api, currentAgentId } from "../data/api";
import { agentName } from "../data/directory";
import { interpolate, t } from "../texts";
import { InlineLabel, Switch } from "./formControls";
import { indefiniteField, replacingField } from "./presence";

type Status = Agent["presence"]["status"];

/** Sets an agent's status immediately and offers an undo. */
export async function setPresence(
  agent: Agent,
  status: Status,
  more: { reason?: string | null; until?: string | null; indefinite?: boolean; keep_plans?: boolean } = {},
): Promise<void> {
  const { presence } = agent;
  const change = (
    body: typeof more & { status: Status; deputy?: string | null },
    feedback: { undo?: (changed: Agent) => void; seenRevision?: number },
  ) =>
    runAction(
      "PUT /v1/agents/{id}/presence",
      { path: { id: agent.id }, body: { lease_seconds: presence.lease_seconds, ...body } },
      {
        successMessage: interpolate(t.setup.became[body.status] ?? "", { agent: agentName(agent.id) }),
        ...feedback,
      },
    );
  const undo = ({ revision }: Agent) =>
    void change(
      {
        status: presence.status,
        reason: presence.reason,
        until: presence.until,
        deputy: presence.deputy,
        ...replacingField(true),
        ...((presence.indefinite ? !presence.until : more.indefinite) && indefiniteField(presence.indefinite ?? false)),
      },
      { seenRevision: revision },
    );
  await change({ status, ...more }, { undo });
}

/** A colleague who was unavailable before going away stays so, because nothing shows that they are at work. */
async function statusOnReturn({ id }: Agent): Promise<Status> {
  if (id === currentAgentId()) return "available";
  const history = await api.call("GET /v1/agents/{id}/presence/history", { path: { id }, query: { limit: 20 } }).catch(() => undefined);
  if (!history) return "available";
  const before = history.data.items.find(({ status }) => status !== "away");
  if (!before) return history.data.truncated ? "available" : "unavailable"; // new agents are unavailable
  return before.status === "unavailable" ? "unavailable" : "available";
}

/** A labelled Away switch. It applies immediately, without saving. */
export function AwaySetting({ agent }: { agent: Agent }) {
  if (agent.suspended) return null;
  return (
    <InlineLabel class="small" name={t.setup.away}>
      <AwaySwitch agent={agent} />
    </InlineLabel>
  );
}

/** The Away switch without a visible label, for use under a column heading. */
export const AwaySwitch = ({ agent }: { agent: Agent }) => (
  <Switch
    name={interpolate(t.setup.awayOf, { agent: agent.name })}
    checked={agent.presence.status === "away"}
    onChange={async (on) =>
      setPresence(agent, on ? "away" : await statusOnReturn(agent), {
        ...replacingField(!on),
        ...(!on && agent.presence.indefinite && { indefinite: false }),
      })
    }
  />
);
