import type { ComponentChildren } from "preact";
import type { WaitingReport } from "../../../client/rondo";
import { CustomerLink } from "../../components/decision";
import { formatGoal } from "../../components/ServiceLevel";
import { CountLink } from "../../components/TeamMetrics";
import { ElapsedTime } from "../../components/time";
import { useRouteParam } from "../../components/useRouteParam";
import { api } from "../../data/api";
import type { ConversationFilter } from "../../data/conversationFilter";
import { formatError } from "../../data/errors";
import { useLive } from "../../data/live";
import { overdueUrl, waitingStates } from "../../data/overview";
import { interpolate, t } from "../../texts";
import { BotFigures } from "./BotFigures";
import { Breakdown } from "./Breakdown";
import { HeatMap } from "./HeatMap";
import { describeChange, formatGroupMeasure, formatMeasure, isDuration, type Measure, measures } from "./measures";
import { openedInPeriodUrl, type ReportQuery, refreshMs, returnedSinceUrl } from "./period";
import { RetentionWarning } from "./RetentionWarning";
import { TrendChart } from "./TrendChart";

/** Volume, service level and waiting times, against the previous period. */
export function WaitTimeReport({ query, hours, live }: { query: ReportQuery; hours: string; live: boolean }) {
  const [selected, select] = useRouteParam("measure");
  const measure = measures.find((item) => item === selected) ?? "came";
  const reportQuery = { ...query, hours, ...(query.from <= query.today && { compare: "previous" as const }) };
  const { today: _, ...sent } = reportQuery;
  const found = useLive(
    `waiting ${JSON.stringify(sent)}`,
    async (freshness) => (await api.call("GET /v1/reports/waiting", { query: { ...sent, ...freshness } })).data,
    live ? ["conversations"] : [],
    refreshMs,
  );
  const report = found.value;
  if (!report) return <p class="empty waiting-report">{formatError(found.error)}</p>;
  const empty = report.teams.length === 0;
  return (
    <section class="part waiting-report">
      <div class="row wrap">
        <h2>{t.sla.report.title}</h2>
        <span class="soft grow">{empty ? t.reports.came(0) : t.sla.report.description}</span>
      </div>
      <RetentionWarning report={report} />
      {!empty && (
        <>
          <fieldset class="cards" aria-label={t.reports.until}>
            {measures.map((item) => (
              <MeasureCard key={item} report={report} measure={item} selected={item === measure} onSelect={() => select(item)} />
            ))}
          </fieldset>
          <MeasureDetails report={report} measure={measure} query={query} />
          <TrendChart report={report} measure={measure} query={query} />
          <Breakdown report={report} query={query} />
          <BotFigures report={report} query={query} />
          {query.from !== query.to && <HeatMap report={report} measure={measure} />}
          <WaitingNow report={report} query={query} />
        </>
      )}
    </section>
  );
}

interface MeasureProps {
  report: WaitingReport;
  measure: Measure;
}

function MeasureCard({ report, measure, selected, onSelect }: MeasureProps & { selected: boolean; onSelect: () => void }) {
  const change = describeChange(report.all, report.previous?.truncated ? undefined : report.previous?.all, measure);
  const isAllOngoing = isDuration(measure) && report.all[measure].count === 0 && report.all[measure].ongoing > 0;
  return (
    <button type="button" aria-pressed={selected} onClick={onSelect}>
      <span class="small soft">{t.sla.report.measures[measure]}</span>
      <b>{formatGroupMeasure(report.all, measure)}</b>
      {isAllOngoing && <span class="small soft">{t.sla.report.allOngoing}</span>}
      <span class="small dim">
        {change && <bdi class={`trend-${change.trend}`}>{change.text} </bdi>}
        {change
          ? interpolate(t.sla.report.before, { value: formatMeasure(change.previous, measure).replaceAll(" ", "\u00a0") })
          : t.sla.report.nothingBefore}
      </span>
    </button>
  );
}

const unassigned = { status: "open", state: waitingStates.join() };
const stillWaitingUrl = (query: ReportQuery) => openedInPeriodUrl(query, unassigned);

// The conversations in which a measured wait has ended, and those in which it goes on.
const completed: Partial<Record<Measure, ConversationFilter>> = { waited: { state: "assigned" }, resolution: { status: "closed" } };
const ongoing: Partial<Record<Measure, ConversationFilter>> = {
  waited: unassigned,
  first_reply: { status: "open,snoozed", direction: "inbound", replied: "false" },
};
const unreadAgain = { status: "open,snoozed", replied: "true", unread: "true" };

