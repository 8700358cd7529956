import { signal } from "@preact/signals";
import { type Event, isBehind } from "../../client/rondo";
import { api, currentUser } from "./api";
import { baseUrl } from "./baseUrl";
import { syncClock } from "./clock";

// Tabs of the same user share one event stream, because browsers limit connections per host. One tab reads the
// stream and broadcasts to the others. When it closes, another tab resumes after the last event it received.

type StreamMessage =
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

export const streamState = signal<StreamState>({ node: "", lostAt: undefined, before: "" });

/** All events up to this id have been delivered. */
let position: string | undefined;

const listeners = new Set<(event: Event) => void>();
const resetListeners = new Set<() => void>();

/** The min_index that makes a read at least as recent as the delivered events. */
export const deliveredIndex = () => Number.parseInt(position ?? "0", 10);

/** Calls a listener with each event, once and in order. Returns a function that unsubscribes. */
export function subscribeToEvents(listener: (event: Event) => void, onReset: () => void): () => void {
  listeners.add(listener);
  resetListeners.add(onReset);
  return () => {
    listeners.delete(listener);
    resetListeners.delete(onReset);
  };
}

let ownsStream = false;
/** Whether this tab reads the stream for all tabs. */
export const isStreamOwner = () => ownsStream;

let markStarted: () => void = () => {};
/** Resolves when the stream has started. Data loaded after that misses no updates. */
export const streamStarted = new Promise<void>((done) => {
  markStarted = done;
});

function handleMessage(message: StreamMessage): void {
  switch (message.kind) {
    case "event":
      if (position && !isBehind(message.event.id, position)) return;
      position = message.event.id;
      syncClock(message.event.time);
      for (const listener of listeners) listener(message.event);
      return;
    case "position":
      if (!position || isBehind(message.id, position)) position = message.id;
      markStarted();
      return;
    case "reset":
      position = message.id; // after a restore, the position can move backwards
      for (const onReset of resetListeners) onReset();
      return;
    case "state":
      streamState.value = message.state;
  }
}

export function startStream(): void {
  const name = `rondo:${baseUrl}:${currentUser.value?.actor}`;
  const channel = new BroadcastChannel(name);
  const broadcast = (message: StreamMessage) => {
    channel.postMessage(message);
    handleMessage(message);
  };
  channel.onmessage = ({ data }: MessageEvent<StreamMessage>) => {
    if (data.kind !== "hello") handleMessage(data);
    else if (ownsStream && position) {
      channel.postMessage({ kind: "state", state: streamState.value } satisfies StreamMessage);
      channel.postMessage({ kind: "position", id: position } satisfies StreamMessage);
    }
  };
  const read = async () => {
    ownsStream = true;
    await followStream(broadcast);
    ownsStream = false;
  };
  // The Web Locks API is available only over HTTPS and on localhost.
  if (navigator.locks) void navigator.locks.request(name, read);
  else void read();
  channel.postMessage({ kind: "hello" } satisfies StreamMessage);
}

function followStream(broadcast: (message: StreamMessage) => void): Promise<void> {
  const state = (change: Partial<StreamState>) => broadcast({ kind: "state", state: { ...streamState.value, ...change } });
  return api.follow(
    {
      onEvent: (event) => broadcast({ kind: "event", event }),
      onPosition: (id) => broadcast({ kind: "position", id }),
      onReset: (_, id) => broadcast({ kind: "reset", id }),
      onOpen: (node) => state({ node, lostAt: undefined }),
      onLost: (node) => state({ node: "", lostAt: streamState.value.lostAt ?? Date.now(), before: node }),
      onRefused: (problem) => problem.status === 401 && location.reload(), // reloading redirects to the sign-in page
    },
    new AbortController().signal,
    position,
  );
}
