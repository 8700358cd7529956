import { type Calls, type Conversation, newKey, Refusal, type Write, type Written } from "../../../client/rondo";
import { describeRejection } from "../../data/actions";
import { announceWrite, api, currentAgentId } from "../../data/api";
import { describeAssignment, describeJunk, isUnchanged } from "../../data/conversationChange";
import { type ConversationFilter, toApiQuery, toSortQuery } from "../../data/conversationFilter";
import type { RequestDescription } from "../../data/requestDescription";
import { showWarnings } from "../../data/warnings";
import { logWrites } from "../../data/writeLog";
import { t } from "../../texts";

/** A request that is repeated for many conversations. */
export interface BulkAction {
  title: string;
  /** Returns the request for one conversation. A request that changes the assignee includes `expected` in its body. */
  request: (row: Conversation, expected: { if_assignee?: string | null }) => RequestDescription;
  /** Whether the action changes the assignee. */
  moves?: boolean;
  /** Starts the idempotency keys, to tell the cluster that the requests are part of a bulk action. */
  keyPrefix?: "bulk-";
  /** Whether the action clears conversations, however they have changed. Unassigned ones go first, or they would take the freed slots. */
  clears?: boolean;
  /** Whether it brings conversations back. Then assigned ones go first, so that they take their slots again. */
  restores?: boolean;
  /** The action that reverts this one. */
  undo?: BulkAction;
}

export const outcomes = ["failed", "unknown", "skipped", "unchanged", "changed"] as const;

export interface BulkResult {
  id: string;
  /** The conversation before and after the action. */
  row: Conversation;
  after?: Conversation | undefined;
  outcome: (typeof outcomes)[number];
  detail: string;
}

/** Reads all matches before anything is changed, because a change can move a conversation to a later page. */
export async function fetchAllMatches(
  filter: ConversationFilter,
  signal: AbortSignal,
  progress: (found: number) => void,
): Promise<Conversation[]> {
  const rows = new Map<string, Conversation>();
  // The requests follow the list's order, so that the rows at the top get the free slots. Activity changes during the scan.
  const sort = filter.sort?.endsWith("activity") ? {} : toSortQuery(filter);
  let token: string | null = null;
  do {
    const query: ReturnType<typeof toApiQuery> = { ...toApiQuery(filter), ...sort, limit: 200, ...(token && { page_token: token }) };
    const { data } = await api.call("GET /v1/conversations", { query }, { signal });
    for (const row of data.items) rows.set(row.id, row);
    progress(rows.size);
    token = data.next_page_token;
  } while (token);
  return [...rows.values()];
}

/** Rows per batch. Stopping takes effect between batches, so that the outcome of every row is known. */
const batchSize = 100;
/** How long a stopped run waits for the results of its last batch. */
const stopTimeoutMs = 3000;

/**
 * Applies an action and reports the results of each batch. Every request has an idempotency key, which the client reuses
 * after a failover. A conversation is not moved if its assignee has changed since the user saw it, and is left alone by
 * the other actions if anything about it has changed.
 */
export async function runBulkAction(
  action: BulkAction,
  selected: Conversation[],
  stop: AbortSignal,
  report: (results: BulkResult[]) => void,
): Promise<void> {
  const direction = action.restores ? -1 : 1;
  const rows = action.clears ? selected.toSorted((a, b) => direction * (Number(!!a.assignee) - Number(!!b.assignee))) : selected;
  const giveUp = new AbortController();
  stop.addEventListener("abort", () => setTimeout(() => giveUp.abort(), stopTimeoutMs));
  let from = 0;
  for (let going = true; going && from < rows.length && !stop.aborted; from += batchSize) {
    const batch = rows.slice(from, from + batchSize);
    const requests = batch.map((row) => action.request(row, { if_assignee: row.assignee }));
    const results = batch.map((row): BulkResult => ({ id: row.id, row, outcome: "unknown", detail: t.lists.bulk.noResponse }));
    const writes = requests.map((request, index) => toBatchWrite(request, expectedRevision(action, batch[index])));
    const changed: unknown[] = [];
    try {
      for await (const written of api.batch(writes, { key: (action.keyPrefix ?? "") + newKey(), signal: giveUp.signal })) {
        const result = results[written.line - 1];
        const after = (written.body as { conversation?: Conversation } | undefined)?.conversation;
        if (result) Object.assign(result, { after }, classifyOutcome(result.row, written));
        changed.push(after);
      }
    } catch (error) {
      going = false;
      if (error instanceof Refusal)
        for (const result of results) if (result.outcome === "unknown") result.detail = describeRejection(error.problem);
    }
    announceWrite({ name: "POST /v1/batch", data: changed, index: 0 });
    logWrites(requests.filter((_, index) => results[index]?.outcome === "changed"));
    report(results);
  }
  report(rows.slice(from).map((row) => ({ id: row.id, row, outcome: "skipped", detail: "" })));
}

function expectedRevision({ moves, clears }: BulkAction, row: Conversation | undefined): number | undefined {
  if (clears) return undefined;
  // A user who is no agent counts as automation, which may override a manual unassignment only by naming its revision.
  return !moves || (!currentAgentId() && row?.assignment.state === "held") ? row?.revision : undefined;
}

function toBatchWrite({ name, address, body }: RequestDescription, revision: number | undefined): Write {
  return {
    method: name.split(" ")[0] as Write["method"],
    path: address,
    ...(body !== undefined && { body: body as Record<string, unknown> }),
    ...(revision !== undefined && { if_match: String(revision) }),
  };
}

function classifyOutcome(before: Conversation, { refusal, body }: Written): Pick<BulkResult, "outcome" | "detail"> {
  if (refusal?.code === "already_closed") return { outcome: "unchanged", detail: t.lists.where.closed };
  if (refusal?.code === "nothing_to_undo") return { outcome: "unchanged", detail: "" };
  if (refusal?.code === "already_waiting") return { outcome: "unchanged", detail: t.lists.where.queued };
  if (refusal) return { outcome: "failed", detail: t.lists.bulk.errors[refusal.code] ?? describeRejection(refusal.problem) };
  const { conversation: after = null, warnings = [] } = (body ?? {}) as Partial<Calls["PUT /v1/conversations/{id}/assignee"]["answer"]>;
  showWarnings(`conversations/${before.id}`, body);
  if (after?.junk && !before.junk) return { outcome: "changed", detail: describeJunk(body ?? {}) };
  const overCapacity = warnings.some((warning) => warning.code === "over_capacity") && t.lists.bulk.overCapacity;
  const detail = [after && describeAssignment(after), overCapacity].filter(Boolean).join(" ");
  return { outcome: isUnchanged(before, after) ? "unchanged" : "changed", detail };
}
