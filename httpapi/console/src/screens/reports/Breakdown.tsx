import type { WaitingReport } from "../../../client/rondo";
import { CsvExportButton } from "../../components/CsvExportButton";
import { compareNames } from "../../components/ParticipantPicker";
import { ServiceLevelValue } from "../../components/ServiceLevel";
import { type SortableColumn, useSorting } from "../../components/sorting";
import { CountLink } from "../../components/TeamMetrics";
import { useFirstRows } from "../../components/useFirstRows";
import { useRouteParam } from "../../components/useRouteParam";
import type { ConversationFilter } from "../../data/conversationFilter";
import { inboxName, teamName } from "../../data/directory";
import { interpolate, t } from "../../texts";
import { describeChange, formatGroupMeasure, isDuration, type Measure, type MeasureGroup, measures, measureValue } from "./measures";
import { exportFileName, openedInPeriodUrl, type ReportQuery } from "./period";

const groupings = ["teams", "inboxes", "agents"] as const;
type Grouping = (typeof groupings)[number];

interface BreakdownRow {
  id: string;
  name: string;
  filter: ConversationFilter;
  current: MeasureGroup;
  previous?: MeasureGroup | undefined;
}

function buildRows(groups: Pick<WaitingReport, Grouping>, by: Grouping): BreakdownRow[] {
  if (by === "agents")
    return groups.agents.map((current) => ({ id: current.agent, name: current.name, filter: { assignee: current.agent }, current }));
  if (by === "inboxes")
    return groups.inboxes.map((current) => ({
      id: current.inbox,
      name: inboxName(current.inbox),
      filter: { inbox: current.inbox },
      current,
    }));
  return groups.teams.map((current) => ({
    id: current.team ?? "",
    name: teamName(current.team) || t.sla.noTeam,
    filter: { team: current.team ?? "none" },
    current,
  }));
}

/** The figures by team, inbox or agent. Rows are in name order until the user sorts them, so that there is no ranking. */
export function Breakdown({ report, query }: { report: WaitingReport; query: ReportQuery }) {
  const [selected, select] = useRouteParam("by");
  const by = groupings.find((grouping) => grouping === selected) ?? "teams";
  const previous = report.previous && !report.previous.truncated ? buildRows(report.previous, by) : [];
  const before = new Map(previous.map((row) => [row.id, row.current]));
  const rows = buildRows(report, by)
    .map((row) => ({ ...row, previous: before.get(row.id) }))
    .sort((a, b) => compareNames(a.name, b.name));
  const shown = measures.filter((measure) => by !== "agents" || measure !== "waited");
  const columns: SortableColumn<BreakdownRow>[] = [
    { key: "name", name: t.setup.name, value: (row) => row.name },
    ...shown.map((measure) => ({
      key: measure,
      name: t.sla.report.measures[measure],
      value: (row: BreakdownRow) => measureValue(row.current, measure),
      class: "number",
    })),
  ];
  const { sorted, head } = useSorting(rows, columns);
  const { first, more } = useFirstRows(sorted);
  return (
    <div class="breakdown">
      <div class="row wrap">
        <fieldset class="tabs grow" aria-label={t.sla.report.by}>
          {groupings.map((grouping) => (
            <button key={grouping} type="button" aria-current={grouping === by ? "true" : undefined} onClick={() => select(grouping)}>
              {t.sla.report.groupings[grouping]}
            </button>
          ))}
        </fieldset>
        {rows.length > 0 && (
          <CsvExportButton
            fileName={exportFileName(`${t.sla.report.title} ${t.sla.report.groupings[by]}`, query)}
            table={() => [[t.setup.name, ...shown.map(nameWithUnit)], ...sorted.map((row) => columns.map((column) => column.value(row)))]}
          />
        )}
      </div>
      {by === "agents" && !report.per_agent ? (
        <p class="empty">{t.sla.report.agentsOff}</p>
      ) : (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrolling table must be reachable by keyboard
        <section class="sideways" tabIndex={0} aria-label={t.sla.report.groupings[by]}>
          <table>
            {head}
            <tbody>
              {first.map((row) => (
                <tr key={row.id}>
                  <th scope="row">
                    <b>{row.name}</b>
                  </th>
                  {shown.map((measure) => (
                    <MeasureCell key={measure} row={row} measure={measure} query={query} />
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </section>
      )}
      {more}
    </div>
  );
}

/** An export has plain numbers, which a spreadsheet can calculate with, so the unit is in the header. */
function nameWithUnit(measure: Measure): string {
  const { measures: names, inSeconds, inPercent } = t.sla.report;
  return measure === "came" ? names.came : interpolate(isDuration(measure) ? inSeconds : inPercent, { measure: names[measure] });
}

function MeasureCell({ row, measure, query }: { row: BreakdownRow; measure: Measure; query: ReportQuery }) {
  const change = describeChange(row.current, row.previous, measure);
  return (
    <td class="number">
      {measure === "came" ? (
        <CountLink n={row.current.came} href={openedInPeriodUrl(query, row.filter)} />
      ) : measure === "service_level" ? (
        <ServiceLevelValue level={row.current.service_level} />
      ) : (
        formatGroupMeasure(row.current, measure)
      )}
      {change && <bdi class={`change trend-${change.trend}`}>{change.text}</bdi>}
    </td>
  );
}
