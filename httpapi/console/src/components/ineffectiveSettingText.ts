import type { IneffectiveSetting } from "../../client/rondo";
import { interpolate, t } from "../texts";

export function getSettingLabel({ setting, code }: IneffectiveSetting): string {
  if (setting === "members.weight" && code === "overridden_by_rule") return t.effects.shares;
  const team = t.teams.fields;
  const inbox = t.inboxes.fields;
  const labels: Record<IneffectiveSetting["setting"], string> = {
    ...t.effects.settings,
    when_away: team.when_away,
    members: inbox.members,
    "capacity.open": team.open,
    "rate.agents": t.quotas.individual,
    "assignment.mode": t.inboxes.modes.rotation.name,
    "rotation.strategy": team.strategy,
    "rotation.assign_to": team.assign_to,
    "rotation.order": team.order,
    "rotation.per": team.per,
    "rotation.fallback": team.fallback,
    "rotation.on_return": team.on_return,
    "rotation.offer_seconds": team.offer_seconds,
    "rotation.pause_after_missed": team.pause_after_missed,
    "rotation.alert_after_seconds": team.alert_after_seconds,
    "rotation.least_open_by": team.least_open_by,
    "rotation.period": t.quotas.fields.period,
    "rotation.count_manual": t.quotas.fields.count_manual,
    "rotation.count_owned": t.quotas.fields.count_owned,
    "rotation.max_catch_up": t.quotas.fields.max_catch_up,
    "assignment.team": inbox.team,
    "assignment.agent": inbox.agent,
    "assignment.forms": inbox.forms,
    "assignment.assign_unknown": inbox.assign_unknown,
    "assignment.known_without_owner": inbox.known_without_owner,
    "assignment.last_assignee": inbox.last_assignee,
    "assignment.unanswered_waits": inbox.unanswered_waits,
    "assignment.hours": inbox.hours,
    "assignment.outside_hours": inbox.outside_hours,
  };
  return labels[setting] ?? setting;
}

/** Says which setting has no effect, and what it needs. A newer node may report a condition that has no text here. */
export function describeIneffectiveSetting(item: IneffectiveSetting, rule = ""): string {
  const isOverride = item.needs === "no_rule_override" || item.needs === "no_assigning_rule";
  const texts: Partial<Record<IneffectiveSetting["needs"], string>> = t.effects.needs;
  const template = rule && isOverride ? t.effects.overriddenBy : texts[item.needs];
  return template ? interpolate(template, { setting: getSettingLabel(item), rule }) : item.detail;
}
