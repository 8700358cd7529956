import type { Inbox, Participant } from "../../../client/rondo";
import { describeChange, describeParticipantChanges, formatPlainValue } from "../../components/changeLines";
import { participantName } from "../../components/ParticipantPicker";
import { describeTargetChanges, formatTarget } from "../../components/ServiceLevel";
import type { HistoryModel } from "../../components/settingsPage/ChangeHistory";
import { stillExists, withoutDeletedAgents } from "../../components/settingsPage/existing";
import { describeAgentLimits } from "../../components/settingsPage/sentences";
import { agentName, teamName } from "../../data/directory";
import { inboxLabels } from "../../data/settingsLayout";
import { interpolate, t } from "../../texts";
import { formatExactDuration } from "../../texts/times";
import { schedules } from "../rules/data";
import { channelName } from "./channelName";
import { type InboxForm, toForm } from "./form";

export const scheduleName = (id: string | null) => (id ? (schedules.value.get(id)?.name ?? id) : t.inboxes.always);

export function formatFieldValue(field: keyof InboxForm, value: unknown): string {
  if (field === "service_level") return formatTarget(value as InboxForm["service_level"]);
  if (field === "reopen_within_seconds") return formatExactDuration(Number(value)) || t.inboxes.neverReopen;
  if (field === "same_company") {
    const { by = "", except = [] } = (value as InboxForm["same_company"]) ?? {};
    return except.length ? `${t.accounts.by[by]} (${t.accounts.except}: ${except.join(", ")})` : t.accounts.by[by];
  }
  if (field === "team") return teamName(value as string) || t.setup.nobody;
  if (field === "kind") return channelName(value as string) || t.setup.nobody;
  if (field === "hours") return scheduleName(value as string | null);
  if (field === "close_inactive_days") return value ? t.span.days(Number(value)) : t.elsewhere.never;
  if (field === "open") return String(value ?? t.setup.noLimit);
  if (field === "reply_goes_to" || field === "set_owner") return formatPlainValue(value === "writer" || value === "first_assignee");
  if (field === "agent" || field === "bot") return agentName(value as string) || t.setup.nobody;
  if (field === "mode") return t.inboxes.modes[value as InboxForm["mode"]].name;
  const options = (t.inboxes.options as Record<string, Record<string, string>>)[field.endsWith("_waits") ? "waits" : field];
  return options?.[String(value)] ?? formatPlainValue(value);
}

/** An inbox's empty list allows everyone, so its first entry removes agents instead of adding one. */
const describeAllowList = (list: Participant[]) =>
  list.length ? interpolate(t.forms.history.only, { names: t.list(list.map(participantName)) }) : t.inboxes.everybody;

/** Describes how a setting changed, for the save bar and for History. */
export function describeInboxChanges(field: keyof InboxForm, from: InboxForm, to: InboxForm): string[] {
  const label = inboxLabels()[field];
  if (field === "excluded") return describeParticipantChanges(label, from.excluded, to.excluded);
  if (field === "individual_capacities") return describeAgentLimits(label, from[field], to[field]);
  if (field === "service_level") return describeTargetChanges(from[field], to[field]);
  if (field !== "access" && field !== "members")
    return [describeChange(label, formatFieldValue(field, from[field]), formatFieldValue(field, to[field]))];
  if (from[field].length && to[field].length) return describeParticipantChanges(label, from[field], to[field]);
  return [describeChange(label, describeAllowList(from[field]), describeAllowList(to[field]))];
}

/** Drops deleted agents and groups. If that would empty the list and so allow everyone, today's list stays. */
function restoreAllowList(today: Participant[], earlier: Participant[]): Participant[] {
  const existing = earlier.filter(stillExists);
  return earlier.length && !existing.length ? today : existing;
}

export const inboxHistory: HistoryModel<Inbox, InboxForm> = {
  collection: "inboxes",
  toForm,
  describeChanges: describeInboxChanges,
  guarded: ["access", "reassign", "members", "excluded", "previews", "close_inactive_days"],
  restore: (today, earlier, kept) => ({
    ...today,
    ...earlier,
    access: restoreAllowList(today.access, earlier.access),
    members: restoreAllowList(today.members, earlier.members),
    excluded: earlier.excluded.filter(stillExists),
    individual_capacities: withoutDeletedAgents(earlier.individual_capacities),
    ...Object.fromEntries(kept.map((field) => [field, today[field]])),
  }),
};
