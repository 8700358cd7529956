import type { Given, View } from "../../client/rondo";
import { queryString, type RouteParams, routeUrl } from "../shell/route";

// The URL of the Conversations screen takes the API's filters, with two differences: `older_than`
// stands for `opened_before`, and `status` defaults to open, so `status=all` removes that filter.

export const filterNames = [
  "status",
  "state",
  "team",
  "inbox",
  "assignee",
  "follower",
  "direction",
  "tag",
  "priority",
  "older_than",
  "sla",
  "waiting",
  "contact",
  "owner",
  "source",
  "kind",
  "unread",
  "unseen",
  "opened_after",
  "replied",
  "returned_after",
  "unmatched",
  "junk",
] as const;

export type FilterName = (typeof filterNames)[number];
export type ConversationFilter = Partial<Record<FilterName | "sort" | "search", string | undefined>>;
type ConversationQuery = NonNullable<Given<"GET /v1/conversations">["query"]>;

/** The conversations that an agent can claim: neither offered to someone nor waiting for the customer's reply. */
export const claimable: ConversationFilter = { assignee: "none", state: "waiting,held,manual" };

/** Builds the URL of the list of conversations that match a filter, optionally with one of them open beside it. */
export const conversationsUrl = (
  filter: ConversationFilter & Partial<Record<"view" | "q" | "select", string | undefined>>,
  openId?: string,
) => [openId ? routeUrl("conversations", openId) : routeUrl("conversations"), queryString(filter)].filter(Boolean).join("?");

/** Builds the URL of the conversations that make up an agent's load. */
export const agentLoadUrl = (assignee: string, team?: string) => conversationsUrl({ assignee, team });

/** Returns the filter and sort order in a URL's parameters. Equal filters have the same keys in the same order. */
export function parseFilter(params: RouteParams): ConversationFilter {
  const args: RouteParams = { ...params, status: params.status || "open", older_than: params.older_than || params.opened_before };
  return Object.fromEntries([...filterNames, "sort"].flatMap((name) => (args[name] ? [[name, args[name]]] : [])));
}

/** Narrows a filter to a search text, so that counts, bulk actions and exports follow the search. The API accepts 200 characters. */
export function withSearch(filter: ConversationFilter, text: string): ConversationFilter {
  const search = [...text.trim()].slice(0, 200).join("");
  return search ? { ...filter, search } : filter;
}

function apiParams({ sort: _, status, older_than, ...others }: ConversationFilter): RouteParams {
  return { ...others, status: status === "all" ? undefined : status, opened_before: older_than };
}

/** Converts a filter to the query of the API, without the sort order. The server validates the values. */
export const toApiQuery = (filter: ConversationFilter) => apiParams(filter) as ConversationQuery;

export const toSortQuery = (filter: ConversationFilter) => (filter.sort ? { sort: filter.sort } : {}) as ConversationQuery;

/** Converts a filter to the `filter` of a saved view. */
export const toViewFilter = (filter: ConversationFilter) => queryString(apiParams(filter));

export const fromViewFilter = (view: View) =>
  parseFilter({ status: "all", ...Object.fromEntries(new URLSearchParams(view.filter)), sort: view.sort ?? undefined });

/** Reports whether two filters match the same conversations, whatever the order of their values. */
export const isSameFilter = (a: ConversationFilter, b: ConversationFilter) =>
  filterNames.every((name) => a[name]?.split(",").sort().join() === b[name]?.split(",").sort().join());

/** Builds the URL of the customers who wait in a team, or anywhere. */
export const waitingCustomersUrl = (team: string | null) => conversationsUrl({ status: "all", waiting: "any", team: team ?? undefined });
