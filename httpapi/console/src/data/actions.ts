import { type CallName, type Calls, type Given, NoAnswer, type Problem, Refusal } from "../../client/rondo";
import { showToast } from "../shell/toast";
import { interpolate, t } from "../texts";
import { api } from "./api";
import { agentName } from "./directory";
import { describeProblem, formatError } from "./errors";
import { findRows } from "./merge";
import { writeRequest } from "./writeRequest";

interface ActionFeedback<N extends CallName> {
  /** The toast shown if the write changed something. A function derives it from the response, and can report no change. */
  successMessage?: string | ((response: Calls[N]["answer"]) => string | { unchanged: string });
  /** Undoes the change. It must be conditional on the response, so that it cannot overwrite a later change. */
  undo?: (response: Calls[N]["answer"]) => void;
  /** Called after the success message is shown. */
  onSuccess?: (response: Calls[N]["answer"]) => void;
  /** The expected revision. The write is rejected if the resource has changed since. */
  seenRevision?: number;
  /** Runs instead of showing a rejection with one of these codes. */
  onRejected?: Partial<Record<Problem["code"], () => void>>;
}

/** Operations on these resources emit an event for every change, so a write without an event changed nothing. */
const emitsEvents = /^\w+ \/v1\/(accounts|agents|contacts|conversations|decisions|groups|inboxes|offers|rules|schedules|teams|views)\//;
const emitsNoEvents = /\/(sessions|invite|identity(\/[\w-]+)?|calendar|heartbeat|qualify|read)$/;

const repeatWindowMs = 2000;
let latest: { request: string; hasSucceeded: Promise<boolean>; endedAt?: number } | undefined;

/** Only a click on the same button repeats an action. */
let lastButton: Element | null = null;
function noteClick({ target }: Event): void {
  const button = target instanceof Element ? target.closest("button") : null;
  if (button !== lastButton) latest = undefined;
  lastButton = button;
}
addEventListener("click", noteClick, { capture: true });

/**
 * Sends a write, retrying with the same idempotency key while no node responds, and shows the outcome in a
 * toast. A write that changed nothing says so instead, and offers no undo, which would revert an earlier change.
 * Returns whether the write succeeded. A second click waits for the first. It is sent, because some writes add up, but if
 * it has nothing left to do, the first one's toast stays.
 */
export async function runAction<N extends CallName>(name: N, args: Given<N>, feedback: ActionFeedback<N> = {}): Promise<boolean> {
  const request = JSON.stringify([name, args]);
  const first = latest?.request === request && Date.now() - (latest.endedAt ?? Infinity) < repeatWindowMs ? latest : undefined;
  const send = (isRepeat: boolean) => sendAction(name, args, feedback, isRepeat ? () => {} : showToast);
  const own: typeof latest = { request, hasSucceeded: first ? first.hasSucceeded.then(send) : send(false) };
  const { hasSucceeded } = own;
  if (first) own.hasSucceeded = hasSucceeded.then((done) => done || first.hasSucceeded); // for a third click
  latest = own;
  return hasSucceeded.finally(() => {
    own.endedAt = Date.now();
  });
}

async function sendAction<N extends CallName>(name: N, args: Given<N>, feedback: ActionFeedback<N>, showNoEffect: (text: string) => void) {
  const request = writeRequest(name, args);
  const { successMessage, undo, seenRevision } = feedback;
  let response: Calls[N]["answer"] | undefined;
  try {
    const { data, eventless, tag } = await api.call(name, args, seenRevision === undefined ? {} : { match: `"${seenRevision}"` });
    response = withOwnRevision(data, tag);
    if (eventless && emitsEvents.test(name) && !emitsNoEvents.test(name)) {
      if (successMessage) showNoEffect(t.actions.unchanged);
      return true;
    }
  } catch (error) {
    if (!(error instanceof NoAnswer && error.outcome === "committed")) {
      const handle = error instanceof Refusal && feedback.onRejected?.[error.problem.code];
      if (handle) handle();
      else if (error instanceof Refusal) showNoEffect(describeRejection(error.problem));
      else showToast(formatError(error));
      return false;
    }
  }
  const text = typeof successMessage === "function" ? response && successMessage(response) : successMessage;
  if (!text) return true;
  if (typeof text !== "string") showNoEffect(text.unchanged);
  else showToast(text, undo && response !== undefined ? { name: t.actions.undo, run: () => undo(response) } : undefined, request);
  if (response !== undefined) feedback.onSuccess?.(response);
  return true;
}

/** A write's response can show a later change, which an undo must not overwrite. Only the ETag is certain to be the write's own. */
function withOwnRevision<T>(data: T, tag: string | null): T {
  const copy = structuredClone(data);
  const own = Number(tag?.match(/\d+/) ?? Infinity);
  for (const row of findRows(copy)) row.revision = Math.min(row.revision, own);
  return copy;
}

/** Returns the message for a rejection. If another agent has the conversation, it names that agent. */
export function describeRejection(problem: Problem): string {
  if (problem.code === "already_assigned" && problem.assignee)
    return interpolate(t.actions.tooLate, { agent: agentName(problem.assignee) });
  if (problem.code === "offer_ended") return t.actions.offerEnded;
  if ((problem.code === "assignee_changed" || problem.code === "superseded") && problem.assignee)
    return interpolate(t.errors.reassigned, { agent: agentName(problem.assignee) });
  return describeProblem(problem);
}

/** The second click of a double click would act on the next item, which has already taken the place of the first. */
export const isSecondClick = (event: MouseEvent) => event.detail > 1 && (event as PointerEvent).pointerType === "mouse";
