import { signal } from "@preact/signals";
import { type Event, isBehind } from "../../client/rondo";
import { api, self } from "./api";
import { heard } from "./clock";
import { site } from "./site";

// Tabs of the same user share one event stream, because browsers limit connections per host. One tab reads the
// stream and broadcasts to the others. When it closes, another tab resumes after the last event it received.

type Told =
  | { kind: "event"; event: Event }
  | { kind: "position"; id: string }
  | { kind: "reset"; id: string }
  | { kind: "state"; state: StreamState }
  | { kind: "hello" };

export interface StreamState {
  /** The node that serves the stream, or "" while disconnected. */
  node: string;
  /** When the stream was disconnected. */
  lostAt: number | undefined;
  /** The previous node, after a failover. */
  before: string;
}

export const stream = signal<StreamState>({ node: "", lostAt: undefined, before: "" });

/** All events up to this id have been delivered. */
let position: string | undefined;

const listeners = new Set<(event: Event) => void>();
const resets = new Set<() => void>();

/** The min_index that makes a read at least as recent as the delivered events. */
export const toldIndex = () => Number.parseInt(position ?? "0", 10);

/** Calls a listener with each event, once and in order. Returns a function that unsubscribes. */
export function listen(listener: (event: Event) => void, onReset: () => void): () => void {
  listeners.add(listener);
  resets.add(onReset);
  return () => {
    listeners.delete(listener);
    resets.delete(onReset);
  };
}

let reads = false;
/** Whether this tab reads the stream for all tabs. */
export const reading = () => reads;

let begun: () => void = () => {};
/** Resolves when the stream has started. Data loaded after that misses no updates. */
export const streaming = new Promise<void>((done) => {
  begun = done;
});

function take(told: Told): void {
  switch (told.kind) {
    case "event":
      if (position && !isBehind(told.event.id, position)) return;
      position = told.event.id;
      heard(told.event.time);
      for (const listener of listeners) listener(told.event);
      return;
    case "position":
      if (!position || isBehind(told.id, position)) position = told.id;
      begun();
      return;
    case "reset":
      position = told.id; // after a restore, the position can move backwards
      for (const onReset of resets) onReset();
      return;
    case "state":
      stream.value = told.state;
  }
}

export function startStream(): void {
  const name = `rondo:${site}:${self.value?.actor}`;
  const channel = new BroadcastChannel(name);
  const tell = (told: Told) => {
    channel.postMessage(told);
    take(told);
  };
  channel.onmessage = ({ data }: MessageEvent<Told>) => {
    if (data.kind !== "hello") take(data);
    else if (reads && position) {
      channel.postMessage({ kind: "state", state: stream.value } satisfies Told);
      channel.postMessage({ kind: "position", id: position } satisfies Told);
    }
  };
  const read = async () => {
    reads = true;
    await follow(tell);
    reads = false;
  };
  // The Web Locks API is available only over HTTPS and on localhost.
  if (navigator.locks) void navigator.locks.request(name, read);
  else void read();
  channel.postMessage({ kind: "hello" } satisfies Told);
}

function follow(tell: (told: Told) => void): Promise<void> {
  const state = (change: Partial<StreamState>) => tell({ kind: "state", state: { ...stream.value, ...change } });
  return api.follow(
    {
      onEvent: (event) => tell({ kind: "event", event }),
      onPosition: (id) => tell({ kind: "position", id }),
      onReset: (_, id) => tell({ kind: "reset", id }),
      onOpen: (node) => state({ node, lostAt: undefined }),
      onLost: (node) => state({ node: "", lostAt: stream.value.lostAt ?? Date.now(), before: node }),
      onRefused: (problem) => problem.status === 401 && location.reload(), // reloading redirects to the sign-in page
    },
    new AbortController().signal,
    position,
  );
}
