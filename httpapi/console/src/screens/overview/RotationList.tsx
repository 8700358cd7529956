import type { Agent, Member, Offer } from "../../../client/rondo";
import { AgentActivityLink } from "../../components/AgentActivityLink";
import { AgentLoad, Avatar } from "../../components/Avatar";
import { Interpolate } from "../../components/Interpolate";
import { describeReturn, statusReason } from "../../components/presence";
import { lastTurnAgent, type RingRotation } from "../../components/Ring";
import { SecondsLeft } from "../../components/time";
import { useLongRoster } from "../../components/useLongRoster";
import { agentLoadUrl } from "../../data/conversationFilter";
import { agentName, agents, teamName } from "../../data/directory";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";

/** The rotation as a list: eligible agents in order, then skipped agents with their reasons. */
export function RotationList({ ring, offers }: { ring: RingRotation; offers: Offer[] }) {
  const order = [...new Set(ring.next)];
  const rank = (member: Member) => {
    const position = order.indexOf(member.agent);
    return position >= 0 ? position : order.length + (member.eligible ? 0 : member.reason === "offered" ? 1 : 2);
  };
  const rows = [...ring.members].sort((a, b) => rank(a) - rank(b));
  const { shown, search, more } = useLongRoster(rows, (member) => [agentName(member.agent)]);
  const last = lastTurnAgent(ring);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrolling list must be reachable by keyboard
    <section class="turns" tabIndex={0} aria-label={interpolate(t.overview.order, { team: teamName(ring.team) })}>
      {ring.per === "inbox" && <p class="small dim">{t.overview.perInbox}</p>}
      {search}
      <ol class="rows">
        {shown.map((member) => {
          const position = order.indexOf(member.agent);
          const agent = agents.value.get(member.agent);
          return (
            <li key={member.agent} class={position === 0 ? "first" : position < 0 && !member.eligible ? "gone" : ""}>
              <span class="place">{position < 0 ? "" : position + 1}</span>
              <Avatar agent={member.agent} next={position === 0} />
              <span class="grow cut" dir="auto">
                <AgentActivityLink id={member.agent} />
                <MemberStatus
                  member={member}
                  agent={agent}
                  offer={offers.find((offer) => offer.agent === member.agent)}
                  last={last === member.agent}
                />
              </span>
              {agent && (
                <a
                  class="row load-link"
                  href={agentLoadUrl(agent.id, member.capacity ? ring.team : undefined)}
                  title={t.agents.has(member.capacity ? member.open : agent.open)}
                >
                  <AgentLoad agent={agent} seat={member} />
                </a>
              )}
            </li>
          );
        })}
      </ol>
      {more}
    </section>
  );
}

interface MemberStatusProps {
  member: Member;
  agent: Agent | undefined;
  offer: Offer | undefined;
  last: boolean;
}

function MemberStatus({ member, agent, offer, last }: MemberStatusProps) {
  if (offer)
    return (
      <span class="small">
        <Interpolate text={t.overview.offerTimeLeft} values={{ time: <SecondsLeft until={offer.expires_at} /> }} />
      </span>
    );
  if (member.eligible) return last ? <span class="small dim">{t.overview.last}</span> : null;
  return <span class="small">{describeSkipReason(member, agent)}</span>;
}

function describeSkipReason(member: Member, agent: Agent | undefined): string {
  const why = t.reason[member.reason ?? ""] ?? member.reason ?? "";
  const presence = agent?.presence;
  if (!presence || presence.status !== member.reason) return why;
  const description = presence.reason ? `${why}: ${statusReason(presence.reason)}` : why;
  return presence.until
    ? `${description}, ${describeReturn(presence.until)}`
    : interpolate(t.overview.since, { why: description, time: formatClockTime(presence.since) });
}
