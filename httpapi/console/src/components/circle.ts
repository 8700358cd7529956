/** The point at an angle, in degrees, clockwise from the right. */
export function pointAt(angle: number, radius: number): [number, number] {
  const radians = (angle * Math.PI) / 180;
  return [roundToTenth(radius * Math.cos(radians)), roundToTenth(radius * Math.sin(radians))];
}

const roundToTenth = (n: number) => Math.round(n * 10) / 10;

/** The path of an arc, clockwise. */
export function arcPath(from: number, to: number, radius: number): string {
  const end = to <= from ? to + 360 : to;
  const large = end - from > 180 ? 1 : 0;
  return `M${pointAt(from, radius)}A${radius} ${radius} 0 ${large} 1 ${pointAt(end, radius)}`;
}

export const topAngle = -90;

/** Returns the clockwise distance between two angles. */
export const clockwiseDistance = (from: number, to: number) => (((to - from) % 360) + 360) % 360;

/** Returns a seat's angle from the top seat, leaving the given gap on both sides of the top seat. */
export function seatAngle(index: number, count: number, gap: number): number {
  const step = 360 / count;
  if (index === 0 || count < 3) return index * step;
  const first = Math.max(step, gap);
  return first + ((index - 1) * (360 - 2 * first)) / (count - 2);
}
