import { useLayoutEffect, useMemo } from "preact/hooks";
import uPlot from "uplot";
import type { WaitingReport } from "../../../client/rondo";
import { CountLink } from "../../components/TeamMetrics";
import { useWidth } from "../../components/useWidth";
import { t } from "../../texts";
import { formatShortDate } from "../../texts/times";
import { chartTooltip } from "./chartTooltip";
import { formatShortDuration } from "./HeatMap";
import { formatMeasure, isComparable, isDuration, type Measure, measureValue } from "./measures";
import { openedInPeriodUrl, type ReportQuery } from "./period";

const height = 220;
const dayMs = 86_400_000;

interface Point {
  label: string;
  current: number | null;
  previous: number | null;
  /** The URL of the day's conversations. */
  list?: string;
}

/** Returns a point for each day of the period and the matching day of the previous one or, for a single day, for each hour. */
function buildPoints(report: WaitingReport, measure: Measure, query: ReportQuery): Point[] {
  const { from, to, today } = query;
  if (from === to) {
    const hours = new Map(report.hours.map((hourWaiting) => [hourWaiting.hour, hourWaiting]));
    const length = to === today ? Math.max(1, ...hours.keys()) + 1 : 24;
    return Array.from({ length }, (_, hour) => ({ label: `${hour}:00`, current: measureValue(hours.get(hour), measure), previous: null }));
  }
  const days = new Map([...report.days, ...(report.previous?.days ?? [])].map((dayWaiting) => [dayWaiting.date, dayWaiting]));
  const between = (a: string, b: string) => (Date.parse(b) - Date.parse(a)) / dayMs + 1;
  const date = (index: number) => new Date(Date.parse(from) + index * dayMs).toISOString().slice(0, 10);
  const compares = report.previous?.days.length && !report.previous.truncated && isComparable(report.all, report.previous.all);
  return Array.from({ length: Math.min(between(from, to), between(from, today), 3660) }, (_, index) => ({
    label: formatShortDate(date(index)),
    current: measureValue(days.get(date(index)), measure),
    list: openedInPeriodUrl({ ...query, from: date(index), to: date(index) }),
    previous: compares ? measureValue(days.get(date(index - between(from, to))), measure) : null,
  }));
}

/** The chosen measure over time, as a chart and a table. */
export function TrendChart({ report, measure, query }: { report: WaitingReport; measure: Measure; query: ReportQuery }) {
  const [ref, width] = useWidth<HTMLDivElement>();
  const points = useMemo(() => buildPoints(report, measure, query), [report, measure]);
  const target = measure === "service_level" ? report.all.service_level.target_percent : null;
  const compares = points.some((point) => point.previous !== null);
  useLayoutEffect(() => {
    const box = ref.current;
    if (!box || !width || points.length < 2) return;
    const missed = points.map(({ current }) => (target !== null && current !== null && current < target ? current : null));
    const series = [points.map((point) => point.current), points.map((point) => point.previous), points.map(() => target), missed];
    const plot = new uPlot(chartOptions(width, measure, points, target), [points.map((_, index) => index), ...series], box);
    const redraw = () => plot.redraw();
    const dark = matchMedia("(prefers-color-scheme: dark)");
    const theme = new MutationObserver(redraw);
    dark.addEventListener("change", redraw);
    theme.observe(document.documentElement, { attributes: true, attributeFilter: ["data-theme"] });
    return () => {
      dark.removeEventListener("change", redraw);
      theme.disconnect();
      plot.destroy();
    };
  }, [points, width]);
  const texts = t.sla.report;
  return (
    <div class="days">
      <p class="small soft legend" aria-hidden="true">
        <i class={measure === "came" ? "bars" : ""} /> {texts.current}
        {compares && (
          <>
            <i class="before" /> {texts.previous}
          </>
        )}
        {target !== null && (
          <>
            <i class="target" /> {t.sla.target} <i class="missed" /> {t.sla.trouble.below_target}
          </>
        )}
      </p>
      <div ref={ref} class="plot" aria-hidden="true" />
      <details>
        <summary>{t.reports.asTable}</summary>
        <table>
          <thead>
            <tr>
              <th>{t.reports.period}</th>
              <th class="number">{texts.measures[measure]}</th>
              {compares && <th class="number">{texts.previous}</th>}
            </tr>
          </thead>
          <tbody>
            {points.map((point, index) => (
              <tr key={index}>
                <td>{point.label}</td>
                <td class="number">
                  {measure === "came" ? <CountLink n={point.current ?? 0} href={point.list} /> : formatMeasure(point.current, measure)}
                </td>
                {compares && <td class="number">{formatMeasure(point.previous, measure)}</td>}
              </tr>
            ))}
          </tbody>
        </table>
      </details>
    </div>
  );
}

