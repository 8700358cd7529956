import { site } from "../../data/site";
import { Icon } from "../../parts/Icon";
import { fill, t } from "../../texts";
import { clockTime } from "../../texts/times";

/** The link that exports a report as CSV. */
export function Download({ report, query }: { report: "turns" | "waiting"; query: Record<string, string> }) {
  const address = `${site}/v1/reports/${report}?${new URLSearchParams({ ...query, format: "csv" })}`;
  return (
    <a class="button" href={address} download={`${report}.csv`}>
      <Icon name="down" />
      {t.reports.download}
    </a>
  );
}

/** Warns if the period starts before the retained history. */
export function Kept({ report }: { report: { truncated: boolean; kept_since: string | null } }) {
  if (!report.truncated || !report.kept_since) return null;
  return <p class="soft">{fill(t.reports.truncated, { time: clockTime(report.kept_since) })}</p>;
}
