import type { Event } from "../../client/rondo";
import { api, hasPermission } from "./api";
import { type ConversationFilter, toApiQuery } from "./conversationFilter";
import { useLive } from "./live";

/** The minimum pause between reloads of a long list or its count, however many events arrive. */
export const listThrottleMs = 1000;

/** Reports whether an event may change a list of conversations. */
export const affectsConversations = (event: Event) => event.data.conversation !== null || /^(contact|form|inbox)\./.test(event.type);

/** Counts the conversations that match a filter, optionally for each team or inbox, in one request. */
export function useConversationCount(filter: ConversationFilter, groupBy?: "team" | "inbox") {
  const query = { ...toApiQuery(filter), up_to: 100_000, ...(groupBy && { group_by: groupBy }) };
  return useLive(
    `count ${JSON.stringify(query)}`,
    async (freshness) =>
      hasPermission("conversations.read")
        ? (await api.call("GET /v1/conversations/count", { query: { ...query, ...freshness } })).data
        : undefined,
    affectsConversations,
    listThrottleMs,
  ).value;
}
