import { computed, type Signal, signal } from "@preact/signals";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { type Event, Refusal } from "../../client/rondo";
import { subscribeToWrites } from "./api";
import { findRows, type Row, replaceRows } from "./merge";
import { Refresher } from "./refresher";
import { deliveredIndex, eventIndex, isAwaited, streamStarted, streamState, subscribeToEvents } from "./stream";

/** The min_index for a read, which lets a node respond without contacting the others. */
export interface ReadFreshness {
  consistency: "stale";
  min_index: number;
}

export interface LiveData<T> {
  /** The data, or undefined until the first load. */
  value: T | undefined;
  /** The error of the last load, if it failed. */
  error: unknown;
}

/** Reports whether an event may have changed the data. With "urgent", the reload skips the pause after the previous one. */
export type EventFilter = (event: Event) => boolean | "urgent";

export const currentFreshness = (): ReadFreshness => ({ consistency: "stale", min_index: deliveredIndex() });

const staleLoads = signal(new Set<object>());

/** Whether some data on the screen is overdue for a reload. */
export const hasStaleData = computed(() => staleLoads.value.size > 0);

/** Reports whether the same request may succeed later. A resource that was deleted, for example, stays so. */
export const isTransient = (error: unknown) =>
  !(error instanceof Refusal) || [401, 408, 429].includes(error.problem.status) || error.problem.status >= 500;

/**
 * Schedules loads, which start once the event stream has, and skip their pause after a write or a reconnection.
 * The user is told about an overdue load if `isShown`.
 */
export function createRefresher(load: () => Promise<void>, isShown: () => boolean, throttleMs: number) {
  const onStale = (overdue: boolean) => {
    const stale = overdue && isShown();
    if (stale === staleLoads.peek().has(refresher)) return;
    const next = new Set(staleLoads.peek());
    if (stale) next.add(refresher);
    else next.delete(refresher);
    staleLoads.value = next;
  };
  const refresher: Refresher = new Refresher({ load: () => streamStarted.then(load), throttleMs, onStale });
  const subscriptions = [
    subscribeToWrites(() => queueMicrotask(() => refresher.hurry())),
    streamState.subscribe(({ node }) => node && refresher.hurry()),
  ];
  const stop = () => {
    for (const unsubscribe of subscriptions) unsubscribe();
    refresher.stop();
  };
  return { request: (urgent = false) => refresher.request(urgent), hurry: () => refresher.hurry(), stop };
}

/**
 * Loads data now and after every relevant event, and retries if that fails. The response to a write replaces the same
 * resource in the data at once. `throttleMs` is the minimum time between two loads. Returns a function that stops it.
 */
export function keepUpdated<T>(
  target: Signal<LiveData<T>>,
  read: (freshness: ReadFreshness) => Promise<T>,
  isRelevant: EventFilter,
  throttleMs = 0,
): () => void {
  let stopped = false;
  /** The last load reflects all events up to this index. */
  let loadedIndex = -1;
  /** Resources written during the current load, which may have read them earlier. */
  let written: Row[] | undefined;
  const load = async () => {
    const freshness = currentFreshness();
    loadedIndex = freshness.min_index;
    written = [];
    try {
      const value = await read(freshness);
      if (!stopped) target.value = { value: replaceRows(value, written), error: undefined };
    } catch (error) {
      if (!stopped) target.value = { value: target.peek().value, error };
      if (isTransient(error)) throw error;
    } finally {
      written = undefined;
    }
  };
  const refresher = createRefresher(load, () => target.peek().value !== undefined || target.peek().error !== undefined, throttleMs);
  const stopEvents = subscribeToEvents(
    (event) => {
      const relevance = isRelevant(event);
      if (relevance && eventIndex(event) > loadedIndex) refresher.request(relevance === "urgent" || isAwaited(event));
    },
    () => {
      loadedIndex = -1;
      refresher.request(true);
    },
  );
  const stopWrites = subscribeToWrites(({ data }) => {
    const rows = findRows(data);
    written?.push(...rows);
    const shown = target.peek();
    const value = replaceRows(shown.value, rows);
    if (value !== shown.value) target.value = { ...shown, value };
  });
  refresher.request();
  return () => {
    stopped = true;
    stopEvents();
    stopWrites();
    refresher.stop();
  };
}

/** Keeps data up to date for the lifetime of the page. */
export function createLiveSignal<T>(
  read: (freshness: ReadFreshness) => Promise<T>,
  isRelevant: EventFilter,
  throttleMs = 0,
): Signal<LiveData<T>> {
  const target = signal<LiveData<T>>({ value: undefined, error: undefined });
  keepUpdated(target, read, isRelevant, throttleMs);
  return target;
}

/** Keeps data up to date while a component is mounted. `queryKey` identifies the query. */
export function useLive<T>(
  queryKey: string,
  read: (freshness: ReadFreshness) => Promise<T>,
  isRelevant: EventFilter,
  throttleMs = 0,
): LiveData<T> {
  const target = useMemo(() => signal<LiveData<T>>({ value: undefined, error: undefined }), [queryKey]);
  useLayoutEffect(() => keepUpdated(target, read, isRelevant, throttleMs), [queryKey]); // useEffect would delay the request until after the next paint
  return target.value;
}
