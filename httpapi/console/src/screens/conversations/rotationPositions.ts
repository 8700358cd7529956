import type { Offer } from "../../../client/rondo";
import { agents, rings, teamName } from "../../data/directory";
import { interpolate, t } from "../../texts";

/** Describes the agent's position in each of their teams. It reads no other rotation, because that would keep it reloading. */
export function describeRotationPositions(agent: string, offers: Offer[]): string {
  const places = (agents.value.get(agent)?.teams ?? []).flatMap((team) => {
    const ring = rings.value.get(team);
    const member = ring?.members.find((member) => member.agent === agent);
    if (!ring || !member) return [];
    const position = [...new Set(ring.next)].indexOf(agent);
    const isOffered = member.reason === "offered" || offers.some((offer) => offer.team === ring.team);
    const text = isOffered
      ? t.inbox.turn
      : position === 0
        ? t.inbox.next
        : position > 0
          ? t.inbox.position(position + 1)
          : (t.reason[member.reason ?? ""] ?? "");
    return text ? [{ team: teamName(ring.team), place: text }] : [];
  });
  const teamsAt = (place: string) => places.flatMap((item) => (item.place === place ? item.team : [])).join(", ");
  return [...new Set(places.map(({ place }) => place))]
    .map((place) => interpolate(t.inbox.inTeam, { team: teamsAt(place), place }))
    .join(" · ");
}
