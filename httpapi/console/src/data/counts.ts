import { api, currentAgentId, hasPermission } from "./api";
import { type ConversationFilter, claimable, toApiQuery } from "./conversationFilter";
import { useLive } from "./live";
import type { Topic } from "./topics";

/** The minimum pause between reloads of a long list, however many events arrive. */
export const listThrottleMs = 1000;

/** The same for a count, which may be two seconds old including the request. */
export const countThrottleMs = 1800;

function listNarrowestTopics({ assignee, state, team }: ConversationFilter): Topic[] {
  const [agents, teams] = [assignee?.split(","), team?.split(",")];
  if (agents && !agents.includes("none")) return agents.map((id) => `assignee:${id === "me" ? currentAgentId() : id}` as const);
  if (teams && !teams.includes("none")) return teams.map((id) => `team:${id}` as const);
  return state === claimable.state ? ["unassigned"] : ["conversations"];
}

/** Whether a change of a contact can add a conversation to the filter's matches. */
export const dependsOnContacts = ({ contact, follower, owner, search, source, waiting }: ConversationFilter) =>
  Boolean(contact || follower || owner || search || source || waiting);

/** Whether the time or an agent's presence can change the filter's matches. */
export const needsPolling = ({ waiting, sla, older_than, opened_after, returned_after }: ConversationFilter) =>
  Boolean(waiting || sla || older_than || opened_after || returned_after);

/** Returns the topics that cover the conversations that match a filter. */
export const listFilterTopics = (filter: ConversationFilter): Topic[] => [
  "access",
  ...listNarrowestTopics(filter),
  ...(filter.waiting ? (["agent.presence_changed"] as const) : []),
  ...(dependsOnContacts(filter) ? (["contact:*"] as const) : []),
];

/** For these filters, the node has no counter and visits each match. */
function isCountedByScan(filter: ConversationFilter): boolean {
  const { assignee, status, search, tag, owner, follower, contact, waiting, older_than, opened_after, returned_after } = filter;
  const hasClosedOfAgent = assignee && assignee !== "none" && /closed|all/.test(status ?? "all");
  return [hasClosedOfAgent, search, tag, owner, follower, contact, waiting, older_than, opened_after, returned_after].some(Boolean);
}

/** Counts the conversations that match a filter, optionally for each team or inbox, in one request. Without a filter, it loads nothing. */
export function useConversationCount(filter: ConversationFilter | undefined, groupBy?: "team" | "inbox") {
  const query = filter && { ...toApiQuery(filter), up_to: isCountedByScan(filter) ? 1000 : 100_000, ...(groupBy && { group_by: groupBy }) };
  return useLive(
    `count ${JSON.stringify(query)}`,
    async (freshness) =>
      query && hasPermission("conversations.read")
        ? (await api.call("GET /v1/conversations/count", { query: { ...query, ...freshness } })).data
        : undefined,
    filter ? { topics: () => listFilterTopics(filter), isPolled: needsPolling(filter) } : [],
    countThrottleMs,
  ).value;
}
