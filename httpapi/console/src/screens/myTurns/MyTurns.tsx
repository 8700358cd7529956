import { useRef } from "preact/hooks";
import { type OwnTurnsReport, Refusal } from "../../../client/rondo";
import { useRouteParam } from "../../components/useRouteParam";
import { api, currentAgentId } from "../../data/api";
import { clusterNow } from "../../data/clock";
import { teamName, teams } from "../../data/directory";
import { useLive } from "../../data/live";
import { openRoute, queryString, routeParams, routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { texts as fairnessTexts, listCauses, summarizeShare, workFigures } from "../reports/fairness";
import { parseReportRoute, type ReportParams, toReportQuery, toRouteSegments } from "../reports/period";
import { PeriodFilter, ResourceFilter } from "../reports/ReportFilters";
import { RetentionWarning } from "../reports/RetentionWarning";
import { lists, TurnEntries } from "./TurnEntries";
import { texts } from "./texts";

/** Every agent can have this screen open, so it reloads less often than a supervisor's report. */
const refreshMs = 30_000;

/** The lengths of the list, after each click on "Show more". */
const limits = [25, 100, 1000];

/** The agent's own share of the turns in a period, with the decisions behind it. */
export function MyTurns({ rest }: { rest: string[] }) {
  const params = parseReportRoute(rest);
  const goTo = (other: Partial<ReportParams>) => {
    const path = routeUrl("turns", ...toRouteSegments({ ...params, ...other }).slice(0, 2));
    openRoute([path, queryString({ list: routeParams.value.list })].filter(Boolean).join("?"));
  };
  const agent = currentAgentId();
  return (
    <div class="my-turns">
      <header class="head">
        <h1>{t.reports.myTurns}</h1>
      </header>
      {agent ? (
        <>
          <form class="pick" onSubmit={(event) => event.preventDefault()}>
            <PeriodFilter period={params.period} onChange={(period) => goTo({ period })} />
            <ResourceFilter
              name={t.reports.team}
              all={t.reports.allTeams}
              value={params.team}
              rows={[...teams.value.values()].filter((team) => team.id === params.team || (team.show_turns && team.seats.includes(agent)))}
              onSelect={(team) => goTo({ team })}
            />
          </form>
          <Report key={JSON.stringify([agent, params])} params={{ ...params, inbox: "" }} />
        </>
      ) : (
        <p class="empty">{texts.notAnAgent}</p>
      )}
    </div>
  );
}

function Report({ params }: { params: ReportParams }) {
  const list = lists.find((name) => name === routeParams.value.list) ?? "missed";
  const [rows, setRows] = useRouteParam("rows");
  const limit = limits.find((n) => String(n) === rows) ?? 25;
  const nextLimit = limits.find((n) => n > limit);
  const { today, ...period } = toReportQuery(params, new Date(clusterNow()));
  const query = { ...period, list, limit };
  const { value, error } = useLive(
    `my turns ${JSON.stringify(query)}`,
    async (freshness) => (await api.call("GET /v1/reports/my-turns", { query: { ...query, ...freshness } })).data,
    {
      topics: () => (period.to >= today ? ["team.changed", "decisions", "turn.*", "offer.*"] : ["team.changed"]),
      isUrgent: (topic) => topic === "team.changed",
    },
    refreshMs,
  );
  // The figures stay on the screen while another list loads, so that the focus and the scroll position stay too.
  const previous = useRef(value);
  previous.current = value ?? previous.current;
  const report = previous.current;
  if (error instanceof Refusal && error.problem.status === 403) return <p class="empty">{texts.turnedOff}</p>;
  if (error && !value) return <p class="empty">{error instanceof Refusal ? error.message : t.shell.notLoaded}</p>;
  if (!report) return <div class="grey-line" aria-busy="true" />;
  if (!report.teams.length) return <p class="empty">{texts.noTeam}</p>;
  return (
    <>
      <Share report={report} />
      <TurnEntries report={report} period={period} onMore={nextLimit ? () => setRows(String(nextLimit)) : undefined} />
    </>
  );
}

function Share({ report }: { report: OwnTurnsReport }) {
  const { summary, other_causes } = texts.explain(report);
  const { share } = report;
  const figures: [string, number][] = [
    ...workFigures.map((key): [string, number] => [fairnessTexts.figures[key], share.work[key]]),
    [fairnessTexts.kept, share.work.kept],
  ];
  return (
    <>
      <p class="turns-summary">{summarizeShare(share)}</p>
      <RetentionWarning report={report} />
      {report.hidden_teams.length > 0 && (
        <p class="soft">{interpolate(texts.hiddenTeams, { teams: report.hidden_teams.map(teamName).join(", ") })}</p>
      )}
      <dl class="figures">
        {figures.map(([name, n]) => (
          <div key={name}>
            <dt class="small dim">{name}</dt>
            <dd>{texts.number(n)}</dd>
          </div>
        ))}
      </dl>
      <details class="turns-calculation">
        <summary>{texts.calculation}</summary>
        {share.work.causes.length > 1 && <p>{listCauses(share).join(" ")}</p>}
        <p>
          {texts.teamTurns}: {texts.number(report.team_turns)}
        </p>
        <p>{summary}</p>
        {other_causes.length > 0 && (
          <ul class="turn-causes soft" aria-label={texts.otherCauses}>
            {other_causes.map((cause) => (
              <li key={cause}>{cause}</li>
            ))}
          </ul>
        )}
      </details>
    </>
  );
}
