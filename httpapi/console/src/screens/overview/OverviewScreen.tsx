import type { Rotation } from "../../../client/rondo";
import { Select } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { NoTeams } from "../../components/NoTeams";
import { compareNames, ParticipantPicker } from "../../components/ParticipantPicker";
import { ProblemList } from "../../components/ProblemList";
import { Ring } from "../../components/Ring";
import { TeamMetrics } from "../../components/TeamMetrics";
import { TeamRing } from "../../components/TeamRing";
import { hasPermission } from "../../data/api";
import { directoryStatus, rings, teamName, teams } from "../../data/directory";
import { formatError } from "../../data/errors";
import { addTeamMember } from "../../data/membership";
import { useOffers } from "../../data/offers";
import { useOverview } from "../../data/overview";
import { useProblems } from "../../data/problems";
import { canSupervise, canSuperviseTeam } from "../../data/roles";
import { Loading } from "../../shell/Frame";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { DecisionFeed, useDecisions } from "./DecisionFeed";
import { HourlyCharts } from "./HourlyCharts";
import { NewSetAside } from "./NewSetAside";
import { type Queue, QueueList, useQueue } from "./QueueList";
import { RotationCards } from "./RotationCards";
import { RotationList } from "./RotationList";
import { TeamTable } from "./TeamTable";

const maxProblems = 10;

/** The Overview screen: what is wrong, how today is going and who is next, for all teams or for one. */
export function OverviewScreen({ rest: [team = ""] }: { rest: string[] }) {
  const { value: report, error } = useOverview();
  const selected = rings.value.get(team);
  // The team's lists load alongside the directory, on the assumption that the team exists.
  const requested = directoryStatus.value.ready ? selected?.team : team || undefined;
  const [first, other] = rings.value.values();
  const only = other ? undefined : first;
  const problems = useProblems(requested);
  const decisions = useDecisions(requested);
  const queue = useQueue(requested ?? only?.team);
  if (!directoryStatus.value.ready || !(report || error)) return <Loading title={t.overview.title} />;
  const ring = selected ?? only;
  const fullInboxes = report?.teams.find((row) => row.team === ring?.team)?.full_inboxes ?? [];
  const showsSetAside = canSupervise() && hasPermission("connectors.read");
  const figures = selected ? report?.teams.find((row) => row.team === team) : report?.all;
  return (
    <>
      <header class="head">
        {selected ? <TeamTitle team={team} /> : <h1>{t.overview.title}</h1>}
        {rings.value.size > 0 && (
          <a class="button end roomy" href={routeUrl("wallboard")}>
            <Icon name="out" />
            {t.sla.wallboard.title}
          </a>
        )}
      </header>
      {error ? <p class="late">{formatError(error)}</p> : null}
      {rings.value.size === 0 ? (
        <>
          {Boolean(problems.value?.length) && <ProblemList problems={problems} maxRows={maxProblems} />}
          {showsSetAside && <NewSetAside />}
          <NoTeams />
        </>
      ) : (
        <div class="overview">
          <ProblemList problems={problems} maxRows={maxProblems} />
          {!selected && showsSetAside && <NewSetAside />}
          {report && figures && (
            <section class="card today" aria-label={t.today.title}>
              <TeamMetrics metrics={figures} team={selected?.team} />
              {hasPermission("reports.read") && <HourlyCharts overview={report} team={selected?.team} />}
            </section>
          )}
          {!ring && report && <RotationCards rows={report.teams} problems={problems} />}
          <div class="now">
            <div>
              {ring && <TeamPanel ring={ring} queue={queue} fullInboxes={fullInboxes} />}
              {!selected && report && report.teams.length > 1 && (
                <div class="card">
                  <h2>{t.overview.teams}</h2>
                  <TeamTable rows={report.teams} problems={problems} />
                </div>
              )}
            </div>
            <DecisionFeed key={selected?.team} {...decisions} />
          </div>
        </div>
      )}
    </>
  );
}

function TeamTitle({ team }: { team: string }) {
  const all = [...teams.value.values()].sort((a, b) => compareNames(a.name, b.name));
  return (
    <>
      <a class="link soft" href={routeUrl("now")}>
        {t.overview.title}
      </a>
      <span class="dim" aria-hidden="true">
        /
      </span>
      <h1>
        <bdi>{teamName(team)}</bdi>
      </h1>
      {all.length > 1 && (
        <Select
          name={t.sla.overview.team}
          value={team}
          options={Object.fromEntries(all.map((team) => [team.id, team.name]))}
          onSelect={(id) => {
            location.hash = routeUrl("now", id);
          }}
        />
      )}
    </>
  );
}

function TeamPanel({ ring, queue, fullInboxes }: { ring: Rotation; queue: Queue; fullInboxes: string[] }) {
  const offers = useOffers().filter((offer) => offer.team === ring.team);
  // While customers wait and no turn is coming, the ring would only repeat the names in the list.
  const isStalled = Boolean(queue?.rows.length) && !offers.length && !ring.members.some((member) => member.eligible);
  return (
    <>
      <QueueList team={ring.team} value={queue} fullInboxes={fullInboxes} />
      <div class="card">
        <RotationHeader ring={ring} />
        {ring.members.length ? (
          <TeamRing ring={ring}>
            {(own) => (
              <section class={isStalled ? "board list-only" : "board"}>
                {!isStalled && <Ring ring={own} offers={offers} />}
                <RotationList key={own.team} ring={own} offers={offers} />
              </section>
            )}
          </TeamRing>
        ) : (
          <p class="empty">{t.overview.empty}</p>
        )}
      </div>
    </>
  );
}

function RotationHeader({ ring }: { ring: Rotation }) {
  const team = teams.value.get(ring.team);
  return (
    <div class="row wrap">
      <h2 class="grow">{t.overview.whoIsNext}</h2>
      {team && canSuperviseTeam(team) && (
        <ParticipantPicker
          name={t.membership.addAgent}
          button={t.membership.addAgent}
          selected={ring.members.map(({ agent }) => ({ agent, group: null }))}
          onSelect={({ agent }) => agent && void addTeamMember(team.id, agent)}
          agentsOnly
          single
        />
      )}
    </div>
  );
}
