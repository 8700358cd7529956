import type { TeamMember } from "../../client/rondo";

export const maxWeight = 100;

/** Returns the weight that most members have. Of equally common ones it is the highest, which is the full share. */
export function commonestWeight(members: TeamMember[]): number {
  const count = (weight: number) => members.filter((member) => member.weight === weight).length;
  return [...new Set(members.map(({ weight }) => weight))].sort((a, b) => count(b) - count(a) || b - a)[0] ?? 1;
}

/** Returns each agent's percentage of a round. As on the server, an agent's own entry counts, or else that of their first group. */
export function sharesByAgent(members: TeamMember[], agentsOf: (group: string) => string[], isWeighted: boolean): Map<string, number> {
  const weights = new Map<string, number>();
  for (const { agent, group, weight } of members) {
    const agents = agent ? [agent] : agentsOf(group ?? "").filter((id) => !weights.has(id));
    for (const id of agents) weights.set(id, isWeighted ? weight : 1);
  }
  const total = [...weights.values()].reduce((sum, weight) => sum + weight, 0);
  return new Map([...weights].map(([agent, weight]) => [agent, (100 * weight) / total]));
}

const greatestCommonDivisor = (a: number, b: number): number => (b ? greatestCommonDivisor(b, a % b) : a);

/**
 * Gives a member half, once or twice the commonest weight of the others. The others keep their proportions, and keep their
 * weights if possible. Returns undefined if that needs a weight above the maximum.
 */
export function withRelativeShare(members: TeamMember[], member: TeamMember, factor: 0.5 | 1 | 2): TeamMember[] | undefined {
  const wanted = factor * commonestWeight(members.filter((other) => other !== member));
  const scale = Number.isInteger(wanted) ? 1 : 2;
  const scaled = members.map((row) => ({ ...row, weight: scale * (row === member ? wanted : row.weight) }));
  const fits = (rows: TeamMember[]) => rows.every(({ weight }) => weight <= maxWeight);
  if (fits(scaled)) return scaled;
  const divisor = scaled.map(({ weight }) => weight).reduce(greatestCommonDivisor);
  const reduced = scaled.map((row) => ({ ...row, weight: row.weight / divisor }));
  return fits(reduced) ? reduced : undefined;
}

/**
 * Gives today's members their earlier order and weights. Members who have joined since come last, and keep their share
 * relative to the others.
 */
export function withEarlierShares(today: TeamMember[], earlier: TeamMember[]): TeamMember[] {
  const isIn = (list: TeamMember[]) => (row: TeamMember) => list.some(({ agent, group }) => agent === row.agent && group === row.group);
  const stayed = earlier.filter(isIn(today));
  const scale = commonestWeight(stayed) / commonestWeight(today.filter(isIn(earlier)));
  const joined = today.filter((row) => !isIn(earlier)(row));
  return [...stayed, ...joined.map((row) => ({ ...row, weight: Math.min(maxWeight, Math.max(1, Math.round(row.weight * scale))) }))];
}
