// A Rondo API client for browsers and other runtimes that have fetch. It fails over between nodes and sends an
// idempotency key with every write, so a retry never applies a write twice.

import { type Batching, sendBatch, type Write, type Written } from "./batch.js";
import { type Answer, type AnyListName, addressOf, type CallName, type Given, type Listed, type Page } from "./calls.js";
import { NoAnswer, parseErrorResponse, Refusal, TlsFailureCounter } from "./errors.js";
import { type Following, type Missing, readEventStream } from "./events.js";
import { lacksFormId } from "./forms.js";
import { checkIntervalMs, NodeList, type NodeWatch } from "./nodes.js";
import { type Event, keyless, largestPages, type Problem, type Reset } from "./schema.js";
import { longPollWaitMs, retryAfterMs, retryDelayMs, sleep } from "./wait.js";

export type { Batching, Write, Written } from "./batch.js";
export * from "./calls.js";
export { NoAnswer, Refusal, Untrusted } from "./errors.js";
export { type Following, isBehind, type Missing } from "./events.js";
export type * from "./schema.js";

export interface Settings {
  /** The base URLs of the nodes, in order of preference. */
  nodes: string[];
  /**
   * The actor, such as agent:ana. It applies if access control is off or the token may act on behalf of others.
   * The function receives the operation's name, except for batches and the event stream.
   */
  actor?: (name?: CallName) => string | undefined;
  /** The API token. A signed-in browser does not need one. */
  token?: string;
  /** Called when requests start failing, and again when they recover. */
  onTrouble?: (trouble: Trouble | undefined) => void;
  /** Called after every successful write. */
  onChange?: <N extends CallName>(name: N, args: Given<N>) => void;
}

/** Describes why requests are currently failing. */
export interface Trouble {
  since: number;
  node: string;
  /** The error code, such as no_leader, or `no_answer` if there was no response. */
  code: string;
}

export interface Wishes {
  /** The idempotency key of a write. By default, a random key is generated. */
  key?: string;
  /** The expected revision. The write is rejected if the resource has changed since. */
  match?: string;
  /** Create only. The write is rejected if the resource already exists. */
  create?: boolean;
  /**
   * How long to keep retrying, in milliseconds. The default is 30 s for writes, and 10 s plus any `wait` for reads.
   * For a deadline, use `signal`.
   */
  timeout?: number;
  signal?: AbortSignal;
}

const attemptTimeoutMs = 5_000;
const calendarPreviewTimeoutMs = 45_000; // the node gives the feed 30 s to respond
const uploadTimeoutMs = 300_000;
const connectorTestTimeoutMs = 10_000; // the node waits for the provider

function attemptTimeoutFor(address: string): number {
  if (/\/calendar\/preview(\?|$)/.test(address)) return calendarPreviewTimeoutMs;
  if (address.startsWith("/v1/imports/")) return uploadTimeoutMs;
  return /^\/v1\/connectors\/[^/]+\/test\b/.test(address) ? connectorTestTimeoutMs : attemptTimeoutMs + longPollWaitMs(address);
}

const retryableStatuses = new Set([408, 429, 500, 502, 503, 504]);

/** Writes that no idempotency key deduplicates. A second node must not get one while the first is still working on it. */
const undeduplicatedPaths = /^\/v1\/(cluster|backups|checkpoints|password)\b/;

/** Reports whether a write takes an idempotency key. Messages and forms are deduplicated by their ids instead. */
export const takesKey = (name: string) => !keyless.has(name);

/** Where to look up the outcome of a message or form by its id. */
const outcomeLookups: Record<string, string> = {
  "POST /v1/inboxes/{id}/messages": "inbox",
  "POST /v1/inboxes/{id}/forms": "form_inbox",
  "POST /v1/conversations/{id}/messages": "conversation",
};

