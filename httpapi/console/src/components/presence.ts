import type { Agent } from "../../client/rondo";
import { interpolate, t } from "../texts";
import { formatDayOrTime, isMidnight } from "../texts/times";

/** Returns the label of an automatic status reason, or a user's reason unchanged. */
export const statusReason = (reason: string | null | undefined): string => t.statusReason[reason ?? ""] ?? reason ?? "";

/** Says when an agent returns: on a day, or at a time. */
export const describeReturn = (until: string) =>
  interpolate(isMidnight(until) ? t.timeOff.backOn : t.agents.back, { time: formatDayOrTime(until) });

/** Describes a status: its reason and the agent's return time. */
export const describeStatus = ({ reason, until }: Agent["presence"]): string =>
  [statusReason(reason), until && describeReturn(until)].filter(Boolean).join(", ");

/** Returns the planned changes, soonest first. During a rolling upgrade, an older node responds with only one. */
export const plansOf = ({ plans, planned }: Agent["presence"]) => plans ?? (planned ? [planned] : []);
