import { api, hasPermission } from "../../data/api";
import type { ConversationFilter } from "../../data/conversationFilter";
import { listThrottleMs } from "../../data/counts";
import { type LiveData, type ReadFreshness, useLive } from "../../data/live";

/** The API accepts this many values in one filter. */
export const maxContacts = 50;

const idPattern = /^[A-Za-z0-9+.:@_-]{1,128}$/;

/** Finds contacts by name, address or id or, if there are none, by the id of a conversation. */
async function findContacts(q: string, freshness: ReadFreshness): Promise<{ ids: string[]; truncated: boolean }> {
  const query = { q, limit: maxContacts, ...freshness };
  const contacts = hasPermission("contacts.read") ? (await api.call("GET /v1/contacts", { query })).data : undefined;
  if (contacts?.items.length) return { ids: contacts.items.map(({ id }) => id), truncated: contacts.next_page_token !== null };
  if (!idPattern.test(q)) return { ids: [], truncated: false };
  const { items, next_page_token } = (await api.call("GET /v1/conversations", { query })).data;
  return { ids: [...new Set(items.map(({ contact }) => contact))], truncated: next_page_token !== null };
}

/**
 * Narrows a filter to the customers who match a search text, so that counts, bulk actions and exports follow the search.
 * The result has no filter if nobody matches.
 */
export function useSearchFilter(text: string, filter: ConversationFilter): LiveData<{ filter?: ConversationFilter; truncated: boolean }> {
  const found = useLive(
    `search ${text}`,
    async (freshness) => (text ? findContacts(text, freshness) : undefined),
    (event) => text !== "" && event.type.startsWith("contact."),
    listThrottleMs,
  );
  if (!text) return { ...found, value: { filter, truncated: false } };
  if (!found.value) return { ...found, value: undefined };
  const contact = found.value.ids.filter((id) => filter.contact?.split(",").includes(id) ?? true).join(",");
  return { ...found, value: { ...(contact && { filter: { ...filter, contact } }), truncated: found.value.truncated } };
}
