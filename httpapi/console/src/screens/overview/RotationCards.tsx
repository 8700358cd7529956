import { useState } from "preact/hooks";
import type { Rotation, TeamOverview } from "../../../client/rondo";
import { compareNames } from "../../components/ParticipantPicker";
import { RingDial } from "../../components/Ring";
import { TeamRing } from "../../components/TeamRing";
import { useFirstRows } from "../../components/useFirstRows";
import { agentName, isTeamFull, rings, teams } from "../../data/directory";
import { listTeamProblems, type Problems, rankTeam } from "../../data/problems";
import { matchesSearch } from "../../data/search";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";

/** Only the rotations on the screen are reloaded, so this also limits the traffic of an open tab. */
const maxCards = 6;

const listNames = ({ name, team }: TeamOverview) => [name, ...(teams.value.get(team ?? "")?.seats.map(agentName) ?? [])];

/** Each team's rotation. Teams in trouble come first, and otherwise the cards keep their places. */
export function RotationCards({ rows, problems }: { rows: TeamOverview[]; problems: Problems }) {
  const [search, setSearch] = useState("");
  const found = rows
    .filter((row) => row.team && (!search || listNames(row).some((name) => matchesSearch(name, search))))
    .sort((a, b) => rankTeam(problems, a.team) - rankTeam(problems, b.team) || compareNames(a.name, b.name));
  const { first, more } = useFirstRows(found, maxCards, 0);
  const dependsOnCustomer = first.some((row) => rings.value.get(row.team ?? "")?.next_depends_on?.includes("customer"));
  return (
    <section class="rotations" aria-label={t.overview.whoIsNext}>
      <div class="row wrap">
        <h2 class="grow">{t.overview.whoIsNext}</h2>
        {dependsOnCustomer && <p class="small dim">{t.overview.dependsOnCustomer}</p>}
        {more}
        {(more || search) && (
          <input
            type="search"
            aria-label={t.overview.findTeam}
            placeholder={t.overview.findTeam}
            value={search}
            onInput={(event) => setSearch(event.currentTarget.value)}
          />
        )}
      </div>
      <ul class="rotation-cards">
        {first.map((row) => (
          <RotationCard key={row.team} row={row} isClosed={listTeamProblems(problems, row.team)[0]?.code === "closed"} />
        ))}
      </ul>
      {!found.length && <p class="empty">{t.search.count(0)}</p>}
    </section>
  );
}

function RotationCard({ row, isClosed }: { row: TeamOverview; isClosed: boolean }) {
  const ring = rings.value.get(row.team ?? "");
  if (!ring) return null;
  return (
    <li class="card">
      <div class="row">
        <h3 class="cut grow">
          <a href={routeUrl("now", ring.team)}>
            <bdi>{row.name}</bdi>
          </a>
        </h3>
        {row.waiting > 0 && (
          <span class="tag" data-tint="amber">
            {t.overview.waiting(row.waiting)}
          </span>
        )}
      </div>
      {ring.members.length ? (
        <TeamRing ring={ring} isInList>
          {(own) => <UpcomingTurns ring={own} isClosed={isClosed} />}
        </TeamRing>
      ) : (
        <p class="empty">{t.overview.empty}</p>
      )}
    </li>
  );
}

function UpcomingTurns({ ring, isClosed }: { ring: Rotation; isClosed: boolean }) {
  const nobody = isClosed ? t.sla.trouble.closed : t.overview.nobody;
  const [next, ...later] = [...new Set(ring.next)].slice(0, 3);
  return (
    <>
      <div class="upcoming">
        <RingDial ring={ring} />
        <div key={next} class="grow">
          <p class="small dim">{t.overview.next}</p>
          <p class="next-name">
            <bdi>{agentName(next) || (isTeamFull(ring) ? t.overview.full : nobody)}</bdi>
          </p>
          <ol start={2}>
            {later.map((agent, index) => (
              <li key={agent} class="row soft">
                <span class="small dim">{index + 2}</span>
                <bdi class="cut">{agentName(agent)}</bdi>
              </li>
            ))}
          </ol>
        </div>
      </div>
      <SkippedMembers ring={ring} />
    </>
  );
}

const maxNamesPerReason = 2;

function SkippedMembers({ ring }: { ring: Rotation }) {
  const skipped = ring.members.filter((member) => !member.eligible);
  if (!skipped.length) return <p class="skipped small dim">{t.overview.nobodySkipped}</p>;
  return (
    <ul class="skipped small dim" aria-label={t.overview.skipped}>
      {[...new Set(skipped.map((member) => member.reason))].map((reason) => {
        const names = skipped.filter((member) => member.reason === reason).map((member) => agentName(member.agent));
        return (
          <li key={reason} class="row" title={`${t.overview.skipped}: ${t.list(names)}`}>
            <span class="tag">{t.reason[reason ?? ""] ?? reason}</span>
            <bdi class="cut">{names.slice(0, maxNamesPerReason).join(", ")}</bdi>
            {names.length > maxNamesPerReason && `+${names.length - maxNamesPerReason}`}
          </li>
        );
      })}
    </ul>
  );
}
