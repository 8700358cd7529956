import type { Agent } from "../../client/rondo";
import { isUpgradedTo } from "../data/api";
import { interpolate, t } from "../texts";
import { formatDayOrTime, isMidnight } from "../texts/times";

/** Returns the label of an automatic status reason, or a user's reason unchanged. */
export const statusReason = (reason: string | null | undefined): string => t.statusReason[reason ?? ""] ?? reason ?? "";

/** Says when an agent returns: on a day, or at a time. */
export const describeReturn = (until: string) =>
  interpolate(isMidnight(until) ? t.timeOff.backOn : t.agents.back, { time: formatDayOrTime(until) });

/** Says what ends an absence. */
function describeEnd({ until, indefinite, ends_with_shift_at }: Agent["presence"]): string {
  if (indefinite) return t.timeOff.indefinite;
  if (ends_with_shift_at) return interpolate(t.timeOff.endsWithShift, { time: formatDayOrTime(ends_with_shift_at) });
  return until ? describeReturn(until) : "";
}

/** Describes a status: its reason and the agent's return time. */
export const describeStatus = (presence: Agent["presence"]): string =>
  [statusReason(presence.reason), describeEnd(presence)].filter(Boolean).join(", ");

/** Returns the field that keeps an agent out until someone brings them back. An unfinished upgrade rejects it. */
export const indefiniteField = (indefinite: boolean) => (isUpgradedTo(13) ? { indefinite } : {});

/** Returns the field that lets a status replace the current time off, which otherwise stays in force. */
export const replacingField = (replaces: boolean) => (replaces && isUpgradedTo(17) ? { keep_plans: false } : {});
