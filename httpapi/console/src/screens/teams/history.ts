import type { Team, TeamMember } from "../../../client/rondo";
import { describeChange, describeParticipantChanges, filterParticipants, formatPlainValue } from "../../components/changeLines";
import { fallbackText } from "../../components/FallbackSelect";
import { participantKey, participantName } from "../../components/ParticipantPicker";
import { describeTargetChanges, formatTarget } from "../../components/ServiceLevel";
import type { HistoryModel } from "../../components/settingsPage/ChangeHistory";
import { stillExists, withoutDeletedAgents } from "../../components/settingsPage/existing";
import { describeAgentLimits, describeFallback } from "../../components/settingsPage/sentences";
import { agentName } from "../../data/directory";
import { teamLabels } from "../../data/settingsLayout";
import { withEarlierShares } from "../../data/shares";
import { interpolate, t } from "../../texts";
import { formatExactDuration } from "../../texts/times";
import { describeSentence, type Step, toSentences } from "./escalationSentences";
import { sharesOf, type TeamForm, toForm } from "./form";
import { describeQuota } from "./Quota";

const describeEscalations = (steps: Step[]) => toSentences(steps).map(describeSentence).join(" ") || t.entry.none;

export function formatFieldValue(field: keyof TeamForm, value: unknown): string {
  const options = (t.teams.options as Record<string, Record<string, string>>)[field];
  if (field === "service_level") return formatTarget(value as TeamForm["service_level"]);
  if (field === "escalations") return describeEscalations(value as Step[]);
  if (field === "rate") return describeQuota(value as TeamForm["rate"]);
  if (field === "period") return t.quotas.periods[value as TeamForm["period"]];
  if (field === "time_zone") return String(value ?? "UTC");
  if (field === "fallback") {
    const step = value as TeamForm["fallback"];
    return step.then || step.after_seconds ? describeFallback(step) : fallbackText(step) || describeFallback(step);
  }
  if (field === "assignment_message") return String(value ?? t.teams.noMessage);
  if (field === "open" || field === "drain_burst") return String(value || t.setup.noLimit);
  if (field.endsWith("_seconds")) return formatExactDuration(Number(value)) || t.setup.off;
  return options?.[String(value)] ?? formatPlainValue(value);
}

/** Describes new weights as percentages. Members with the same change are named together, after those who stand out. */
function describeShareChanges(from: TeamForm, to: TeamForm): string[] {
  const weightBefore = new Map(from.members.map((member) => [participantKey(member), member.weight]));
  if (to.members.every((member) => member.weight === (weightBefore.get(participantKey(member)) ?? 1))) return [];
  const before = sharesOf({
    ...from,
    strategy: from.strategy === "round_robin" && to.strategy === "weighted" ? "round_robin" : "weighted",
  });
  const percent = (share: number) => (share / 100).toLocaleString(t.language, { style: "percent", maximumFractionDigits: 1 });
  const namesByChange = new Map<string, string[]>();
  for (const [agent, share] of sharesOf({ ...to, strategy: "weighted" }) ?? []) {
    const change = [...new Set([before?.get(agent) ?? share, share].map(percent))].join(" → ");
    namesByChange.set(change, [...(namesByChange.get(change) ?? []), agentName(agent)]);
  }
  const changes = [...namesByChange].sort(([, a], [, b]) => a.length - b.length).map(([change, names]) => `${t.list(names)} ${change}`);
  return [`${t.effects.shares}: ${changes.join("; ")}`];
}

function describeMemberChanges(was: TeamForm, is: TeamForm): string[] {
  const [from, to] = [was.members, is.members];
  const orderOf = (list: TeamMember[], other: TeamMember[]) => filterParticipants(list, other, true).map(participantName).join(", ");
  const [oldOrder, newOrder] = [orderOf(from, to), orderOf(to, from)];
  return [
    ...describeParticipantChanges(t.teams.fields.members, from, to),
    ...describeShareChanges(was, is),
    ...(oldOrder === newOrder ? [] : [describeChange(t.teams.fields.order, oldOrder, newOrder)]),
  ];
}

/** Names the steps that were added or removed. Steps that only differ in their order are reported as changed. */
function describeEscalationChanges(label: string, from: Step[], to: Step[]): string[] {
  const texts = t.settingsPage.team.escalation;
  const describe = (text: string, steps: Step[], others: Step[]) => {
    const known = toSentences(others).map(describeSentence);
    const sentences = toSentences(steps).map(describeSentence);
    return sentences.filter((sentence) => !known.includes(sentence)).map((sentence) => interpolate(text, { sentence }));
  };
  const lines = [...describe(texts.added, to, from), ...describe(texts.removed, from, to)];
  return lines.length ? lines : [describeChange(label, "", "")];
}

/** Describes how a setting changed, for the save bar and for History. */
export function describeTeamChanges(field: keyof TeamForm, from: TeamForm, to: TeamForm): string[] {
  const labels: Record<string, string> = teamLabels();
  const label = labels[field] ?? field;
  if (field === "members") return describeMemberChanges(from, to);
  if (field === "escalations") return describeEscalationChanges(label, from[field], to[field]);
  if (field === "supervisors") return describeParticipantChanges(label, from.supervisors, to.supervisors);
  if (field === "individual_capacities") return describeAgentLimits(label, from[field], to[field]);
  if (field === "service_level") return describeTargetChanges(from[field], to[field]);
  const [was, is] = [formatFieldValue(field, from[field]), formatFieldValue(field, to[field])];
  const quotas = field === "rate" ? describeAgentLimits(t.quotas.individual, from.rate?.agents, to.rate?.agents) : [];
  return was === is && quotas.length ? quotas : [describeChange(label, was, is), ...quotas];
}

export const teamHistory: HistoryModel<Team, TeamForm> = {
  collection: "teams",
  toForm,
  describeChanges: describeTeamChanges,
  guarded: ["members", "supervisors", "self_join"],
  restore: (today, earlier, kept) => ({
    ...today,
    ...earlier,
    members: kept.includes("members") ? withEarlierShares(today.members, earlier.members) : earlier.members.filter(stillExists),
    supervisors: kept.includes("supervisors") ? today.supervisors : earlier.supervisors.filter(stillExists),
    self_join: kept.includes("self_join") ? today.self_join : earlier.self_join,
    individual_capacities: withoutDeletedAgents(earlier.individual_capacities),
    rate: earlier.rate?.agents ? { ...earlier.rate, agents: withoutDeletedAgents(earlier.rate.agents) } : earlier.rate,
  }),
};
