import type { AgentWaiting, TookFigure, WaitingFigures } from "../../../client/rondo";
import { t } from "../../texts";
import { formatDuration } from "../../texts/times";

export const durations = ["waited", "first_reply", "next_reply", "resolution"] as const;
export type DurationMeasure = (typeof durations)[number];

/** The figures that the report shows, in order. */
export const measures = ["came", "service_level", ...durations] as const;
export type Measure = (typeof measures)[number];

export type MeasureGroup = WaitingFigures | AgentWaiting;

export const isDuration = (measure: Measure): measure is DurationMeasure => measure !== "came" && measure !== "service_level";

const durationStats = (group: MeasureGroup, measure: DurationMeasure): TookFigure | undefined =>
  (group as Partial<WaitingFigures>)[measure];

/** Returns the one number that stands for a measure: a count, a percentage, or a median in seconds. */
export function measureValue(group: MeasureGroup | undefined, measure: Measure): number | null {
  if (!group) return measure === "came" ? 0 : null;
  if (measure === "came") return group.came;
  return measure === "service_level" ? group.service_level.percent : (durationStats(group, measure)?.median_seconds ?? null);
}

export function formatMeasure(n: number | null, measure: Measure): string {
  if (n === null) return "–";
  if (measure === "came") return t.sla.number(n);
  if (measure === "service_level") return t.sla.percent(n);
  return n >= 60 && n < 600 && n % 60 ? `${formatDuration(n * 1000)} ${formatDuration((n % 60) * 1000)}` : formatDuration(n * 1000);
}

/** Formats a group's measure, or says that it has none because its replies are not reported. */
export function formatGroupMeasure(group: MeasureGroup, measure: Measure): string {
  const value = measureValue(group, measure);
  return value === null && group.not_measured && measure !== "waited" ? t.elsewhere.notMeasured : formatMeasure(value, measure);
}

const minConversationsToCompare = 10;

/** Whether a previous period is a meaningful baseline. A few conversations are not, and neither is a period before the team's start. */
export const isComparable = (current: MeasureGroup, previous: MeasureGroup | undefined): previous is MeasureGroup =>
  previous !== undefined && previous.came >= Math.max(minConversationsToCompare, current.came / 10);

/** Describes the change from the previous period, if there is a meaningful one. Volume is neither better nor worse. */
export function describeChange(group: MeasureGroup, previousGroup: MeasureGroup | undefined, measure: Measure) {
  if (!isComparable(group, previousGroup)) return undefined;
  const [current, previous] = [measureValue(group, measure), measureValue(previousGroup, measure)];
  if (current === null || previous === null) return undefined;
  const difference = current - previous;
  const size = Math.abs(difference);
  const amount =
    measure === "came"
      ? t.sla.percent(Math.round((100 * size) / previous))
      : isDuration(measure)
        ? formatMeasure(size, measure)
        : t.sla.points(size);
  const worse = measure === "service_level" ? difference < 0 : difference > 0;
  const same = difference === 0 || (measure === "came" && 200 * size < previous); // rounds to 0%
  const trend = same || measure === "came" ? "neutral" : worse ? "worse" : "better";
  return { text: same ? "±0" : `${difference > 0 ? "+" : "−"}${amount}`, trend, previous };
}
