import type { WaitingReport } from "../../../client/rondo";
import { CsvExportButton } from "../../components/CsvExportButton";
import { inboxName } from "../../data/directory";
import { interpolate, t } from "../../texts";
import { formatMeasure } from "./measures";
import { exportFileName, type ReportQuery } from "./period";

const counts = ["resolved", "closed_unanswered", "handed_off"] as const;

/** What became of the conversations that bots had, by inbox. */
export function BotFigures({ report, query }: { report: WaitingReport; query: ReportQuery }) {
  const texts = t.sla.report.bots;
  const rows = report.inboxes.flatMap(({ inbox, bot }) => (bot ? [{ inbox, ...bot, wait: bot.wait_after_handoff.median_seconds }] : []));
  if (!rows.length) return null;
  const names = counts.map((count) => texts[count]);
  const table = () => [
    [t.reports.inbox, ...names, interpolate(t.sla.report.inSeconds, { measure: texts.wait })],
    ...rows.map((row) => [inboxName(row.inbox), ...counts.map((count) => row[count]), row.wait]),
  ];
  return (
    <div class="breakdown">
      <div class="row wrap">
        <h3 class="grow">{texts.title}</h3>
        <CsvExportButton fileName={exportFileName(texts.title, query)} table={table} />
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrolling table must be reachable by keyboard */}
      <section class="sideways" tabIndex={0} aria-label={texts.title}>
        <table>
          <thead>
            <tr>
              <th scope="col">{t.reports.inbox}</th>
              {[...names, texts.wait].map((name) => (
                <th key={name} scope="col" class="number">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={row.inbox}>
                <th scope="row">
                  <b>{inboxName(row.inbox)}</b>
                </th>
                {counts.map((count) => (
                  <td key={count} class="number">
                    {t.sla.number(row[count])}
                  </td>
                ))}
                <td class="number">{formatMeasure(row.wait, "first_reply")}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </section>
    </div>
  );
}
