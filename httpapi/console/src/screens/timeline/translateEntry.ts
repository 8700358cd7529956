import type { Decision, StoryMoment } from "../../../client/rondo";
import { describeCause, describeRequirement, describeSkipped } from "../../components/decision";
import { describeJunkMark } from "../../data/conversationChange";
import { teamName } from "../../data/directory";
import { interpolate, t } from "../../texts";
import type { Labels } from "../../texts/labels";
import type { TimelineEntries } from "../../texts/timeline.de";
import { formatClockTime, formatExactDuration } from "../../texts/times";

/** Fills a template. A part in square brackets is left out if one of its values is missing. */
function fill(template: string, values: Labels): string {
  const hasValues = (part: string) => [...part.matchAll(/\{(\w+)\}/g)].every(([, name = ""]) => values[name]);
  const kept = template.replace(/\[([^\]]*)\]/g, (_, part: string) => (hasValues(part) ? part : ""));
  return interpolate(kept, { agent: t.decision.hiddenAgent, assignee: t.decision.hiddenAgent, ...values });
}

/** Returns the facts as text: enum values as words, and the actor, times and durations in the user's language. */
function toValues(facts: Labels, texts: TimelineEntries): Labels {
  const values = Object.fromEntries(Object.entries(facts).map(([name, value]) => [name, texts.words[name]?.[value] ?? value]));
  const { actor = "", by, until, seconds } = facts;
  const [kind = "", id = ""] = actor.split(/:(.*)/);
  const name = interpolate(texts.actors[actor] ?? texts.actors[kind] ?? "{name}", { name: by ?? id });
  return {
    ...values,
    by: name,
    other: by && by === facts.agent ? "" : name,
    until: until ? formatClockTime(until) : "",
    time: seconds ? formatExactDuration(Number(seconds)) : "",
  };
}

/** Returns the sentences about who got the conversation, how, and who was skipped. A sentence without a text is undefined. */
function describeDecision(entry: StoryMoment, decision: Decision, values: Labels, texts: TimelineEntries): Array<string | undefined> {
  const { assignee, previous_assignee, offered_to, passed_over, reason, fallback_step, said } = decision;
  const { outcomes } = texts;
  const changed = previous_assignee && previous_assignee !== assignee ? outcomes.reassigned : outcomes.assigned;
  const outcome = offered_to ? outcomes.offered : assignee ? changed : outcomes.unassigned;
  const required = decision.restriction?.split(";").filter((part) => !part.startsWith("inbox=")) ?? [];
  const waitsForDefault = reason === "mode" && passed_over.length > 0;
  const cause = waitsForDefault
    ? texts.defaultAssignee
    : describeCause(reason, values.team ?? teamName(decision.team), "at_capacity" in decision.passed_over_counts);
  const method = values.method ?? "";
  const why = [fill(texts.methods[method] ?? t.decision.how[method] ?? method, values), !assignee && !offered_to && cause];
  const exactReason = ({ agent, reason }: Decision["passed_over"][number]) => {
    if (reason === "requirement" && required.includes(`not=${agent}`)) return texts.excluded;
    return reason === "declined" && decision.kind === "escalation" ? "excluded" : reason;
  };
  const skipped = describeSkipped({
    ...decision,
    passed_over: passed_over.map((skip) => ({ ...skip, reason: exactReason(skip) as typeof skip.reason })),
  });
  const details = fill(texts.details, {
    ...values,
    why: [...why, skipped].filter(Boolean).join(", "),
    required: describeRequirement(required.join(";")),
    fallback: fallback_step === null ? "" : String(fallback_step + 1),
    said: said ?? "",
  });
  const notes = decision.notes.filter((note) => !(entry.assignee_outside_team && note === "reopened_it"));
  const remarks = [...(entry.assignee_outside_team ? [fill(texts.outsideTeam, values)] : []), ...notes.map((note) => texts.notes[note])];
  return [fill(outcome, values), details.trim(), ...remarks];
}

/** Writes a timeline entry in the user's language. It returns undefined if a text is missing, because the English one omits nothing. */
export function translateEntry(entry: StoryMoment): string | undefined {
  const texts = t.timeline.entries;
  if (!texts || !entry.facts) return undefined;
  const { occasion, variant } = entry.facts;
  const values = toValues(entry.facts, texts);
  const template = occasion ? (texts.occasions[`${occasion}:${variant}`] ?? texts.occasions[occasion]) : "";
  const sentences = [template && fill(template, values), ...(entry.decision ? describeDecision(entry, entry.decision, values, texts) : [])];
  if (entry.junk) sentences.push(describeJunkMark(entry.junk));
  return sentences.includes(undefined) ? undefined : sentences.filter(Boolean).join(" ");
}