/** Returns a random idempotency key. */
export function newKey(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** A response whose body has been read completely. */
interface BufferedResponse {
  status: number;
  headers: Headers;
  text: string;
}

export class Rondo {
  readonly #nodes: NodeList;
  #trouble: Trouble | undefined;

  constructor(readonly settings: Settings) {
    this.#nodes = new NodeList(settings.nodes.map((node) => node.replace(/\/+$/, "")));
    if (!this.#nodes.urls.length) throw new TypeError("nodes: at least one URL is required, such as http://127.0.0.1:4600");
  }

  /** The node that requests are currently sent to first. */
  get node(): string {
    return this.#nodes.current;
  }

  /** Switches to the next node, unless another request has already done so. */
  leave(node: string): void {
    this.#nodes.leave(node);
  }

  /** Watches the node of one attempt, and leaves it if it is silent and not ready. Call `stop` when the attempt ends. */
  watch(node: string): NodeWatch {
    return this.#nodes.watch(node);
  }

  /** Returns a counter of rejected certificates, for one operation. */
  handshakes(): TlsFailureCounter {
    return new TlsFailureCounter(this.#nodes.urls.length);
  }

  headers(more: Record<string, string | undefined> = {}, operation?: CallName): Headers {
    const headers = new Headers();
    const { actor, token } = this.settings;
    const all = { "Rondo-Actor": actor?.(operation), Authorization: token && `Bearer ${token}`, ...more };
    for (const [name, value] of Object.entries(all)) if (value) headers.set(name, value);
    return headers;
  }

  /** Sends a request, retrying on other nodes as needed. Throws a Refusal, a NoAnswer or an Untrusted. */
  async call<N extends CallName>(name: N, args: Given<N>, options: Wishes = {}): Promise<Answer<N>> {
    const [method = "GET", path = ""] = name.split(" ");
    const changes = method !== "GET";
    const key = changes && takesKey(name) ? (options.key ?? newKey()) : undefined;
    const formId = lacksFormId(path, args.body) ? (options.key ?? newKey()) : undefined;
    if (formId) args = { ...args, body: { ...(args.body as object), id: formId } };
    const address = addressOf(path, args.path ?? {}, args.query ?? {});
    const timeout = options.timeout ?? (changes ? 30_000 : 10_000 + longPollWaitMs(address));
    const retryUntil = Date.now() + timeout;
    const request = {
      method,
      headers: this.headers(
        {
          "Content-Type": args.body === undefined ? undefined : "application/json",
          "Idempotency-Key": key,
          "If-Match": options.match,
          "If-None-Match": options.create ? "*" : undefined,
        },
        name,
      ),
      ...(args.body !== undefined && { body: JSON.stringify(args.body) }),
    };
    let unsure = false; // whether an earlier attempt may have been applied
    const handshakes = this.handshakes();
    for (let attempts = 0; ; attempts++) {
      const node = this.node;
      // Without a response, the abort signal is checked next.
      const buffered = await this.#send(node, address, request, retryUntil, options.signal).catch(
        (error) => void handshakes.note(error, attempts),
      );
      options.signal?.throwIfAborted();
      if (buffered && !retryableStatuses.has(buffered.status)) {
        this.#recordSuccess(node);
        const result = parseResponse<N>(buffered);
        if (changes) this.settings.onChange?.(name, args);
        return result;
      }
      const rejection = buffered && parseErrorResponse(buffered.status, buffered.text);
      unsure ||= changes && buffered?.status !== 429 && rejection?.problem.outcome !== "rejected";
      this.#recordFailure(node, rejection?.code ?? "no_answer");
      // A 503 concerns one node, so a read waits only once it has tried them all. A write must not wait out an election.
      const mustWait = buffered?.status === 429 || (!changes && attempts + 1 >= this.#nodes.urls.length);
      const next = Math.max(mustWait ? retryAfterMs(buffered?.headers) : 0, retryDelayMs(attempts));
      if (Date.now() + next > retryUntil)
        throw unsure ? await this.#lookUpOutcome(name, args, key ?? formId, options.signal) : (rejection ?? new NoAnswer("rejected"));
      await sleep(next, options.signal);
      options.signal?.throwIfAborted();
    }
  }

  async #send(node: string, address: string, request: RequestInit, retryUntil: number, signal?: AbortSignal): Promise<BufferedResponse> {
    signal?.throwIfAborted();
    const watch = this.#nodes.watch(node);
    // Unlike AbortSignal.timeout, a timer cannot be garbage-collected before it fires.
    const attempt = new AbortController();
    const timer = setTimeout(() => attempt.abort(), attemptTimeoutFor(address));
    const signals = [attempt.signal, ...(signal ? [signal] : [])];
    const isRepeatable = request.method === "GET" || !undeduplicatedPaths.test(address);
    const hasTimeToRetry = retryUntil - Date.now() > 2 * checkIntervalMs; // detection takes two intervals
    if (isRepeatable && hasTimeToRetry) signals.push(watch.signal);
    try {
      const result = await fetch(node + address, { ...request, credentials: "include", signal: AbortSignal.any(signals) });
      return { status: result.status, headers: result.headers, text: await result.text() };
    } catch (error) {
      // A signal does not reveal its deadline, and may always abort before the first check.
      if (signal?.reason?.name === "TimeoutError") this.leave(node);
      else if (signal?.aborted) void this.#nodes.leaveIfUnready(node);
      throw error;
    } finally {
      clearTimeout(timer);
      watch.stop();
    }
  }

  /** Called with the node that has responded to a request, which `node` may no longer name. */
  protected onResponse(_node: string): void {}

  #recordSuccess(node: string): void {
    this.onResponse(node);
    if (this.#trouble && node === this.node) {
      this.#trouble = undefined;
      this.settings.onTrouble?.(undefined);
    }
  }

  #recordFailure(node: string, code: string): void {
    this.leave(node);
    this.#trouble = { since: this.#trouble?.since ?? Date.now(), node, code };
    this.settings.onTrouble?.(this.#trouble);
  }

  /** Looks up the outcome of a write that received no response. */
  async #lookUpOutcome<N extends CallName>(name: N, args: Given<N>, key: string | undefined, signal?: AbortSignal): Promise<Error> {
    const lookup = outcomeLookups[name];
    const form = lookup === "form_inbox" && { form: (args.body as { form: string }).form }; // two forms can use the same id
    const requested = lookup ? { key: extractId(args.body), query: { [lookup]: extractId(args.path), ...form } } : { key, query: {} };
    if (!requested.key) return new NoAnswer("unknown");
    try {
      const result = await this.call(
        "GET /v1/operations/{key}",
        { path: { key: requested.key }, query: requested.query },
        { timeout: 5_000, ...(signal && { signal }) },
      );
      const { outcome, problem } = result.data;
      if (outcome === "rejected" && problem) return new Refusal(problem);
      return new NoAnswer(outcome === "pending" ? "unknown" : outcome, key);
    } catch {
      return new NoAnswer("unknown", key);
    }
  }

  /** Fetches all pages of a list. */
  async all<N extends AnyListName>(name: N, args: Given<N>, options?: Wishes): Promise<Listed<N>> {
    const items: unknown[] = [];
    let index = 0;
    let token: string | null | undefined;
    do {
      const query = { limit: largestPages[name], ...args.query, ...(token && { page_token: token }) };
      const page = await this.call(name, { ...args, query } as Given<N>, options);
      const data = page.data as Page;
      items.push(...data.items);
      index = index || page.index;
      token = data.next_page_token;
    } while (token);
    return { items, index } as Listed<N>;
  }

  /**
   * Yields each event exactly once and in order, across node failures. Store the `id` of the last event you
   * processed and pass it as `after` when your program restarts. Throws a Refusal if the caller may not read
   * events; otherwise it runs until the signal aborts.
   */
  async *events(following: Following = {}): AsyncGenerator<Event | Missing, void> {
    for await (const step of readEventStream(this, following)) {
      if (step.kind === "event") yield step.event;
      else if (step.kind === "missing") yield step.missing;
    }
  }

  /**
   * Applies many writes in order and yields the result of each, several times faster than individual requests. A
   * rejected write does not stop the others. Writes without a response are retried until the signal aborts, and
   * none is applied twice. Throws a Refusal if the batch request itself is rejected. Writes are sent in chunks
   * of 500, or when the input ends.
   */
  batch(writes: Iterable<Write> | AsyncIterable<Write>, { key = newKey(), signal }: Batching = {}): AsyncGenerator<Written> {
    return sendBatch(this, writes, key, signal);
  }

  /** Like `events`, but reports to callbacks, including the state of the connection. */
  async follow(listener: Listener, signal: AbortSignal, after?: string): Promise<void> {
    try {
      for await (const step of readEventStream(this, { after, signal })) {
        if (step.kind === "event") listener.onEvent(step.event);
        else if (step.kind === "missing") listener.onReset(step.missing, step.missing.id);
        else if (step.kind === "position") listener.onPosition?.(step.id);
        else if (step.kind === "open") listener.onOpen?.(step.node);
        else if (step.kind === "lost") listener.onLost?.(step.node);
      }
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      listener.onRefused?.(error.problem);
    }
  }
}

export interface Listener {
  onEvent: (event: Event) => void;
  /**
   * Called when events were lost permanently, so cached data must be reloaded. The stream resumes after the
   * given position, which may be lower than the last one.
   */
  onReset: (reset: Reset, position: string) => void;
  /** Called when all events up to this id have been delivered. */
  onPosition?: (id: string) => void;
  onOpen?: (node: string) => void;
  onLost?: (node: string) => void;
  onRefused?: (problem: Problem) => unknown;
}

const extractId = (value: unknown) => (typeof value === "object" && value && "id" in value ? String(value.id) : undefined);

function parseResponse<N extends CallName>({ status, headers, text }: BufferedResponse): Answer<N> {
  if (status >= 400) throw parseErrorResponse(status, text);
  const data = text.startsWith("{") ? JSON.parse(text) : text;
  return { data, index: Number(headers.get("Rondo-Index")), tag: headers.get("ETag"), eventless: headers.get("Rondo-Events") === "none" };
}