/** Colours are read on every draw, because the theme may have changed. */
const themeColor = (name: string) => () => {
  const probe = document.createElement("i");
  probe.style.color = `var(${name})`;
  document.body.append(probe);
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
};

/** Candidate gridline intervals, in seconds. */
const durationGridSteps = [1, 5, 10, 30, 60, 300, 600, 1800, 3600, 7200, 21_600, 43_200, 86_400, 172_800, 604_800, 1_209_600];

const countGridSteps = [1, 10, 100, 1000, 10_000, 100_000, 1_000_000].flatMap((n) => [n, 2 * n, 5 * n]);

function describePoint(point: Point | undefined, measure: Measure, target: number | null): string[] {
  if (!point) return [];
  const line = (name: string, value: number | null) => `${name}: ${formatMeasure(value, measure)}`;
  return [
    point.label,
    line(t.sla.report.measures[measure], point.current),
    ...(point.previous === null ? [] : [line(t.sla.report.previous, point.previous)]),
    ...(target === null ? [] : [line(t.sla.target, target)]),
  ];
}

function chartOptions(width: number, measure: Measure, points: Point[], target: number | null): uPlot.Options {
  const axis = {
    stroke: themeColor("--ink3"),
    grid: { stroke: themeColor("--line"), width: 1 },
    ticks: { show: false },
    font: "12px system-ui",
  };
  const line = { stroke: themeColor("--chart"), width: 2, points: { show: points.length < 40, size: 5, fill: themeColor("--chart") } };
  const bars = {
    fill: themeColor("--chart"),
    width: 0,
    points: { show: false },
    paths: uPlot.paths.bars?.({ size: [0.6, 48] }) ?? (() => null),
  };
  return {
    width,
    height,
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
    plugins: [chartTooltip((index) => describePoint(points[index], measure, target))],
    scales: {
      x: { time: false, range: [-0.5, points.length - 0.5] },
      y: { range: (_, __, max) => [0, measure === "service_level" ? 100 : Math.max(1, (max ?? 0) * 1.05)] },
    },
    series: [
      {},
      measure === "came" ? bars : line,
      { stroke: themeColor(measure === "came" ? "--ink" : "--ink2"), width: 1.5, dash: [5, 4], points: { show: false } },
      { stroke: themeColor("--late"), width: 1, points: { show: false } },
      { stroke: themeColor("--late"), paths: () => null, points: { show: true, size: 8, fill: themeColor("--late") } },
    ],
    axes: [
      {
        ...axis,
        grid: { show: false },
        size: 32,
        space: 64,
        incrs: [1, 2, 3, 7, 14, 28, 91, 364],
        values: (_, at) => at.map((index) => points[index]?.label ?? ""),
      },
      {
        ...axis,
        size: 60,
        label: t.sla.report.measures[measure],
        labelFont: axis.font,
        labelSize: 18,
        incrs: isDuration(measure) ? durationGridSteps : countGridSteps,
        values: (_, at) => at.map((n) => (isDuration(measure) ? formatShortDuration(n) : formatMeasure(n, measure))),
      },
    ],
  };
}
