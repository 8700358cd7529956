import type { Contact, Conversation } from "../../../client/rondo";
import { api, hasPermission } from "../../data/api";
import { agentName, inboxName } from "../../data/directory";
import { t } from "../../texts";
import { routeUrl } from "../route";
import { findScreen } from "../screens";
import type { ResultGroup, SearchResult } from "./results";

const max = 8;
const idPattern = /^[A-Za-z0-9+.:@_-]{2,128}$/;

/** Searches the server for customers by name, id or address, and for conversations by id. */
export async function searchCustomers(input: string, signal: AbortSignal): Promise<ResultGroup[]> {
  if (input.length < 2 || !hasPermission("conversations.read") || !findScreen("story")) return [];
  const [people, conversations] = await Promise.all([searchByName(input.slice(0, 200), signal), searchById(input, signal)]);
  return [
    { name: t.search.customers, results: people },
    { name: t.search.conversations, results: conversations },
  ];
}

const query = { consistency: "stale" } as const;

async function searchByName(q: string, signal: AbortSignal): Promise<SearchResult[]> {
  if (!hasPermission("contacts.read")) return [];
  const { items } = (await api.call("GET /v1/contacts", { query: { q, limit: max, ...query } }, { signal })).data;
  if (!items.length) return [];
  const contact = items.map((contact) => contact.id).join(",");
  const latest = await api.call("GET /v1/conversations", { query: { contact, sort: "-activity", limit: 200, ...query } }, { signal });
  return items.map((contact) =>
    toSearchResult(
      contact,
      latest.data.items.find((row) => row.contact === contact.id),
    ),
  );
}

/** A customer links to their latest conversation, or to their contact page if the user may view none. */
function toSearchResult(contact: Contact, row: Conversation | undefined): SearchResult {
  const name = contact.name || contact.addresses[0] || contact.id;
  return row
    ? { id: `contact ${contact.id}`, name, description: describeConversation(row), icon: "inbox", href: routeUrl("story", row.id) }
    : { id: `contact ${contact.id}`, name, description: t.search.nothingWritten, icon: "contact", href: routeUrl("contacts", contact.id) };
}

async function searchById(q: string, signal: AbortSignal): Promise<SearchResult[]> {
  if (!idPattern.test(q)) return [];
  const { items } = (await api.call("GET /v1/conversations", { query: { q, limit: max, ...query } }, { signal })).data;
  return items.map((row) => ({
    id: row.id,
    name: row.id,
    description: describeConversation(row),
    icon: "inbox",
    href: routeUrl("story", row.id),
  }));
}

const describeConversation = (row: Conversation) =>
  [inboxName(row.inbox), row.assignee ? agentName(row.assignee) : t.inbox.unassigned, t.status[row.status]].join(" · ");
