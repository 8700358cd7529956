import { type CallName, type Calls, type Given, NoAnswer, type Problem, Refusal } from "../../client/rondo";
import { say } from "../shell/toast";
import { fill, t } from "../texts";
import { api } from "./api";
import { change } from "./change";
import { nameOf } from "./directory";

interface After<N extends CallName> {
  /** The toast shown if the write changed something. A function derives it from the response, and can report no change. */
  done?: string | ((answer: Calls[N]["answer"]) => string | { unchanged: string });
  /** Undoes the change. It receives the response. */
  undo?: (answer: Calls[N]["answer"]) => void;
  /** The expected revision. The write is rejected if the resource has changed since. */
  seen?: number;
}

/** Operations on these resources emit an event for every change, so a write without an event changed nothing. */
const evented = /^\w+ \/v1\/(accounts|agents|contacts|conversations|decisions|groups|inboxes|offers|rules|schedules|teams|views)\//;
const unevented = /\/(sessions|invite|identity|calendar|heartbeat|qualify|read)$/;

/**
 * Sends a write, retrying with the same idempotency key while no node responds, and shows the outcome in a
 * toast. A write that changed nothing says so instead, and offers no undo, which would revert an earlier change.
 * Returns whether the write succeeded.
 */
export async function act<N extends CallName>(name: N, given: Given<N>, after: After<N> = {}): Promise<boolean> {
  const call = change(name, given);
  const { done, undo, seen } = after;
  let answer: Calls[N]["answer"] | undefined;
  try {
    const { data, eventless } = await api.call(name, given, seen === undefined ? {} : { match: `"${seen}"` });
    answer = data;
    if (eventless && evented.test(name) && !unevented.test(name)) {
      if (done) say(t.act.unchanged);
      return true;
    }
  } catch (wrong) {
    if (!(wrong instanceof NoAnswer && wrong.outcome === "committed")) {
      say(reasonOf(wrong));
      return false;
    }
  }
  const text = typeof done === "function" ? answer && done(answer) : done;
  if (!text) return true;
  if (typeof text !== "string") say(text.unchanged);
  else say(text, undo && answer !== undefined ? { name: t.act.undo, run: () => undo(answer) } : undefined, call);
  return true;
}

function reasonOf(wrong: unknown): string {
  if (wrong instanceof Refusal) return refusalOf(wrong.problem);
  return wrong instanceof NoAnswer && wrong.outcome === "unknown" ? t.act.unknown : t.act.failed;
}

/** Returns the message for a rejection. If another agent claimed first, it names that agent. */
export function refusalOf(problem: Problem): string {
  if (problem.code === "already_assigned" && problem.assignee) return fill(t.act.tooLate, { agent: nameOf(problem.assignee) });
  if (problem.code === "offer_ended") return t.act.offerEnded;
  return problem.errors?.[0]?.detail ?? problem.detail;
}
