import type { OverviewReport, WaitingFigures, WaitingReport } from "../../../client/rondo";
import { formatGoal, isBelowTarget } from "../../components/ServiceLevel";
import { api, isUpgradedTo } from "../../data/api";
import { formatError } from "../../data/errors";
import { useSharedReport } from "../../data/live";
import { userTimeZone } from "../../data/overview";
import { interpolate, t } from "../../texts";
import { formatMeasure } from "../reports/measures";

const refreshMs = 15_000;

const measures = {
  came: (figures: WaitingFigures) => figures.came,
  first_reply: (figures: WaitingFigures) => figures.first_reply.mean_seconds,
  service_level: (figures: WaitingFigures) => figures.service_level.percent,
};

type Measure = keyof typeof measures;

/** Today's arrivals, waits and service level, by the hour of arrival. */
export function HourlyCharts({ overview, team }: { overview: OverviewReport; team: string | undefined }) {
  const query = {
    from: overview.today ?? "",
    zone: userTimeZone,
    ...(team && { team }),
    ...(isUpgradedTo(12) && { only: "hours" as const }),
  };
  const { value, error } = useSharedReport(
    `hours ${JSON.stringify(query)}`,
    (freshness) => api.call("GET /v1/reports/waiting", { query: { ...query, ...freshness } }),
    [team ? `team:${team}` : "conversations"],
    refreshMs,
  );
  const currentHour = new Date(overview.now ?? "").getHours();
  const target = (overview.teams.find((row) => row.team === team || overview.teams.length === 1) ?? overview.all).service_level
    .target_percent;
  if (error && !value) return <p class="late">{formatError(error)}</p>;
  return (
    <div class="hourly-charts">
      {(Object.keys(measures) as Measure[]).map((measure) => (
        <HourlyChart
          key={measure}
          measure={measure}
          report={value}
          currentHour={currentHour}
          target={measure === "service_level" ? target : null}
        />
      ))}
    </div>
  );
}

function summarizeDay({ all }: WaitingReport, measure: Measure, target: number | null): string {
  const value = measures[measure](all);
  if (measure === "service_level" && target !== null) return formatGoal({ ...all.service_level, target_percent: target });
  if (measure === "first_reply" && value === null && all.not_measured) return t.elsewhere.notMeasured;
  if (value === null || !all.came) return t.today.noData;
  return interpolate(measure === "came" ? t.today.total : t.today.average, { value: formatMeasure(value, measure) });
}

interface ChartProps {
  measure: Measure;
  report: WaitingReport | undefined;
  currentHour: number;
  target: number | null;
}

function HourlyChart({ measure, report, currentHour, target }: ChartProps) {
  const bars = Array.from({ length: 24 }, (_, hour) => {
    const figures = report?.hours.find((row) => row.hour === hour);
    const value = figures ? measures[measure](figures) : null;
    const isMissed = measure === "service_level" && figures && isBelowTarget(figures.service_level);
    return { value, isMissed, label: `${hour}:00 · ${formatMeasure(value, measure)}` };
  });
  const max = measure === "service_level" ? 100 : Math.max(1, ...bars.map((bar) => bar.value ?? 0));
  const description = bars.flatMap((bar) => (bar.value === null ? [] : bar.label)).join(", ");
  return (
    <figure data-measure={measure}>
      <figcaption class="row">
        <b class="cut">{t.today[measure]}</b>
        <span class="small dim number end">{report && summarizeDay(report, measure, target)}</span>
      </figcaption>
      <div class="hour-bars" role="img" aria-label={description || t.today.noData}>
        {bars.map(({ value, isMissed, label }, hour) => (
          <span key={hour} class={hour > currentHour ? "future" : undefined} data-label={label}>
            {value !== null && <i class={isMissed ? "missed" : undefined} style={{ blockSize: `${(100 * value) / max}%` }} />}
          </span>
        ))}
        {target !== null && <hr style={{ insetBlockEnd: `${target}%` }} />}
      </div>
      <p class="hour-axis dim" aria-hidden="true">
        {[0, 6, 12, 18].map((hour) => (
          <span key={hour}>{hour}:00</span>
        ))}
      </p>
    </figure>
  );
}
