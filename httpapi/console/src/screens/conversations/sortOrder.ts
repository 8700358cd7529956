import { type ConversationFilter, toApiQuery, toSortQuery } from "../../data/conversationFilter";

/** Returns the order of a list. Unless the user chose one, a team's queue is in queue order, and open work is most urgent first. */
export function sortOrder({ sort, status, state, team }: ConversationFilter): string {
  if (sort) return sort;
  if (state === "waiting" && team && !team.includes(",")) return "queue";
  return status === "open" ? "deadline" : "opened_at";
}

/** Converts a filter to the query of the API, with its sort order. */
export const toListQuery = (filter: ConversationFilter) => ({ ...toApiQuery(filter), ...toSortQuery({ sort: sortOrder(filter) }) });
