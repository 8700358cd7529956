import type { Calls, Conversation, StoryJunk } from "../../client/rondo";
import { interpolate, t } from "../texts";
import { agentName, teamName } from "./directory";

const comparableState = (row: Conversation) =>
  [row.assignee, row.team, row.status, row.assignment.state, row.priority, row.tags, row.junk].join("\n");

/** Reports whether a request left a conversation as it was. The server accepts such requests. */
export const isUnchanged = (before: Conversation, after: Conversation | null) =>
  after !== null && comparableState(before) === comparableState(after);

/** Says who has a conversation now, as a sentence. */
export function describeAssignment(row: Conversation): string {
  const { where } = t.lists;
  if (row.status === "closed") return where.closed;
  if (row.assignee) return interpolate(where.assigned, { agent: agentName(row.assignee) });
  if (!row.team || row.assignment.state === "external") return where.unassigned;
  return interpolate(row.assignment.state === "offered" ? where.offered : where.waiting, { team: teamName(row.team) });
}

/** Returns the toast for a request that may have left the conversation as it was. */
export const toastForChange = (before: Conversation, text: string) => (response: { conversation: Conversation | null }) =>
  isUnchanged(before, response.conversation) ? { unchanged: `${t.lists.unchanged} ${describeAssignment(before)}` } : text;

type MarkedJunk = Calls["PUT /v1/conversations/{id}/junk"]["answer"];

/** Says what marking a conversation as junk has done. */
export function describeJunk({ refunded, owner_removed: ownerRemoved, blocked }: Partial<MarkedJunk>): string {
  const texts = t.junk;
  const effects = [texts.closed, refunded && texts.refunded, ownerRemoved && texts.ownerRemoved, blocked && texts.blocked];
  return effects.filter(Boolean).join(" ");
}

/** The timeline's text for a junk mark, in languages other than the API's. */
export function describeJunkMark({ removed_owner: owner, blocked }: StoryJunk): string {
  const texts = t.junk;
  const lostOwner = owner && interpolate(texts.lostOwner, { agent: agentName(owner) });
  return [texts.marked, lostOwner, blocked && texts.blocked].filter(Boolean).join(" ");
}
