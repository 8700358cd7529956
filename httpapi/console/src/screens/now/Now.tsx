import type { Rotation } from "../../../client/rondo";
import { known, rings, teamName, teams } from "../../data/directory";
import { useOffers } from "../../data/offers";
import { useOverview } from "../../data/overview";
import { Figures } from "../../parts/Figures";
import { Icon } from "../../parts/Icon";
import { NoTeams } from "../../parts/NoTeams";
import { OwnRing } from "../../parts/OwnRing";
import { byName } from "../../parts/People";
import { Ring } from "../../parts/Ring";
import { Select } from "../../parts/settings";
import { Loading } from "../../shell/Frame";
import { at } from "../../shell/route";
import { t } from "../../texts";
import { Decisions, useDecisions } from "./Decisions";
import "./now.css";
import { TeamTable } from "./TeamTable";
import { Turns } from "./Turns";
import { type Queue, useQueue, Waits } from "./Waits";

/** The Overview screen: all teams in a table, and the rotation and queue of the chosen or only team. */
export function Now({ rest: [team = ""] }: { rest: string[] }) {
  const { value: report, wrong } = useOverview();
  const chosen = rings.value.get(team);
  // The team's lists load alongside the directory, on the assumption that the team exists.
  const asked = known.value.ready ? chosen?.team : team || undefined;
  const [first, other] = rings.value.values();
  const only = other ? undefined : first;
  const decisions = useDecisions(asked);
  const queue = useQueue(asked ?? only?.team);
  if (!known.value.ready) return <Loading title={t.now.title} />;
  const ring = chosen ?? only;
  const figures = chosen ? report?.teams.find((row) => row.team === team) : report?.all;
  return (
    <>
      <header class="head">
        {chosen ? <TeamTitle team={team} /> : <h1>{t.now.title}</h1>}
        {rings.value.size > 0 && (
          <a class="button end roomy" href={at("wallboard")}>
            <Icon name="out" />
            {t.sla.wallboard.title}
          </a>
        )}
      </header>
      {wrong ? <p class="late">{String((wrong as Error).message)}</p> : null}
      {rings.value.size === 0 ? (
        <NoTeams />
      ) : (
        <>
          <div class="now-figures">{figures && <Figures of={figures} team={chosen?.team} />}</div>
          <div class="now">
            <div>
              {!chosen && report && <TeamTable rows={report.teams} />}
              {ring && <Team ring={ring} queue={queue} />}
            </div>
            <Decisions key={chosen?.team} {...decisions} />
          </div>
        </>
      )}
    </>
  );
}

function TeamTitle({ team }: { team: string }) {
  const all = [...teams.value.values()].sort((one, other) => byName(one.name, other.name));
  return (
    <>
      <h1>
        <a class="link dim" href={at("now")}>
          {t.now.title}
        </a>
        <span class="dim"> / </span>
        <bdi>{teamName(team)}</bdi>
      </h1>
      {all.length > 1 && (
        <Select
          name={t.sla.overview.team}
          value={team}
          options={Object.fromEntries(all.map((one) => [one.id, one.name]))}
          choose={(id) => {
            location.hash = at("now", id);
          }}
        />
      )}
    </>
  );
}

function Team({ ring, queue }: { ring: Rotation; queue: Queue }) {
  const offers = useOffers().filter((offer) => offer.team === ring.team);
  return (
    <>
      {ring.members.length ? (
        <OwnRing ring={ring}>
          {(own) => (
            <section class="board">
              <Ring ring={own} offers={offers} />
              <Turns ring={own} offers={offers} />
            </section>
          )}
        </OwnRing>
      ) : (
        <p class="empty">{t.now.empty}</p>
      )}
      <Waits team={ring.team} value={queue} />
    </>
  );
}
