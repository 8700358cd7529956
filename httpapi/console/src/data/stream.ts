import { effect, signal, untracked } from "@preact/signals";
import { isBehind, newKey, type TopicChanges } from "../../client/rondo";
import { api, currentUser, liveNode, sessionEnded, subscribeToWrites } from "./api";
import { baseUrl } from "./baseUrl";
import { syncClock } from "./clock";
import { ReaderLock } from "./readerLock";
import { pollIntervalMs } from "./refresher";
import { handleSessionEnd, resumeSession } from "./session";
import { watchForStall } from "./stall";
import { type ReaderMessage, StreamReader } from "./streamReader";
import { mergeTopics, noTopics, type Subscriber, Subscriptions, type TopicSet } from "./subscriptions";
import type { Topic } from "./topics";

// Tabs of the same user share one event stream, because browsers limit connections per host. One tab reads the topics
// of all tabs, and broadcasts to the others. When it closes or freezes, another tab resumes after the last event it received.

type StreamMessage =
  | ReaderMessage
  | { kind: "state"; state: StreamState }
  | { kind: "stalled"; node: string }
  | { kind: "wanted"; tab: string; topics: TopicSet }
  | { kind: "hello" | "ping" | "pong" };

export interface StreamState {
  /** The node that serves the stream, or "" while disconnected. */
  node: string;
  /** When the stream was disconnected. */
  lostAt: number | undefined;
  /** The previous node, after a failover. */
  before: string;
}

export const streamState = signal<StreamState>({ node: "", lostAt: undefined, before: "" });

/** All events and changes up to this id have been delivered. */
let position: string | undefined;
/** The highest log index that the stream has reported. */
let heardIndex = 0;
/** When the stream last delivered something. */
let heardAt = 0;

/** The log index of this tab's last write. */
let writtenIndex = 0;
subscribeToWrites(({ index }) => {
  writtenIndex = Math.max(writtenIndex, index);
});

export const lastWrittenIndex = () => writtenIndex;

/** The min_index that makes a read at least as recent as the delivered events and this tab's writes. */
export const deliveredIndex = () => Math.max(heardIndex, writtenIndex);

const subscriptions = new Subscriptions();
const thisTab = newKey();
const topicsByTab = new Map<string, TopicSet>();
let channel: BroadcastChannel | undefined;
/** Set while this tab reads the stream. */
let reader: StreamReader | undefined;

/** The Web Locks API is available only over HTTPS and on localhost. Without it, each tab has its own stream. */
const isShared = Boolean(navigator.locks);

function broadcast(message: StreamMessage): void {
  if (isShared) channel?.postMessage(message);
  handleMessage(message);
}

const announceTopics = (topics = subscriptions.listWanted()) => broadcast({ kind: "wanted", tab: thisTab, topics });

function announceChangedTopics(): void {
  const topics = subscriptions.listWanted();
  if (JSON.stringify(topics) !== JSON.stringify(topicsByTab.get(thisTab))) announceTopics(topics);
}

/** A user who is no agent has an empty id, and an id from the URL can be any text. */
const hasValidId = (topic: Topic) => !/^\w+:$|,/.test(topic);

/** Subscribes to topics, which may depend on signals. Returns a function that unsubscribes. */
export function subscribe(listTopics: () => Partial<TopicSet>, subscriber: Subscriber): () => void {
  const stop = effect(() => {
    const { events = [], changes = [] } = listTopics();
    untracked(() => subscriptions.set(subscriber, { events: events.filter(hasValidId), changes: changes.filter(hasValidId) }));
    queueMicrotask(announceChangedTopics);
  });
  return () => {
    stop();
    subscriptions.delete(subscriber);
    queueMicrotask(announceChangedTopics);
  };
}

export const reloadAllData = () => subscriptions.deliverGap();

/** A proxy may hold the stream back, or the tab that reads it may be frozen. */
const maxStartWaitMs = 1500;
let hasLoadedWithoutStream = false;

let markStarted: () => void = () => {};
/** Resolves when the stream has started, or is overdue. Data loaded after that misses no updates, or is reloaded once it starts. */
export const streamStarted = new Promise<void>((done) => {
  markStarted = done;
});

/** Loads the data, and polls it until the stream starts. */
function loadWithoutStream(): void {
  if (position) return;
  if (hasLoadedWithoutStream && !document.hidden) reloadAllData();
  hasLoadedWithoutStream = true;
  markStarted();
  setTimeout(loadWithoutStream, pollIntervalMs);
}

/** Moves the position forward, and reports whether the id is new. */
function advanceTo(id: string): boolean {
  const previous = position;
  heardAt = Date.now();
  if (previous && !isBehind(id, previous)) return false;
  position = id;
  heardIndex = Math.max(heardIndex, Number.parseInt(id, 10));
  if (previous) subscriptions.noteAdvance();
  else reader?.updateTopics();
  if (!previous && hasLoadedWithoutStream) reloadAllData();
  markStarted();
  return true;
}

