import { useRef } from "preact/hooks";
import type { Member, Offer, Rotation } from "../../client/rondo";
import { clusterNow, secondTick } from "../data/clock";
import { agentName, agents, teamName } from "../data/directory";
import { interpolate, t } from "../texts";
import { initials, tintOf } from "./Avatar";
import { arcPath, clockwiseDistance, pointAt, seatAngle, topAngle } from "./circle";
import { type Label, layoutLabels } from "./ringLabels";
import { fitName, measureTextWidth, truncateToWidth } from "./textWidth";
import { useWidth } from "./useWidth";

// The rotation diagram. The next agent is at the top, the yellow arc runs from the previous turn to the next,
// and skipped agents are drawn inside the circle. Screen readers get the same information from the list next to
// the diagram.

interface RingDimensions {
  radius: number;
  width: number;
  height: number;
  inward: number; // how far skipped agents are moved towards the centre
  labels: boolean; // whether each name has a status line
}

const wideLayout: RingDimensions = { radius: 132, width: 500, height: 390, inward: 32, labels: true };
const narrowLayout: RingDimensions = { radius: 112, width: 340, height: 318, inward: 26, labels: false };

/** Draws the rotation of a team or of one of its inboxes. */
export type RingRotation = Rotation & { inbox?: string };

/** Returns the agent who took the last turn in the rotation for conversations without requirements. */
export function lastTurnAgent({ cursors, inbox, per }: RingRotation) {
  const own = cursors.filter((cursor) => (cursor.inbox ?? "") === (per === "inbox" ? inbox : ""));
  return (own.find((cursor) => cursor.restriction === `inbox=${inbox}`) ?? own.find((cursor) => !cursor.restriction))?.agent;
}

export function Ring({ ring, offers }: { ring: RingRotation; offers: Offer[] }) {
  const [box, width] = useWidth<HTMLDivElement>();
  const dimensions = width && width < 424 ? narrowLayout : wideLayout;
  const next = ring.next[0];
  const last = lastTurnAgent(ring);
  const seats = useSeats(ring, offers, dimensions);
  const drawn = withoutCoveredSeats(seats);
  const labels = layoutLabels(drawn.map(createSeatLabeler(dimensions)), dimensions.width, !dimensions.labels);
  const lastAngle = seats.find((seat) => seat.member.agent === last)?.angle;
  const gap = clockwiseDistance((lastAngle ?? 0) + 11, topAngle - 15);
  const path =
    next && last !== next && lastAngle !== undefined && gap < 330 ? arcPath(lastAngle + 11, lastAngle + 11 + gap, dimensions.radius) : "";
  return (
    <div ref={box} class="ring-box" aria-hidden="true">
      <svg class="ring" viewBox={`${-dimensions.width / 2} ${-dimensions.height / 2} ${dimensions.width} ${dimensions.height}`}>
        <title>{interpolate(t.overview.ring, { team: teamName(ring.team) })}</title>
        <circle class="track" r={dimensions.radius} />
        {path && <path class="way" d={path} />}
        {drawn.map((seat) => (
          <Seat key={seat.member.agent} seat={seat} label={labels.get(seat.member.agent)} />
        ))}
        <RingCentre ring={ring} dimensions={dimensions} />
      </svg>
    </div>
  );
}

const dialLayout: RingDimensions = { radius: 76, width: 208, height: 208, inward: 0, labels: false };

/** The diagram at the size of a card, which lists the names beside it. The centre counts the members who can take a turn. */
export function RingDial({ ring }: { ring: RingRotation }) {
  const { width, height, radius } = dialLayout;
  const seats = useSeats(ring, [], dialLayout);
  return (
    <svg class="ring dial" viewBox={`${-width / 2} ${-height / 2} ${width} ${height}`} aria-hidden="true">
      <circle class="track" r={radius} />
      {withoutCoveredSeats(seats).map((seat) => (
        <Seat key={seat.member.agent} seat={seat} label={undefined} />
      ))}
      <text class="centre" dy="0.35em">{`${seats.filter((seat) => !seat.isSkipped).length}/${seats.length}`}</text>
    </svg>
  );
}

interface SeatLayout {
  member: Member;
  offer: Offer | undefined;
  next: boolean;
  offered: boolean;
  isSkipped: boolean; // skipped
  showsName: boolean;
  angle: number;
  radius: number;
  size: number;
}

const nextSize = 25;

function useSeats(ring: RingRotation, offers: Offer[], dimensions: RingDimensions): SeatLayout[] {
  const { members } = ring;
  const next = ring.next[0];
  const count = members.length;
  const step = 360 / Math.max(count, 1);
  const shrink = Math.min(1, (dimensions.labels ? 13 : 9) / count);
  const onTop = Math.max(
    0,
    members.findIndex((member) => member.agent === (next ?? lastTurnAgent(ring))),
  );
  const start = useNearestAngle(topAngle - step * onTop);
  const room = next ? ((nextSize + 21 * shrink + 4) / dimensions.radius) * (180 / Math.PI) : 0;
  return members.map((member, index) => {
    const offer = offers.find((offer) => offer.agent === member.agent);
    const offered = offer !== undefined || member.reason === "offered";
    const off = !member.eligible && !offered;
    const behind = (index - onTop + count) % count;
    return {
      member,
      offer,
      next: member.agent === next,
      offered,
      isSkipped: off,
      showsName: (shrink === 1 || member.agent === next || offered) && (dimensions.labels || !off),
      angle: start + step * index + seatAngle(behind, count, room) - step * behind,
      radius: off ? dimensions.radius - dimensions.inward : dimensions.radius,
      size: member.agent === next ? nextSize : Math.max(4, (off ? 15 : 21) * shrink),
    };
  });
}

