import type { Calls, ListedAgent, Rate, Team, TeamMember } from "../../../client/rondo";
import { participantKey } from "../../components/ParticipantPicker";
import type { ServiceLevelForm } from "../../components/ServiceLevel";
import { groups } from "../../data/groups";
import { mergeLists, toReplacingPatch } from "../../data/merge";
import { plainSettingsOf } from "../../data/plainSettings";
import { sharesByAgent } from "../../data/shares";

/** The editable fields of a team, flattened. */
export function toForm(team: Team) {
  const { order, strategy, least_open_by, assign_to, offer_seconds, fallback, on_return, per, alert_after_seconds } = team.rotation;
  const rotation = { order, strategy, least_open_by, assign_to, offer_seconds, fallback, on_return, per, alert_after_seconds };
  const { period, count_manual, count_owned, max_catch_up } = team.rotation;
  const { pause_after_missed = 0 } = team.rotation;
  const totals = { period, count_manual, count_owned, max_catch_up };
  const { offer_pause_seconds, exclude_tags, respect_capacity, drain_burst, drain_interval_seconds } = team.rotation;
  const queue = { offer_pause_seconds, exclude_tags, respect_capacity, drain_burst, drain_interval_seconds };
  // The page has no control for this, but History shows and restores it.
  const restorable = { individual_capacities: team.capacity.agents };
  const { name, members, supervisors, self_join, auto_assign, when_away, unassign_on_close, assignment_message, capacity } = team;
  const others = { open: capacity.open, service_level: team.service_level as ServiceLevelForm | null };
  const limits = { rate: team.rate, time_zone: team.time_zone, wrap_up_seconds: team.wrap_up_seconds };
  return {
    name,
    members,
    supervisors,
    self_join,
    show_turns: team.show_turns,
    auto_assign,
    when_away,
    unassign_on_close,
    assignment_message,
    ...others,
    ...limits,
    ...plainSettingsOf(team),
    ...rotation,
    pause_after_missed,
    ...totals,
    ...queue,
    dwell_seconds: team.dwell_seconds,
    held_alert_seconds: team.held_alert_seconds,
    escalations: team.escalations,
    ...restorable,
  };
}

export type TeamForm = ReturnType<typeof toForm>;

/** Returns each agent's percentage while everyone is available. It is undefined if the method follows the load instead. */
export function sharesOf({ members, strategy }: TeamForm): Map<string, number> | undefined {
  const agentsOf = (group: string) => groups.value.get(group)?.members.map(({ agent }) => agent) ?? [];
  return strategy === "least_open" ? undefined : sharesByAgent(members, agentsOf, strategy === "weighted");
}

/** Weights are relative, so two edits of them conflict: a merge would give shares that neither user has seen. */
function mergeMembers(from: TeamMember[], mine: TeamMember[], theirs: TeamMember[]): TeamMember[] | undefined {
  const before = new Map(from.map((member) => [participantKey(member), member.weight]));
  const changesWeight = (member: TeamMember) => member.weight !== (before.get(participantKey(member)) ?? member.weight);
  return mine.some(changesWeight) && theirs.some(changesWeight) ? undefined : mergeLists<TeamMember>(participantKey)(from, mine, theirs);
}

export const fieldMergers = { members: mergeMembers, supervisors: mergeLists<ListedAgent>(participantKey) };

const rotationFields: Array<keyof TeamForm> = [
  "order",
  "strategy",
  "least_open_by",
  "assign_to",
  "offer_seconds",
  "pause_after_missed",
  "fallback",
  "on_return",
  "per",
  "alert_after_seconds",
  "period",
  "count_manual",
  "count_owned",
  "max_catch_up",
  "offer_pause_seconds",
  "exclude_tags",
  "respect_capacity",
  "drain_burst",
  "drain_interval_seconds",
];

/** A merge patch keeps what it omits, so the unused parts and the removed individual quotas are set to null. */
function ratePatch(rate: Rate, saved: Rate | null) {
  const removed = Object.fromEntries(Object.keys(saved?.agents ?? {}).map((agent) => [agent, null]));
  const { limit, window_seconds, period } = rate;
  return { limit: limit || null, window_seconds: window_seconds || null, period: period ?? null, agents: { ...removed, ...rate.agents } };
}

/** Builds the patch that saves the given fields. */
export function toPatch(form: TeamForm, changed: Array<keyof TeamForm>, saved: Team): Calls["PATCH /v1/teams/{id}"]["body"] {
  const before = toForm(saved);
  const patchOf = (key: keyof TeamForm) => toReplacingPatch(before[key], form[key]);
  const pick = (keys: Array<keyof TeamForm>) => Object.fromEntries(keys.map((key) => [key, patchOf(key)]));
  const capacity = changed.filter((key) => key === "open" || key === "individual_capacities");
  const plainFields = changed.filter((key) => ![...capacity, ...rotationFields].includes(key));
  const rotation = changed.filter((key) => rotationFields.includes(key));
  return {
    ...pick(plainFields),
    ...(rotation.length && { rotation: pick(rotation) }),
    ...(capacity.length && { capacity: Object.fromEntries(capacity.map((key) => [key === "open" ? key : "agents", patchOf(key)])) }),
    ...(changed.includes("rate") && form.rate && { rate: ratePatch(form.rate, saved.rate) }),
  };
}