/** The other figures of the chosen measure. */
function MeasureDetails({ report: { all }, measure, query }: MeasureProps & { query: ReportQuery }) {
  const texts = t.sla.report;
  const filter = { team: query.team, inbox: query.inbox };
  const count = (n: number, to: string) => <CountLink n={n} href={to} />;
  let figures = [
    [texts.opened, count(all.came - all.returning, openedInPeriodUrl(query))],
    [texts.returning, count(all.returning, returnedSinceUrl(query))],
    [texts.leads, count(all.leads, openedInPeriodUrl(query, { kind: "lead" }))],
    [texts.unassigned, count(all.waiting, stillWaitingUrl(query))],
    [texts.pending, count(all.pending, openedInPeriodUrl(query, { status: "pending" }))],
  ] as [string, ComponentChildren][];
  if (measure === "service_level")
    figures = [
      [t.sla.target, formatGoal(all.service_level)],
      [texts.met, count(all.service_level.met, openedInPeriodUrl(query, { sla: "met" }))],
      [texts.breached, count(all.service_level.breached, openedInPeriodUrl(query, { sla: "breached,missed" }))],
      [texts.leftEarly, t.sla.number(all.service_level.abandoned)],
      [
        t.sla.overview.overdue,
        <a key="list" class="count" href={overdueUrl(filter)}>
          {texts.showList}
        </a>,
      ],
    ];
  if (isDuration(measure)) {
    const took = all[measure];
    figures = [
      [t.reports.median, formatMeasure(took.median_seconds, measure)],
      [texts.mean, formatMeasure(took.mean_seconds, measure)],
      [t.reports.p95, formatMeasure(took.p95_seconds, measure)],
      [t.reports.longest, formatMeasure(took.longest_seconds, measure)],
      [texts.completed, count(took.count, openedInPeriodUrl(query, completed[measure] ?? { replied: "true" }))],
    ];
    if (measure !== "resolution")
      figures.push([t.reports.open, count(took.ongoing, openedInPeriodUrl(query, ongoing[measure] ?? unreadAgain))]);
    if (measure === "waited")
      figures.push([t.reports.never.waited, count(all.unassigned, openedInPeriodUrl(query, { status: "closed", assignee: "none" }))]);
    if (measure === "first_reply")
      figures.push([t.reports.never.first_reply, count(all.silent, openedInPeriodUrl(query, { status: "closed", replied: "false" }))]);
    if (measure === "first_reply" && all.leads > 0)
      figures.push(
        [t.leads.speed, formatMeasure(all.speed_to_lead.median_seconds, measure)],
        [t.leads.unworked, count(all.speed_to_lead.ongoing, openedInPeriodUrl(query, { kind: "lead", status: "open" }))],
      );
  }
  if (measure === "came" || measure === "service_level" || measure === "waited") {
    figures.push([texts.abandoned, t.sla.number(all.abandoned.count)]);
    if (all.abandoned.count > 0)
      figures.push(
        [texts.abandonedMedian, formatMeasure(all.abandoned.median_seconds, "waited")],
        [texts.abandonedLongest, formatMeasure(all.abandoned.longest_seconds, "waited")],
      );
  }
  const countsReplies = measure === "service_level" || measure === "first_reply" || measure === "next_reply";
  if (countsReplies && all.not_measured) figures.push([t.elsewhere.notMeasured, t.sla.number(all.not_measured)]);
  if (countsReplies && all.self_reported > 0)
    figures.push([
      t.requests.selfReported,
      t.workspace.position(t.sla.number(all.self_reported), t.sla.number(all.first_reply.count + all.next_reply.count)),
    ]);
  return (
    <dl class="figures">
      {figures.map(([name, value]) => (
        <div key={name}>
          <dt class="small dim">{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function WaitingNow({ report, query }: { report: WaitingReport; query: ReportQuery }) {
  if (!report.waiting_now.length) return null;
  return (
    <>
      <h3 class="row">
        {t.reports.now} <CountLink n={report.all.waiting} href={stillWaitingUrl(query)} />
      </h3>
      <ul class="rows">
        {report.waiting_now.slice(0, 5).map((waitingNow) => (
          <li key={waitingNow.conversation}>
            <span class="grow">
              <CustomerLink conversation={waitingNow.conversation} />
            </span>
            <span class="small dim">
              <ElapsedTime at={waitingNow.since} />
            </span>
          </li>
        ))}
      </ul>
    </>
  );
}
