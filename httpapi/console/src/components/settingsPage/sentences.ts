import type { FallbackSettings } from "../../../client/rondo";
import { agentName, teamName } from "../../data/directory";
import { isEqual } from "../../data/merge";
import { interpolate, t } from "../../texts";
import { formatExactDuration } from "../../texts/times";
import { describeChange } from "../changeLines";

/** Joins the sentences that apply. One that ends in an abbreviation gets no second full stop. */
export const joinSentences = (...sentences: Array<string | false | 0 | null | undefined>) =>
  sentences.flatMap((sentence) => (sentence ? sentence.replace(/\.\.$/, ".") : [])).join(" ");

/** Describes a fallback with all its steps, such as "wait, then after 5 min, transfer to Sales". */
export function describeFallback({ to, agent, team, after_seconds, then }: FallbackSettings): string {
  const texts = t.settingsPage.team;
  const step = interpolate(texts.fallback[to], { agent: agentName(agent), team: teamName(team) });
  const first = after_seconds ? interpolate(texts.after, { time: formatExactDuration(after_seconds), step }) : step;
  return then ? interpolate(texts.nextStep, { first, second: describeFallback(then) }) : first;
}

/** Describes the changes of a number that each agent can have, such as an individual capacity. */
export function describeAgentLimits(label: string, from: Record<string, number> = {}, to: Record<string, number> = {}): string[] {
  const format = (limit: number | undefined) => String(limit ?? t.entry.none);
  return Object.keys({ ...from, ...to })
    .filter((agent) => !isEqual(from[agent], to[agent]))
    .map((agent) => describeChange(`${label} (${agentName(agent)})`, format(from[agent]), format(to[agent])));
}
