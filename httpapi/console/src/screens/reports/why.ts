import type { AgentTurns } from "../../../client/rondo";
import { fill, t } from "../../texts";

/** Rounds numbers so that they add up to their rounded total (largest remainder method). */
export function wholes(parts: number[], sum: number): number[] {
  const list = parts.map(Math.floor);
  const order = parts.map((_, k) => k).sort((one, other) => rest(parts, other) - rest(parts, one) || one - other);
  const left = Math.round(sum) - list.reduce((all, n) => all + n, 0);
  for (const k of order.slice(0, Math.max(0, left))) list[k] = (list[k] ?? 0) + 1;
  return list;
}

const rest = (parts: number[], k: number) => (parts[k] ?? 0) - Math.floor(parts[k] ?? 0);

/** Explains the difference between an agent's turns and their fair share. The rounded numbers add up. */
export function why(one: AgentTurns): string {
  const causes = [
    ...one.lost.map(({ reason, turns }) => ({
      turns: -turns,
      label: t.reports.reason[reason] ?? t.reason[reason] ?? reason,
      signed: false,
    })),
    ...one.gains.map(({ cause, turns }) => ({ turns, label: t.reports.gain[cause] ?? cause, signed: true })),
  ];
  const rounded = wholes(
    causes.map(({ turns }) => turns),
    one.difference,
  );
  const reasons = causes.flatMap(({ label, signed }, k) => {
    const n = rounded[k] ?? 0;
    const sign = signed ? (n < 0 ? "−" : "+") : "";
    return n === 0 ? [] : [fill(t.reports.because, { turns: `${sign}${Math.abs(n)}`, reason: label })];
  });
  const difference = Math.round(one.difference);
  const turns = difference === 0 && one.actions.length > 0 ? t.reports.asDue : t.reports.differs(difference);
  return reasons.length > 0 ? fill(t.reports.explained, { turns, reasons: reasons.join(", ") }) : fill(t.reports.even, { turns });
}

/** Lists the agent's own actions that can change their share. */
export function ownActions(one: AgentTurns): string {
  const actions = one.actions.map(({ action, times }) =>
    fill(t.reports.because, { turns: String(times), reason: t.reports.action[action] ?? action }),
  );
  return fill(t.reports.ownActions, { actions: actions.join(", ") });
}
