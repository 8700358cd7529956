import type { AgentTurns } from "../../../client/rondo";
import { api } from "../../data/api";
import { useLive } from "../../data/live";
import { byName } from "../../parts/People";
import { useSorting } from "../../parts/sorting";
import { at } from "../../shell/route";
import { screenAt } from "../../shell/screens";
import { fill, t } from "../../texts";
import { Adjustments } from "./Adjustments";
import { Download, Kept } from "./Download";
import { useFirst } from "./first";
import { type Query, refreshMs } from "./period";
import { Requirements } from "./Requirements";
import { ownActions, why } from "./why";

/** Compares each agent's turns with their fair share and explains the difference. */
export function Turns({ query: { today: _, ...query }, live }: { query: Query; live: boolean }) {
  const found = useLive(
    `turns ${JSON.stringify(query)}`,
    async (fresh) => (await api.call("GET /v1/reports/turns", { query: { ...query, ...fresh } })).data,
    (event) =>
      live && (event.data.decision !== null || event.type.startsWith("turn.") || event.type === "conversation.requirement_relaxed"),
    refreshMs,
  );
  const report = found.value;
  const { sorted: agents, head } = useSorting(
    [...(report?.agents ?? [])].sort((one, other) => byName(one.name, other.name)),
    [
      { key: "agent", name: t.reports.agent, value: (one) => one.name },
      { key: "turns", name: t.reports.took, value: (one) => one.turns, class: "bars" },
      { key: "difference", name: t.reports.why, value: (one) => one.difference },
    ],
  );
  const { first, more } = useFirst(agents);
  if (!report) return null; // the previous section shows the error
  const most = Math.max(1, ...agents.map((one) => Math.max(one.turns, one.fair_share)));
  return (
    <section class="part turns-report">
      <div class="row wrap">
        <h2>{t.reports.turns}</h2>
        <span class="soft grow">{t.reports.taken(report.turns)}</span>
        {agents.length > 0 && <Download report="turns" query={query} />}
      </div>
      <Kept report={report} />
      {report.to_account_owners > 0 && <p class="soft">{fill(t.accounts.toOwners, { n: t.reports.number(report.to_account_owners) })}</p>}
      {!report.per_agent && <p class="soft">{t.sla.report.agentsOff}</p>}
      {agents.length > 0 && (
        <p class="row small soft">
          <i class="fair-mark" aria-hidden="true" />
          {t.reports.fair}
        </p>
      )}
      {agents.length > 0 && (
        <table>
          {head}
          <tbody>
            {first.map((one) => (
              <Row key={one.agent} one={one} most={most} />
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

function Row({ one, most }: { one: AgentTurns; most: number }) {
  const share = (n: number) => `${(100 * n) / most}%`;
  const day = screenAt("person") && at("person", one.agent);
  return (
    <tr>
      <td>
        {day ? (
          <a href={day}>
            <b>{one.name}</b>
          </a>
        ) : (
          <b>{one.name}</b>
        )}
      </td>
      <td class="bars">
        <a class="took" {...(day && { href: day, tabIndex: -1 })}>
          <span class="bar">
            <i style={{ inlineSize: share(one.turns) }} />
            <i class="fair-mark" style={{ insetInlineStart: share(one.fair_share) }} />
          </span>
          <span class="small soft">{t.reports.of(one.turns, t.reports.number(one.fair_share))}</span>
        </a>
      </td>
      <td class="why">
        {why(one)}
        {one.actions.length > 0 && <div class="small soft">{ownActions(one)}</div>}
        {one.as_account_owner > 0 && (
          <div class="small soft">{fill(t.accounts.asOwner, { n: t.reports.number(one.as_account_owner) })}</div>
        )}
      </td>
    </tr>
  );
}
