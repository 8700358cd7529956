import { useState } from "preact/hooks";
import type { AgentTurns } from "../../../client/rondo";
import { Avatar } from "../../components/Avatar";
import { CsvExportButton } from "../../components/CsvExportButton";
import { compareNames } from "../../components/ParticipantPicker";
import { useSorting } from "../../components/sorting";
import { useFirstRows } from "../../components/useFirstRows";
import { api } from "../../data/api";
import { formatError } from "../../data/errors";
import { useLive } from "../../data/live";
import { matchesSearch } from "../../data/search";
import { routeUrl } from "../../shell/route";
import { findScreen } from "../../shell/screens";
import { interpolate, t } from "../../texts";
import { Adjustments } from "./Adjustments";
import { EarlyStarts } from "./EarlyStarts";
import { listCauses, listOwnActions, summarizeShare, texts, workFigures } from "./fairness";
import { exportFileName, type ReportQuery, refreshMs } from "./period";
import { Requirements } from "./Requirements";
import { RetentionWarning } from "./RetentionWarning";

/** Compares what each agent kept with their share and explains the difference. The largest differences come first. */
export function FairnessReport({ query: { today: _, ...query }, live }: { query: ReportQuery; live: boolean }) {
  const found = useLive(
    `turns ${JSON.stringify(query)}`,
    async (freshness) => (await api.call("GET /v1/reports/turns", { query: { ...query, ...freshness } })).data,
    live ? ["decisions", "turn.*", "conversation.requirement_relaxed"] : [],
    refreshMs,
  );
  const report = found.value;
  const { sorted: agents, head } = useSorting(
    [...(report?.agents ?? [])].sort((a, b) => distanceFromShare(b) - distanceFromShare(a) || compareNames(a.name, b.name)),
    [
      { key: "agent", name: t.reports.agent, value: (agentTurns) => agentTurns.name },
      ...workFigures.map((key) => ({ key, name: texts.figures[key], value: ({ work }: AgentTurns) => work[key], class: "work-figure" })),
      { key: "kept", name: texts.kept, value: (agentTurns) => agentTurns.work.kept, class: "bars" },
      { key: "difference", name: t.reports.difference, value: (agentTurns) => agentTurns.work.difference },
    ],
    "fairness",
  );
  const [search, setSearch] = useState("");
  const { first, more } = useFirstRows(
    agents.filter(({ name }) => matchesSearch(name, search)),
    50,
  );
  if (!report) return <p class="empty">{formatError(found.error)}</p>;
  const max = Math.max(1, ...agents.map(({ work }) => Math.max(work.kept, work.share)));
  return (
    <section class="part turns-report">
      <div class="row wrap">
        <h2>{t.reports.turns}</h2>
        <span class="soft grow">{t.reports.taken(report.turns)}</span>
        {(agents.length > 10 || search) && (
          <input
            type="search"
            aria-label={t.setup.findPeople}
            placeholder={t.setup.findPeople}
            value={search}
            onInput={(event) => setSearch(event.currentTarget.value)}
          />
        )}
        {agents.length > 0 && <CsvExportButton fileName={exportFileName(t.reports.turns, query)} table={() => toTable(agents)} />}
      </div>
      <RetentionWarning report={report} />
      <EarlyStarts list={report.early_starts ?? []} />
      {report.to_account_owners > 0 && (
        <p class="soft">{interpolate(t.accounts.toOwners, { n: t.reports.number(report.to_account_owners) })}</p>
      )}
      {!report.per_agent && <p class="soft">{t.sla.report.agentsOff}</p>}
      {agents.length > 0 && (
        <p class="row small soft">
          <i class="turns-mark" aria-hidden="true" />
          {texts.kept}
          <i class="fair-mark" aria-hidden="true" />
          {texts.share}
        </p>
      )}
      {agents.length > 0 && (
        <table>
          {head}
          <tbody>
            {first.map((agentTurns) => (
              <FairnessRow key={agentTurns.agent} agentTurns={agentTurns} max={max} />
            ))}
          </tbody>
        </table>
      )}
      {more}
      <Adjustments list={report.adjustments} />
      <Requirements report={report} />
    </section>
  );
}

const distanceFromShare = (agentTurns: AgentTurns) => Math.abs(agentTurns.work.difference);

const toTable = (agents: AgentTurns[]) => [
  [
    t.reports.agent,
    t.reports.turnsTaken,
    t.reports.fair,
    t.reports.difference,
    t.sla.report.explanation,
    ...workFigures.map((key) => texts.figures[key]),
    texts.kept,
    texts.share,
  ],
  ...agents.map((row) => [
    row.name,
    row.turns,
    row.fair_share,
    row.work.difference,
    [summarizeShare(row), ...listRemarks(row)].join(" "),
    ...workFigures.map((key) => row.work[key]),
    row.work.kept,
    row.work.share,
  ]),
];

const listRemarks = (agentTurns: AgentTurns) => [
  ...(agentTurns.work.overrides_weights ? [texts.overridesWeights] : []),
  ...(agentTurns.actions.length > 0 ? [listOwnActions(agentTurns)] : []),
  ...(agentTurns.as_account_owner > 0 ? [interpolate(t.accounts.asOwner, { n: t.reports.number(agentTurns.as_account_owner) })] : []),
];

function FairnessRow({ agentTurns, max }: { agentTurns: AgentTurns; max: number }) {
  const share = (n: number) => `${(100 * n) / max}%`;
  const { work } = agentTurns;
  const { difference } = work;
  const day = findScreen("person") && routeUrl("person", agentTurns.agent);
  return (
    <tr>
      <td>
        <span class="row">
          <Avatar agent={agentTurns.agent} />
          {day ? (
            <a href={day}>
              <b>{agentTurns.name}</b>
            </a>
          ) : (
            <b>{agentTurns.name}</b>
          )}
        </span>
      </td>
      {workFigures.map((key) => (
        <td key={key} class={work[key] ? "work-figure" : "work-figure dim"} data-label={texts.figures[key]}>
          {t.reports.number(work[key])}
        </td>
      ))}
      <td class="bars">
        <a class="took" {...(day && { href: day, tabIndex: -1 })}>
          <span class="bar">
            <i style={{ inlineSize: share(work.kept) }} />
            <i class="fair-mark" style={{ insetInlineStart: share(work.share) }} />
          </span>
          <span class="small soft">{texts.keptOf(work.kept, t.reports.number(work.share))}</span>
        </a>
      </td>
      <td class="why">
        <div class="row">
          <bdi
            class="tag"
            data-tint={difference < 0 ? "amber" : difference > 0 ? "blue" : "green"}
          >{`${difference < 0 ? "−" : difference > 0 ? "+" : "±"}${Math.abs(difference)}`}</bdi>
          <div class="grow">
            {work.causes.length > 1 ? (
              <details>
                <summary title={texts.allCauses}>{summarizeShare(agentTurns)}</summary>
                <p class="small soft">{listCauses(agentTurns).join(" ")}</p>
              </details>
            ) : (
              <p>{summarizeShare(agentTurns)}</p>
            )}
            {listRemarks(agentTurns).map((remark) => (
              <div key={remark} class="small soft">
                {remark}
              </div>
            ))}
          </div>
        </div>
      </td>
    </tr>
  );
}
