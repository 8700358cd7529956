import { pointAt } from "./circle";
import { fitName, measureTextWidth, truncateToWidth } from "./textWidth";

// Label placement for the rotation diagram. Invariant: no label leaves the diagram or overlaps another label or
// a seat. Labels that do not fit are omitted; the list next to the diagram has all names.

/** A seat and its label. */
export interface LabeledSeat {
  agent: string;
  angle: number;
  radius: number; // from the centre of the ring
  size: number; // including the offer countdown
  isSkipped: boolean;
  first: number; // placement priority, lowest first
  name: string; // "" for no label
  subtitle: string;
}

export interface Label {
  x: number; // from the seat
  y: number;
  anchor: "start" | "middle" | "end";
  name: string;
  subtitle: string;
}

interface Box {
  left: number;
  right: number;
  top: number;
  bottom: number;
}

/** Places the labels that fit in a diagram of this width. If `inside` is set, labels go below their seats. */
export function layoutLabels(seats: LabeledSeat[], width: number, inside: boolean): Map<string, Label> {
  const labels = new Map<string, Label>();
  const boxes: Box[] = [];
  for (const seat of seats.filter((labeledSeat) => labeledSeat.name).sort((a, b) => a.first - b.first)) {
    const [label, box] = placeLabel(seat, width, inside);
    if (boxes.some((other) => boxesOverlap(box, other)) || seats.some((other) => other !== seat && seatOverlapsBox(other, box))) continue;
    boxes.push(box);
    labels.set(seat.agent, label);
  }
  return labels;
}

function placeLabel(seat: LabeledSeat, width: number, inside: boolean): [Label, Box] {
  const [x, y] = pointAt(seat.angle, seat.radius);
  const [dx, dy] = pointAt(seat.angle, 100).map((part) => part / 100) as [number, number];
  const upright = inside || Math.abs(dx) < 0.2;
  const far = (seat.isSkipped ? 32 : 0) + seat.size + (upright ? 14 : 9);
  const above = dy < 0 && !inside;
  const at = upright
    ? { x: 0, y: inside ? far : above ? -(far + 8) : far + 4 }
    : { x: Math.sign(dx) * Math.max(Math.abs(dx) * far + 2, seat.size + 8), y: dy * far * 0.7 - 2 };
  const room = upright ? Math.min(width / 2 - Math.abs(x), inside ? 44 : 75) * 2 : width / 2 - Math.abs(x + at.x);
  const [name, under] = [fitName(seat.name, 13, room), truncateToWidth(seat.subtitle, 12, room, 400)];
  const wide = Math.max(measureTextWidth(name, 13), measureTextWidth(under, 12, 400));
  const left = x + at.x - (upright ? wide / 2 : dx > 0 ? 0 : wide);
  const top = y + at.y - 11;
  const box = { left, right: left + wide, top, bottom: top + (under ? 30 : 14) };
  return [{ ...at, anchor: upright ? "middle" : dx > 0 ? "start" : "end", name, subtitle: under }, box];
}

const boxesOverlap = (a: Box, b: Box) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

/** Reports whether a seat overlaps a box. */
function seatOverlapsBox(seat: LabeledSeat, box: Box): boolean {
  const [x, y] = pointAt(seat.angle, seat.radius);
  const nearest = [Math.max(box.left, Math.min(box.right, x)), Math.max(box.top, Math.min(box.bottom, y))] as const;
  return Math.hypot(x - nearest[0], y - nearest[1]) < seat.size;
}
