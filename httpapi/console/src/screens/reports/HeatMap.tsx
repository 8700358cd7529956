import type { HourWaiting, WaitingReport } from "../../../client/rondo";
import { useWidth } from "../../components/useWidth";
import { interpolate, t } from "../../texts";
import { formatMeasure, isDuration, type Measure, measureValue } from "./measures";

const weekdays = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"] as const;
const wide = 760;
/** The maximum cell width, so that a few hours do not look like bars. */
const cellWidth = 96;

/** A heat map of a measure by weekday and hour. Deeper blue means more; deeper orange, slower or fewer in time. */
export function HeatMap({ report, measure }: { report: WaitingReport; measure: Measure }) {
  const [ref, width] = useWidth<HTMLDivElement>();
  const found = new Map(report.hours.map((hourWaiting) => [`${hourWaiting.day} ${hourWaiting.hour}`, hourWaiting]));
  const all = report.hours.map((hourWaiting) => hourWaiting.hour);
  const first = Math.min(...all);
  const hours = Array.from({ length: Math.max(...all) - first + 1 }, (_, index) => first + index);
  const days = weekdays.filter((day) => report.hours.some((hourWaiting) => hourWaiting.day === day));
  const max = Math.max(...report.hours.map((hourWaiting) => measureValue(hourWaiting, measure) ?? 0));
  const cell = (day: string, hour: number) => (
    <HeatMapCell key={`${day} ${hour}`} bucket={found.get(`${day} ${hour}`)} measure={measure} max={max} />
  );
  const dayName = (day: (typeof weekdays)[number]) => t.reports.days[weekdays.indexOf(day)] ?? day;
  const across = width >= wide;
  return (
    <div ref={ref} class={measure === "came" ? "heat" : "heat delays"}>
      <h3>{interpolate(t.sla.report.byHour, { measure: t.sla.report.measures[measure] })}</h3>
      <p class="small soft" id="heat-about">
        {interpolate(isDuration(measure) ? t.reports.heatMap : t.sla.report.zone, { zone: report.zone.replaceAll("_", " ") })}
      </p>
      <table aria-labelledby="heat-about" style={{ maxInlineSize: `${34 + cellWidth * (across ? hours.length : days.length)}px` }}>
        <thead>
          <tr>
            <td />
            {across ? hours.map((hour) => <th key={hour}>{formatHour(hour)}</th>) : days.map((day) => <th key={day}>{dayName(day)}</th>)}
          </tr>
        </thead>
        <tbody>
          {across
            ? days.map((day) => (
                <tr key={day}>
                  <th>{dayName(day)}</th>
                  {hours.map((hour) => cell(day, hour))}
                </tr>
              ))
            : hours.map((hour) => (
                <tr key={hour}>
                  <th>{formatHour(hour)}</th>
                  {days.map((day) => cell(day, hour))}
                </tr>
              ))}
        </tbody>
      </table>
    </div>
  );
}

const formatHour = (hour: number) => String(hour).padStart(2, "0");

function HeatMapCell({ bucket, measure, max }: { bucket: HourWaiting | undefined; measure: Measure; max: number }) {
  const value = bucket && measureValue(bucket, measure);
  if (!bucket || value === null || value === undefined) return <td title={bucket && t.reports.came(bucket.came)} />;
  // Five shades. Durations vary so much that they need a logarithmic scale.
  const timed = isDuration(measure);
  const share = timed ? Math.log1p(value) / Math.max(1, Math.log1p(max)) : measure === "came" ? value / Math.max(1, max) : 1 - value / 100;
  return (
    <td class={`heat-${Math.ceil(5 * share)}`} title={t.reports.came(bucket.came)}>
      <span>{timed ? formatShortDuration(value) : formatMeasure(Math.floor(value), measure)}</span>
      {timed && <span class="p95">{formatShortDuration(bucket[measure].p95_seconds ?? 0)}</span>}
    </td>
  );
}

/** Formats a duration with a single unit. */
export function formatShortDuration(seconds: number): string {
  const [s, min, h, d] = t.reports.units;
  if (seconds < 100) return `${seconds}\u202f${s}`;
  if (seconds < 100 * 60) return `${Math.round(seconds / 60)}\u202f${min}`;
  if (seconds < 48 * 3600) return `${Math.round(seconds / 3600)}\u202f${h}`;
  return `${Math.round(seconds / 86_400)}\u202f${d}`;
}
