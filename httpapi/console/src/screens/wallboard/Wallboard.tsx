import { useEffect } from "preact/hooks";
import type { TeamOverview } from "../../../client/rondo";
import { ServiceLevelValue } from "../../components/ServiceLevel";
import { AvailableAgentsLink, CountLink, LongestWait, TeamMetrics } from "../../components/TeamMetrics";
import { formatError } from "../../data/errors";
import { useOverview, waitingUrl } from "../../data/overview";
import { routeParams, routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";

/** The overview for a shared screen: large figures, no menu and no customer data. `?team=a,b` limits it to some teams. */
export function Wallboard() {
  const { value: report, error } = useOverview(routeParams.value.team);
  const { wallboard } = t.sla;
  useEffect(keepAwake, []);
  useEffect(() => () => void (document.fullscreenElement && document.exitFullscreen()), []);
  const toggle = () => (document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen());
  return (
    <div class="wallboard">
      <header class="head">
        <h1>{wallboard.title}</h1>
        {report && (
          <p class={error ? "late" : "dim"}>
            {interpolate(error ? wallboard.stale : wallboard.updated, { time: formatClockTime(report.now) })}
          </p>
        )}
        <span class="row end">
          {document.fullscreenEnabled && (
            <button type="button" class="button" onClick={toggle}>
              {wallboard.fullScreen}
            </button>
          )}
          <a class="button" href={routeUrl("now")}>
            {wallboard.close}
          </a>
        </span>
      </header>
      {!report && error ? <p class="empty">{formatError(error)}</p> : null}
      {report && (
        <>
          <TeamMetrics metrics={report.all} team={routeParams.value.team} />
          <ul class={report.teams.length > 12 ? "tiles dense" : "tiles"} style={gridLayout(report.teams.length)}>
            {report.teams.map((row) => (
              <TeamTile key={row.team} row={row} />
            ))}
          </ul>
        </>
      )}
    </div>
  );
}

/** The grid for up to 12 tiles. The style sheet scales the text so that all rows fit on the screen. */
function gridLayout(tiles: number) {
  const columns = Math.max(1, Math.min(4, tiles, Math.ceil(Math.sqrt(tiles * 1.3))));
  return { "--columns": columns, "--rows": Math.ceil(tiles / columns) };
}

/** Critical: customers go unanswered now. Warning: they are served, but too slowly. */
const severity = { unstaffed: "critical", overdue: "critical", long_wait: "warning", below_target: "warning" } as const;

function TeamTile({ row }: { row: TeamOverview }) {
  const { overview, wallboard } = t.sla;
  const [trouble] = row.trouble;
  return (
    <li class={trouble && severity[trouble]}>
      <h2 class="cut" dir="auto">
        {row.team ? <a href={routeUrl("now", row.team)}>{row.name}</a> : t.sla.noTeam}
      </h2>
      <p class="cut">{trouble ? t.sla.trouble[trouble] : wallboard.fine}</p>
      <dl>
        <div>
          <dt>{overview.waiting}</dt>
          <dd>
            <CountLink n={row.waiting} href={waitingUrl({ team: row.team ?? "none" })} />
          </dd>
        </div>
        <div>
          <dt>{wallboard.longest}</dt>
          <dd>
            <LongestWait metrics={row} highlighted={row.trouble.includes("long_wait")} />
          </dd>
        </div>
        <div>
          <dt>{overview.available}</dt>
          <dd>{row.team ? <AvailableAgentsLink metrics={row} team={row.team} highlighted={row.trouble.includes("unstaffed")} /> : "–"}</dd>
        </div>
        <div>
          <dt>{wallboard.level}</dt>
          <dd>
            <ServiceLevelValue level={row.service_level} />
          </dd>
        </div>
      </dl>
    </li>
  );
}

/** Asks the browser to keep the display on. The browser drops the lock whenever the tab is hidden, and may refuse it. */
function keepAwake(): () => void {
  let lock: Promise<WakeLockSentinel | undefined> | undefined;
  const ask = () => {
    if (!document.hidden) lock = navigator.wakeLock?.request().catch(() => undefined);
  };
  ask();
  document.addEventListener("visibilitychange", ask);
  return () => {
    document.removeEventListener("visibilitychange", ask);
    void lock?.then((held) => held?.release());
  };
}
