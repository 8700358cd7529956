import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";

/** Warns if the period starts before the retained history. */
export function RetentionWarning({ report }: { report: { truncated: boolean; kept_since: string | null } }) {
  if (!report.truncated || !report.kept_since) return null;
  return <p class="soft">{interpolate(t.reports.truncated, { time: formatClockTime(report.kept_since) })}</p>;
}
