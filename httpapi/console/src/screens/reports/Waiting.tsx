import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { WaitingReport } from "../../../client/rondo";
import { api } from "../../data/api";
import type { Filter } from "../../data/conversationFilter";
import { useLive } from "../../data/live";
import { overdueAt, waitingStates } from "../../data/overview";
import { Customer } from "../../parts/decision";
import { Count } from "../../parts/Figures";
import { goalText } from "../../parts/ServiceLevel";
import { Since } from "../../parts/time";
import { fill, t } from "../../texts";
import { Breakdown } from "./Breakdown";
import { Chart } from "./Chart";
import { Download, Kept } from "./Download";
import { HeatMap } from "./HeatMap";
import { changeOf, isDuration, type Measure, measures, numberOf, textOf } from "./measures";
import { arrivedAt, type Query, refreshMs, returnedAt } from "./period";

/** Volume, service level and waiting times, against the previous period. */
export function Waiting({ query, hours, live }: { query: Query; hours: string; live: boolean }) {
  const [measure, choose] = useState<Measure>("came");
  const asked = { ...query, hours, ...(query.from <= query.today && { compare: "previous" as const }) };
  const { today: _, ...sent } = asked;
  const found = useLive(
    `waiting ${JSON.stringify(sent)}`,
    async (fresh) => (await api.call("GET /v1/reports/waiting", { query: { ...sent, ...fresh } })).data,
    (event) => live && event.data.conversation !== null,
    refreshMs,
  );
  const report = found.value;
  if (!report) return <p class="empty waiting-report">{found.wrong ? String((found.wrong as Error).message) : ""}</p>;
  const empty = report.teams.length === 0;
  return (
    <section class="part waiting-report">
      <div class="row wrap">
        <h2>{t.sla.report.title}</h2>
        <span class="soft grow">{empty ? t.reports.came(0) : t.sla.report.about}</span>
        {!empty && <Download report="waiting" query={sent} />}
      </div>
      <Kept report={report} />
      {!empty && (
        <>
          <fieldset class="cards" aria-label={t.reports.until}>
            {measures.map((one) => (
              <Card key={one} report={report} measure={one} chosen={one === measure} choose={() => choose(one)} />
            ))}
          </fieldset>
          <Details report={report} measure={measure} query={query} />
          <Chart report={report} measure={measure} query={query} />
          <Breakdown report={report} query={query} />
          <HeatMap report={report} measure={measure} />
          <WaitingNow report={report} query={query} />
        </>
      )}
    </section>
  );
}

interface Shown {
  report: WaitingReport;
  measure: Measure;
}

function Card({ report, measure, chosen, choose }: Shown & { chosen: boolean; choose: () => void }) {
  const value = numberOf(report.all, measure);
  const before = report.previous && !report.previous.truncated ? numberOf(report.previous.all, measure) : null;
  const change = changeOf(value, before, measure);
  return (
    <button type="button" aria-pressed={chosen} onClick={choose}>
      <span class="small soft">{t.sla.report.measures[measure]}</span>
      <b>{textOf(value, measure)}</b>
      <span class="small dim">
        {change && <bdi class={change.worse ? "late" : "soft"}>{change.text} </bdi>}
        {change ? fill(t.sla.report.before, { value: textOf(before, measure).replaceAll(" ", "\u00a0") }) : t.sla.report.nothingBefore}
      </span>
    </button>
  );
}

const unassigned = { status: "open", state: waitingStates.join() };
const stillWaitingAt = (query: Query) => arrivedAt(query, unassigned);

// The conversations in which a measured wait has ended, and those in which it goes on.
const completed: Partial<Record<Measure, Filter>> = { waited: { state: "assigned" }, resolution: { status: "closed" } };
const ongoing: Partial<Record<Measure, Filter>> = {
  waited: unassigned,
  first_reply: { status: "open,snoozed", direction: "inbound", replied: "false" },
};
const unreadAgain = { status: "open,snoozed", replied: "true", unread: "true" };

/** The other figures of the chosen measure. */
function Details({ report: { all }, measure, query }: Shown & { query: Query }) {
  const words = t.sla.report;
  const filter = { team: query.team, inbox: query.inbox };
  const count = (n: number, to: string) => <Count n={n} to={to} />;
  let figures = [
    [words.opened, count(all.came - all.returning, arrivedAt(query))],
    [words.returning, count(all.returning, returnedAt(query))],
    [words.leads, count(all.leads, arrivedAt(query, { kind: "lead" }))],
    [t.reports.open, count(all.waiting, stillWaitingAt(query))],
    [words.pending, count(all.pending, arrivedAt(query, { status: "pending" }))],
  ] as [string, ComponentChildren][];
  if (measure === "service_level")
    figures = [
      [t.sla.target, goalText(all.service_level)],
      [words.met, count(all.service_level.met, arrivedAt(query, { sla: "met" }))],
      [words.breached, count(all.service_level.breached, arrivedAt(query, { sla: "breached,missed" }))],
      [words.leftEarly, t.sla.number(all.service_level.abandoned)],
      [
        t.sla.overview.overdue,
        <a key="list" class="count" href={overdueAt(filter)}>
          {words.showList}
        </a>,
      ],
    ];
  if (isDuration(measure)) {
    const took = all[measure];
    figures = [
      [t.reports.median, textOf(took.median_seconds, measure)],
      [words.mean, textOf(took.mean_seconds, measure)],
      [t.reports.p95, textOf(took.p95_seconds, measure)],
      [t.reports.longest, textOf(took.longest_seconds, measure)],
      [words.completed, count(took.count, arrivedAt(query, completed[measure] ?? { replied: "true" }))],
    ];
    if (measure !== "resolution") figures.push([t.reports.open, count(took.ongoing, arrivedAt(query, ongoing[measure] ?? unreadAgain))]);
    if (measure === "waited")
      figures.push([t.reports.never.waited, count(all.unassigned, arrivedAt(query, { status: "closed", assignee: "none" }))]);
    if (measure === "first_reply")
      figures.push([t.reports.never.first_reply, count(all.silent, arrivedAt(query, { status: "closed", replied: "false" }))]);
    if (measure === "first_reply" && all.leads > 0)
      figures.push(
        [t.leads.speed, textOf(all.speed_to_lead.median_seconds, measure)],
        [t.leads.unworked, count(all.speed_to_lead.ongoing, arrivedAt(query, { kind: "lead", status: "open" }))],
      );
  }
  if (measure === "came" || measure === "service_level" || measure === "waited") {
    figures.push([words.abandoned, t.sla.number(all.abandoned.count)]);
    if (all.abandoned.count > 0)
      figures.push(
        [words.abandonedMedian, textOf(all.abandoned.median_seconds, "waited")],
        [words.abandonedLongest, textOf(all.abandoned.longest_seconds, "waited")],
      );
  }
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

function WaitingNow({ report, query }: { report: WaitingReport; query: Query }) {
  if (!report.waiting_now.length) return null;
  return (
    <>
      <h3 class="row">
        {t.reports.now} <Count n={report.all.waiting} to={stillWaitingAt(query)} />
      </h3>
      <ul class="rows">
        {report.waiting_now.slice(0, 5).map((one) => (
          <li key={one.conversation}>
            <span class="grow">
              <Customer conversation={one.conversation} />
            </span>
            <span class="small dim">
              <Since at={one.since} />
            </span>
          </li>
        ))}
      </ul>
    </>
  );
}
