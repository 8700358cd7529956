import type { Agent } from "../../client/rondo";
import { interpolate, t } from "../texts";
import { formatClockTime } from "../texts/times";

/** Returns the label of an automatic status reason, or a user's reason unchanged. */
export const statusReason = (reason: string | null | undefined): string => t.statusReason[reason ?? ""] ?? reason ?? "";

/** Describes a status: its reason and the agent's return time. */
export const describeStatus = ({ reason, until }: Agent["presence"]): string =>
  [statusReason(reason), until && interpolate(t.agents.back, { time: formatClockTime(until) })].filter(Boolean).join(", ");
