import { Icon } from "../../components/Icon";
import { liveNode } from "../../data/api";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";

/** The link that exports a report as CSV. */
export function CsvExportLink({ report, query }: { report: "turns" | "waiting"; query: Record<string, string> }) {
  const address = `${liveNode.value}/v1/reports/${report}?${new URLSearchParams({ ...query, format: "csv" })}`;
  return (
    <a class="button" href={address} download={`${report}.csv`}>
      <Icon name="down" />
      {t.reports.download}
    </a>
  );
}

/** Warns if the period starts before the retained history. */
export function RetentionWarning({ report }: { report: { truncated: boolean; kept_since: string | null } }) {
  if (!report.truncated || !report.kept_since) return null;
  return <p class="soft">{interpolate(t.reports.truncated, { time: formatClockTime(report.kept_since) })}</p>;
}
