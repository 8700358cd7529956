import type { OwnTurnsReport, TurnEntry } from "../../../client/rondo";
import { CsvExportButton } from "../../components/CsvExportButton";
import { CustomerLink } from "../../components/decision";
import { Timestamp } from "../../components/time";
import { customerName } from "../../data/customers";
import { agentName, teamName } from "../../data/directory";
import { route, routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { exportFileName, type ReportQuery } from "../reports/period";
import { texts } from "./texts";

type List = OwnTurnsReport["list"];

export const lists: List[] = ["missed", "received", "without_turn"];

interface Column {
  name: string;
  value: (entry: TurnEntry) => string | number;
  class?: string;
}

const team: Column = { name: texts.columns.team, value: (entry) => teamName(entry.team) };
const kindLabel = (kind: string | null) => texts.kind[kind ?? ""] ?? kind ?? "";

/** The columns after the time and the customer. */
const columns: Record<List, Column[]> = {
  missed: [
    team,
    { name: texts.columns.reason, value: ({ reason, excluded }) => texts.reason[excluded ? "excluded" : (reason ?? "")] ?? reason ?? "" },
    { name: texts.missed, value: ({ lost }) => lost ?? 0, class: "number" },
  ],
  received: [team],
  without_turn: [
    team,
    { name: texts.columns.kind, value: ({ kind }) => kindLabel(kind) },
    { name: texts.columns.assignee, value: ({ assignee }) => (assignee ? agentName(assignee) : "") },
  ],
};

const countEntries = ({ share, without_turn }: OwnTurnsReport): Record<List, number> => ({
  missed: share.lost.reduce((sum, { times }) => sum + times, 0),
  received: share.turns,
  without_turn: without_turn.reduce((sum, { to_others }) => sum + to_others, 0),
});

const toTable = ({ list, entries }: OwnTurnsReport) => [
  [texts.columns.at, texts.columns.customer, ...columns[list].map(({ name }) => name)],
  ...entries.map((entry) => [
    entry.at,
    entry.conversation ? customerName(entry.conversation) : texts.hidden,
    ...columns[list].map(({ value }) => value(entry)),
  ]),
];

interface Props {
  report: OwnTurnsReport;
  period: Omit<ReportQuery, "today">;
  /** Lengthens the list. It is undefined if the list cannot be longer. */
  onMore: (() => void) | undefined;
}

/** The agent's skips, their turns, or what went to others without a turn. */
export function TurnEntries({ report, period, onMore }: Props) {
  const { list, entries, entry_count } = report;
  const counts = countEntries(report);
  return (
    <section>
      <nav class="tabs form-tabs" aria-label={texts.details}>
        {lists.map((name) => (
          <a key={name} href={`${routeUrl(...route.value)}?list=${name}`} aria-current={name === list ? "page" : undefined}>
            {texts.lists[name]} <span class="small dim">{texts.number(counts[name])}</span>
          </a>
        ))}
      </nav>
      <div class="row wrap">
        <p class="soft grow">{entries.length ? texts.hints[list] : texts.empty[list]}</p>
        {entries.length > 0 && (
          <CsvExportButton fileName={exportFileName(`${t.reports.myTurns} ${texts.lists[list]}`, period)} table={() => toTable(report)} />
        )}
      </div>
      {list === "without_turn" && report.without_turn.length > 0 && <KindTable rows={report.without_turn} />}
      {entries.length > 0 && <EntryTable list={list} entries={entries} />}
      {entry_count > entries.length && (
        <p class="row wrap soft">
          {interpolate(texts.newest, { shown: texts.number(entries.length), total: texts.number(entry_count) })}{" "}
          {onMore ? (
            <button type="button" class="button" onClick={onMore}>
              {texts.more}
            </button>
          ) : (
            texts.shorten
          )}
        </p>
      )}
    </section>
  );
}

function KindTable({ rows }: { rows: OwnTurnsReport["without_turn"] }) {
  return (
    <table class="turn-kinds">
      <thead>
        <tr>
          <th scope="col">{texts.columns.kind}</th>
          {[texts.toOthers, texts.toYou].map((name) => (
            <th key={name} scope="col" class="number">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ kind, to_others, to_agent }) => (
          <tr key={kind}>
            <td>{kindLabel(kind)}</td>
            <td class="number">{texts.number(to_others)}</td>
            <td class="number">{texts.number(to_agent)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function EntryTable({ list, entries }: { list: List; entries: TurnEntry[] }) {
  const format = (value: string | number) => (typeof value === "number" ? texts.number(value) : value);
  return (
    <table class="turn-entries">
      <thead>
        <tr>
          <th scope="col">{texts.columns.at}</th>
          <th scope="col">{texts.columns.customer}</th>
          {columns[list].map((column) => (
            <th key={column.name} scope="col" class={column.class}>
              {column.name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {entries.map((entry, index) => (
          <tr key={`${entry.at} ${index}`}>
            <td>
              <Timestamp time={entry.at} />
            </td>
            <td>{entry.conversation ? <CustomerLink conversation={entry.conversation} /> : <span class="dim">{texts.hidden}</span>}</td>
            {columns[list].map((column) => (
              <td key={column.name} class={column.class} data-label={column.name}>
                <bdi>{format(column.value(entry))}</bdi>
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
