// A Rondo API client for browsers and other runtimes that have fetch. It fails over between nodes and sends an
// idempotency key with every write, so a retry never applies a write twice.

import { type Batching, type Write, type Written, writtenOf } from "./batch.js";
import { type Answer, addressOf, type CallName, type Given, type Listed, type ListName, type Page } from "./calls.js";
import { Handshakes, NoAnswer, Refusal, refusalOf } from "./errors.js";
import { type Following, type Missing, stepsOf } from "./events.js";
import { type Event, keyless, type Problem, type Reset } from "./schema.js";
import { pauseBefore, wait } from "./wait.js";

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
  onChange?: <N extends CallName>(name: N, given: Given<N>) => void;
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
  /** How long to keep retrying, in milliseconds. The default is 10 s for reads and 30 s for writes. */
  timeout?: number;
  /** @deprecated An alias of `timeout`. */
  patience?: number;
  signal?: AbortSignal;
}

const perTry = 5_000;
const again = new Set([408, 429, 500, 502, 503, 504]);

/** Reports whether a write takes an idempotency key. Messages and forms are deduplicated by their ids instead. */
export const takesKey = (name: string) => !keyless.has(name);

/** Where to look up the outcome of a message or form by its id. */
const placeOfId: Record<string, string> = {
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
interface Got {
  status: number;
  headers: Headers;
  text: string;
}

export class Rondo {
  readonly #nodes: string[];
  #at = 0;
  #trouble: Trouble | undefined;

  constructor(readonly settings: Settings) {
    this.#nodes = settings.nodes.map((node) => node.replace(/\/+$/, ""));
    if (!this.#nodes.length) throw new TypeError("nodes: at least one URL is required, such as http://127.0.0.1:4600");
  }

  /** The node that requests are currently sent to first. */
  get node(): string {
    return this.#nodes[this.#at % this.#nodes.length] ?? "";
  }

  /** Switches to the next node, unless another request has already done so. */
  leave(node: string): void {
    if (node === this.node) this.#at++;
  }

  /** Returns a counter of rejected certificates, for one operation. */
  handshakes(): Handshakes {
    return new Handshakes(this.#nodes.length);
  }

  headers(more: Record<string, string | undefined> = {}, operation?: CallName): Headers {
    const headers = new Headers();
    const { actor, token } = this.settings;
    const all = { "Rondo-Actor": actor?.(operation), Authorization: token && `Bearer ${token}`, ...more };
    for (const [name, value] of Object.entries(all)) if (value) headers.set(name, value);
    return headers;
  }

  /** Sends a request, retrying on other nodes as needed. Throws a Refusal, a NoAnswer or an Untrusted. */
  async call<N extends CallName>(name: N, given: Given<N>, wishes: Wishes = {}): Promise<Answer<N>> {
    const [method = "GET", path = ""] = name.split(" ");
    const changes = method !== "GET";
    const key = changes && takesKey(name) ? (wishes.key ?? newKey()) : undefined;
    const until = Date.now() + (wishes.timeout ?? wishes.patience ?? (changes ? 30_000 : 10_000));
    const request = {
      method,
      headers: this.headers(
        {
          "Content-Type": given.body === undefined ? undefined : "application/json",
          "Idempotency-Key": key,
          "If-Match": wishes.match,
          "If-None-Match": wishes.create ? "*" : undefined,
        },
        name,
      ),
      ...(given.body !== undefined && { body: JSON.stringify(given.body) }),
    };
    const address = addressOf(path, given.path ?? {}, given.query ?? {});
    let unsure = false; // whether an earlier attempt may have been applied
    const handshakes = this.handshakes();
    for (let tries = 0; ; tries++) {
      const node = this.node;
      // Without a response, the abort signal is checked next.
      const got = await this.#ask(node + address, request, wishes.signal).catch((wrong) => void handshakes.note(wrong, tries));
      wishes.signal?.throwIfAborted();
      if (got && !again.has(got.status)) {
        this.#answered(node);
        const answer = answerOf<N>(got);
        if (changes) this.settings.onChange?.(name, given);
        return answer;
      }
      const refusal = got && refusalOf(got.status, got.text);
      unsure ||= changes && got?.status !== 429 && refusal?.problem.outcome !== "rejected";
      this.#failed(node, refusal?.code ?? "no_answer");
      const pause = Number(got?.headers.get("Retry-After") ?? 0) * 1_000;
      const next = got?.status === 429 ? pause : pauseBefore(tries);
      if (Date.now() + next > until) throw unsure ? await this.#outcome(name, given, key) : (refusal ?? new NoAnswer("rejected"));
      await wait(next, wishes.signal);
      wishes.signal?.throwIfAborted();
    }
  }

  async #ask(url: string, request: RequestInit, signal?: AbortSignal): Promise<Got> {
    const late = AbortSignal.timeout(perTry);
    const either = signal ? AbortSignal.any([signal, late]) : late;
    const answer = await fetch(url, { ...request, credentials: "include", signal: either });
    return { status: answer.status, headers: answer.headers, text: await answer.text() };
  }

  #answered(node: string): void {
    if (this.#trouble && node === this.node) {
      this.#trouble = undefined;
      this.settings.onTrouble?.(undefined);
    }
  }

  #failed(node: string, code: string): void {
    this.leave(node);
    this.#trouble = { since: this.#trouble?.since ?? Date.now(), node, code };
    this.settings.onTrouble?.(this.#trouble);
  }

  /** Looks up the outcome of a write that received no response. */
  async #outcome<N extends CallName>(name: N, given: Given<N>, key: string | undefined): Promise<Error> {
    const place = placeOfId[name];
    const asked = place ? { key: idOf(given.body), query: { [place]: idOf(given.path) } } : { key, query: {} };
    if (!asked.key) return new NoAnswer("unknown");
    try {
      const answer = await this.call("GET /v1/operations/{key}", { path: { key: asked.key }, query: asked.query }, { timeout: 5_000 });
      const { outcome, problem } = answer.data;
      if (outcome === "rejected" && problem) return new Refusal(problem);
      return new NoAnswer(outcome === "pending" ? "unknown" : outcome, key);
    } catch {
      return new NoAnswer("unknown", key);
    }
  }

  /** Fetches all pages of a list. */
  async all<N extends ListName>(name: N, given: Given<N>, wishes?: Wishes): Promise<Listed<N>> {
    const items: unknown[] = [];
    let index = 0;
    let token: string | null | undefined;
    do {
      const query = { limit: 200, ...given.query, ...(token && { page_token: token }) };
      const page = await this.call(name, { ...given, query } as Given<N>, wishes);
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
    for await (const step of stepsOf(this, following)) {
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
    return writtenOf(this, writes, key, signal);
  }

  /** Like `events`, but reports to callbacks, including the state of the connection. */
  async follow(listener: Listener, signal: AbortSignal, after?: string): Promise<void> {
    try {
      for await (const step of stepsOf(this, { after, signal })) {
        if (step.kind === "event") listener.onEvent(step.event);
        else if (step.kind === "missing") listener.onReset(step.missing, step.missing.id);
        else if (step.kind === "position") listener.onPosition?.(step.id);
        else if (step.kind === "open") listener.onOpen?.(step.node);
        else listener.onLost?.(step.node);
      }
    } catch (wrong) {
      if (!(wrong instanceof Refusal)) throw wrong;
      listener.onRefused?.(wrong.problem);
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

const idOf = (thing: unknown) => (typeof thing === "object" && thing && "id" in thing ? String(thing.id) : undefined);

function answerOf<N extends CallName>({ status, headers, text }: Got): Answer<N> {
  if (status >= 400) throw refusalOf(status, text);
  const data = text.startsWith("{") ? JSON.parse(text) : text;
  return { data, index: Number(headers.get("Rondo-Index")), tag: headers.get("ETag"), eventless: headers.get("Rondo-Events") === "none" };
}
