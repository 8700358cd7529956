import type { AgentTurns } from "../../../client/rondo";
import { interpolate, t } from "../../texts";
import { fairness as de } from "../../texts/fairness.de";
import { fairness as en } from "../../texts/fairness.en";

/** These texts load with the report's code, which keeps them out of the initial load. */
export const texts = t.language === "de" ? de : en;

/** The figures of an agent's work that add up to what they kept. */
export const workFigures = ["by_turn", "as_owner", "by_hand", "by_other_routes", "passed_on"] as const;

/** Lists the causes of the difference between what an agent kept and their share. */
export const listCauses = ({ work }: AgentTurns): string[] => work.causes.map((cause) => texts.sized(cause.size, describeCause(cause)));

function describeCause({ cause, size }: AgentTurns["work"]["causes"][number]): string {
  const [fewer, more = fewer] = texts.because[cause] ?? [texts.skipped(cause)];
  return size < 0 ? fewer : more;
}

/** Lists the agent's own actions that can change their share. */
export function listOwnActions(agentTurns: AgentTurns): string {
  const actions = agentTurns.actions.map(({ action, times }) =>
    interpolate(t.reports.because, { turns: String(times), reason: t.reports.action[action] ?? action }),
  );
  return interpolate(t.reports.ownActions, { actions: actions.join(", ") });
}

/** Says in one sentence whether an agent kept their share and, if not, the main reason. */
export function summarizeShare({ name: agent, work }: AgentTurns): string {
  const [main] = work.causes;
  const share = work.strategy === "weighted" ? texts.weightedShare : texts.evenShare;
  if (work.share === 0 && work.by_turn === 0 && work.kept > 0) return interpolate(texts.outsideRotation, { agent });
  if (work.difference === 0 || !main) return interpolate(texts.keptShare, { agent, share });
  const sentence = interpolate(texts.keptOther(work.difference, work.causes.length === 1), { agent, share, cause: describeCause(main) });
  return work.strategy === "least_open" ? `${sentence} ${texts.leastOpen}` : sentence;
}
