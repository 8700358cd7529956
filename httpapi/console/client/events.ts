// The event stream, with failover between nodes.

import { addressOf } from "./calls.js";
import { type Handshakes, Refusal, refusalOf } from "./errors.js";
import { type Frame, framesOf } from "./frames.js";
import type { Calls, Event, Reset } from "./schema.js";
import { pauseBefore, wait } from "./wait.js";

export interface Following {
  /**
   * Resume after the event with this id. An index such as "1042" resumes after everything that a response with
   * that index reflects. By default, the stream starts now.
   */
  after?: string | undefined;
  /** Filters the events, for example { types: ["assignment.changed"] }. */
  only?: Omit<NonNullable<Calls["GET /v1/events"]["query"]>, "after">;
  /** Ends the stream. */
  signal?: AbortSignal | undefined;
}

/**
 * Signals that events were lost permanently, so cached data must be reloaded. The stream resumes after `id`,
 * which may be lower than the last id received.
 */
export interface Missing extends Reset {
  type: "stream.reset";
  id: string;
}

/** An item of the stream: an event or a change in the stream's state. */
export type Step =
  | { kind: "open" | "lost"; node: string }
  | { kind: "position"; id: string }
  | { kind: "event"; event: Event }
  | { kind: "missing"; missing: Missing };

/** The connection that the stream is read from. */
export interface Source {
  readonly node: string;
  leave(node: string): void;
  handshakes(): Handshakes;
  headers(more: Record<string, string | undefined>, operation?: keyof Calls): Headers;
}

/** The idle timeout. By default, nodes send a keep-alive every 15 seconds. */
const silence = 25_000;
const untilFirst = 5_000;

const goesOn = (status: number) => status === 408 || status === 429 || status >= 500;

/** Yields each event exactly once and in order, across node failures. Throws a Refusal if the caller may not read events. */
export async function* stepsOf(source: Source, { after, only, signal }: Following): AsyncGenerator<Step> {
  const address = addressOf("/v1/events", {}, only ?? {});
  let position = after;
  const handshakes = source.handshakes();
  for (let tries = 0; !signal?.aborted; tries++) {
    const node = source.node;
    const timeout = new Timeout(signal);
    try {
      timeout.begin(untilFirst);
      const headers = source.headers({ Accept: "text/event-stream", "Last-Event-ID": position });
      const answer = await fetch(node + address, { headers, credentials: "include", signal: timeout.signal });
      if (!answer.ok && !goesOn(answer.status)) throw refusalOf(answer.status, await answer.text());
      if (!answer.ok || !answer.body) throw new Error(`status ${answer.status}`);
      yield { kind: "open", node };
      for await (const frame of framesOf(answer.body)) {
        tries = 0;
        timeout.end(); // the consumer's processing time does not count towards the timeout
        if (!frame.id || frame.event === "reset" || !position || isBehind(frame.id, position)) {
          position = frame.id ?? position;
          yield* told(frame, position);
        }
        timeout.begin(silence);
      }
    } catch (wrong) {
      if (wrong instanceof Refusal) throw wrong;
      handshakes.note(wrong, tries);
      // The node failed or timed out. The next node resumes after the same event.
    } finally {
      timeout.stop();
    }
    if (signal?.aborted) return;
    source.leave(node);
    yield { kind: "lost", node };
    await wait(pauseBefore(tries), signal);
  }
}

function* told(frame: Frame, position: string | undefined): Generator<Step> {
  if (frame.data) {
    const data = JSON.parse(frame.data);
    if (frame.event === "reset") yield { kind: "missing", missing: { ...data, type: "stream.reset", id: position } };
    else yield { kind: "event", event: data };
  }
  if (position) yield { kind: "position", id: position };
}

/** Aborts a request that has been idle for too long. */
class Timeout {
  readonly #over = new AbortController();
  readonly signal: AbortSignal;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(signal?: AbortSignal) {
    this.signal = signal ? AbortSignal.any([signal, this.#over.signal]) : this.#over.signal;
  }

  begin(ms: number): void {
    this.end();
    this.#timer = setTimeout(() => this.#over.abort(), ms);
  }

  end(): void {
    clearTimeout(this.#timer);
  }

  /** Also aborts the request. */
  stop(): void {
    this.end();
    this.#over.abort();
  }
}

/** Reports whether the first event id comes after the second. */
export function isBehind(id: string, other: string): boolean {
  const [index = 0, n = 0] = id.split(".").map(Number);
  const [otherIndex = 0, otherN = Number.POSITIVE_INFINITY] = other.split(".").map(Number);
  return index > otherIndex || (index === otherIndex && n > otherN);
}
