import { effect, signal } from "@preact/signals";
import { type Event, isBehind } from "../../client/rondo";
import { api, currentUser, liveNode, sessionEnded, subscribeToWrites } from "./api";
import { baseUrl } from "./baseUrl";
import { syncClock } from "./clock";
import { handleSessionEnd, resumeSession } from "./session";
import { watchForStall } from "./stall";

// Tabs of the same user share one event stream, because browsers limit connections per host. One tab reads the
// stream and broadcasts to the others. When it closes, another tab resumes after the last event it received.

type StreamMessage =
  | { kind: "event"; event: Event }
  | { kind: "position"; id: string }
  | { kind: "reset"; id: string }
  | { kind: "state"; state: StreamState }
  | { kind: "stalled"; node: string }
  | { kind: "signedOut" }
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

/** The log index of this tab's last write. */
let writtenIndex = 0;
subscribeToWrites(({ index }) => {
  writtenIndex = Math.max(writtenIndex, index);
});

export const eventIndex = (event: Event) => Number.parseInt(event.id, 10);

/** Reports whether an event is no newer than this tab's last write, so that the user is waiting for its effect. */
export const isAwaited = (event: Event) => eventIndex(event) <= writtenIndex;

/** The min_index that makes a read at least as recent as the delivered events and this tab's writes. */
export const deliveredIndex = () => Math.max(Number.parseInt(position ?? "0", 10), writtenIndex);

/** When the stream last delivered something. */
let heardAt = 0;
/** Ends the current connection, if this tab reads the stream. */
let connection: AbortController | undefined;

/** Calls a listener with each event, once and in order. Returns a function that unsubscribes. */
export function subscribeToEvents(listener: (event: Event) => void, onReset: () => void): () => void {
  listeners.add(listener);
  resetListeners.add(onReset);
  return () => {
    listeners.delete(listener);
    resetListeners.delete(onReset);
  };
}

/** Whether this tab reads the stream for all tabs. */
let ownsStream = false;

let markStarted: () => void = () => {};
/** Resolves when the stream has started. Data loaded after that misses no updates. */
export const streamStarted = new Promise<void>((done) => {
  markStarted = done;
});

function handleMessage(message: StreamMessage): void {
  if (message.kind === "event" || message.kind === "position") heardAt = Date.now();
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
      writtenIndex = 0;
      for (const onReset of resetListeners) onReset();
      return;
    case "state":
      if (message.state.node) liveNode.value = message.state.node;
      else api.leave(message.state.before); // another tab may have noticed the failure
      streamState.value = message.state;
      return;
    case "stalled":
      if (message.node === streamState.value.node) connection?.abort();
      return;
    case "signedOut":
      handleSessionEnd();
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
    if (data.kind === "hello" || data.kind === "state") void resumeSession();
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
  effect(() => {
    if (sessionEnded.value) return;
    // The Web Locks API is available only over HTTPS and on localhost.
    queueMicrotask(() => void (navigator.locks ? navigator.locks.request(name, read) : read()));
  });
  channel.postMessage({ kind: "hello" } satisfies StreamMessage);
  addEventListener("focus", resumeSession);
  watchForStall(
    () => ({ node: sessionEnded.value ? "" : streamState.value.node, heardAt }),
    (node) => broadcast({ kind: "stalled", node }),
  );
}

/** Reads the stream until a node rejects the request. */
async function followStream(broadcast: (message: StreamMessage) => void): Promise<void> {
  const state = (change: Partial<StreamState>) => broadcast({ kind: "state", state: { ...streamState.value, ...change } });
  const onLost = (node: string) => state({ node: "", lostAt: streamState.value.lostAt ?? Date.now(), before: node });
  while (!sessionEnded.value) {
    connection = new AbortController();
    await api.follow(
      {
        onEvent: (event) => broadcast({ kind: "event", event }),
        onPosition: (id) => broadcast({ kind: "position", id }),
        onReset: (_, id) => broadcast({ kind: "reset", id }),
        onOpen: (node) => state({ node, lostAt: undefined }),
        onLost,
        onRefused: (problem) => problem.status === 401 && broadcast({ kind: "signedOut" }),
      },
      connection.signal,
      position,
    );
    if (!connection.signal.aborted) return;
    onLost(streamState.value.node);
  }
}
