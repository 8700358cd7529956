import type { Calls, ListedAgent, Rate, Team, TeamMember } from "../../../client/rondo";
import { participantKey } from "../../components/ParticipantPicker";
import type { ServiceLevelForm } from "../../components/ServiceLevel";
import { mergeLists } from "../../data/merge";
import { plainSettingsOf } from "../../data/plainSettings";

/** The editable fields of a team, flattened. */
export function toForm(team: Team) {
  const { order, strategy, least_open_by, assign_to, offer_seconds, fallback, on_return, per, alert_after_seconds } = team.rotation;
  const rotation = { order, strategy, least_open_by, assign_to, offer_seconds, fallback, on_return, per, alert_after_seconds };
  const { period, count_manual, count_owned, max_catch_up } = team.rotation;
  const { pause_after_missed = 0 } = team.rotation;
  const totals = { period, count_manual, count_owned, max_catch_up };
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
  };
}

export type TeamForm = ReturnType<typeof toForm>;

export const fieldMergers = { members: mergeLists<TeamMember>(participantKey), supervisors: mergeLists<ListedAgent>(participantKey) };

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
];

/** A merge patch keeps what it omits, so the unused parts and the removed individual quotas are set to null. */
function ratePatch(rate: Rate, saved: Rate | null) {
  const removed = Object.fromEntries(Object.keys(saved?.agents ?? {}).map((agent) => [agent, null]));
  const { limit, window_seconds, period } = rate;
  return { limit: limit || null, window_seconds: window_seconds || null, period: period ?? null, agents: { ...removed, ...rate.agents } };
}

/** Builds the patch that saves the given fields. */
export function toPatch(form: TeamForm, changed: Array<keyof TeamForm>, saved: Team): Calls["PATCH /v1/teams/{id}"]["body"] {
  const pick = (keys: Array<keyof TeamForm>) => Object.fromEntries(keys.map((key) => [key, form[key]]));
  const plainFields = changed.filter((key) => key !== "open" && !rotationFields.includes(key));
  const rotation = changed.filter((key) => rotationFields.includes(key));
  return {
    ...pick(plainFields),
    ...(rotation.length && { rotation: pick(rotation) }),
    ...(changed.includes("open") && { capacity: { open: form.open } }),
    ...(changed.includes("rate") && form.rate && { rate: ratePatch(form.rate, saved.rate) }),
  };
}
