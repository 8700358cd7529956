import type { Given, View } from "../../client/rondo";
import { atWith, type Params, queryString } from "../shell/route";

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
  "contact",
  "owner",
  "source",
  "kind",
  "unread",
  "opened_after",
  "replied",
  "returned_after",
] as const;

export type FilterName = (typeof filterNames)[number];
export type Filter = Partial<Record<FilterName | "sort", string | undefined>>;
type Query = NonNullable<Given<"GET /v1/conversations">["query"]>;

/** Builds the URL of the list of conversations that match a filter. */
export const conversationsAt = (filter: Filter & { view?: string | undefined; select?: "all" }) => atWith("conversations", filter);

/** Builds the URL of the conversations that make up an agent's load. */
export const loadAt = (assignee: string, team?: string) => conversationsAt({ assignee, team });

/** Returns the filter and sort order in a URL's parameters. Equal filters have the same keys in the same order. */
export function filterOf(params: Params): Filter {
  const given: Params = { ...params, status: params.status || "open", older_than: params.older_than || params.opened_before };
  return Object.fromEntries([...filterNames, "sort"].flatMap((name) => (given[name] ? [[name, given[name]]] : [])));
}

function apiParams({ sort: _, status, older_than, ...others }: Filter): Params {
  return { ...others, status: status === "all" ? undefined : status, opened_before: older_than };
}

/** Converts a filter to the query of the API, without the sort order. The server validates the values. */
export const queryOf = (filter: Filter) => apiParams(filter) as Query;

export const sortOf = (filter: Filter) => (filter.sort ? { sort: filter.sort } : {}) as Query;

/** Converts a filter to the `filter` of a saved view. */
export const viewFilterOf = (filter: Filter) => queryString(apiParams(filter));

export const filterOfView = (view: View) =>
  filterOf({ status: "all", ...Object.fromEntries(new URLSearchParams(view.filter)), sort: view.sort ?? undefined });

/** Reports whether two filters match the same conversations, whatever the order of their values. */
export const sameFilter = (one: Filter, other: Filter) =>
  filterNames.every((name) => one[name]?.split(",").sort().join() === other[name]?.split(",").sort().join());
