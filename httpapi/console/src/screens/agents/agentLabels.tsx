import type { Agent } from "../../../client/rondo";
import { StatusIcon } from "../../components/Avatar";
import { describeStatus } from "../../components/presence";
import { t } from "../../texts";

export function PresenceLabel({ agent }: { agent: Agent }) {
  const { status } = agent.presence;
  if (agent.suspended) return <span class="late">{t.agents.fields.suspended}</span>;
  return (
    <span class="row">
      <StatusIcon status={status} />
      <span>
        {t.status[status]} <span class="small dim">{status !== "available" && describeStatus(agent.presence)}</span>
      </span>
    </span>
  );
}

/** Returns a language's name, or the code if the browser does not know it. */
export function languageName(code: string): string {
  try {
    return new Intl.DisplayNames(t.language, { type: "language" }).of(code) ?? code;
  } catch {
    return code; // users can enter any string
  }
}