function handleChanges(changes: TopicChanges): void {
  const { topics, time } = changes;
  const index = Math.max(...Object.values(topics));
  const isAwaited = heardIndex < writtenIndex || index <= writtenIndex;
  heardAt = Date.now();
  heardIndex = Math.max(heardIndex, index);
  if (time) syncClock(time);
  subscriptions.deliverChange(changes, isAwaited);
  if (changes.access_reduced) subscriptions.deliverGap();
}

function setStreamState(state: StreamState): void {
  if (state.node) liveNode.value = state.node;
  else api.leave(state.before); // another tab may have noticed the failure
  if (!state.node || state.node !== streamState.value.node) streamState.value = state;
}

function greetNewTab(): void {
  announceTopics();
  if (!reader) return;
  broadcast({ kind: "coverage", topics: subscriptions.coverage });
  if (!position || !isShared) return;
  channel?.postMessage({ kind: "state", state: streamState.value } satisfies StreamMessage);
  channel?.postMessage({ kind: "position", id: position } satisfies StreamMessage);
}

function handleMessage(message: StreamMessage): void {
  switch (message.kind) {
    case "event":
      if (!advanceTo(message.event.id)) return;
      syncClock(message.event.time);
      subscriptions.deliverEvent(message.event);
      return;
    case "changes":
      handleChanges(message.changes);
      return;
    case "position":
      advanceTo(message.id);
      return;
    case "missing":
      position = message.missing.id; // after a restore, the position can move backwards
      heardIndex = Number.parseInt(position, 10);
      writtenIndex = 0;
      markStarted();
      subscriptions.deliverGap();
      return;
    case "open":
      setStreamState({ ...streamState.value, node: message.node, lostAt: undefined });
      return;
    case "lost":
      setStreamState({ node: "", lostAt: streamState.value.lostAt ?? Date.now(), before: message.node });
      return;
    case "state":
      setStreamState(message.state);
      return;
    case "stalled":
      if (message.node === streamState.value.node) reader?.leave(message.node);
      return;
    case "wanted":
      topicsByTab.set(message.tab, message.topics);
      reader?.updateTopics();
      return;
    case "coverage":
      subscriptions.setCoverage(message.topics);
      return;
    case "hello":
      greetNewTab();
      return;
    case "ping":
      // A frozen tab may still receive messages, but runs no timers.
      if (reader) setTimeout(() => broadcast({ kind: "pong" }));
      return;
    case "pong":
      return;
    case "signedOut":
      handleSessionEnd();
  }
}

async function readStream(): Promise<void> {
  if (sessionEnded.value) return;
  announceChangedTopics();
  const started = new StreamReader(
    () => mergeTopics([...topicsByTab.values()]),
    () => position,
    broadcast,
  );
  reader = started;
  await started.run();
  if (reader === started) reader = undefined;
}

/** Reloads what this tab has missed, and has the reader repeat its state, which this tab may have overwritten as it woke. */
function rejoinOtherTabs(): void {
  channel?.postMessage({ kind: "hello" } satisfies StreamMessage);
  announceTopics();
  reloadAllData();
}

function giveUpReading(): void {
  reader?.stop();
  reader = undefined;
  rejoinOtherTabs();
}

const isFromReader = ({ kind }: StreamMessage) => !["hello", "ping", "stalled", "wanted", "signedOut"].includes(kind);

export function startStream(): void {
  const name = `rondo:topics:${baseUrl}:${currentUser.value?.actor}`;
  channel = new BroadcastChannel(name);
  const lock = new ReaderLock(name, { read: readStream, onLost: giveUpReading, ping: () => broadcast({ kind: "ping" }) });
  channel.onmessage = ({ data }: MessageEvent<StreamMessage>) => {
    if (data.kind === "hello" || data.kind === "open") void resumeSession();
    if (isFromReader(data)) {
      if (reader) return; // one of the two tabs has lost the lock, and does not know yet
      lock.noteSignOfLife();
    }
    handleMessage(data);
  };
  effect(() => {
    if (!sessionEnded.value) queueMicrotask(() => void (isShared ? lock.request() : readStream()));
  });
  announceTopics();
  channel.postMessage({ kind: "hello" } satisfies StreamMessage);
  setTimeout(loadWithoutStream, maxStartWaitMs);
  document.addEventListener("resume", rejoinOtherTabs);
  addEventListener("focus", resumeSession);
  addEventListener("pagehide", () => announceTopics(noTopics));
  addEventListener("pageshow", announceChangedTopics);
  watchForStall(
    () => ({ node: sessionEnded.value ? "" : streamState.value.node, heardAt }),
    (node) => broadcast({ kind: "stalled", node }),
  );
}