/** More seats than this only cover each other. */
const maxDrawnSeats = 120;

/** Keeps, in each small sector of a large ring, one eligible and one skipped member, and those who are next or have an offer. */
function withoutCoveredSeats(seats: SeatLayout[]): SeatLayout[] {
  const perSector = Math.ceil(seats.length / maxDrawnSeats);
  const isFirstOfItsKind = (seat: SeatLayout, index: number) =>
    !seats.slice(index - (index % perSector), index).some((other) => other.isSkipped === seat.isSkipped);
  return seats.filter((seat, index) => seat.next || seat.offer || isFirstOfItsKind(seat, index));
}

/** Returns the label of a seat: the name, and the open count or the skip reason. */
const createSeatLabeler = (dimensions: RingDimensions) => (seat: SeatLayout) => {
  const { agent, reason } = seat.member;
  const under = seat.offered
    ? t.overview.offerPending
    : seat.isSkipped
      ? (t.reason[reason ?? ""] ?? reason ?? "")
      : t.overview.open(agents.value.get(agent)?.open ?? 0);
  const name = dimensions.labels ? agentName(agent) : (agentName(agent).split(" ")[0] ?? "");
  return {
    agent,
    angle: seat.angle,
    radius: seat.radius,
    size: seat.size + (seat.offered ? 8 : 0),
    isSkipped: seat.isSkipped,
    first: seat.next ? 0 : seat.offered ? 1 : 2,
    name: seat.showsName ? name : "",
    subtitle: dimensions.labels ? under : "",
  };
};

/** Returns the equivalent angle nearest to the previous one, so that the animation takes the shorter way. */
function useNearestAngle(angle: number): number {
  const before = useRef(angle);
  let nearest = angle;
  while (nearest - before.current > 180) nearest -= 360;
  while (nearest - before.current < -180) nearest += 360;
  before.current = nearest;
  return nearest;
}

function RingCentre({ ring, dimensions }: { ring: Rotation; dimensions: RingDimensions }) {
  const [next, then] = ring.next;
  const room = 2 * (dimensions.radius - dimensions.inward) - 30; // between skipped agents
  if (!next) return <NobodyNext ring={ring} maxWidth={room} />;
  const name = dimensions.labels ? agentName(next) : (agentName(next).split(" ")[0] ?? "");
  const after = (agent: string) => interpolate(t.overview.after, { agent });
  const left = room - measureTextWidth(after(""), 13, 400);
  return (
    <text class="centre">
      <tspan x="0" y="-24">
        {t.overview.next}
      </tspan>
      <tspan class={name.length > 7 ? "big long" : "big"} x="0" y="9">
        {fitName(name, name.length > 7 ? 20 : 30, room)}
      </tspan>
      <tspan x="0" y="32">
        {then && then !== next ? after(fitName(agentName(then), 13, left)) : ""}
      </tspan>
    </text>
  );
}

/** The centre text when no agent is next, for example because all have pending offers. */
function NobodyNext({ ring, maxWidth }: { ring: Rotation; maxWidth: number }) {
  const offered = ring.members.filter((member) => member.reason === "offered");
  const [item, ...more] = offered.map((member) => truncateToWidth(agentName(member.agent).split(" ")[0] ?? "", 30, maxWidth));
  const words = ring.per === "inbox" ? "" : t.overview.nobody;
  return (
    <text class="centre">
      <tspan class="big" x="0" y="8">
        {more.length ? t.setup.people(offered.length) : (item ?? words)}
      </tspan>
      <tspan x="0" y="32">
        {item && (more.length ? t.overview.offersPending : t.overview.offerPending)}
      </tspan>
    </text>
  );
}

function Seat({ seat, label }: { seat: SeatLayout; label: Label | undefined }) {
  const { angle, radius, size, isSkipped, offer } = seat;
  return (
    <g
      class={seat.next ? "seat next" : isSkipped ? "seat off" : "seat"}
      data-tint={tintOf(seat.member.agent)}
      style={{ transform: `rotate(${angle}deg) translate(${radius}px) rotate(${-angle}deg)` }}
    >
      {offer && <OfferCountdown offer={offer} radius={size + 6} />}
      <circle class="disc" r={size} />
      {size > 11 && (
        <text class={size < 17 && !isSkipped ? "letters small" : "letters"} dy="0.35em">
          {initials(agentName(seat.member.agent))}
        </text>
      )}
      {label && <SeatLabel label={label} seat={seat} />}
    </g>
  );
}

function SeatLabel({ label, seat }: { label: Label; seat: SeatLayout }) {
  const { x, y, anchor, name, subtitle } = label;
  const [fromX, fromY] = pointAt(seat.angle, 16);
  const [toX, toY] = pointAt(seat.angle, seat.size + 32);
  return (
    <>
      {seat.isSkipped && <line x1={fromX} y1={fromY} x2={toX} y2={toY} />}
      <text class="name" x={x} y={y} text-anchor={anchor}>
        {name}
      </text>
      {subtitle && (
        <text class="why" x={x} y={y + 15} text-anchor={anchor}>
          {subtitle}
        </text>
      )}
    </>
  );
}

function OfferCountdown({ offer, radius }: { offer: Offer; radius: number }) {
  secondTick.value;
  const around = 2 * Math.PI * radius;
  const [created, end] = [Date.parse(offer.made_at ?? ""), Date.parse(offer.expires_at ?? "")];
  const left = Math.max(0, Math.min(1, (end - clusterNow()) / (end - created)));
  const dash = `${around * left} ${around}`;
  return (
    <>
      <circle class="asked-edge" r={radius} stroke-dasharray={dash} />
      <circle class="asked" r={radius} stroke-dasharray={dash} />
    </>
  );
}
