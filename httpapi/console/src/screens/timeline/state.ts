import type { Conversation } from "../../../client/rondo";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";

/** Returns the time by which the API sorts for `activity`. */
export const lastActivity = (row: Conversation) =>
  [row.opened_at, row.last_inbound_at, row.last_outbound_at, row.assignment.since, row.closed_at].reduce((latest, time) =>
    (time ?? "") > (latest ?? "") ? time : latest,
  );

/** Returns a conversation's status or, if it is open and unassigned, what it is waiting for. */
export function describeState({ status, junk, snoozed_until, assignment: { state } }: Conversation): string {
  if (junk) return t.leads.junk;
  if (status === "snoozed" && snoozed_until) return interpolate(t.lists.snoozedUntil, { time: formatClockTime(snoozed_until) });
  return (status === "open" && state && state !== "assigned" ? t.lists.states[state] : t.status[status]) ?? status;
}
