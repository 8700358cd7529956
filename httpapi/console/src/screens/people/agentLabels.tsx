import type { Agent } from "../../../client/rondo";
import { Status } from "../../parts/Face";
import { aboutStatus } from "../../parts/presence";
import { t } from "../../texts";

export function Presence({ agent }: { agent: Agent }) {
  const { status } = agent.presence;
  if (agent.suspended) return <span class="late">{t.people.fields.suspended}</span>;
  return (
    <span class="row">
      <Status of={status} />
      <span>
        {t.status[status]} <span class="small dim">{status !== "available" && aboutStatus(agent.presence)}</span>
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
