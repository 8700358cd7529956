import { computed, type Signal, signal } from "@preact/signals";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { Refusal } from "../../client/rondo";
import { subscribeToWrites } from "./api";
import { findRows, type Row, replaceRows } from "./merge";
import { pollIntervalMs, Refresher, type Throttle } from "./refresher";
import { deliveredIndex, lastWrittenIndex, streamStarted, streamState, subscribe } from "./stream";
import type { Change } from "./subscriptions";
import type { Topic } from "./topics";
import { isTabVisible } from "./visibility";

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

/** Says when data is reloaded. */
export interface Triggers<T = never> {
  /** The topics whose changes reload the data. They may depend on signals. */
  topics: () => Topic[];
  /** Selects among the changes that a wildcard matches. */
  isRelevant?: (changed: Topic) => boolean;
  /** Whether the reload skips the pause after the previous one. */
  isUrgent?: (changed: Topic) => boolean;
  /** Returns the new data if the change carries it, which saves the reload. */
  getCarriedValue?: (change: Change) => T | undefined;
  /** Whether a hidden tab reloads the data too. Otherwise it does so when it becomes visible. */
  whileHidden?: boolean;
  /** Whether the data also changes without an event of its topics, such as with the time. */
  isPolled?: boolean;
  /** Returns the log index that the last load reflects, if that can be older than the load. */
  getLoadedIndex?: () => number;
}

export type ReloadOn<T = never> = Topic[] | Triggers<T>;

export const currentFreshness = (): ReadFreshness => ({ consistency: "stale", min_index: deliveredIndex() });

/** Also accepts a recent result that the node computed for another viewer, if it reflects the log up to `minIndex`. */
export const sharedFreshness = (minIndex: number) => ({ consistency: "stale", max_stale: "1h", min_index: minIndex }) as const;

const staleLoads = signal(new Set<object>());

/** Whether some data on the screen is overdue for a reload. */
export const hasStaleData = computed(() => staleLoads.value.size > 0);

/** Reports whether the same request may succeed later. A resource that was deleted, for example, stays so. */
export const isTransient = (error: unknown) =>
  !(error instanceof Refusal) || [401, 408, 429].includes(error.problem.status) || error.problem.status >= 500;

/**
 * Schedules loads, which start once the event stream has, and skip their pause after a write or a reconnection.
 * The user is warned of an overdue load if `isShown`. A hidden tab does not reload what is shown, unless `isNeededWhileHidden`.
 */
export function createRefresher(
  load: () => Promise<void>,
  isShown: () => boolean,
  throttleMs: Throttle,
  isNeededWhileHidden = () => false,
) {
  const isPaused = () => document.hidden && isShown() && !isNeededWhileHidden();
  const onStale = (overdue: boolean) => {
    const stale = overdue && isShown() && !isPaused();
    if (stale === staleLoads.peek().has(refresher)) return;
    const next = new Set(staleLoads.peek());
    if (stale) next.add(refresher);
    else next.delete(refresher);
    staleLoads.value = next;
  };
  const refresher: Refresher = new Refresher({ load: () => streamStarted.then(load), throttleMs, isPaused, onStale });
  const subscriptions = [
    subscribeToWrites(() => queueMicrotask(() => refresher.hurry())),
    streamState.subscribe(({ node }) => node && refresher.hurry()),
    isTabVisible.subscribe(() => refresher.resume()),
  ];
  const stop = () => {
    for (const unsubscribe of subscriptions) unsubscribe();
    refresher.stop();
  };
  return { request: (urgent = false) => refresher.request(urgent), hurry: () => refresher.hurry(), stop };
}

/**
 * Loads data now and after every change of its topics, and retries if that fails. The response to a write replaces the same
 * resource in the data at once. `throttleMs` is the minimum time between two loads. Returns a function that stops it.
 */
export function keepUpdated<T>(
  target: Signal<LiveData<T>>,
  read: (freshness: ReadFreshness) => Promise<T>,
  reloadOn: ReloadOn<NoInfer<T>>,
  throttleMs = 0,
): () => void {
  const triggers: Triggers<T> = Array.isArray(reloadOn) ? { topics: () => reloadOn } : reloadOn;
  let stopped = false;
  /** The index of the latest change or, before there is one, of the first load. */
  let neededIndex: number | undefined;
  /** The last load reflects all events up to this index. */
  let loadedIndex = -1;
  /** Resources written during the current load, which may have read them earlier. */
  let written: Row[] | undefined;
  const load = async () => {
    const freshness = currentFreshness();
    loadedIndex = freshness.min_index;
    neededIndex ??= loadedIndex;
    written = [];
    try {
      const value = await read(freshness);
      if (!stopped) target.value = { value: replaceRows(value, written), error: undefined };
      loadedIndex = triggers.getLoadedIndex?.() ?? loadedIndex;
      if (loadedIndex < neededIndex) refresher.request();
    } catch (error) {
      if (!stopped) target.value = { value: target.peek().value, error };
      if (isTransient(error)) throw error;
    } finally {
      written = undefined;
    }
  };
  const isShown = () => target.peek().value !== undefined || target.peek().error !== undefined;
  const refresher = createRefresher(load, isShown, throttleMs, () => triggers.whileHidden ?? false);
  const stopEvents = subscribe(() => ({ changes: triggers.topics() }), {
    onChange: (change) => {
      const { topics, index, isAwaited } = change;
      if (triggers.isRelevant && !topics.some(triggers.isRelevant)) return;
      neededIndex = Math.max(neededIndex ?? 0, index);
      if (index <= loadedIndex) return;
      const value = written ? undefined : triggers.getCarriedValue?.(change); // a running load would overwrite it
      if (value !== undefined) target.value = { value, error: undefined };
      else refresher.request(isAwaited || topics.some((topic) => triggers.isUrgent?.(topic)));
    },
    onGap: () => {
      loadedIndex = -1;
      neededIndex = deliveredIndex();
      refresher.request(true);
    },
  });
  const stopWrites = subscribeToWrites(({ data }) => {
    const rows = findRows(data);
    written?.push(...rows);
    const shown = target.peek();
    const value = replaceRows(shown.value, rows);
    if (value !== shown.value) target.value = { ...shown, value };
  });
  const poll = triggers.isPolled ? setInterval(() => refresher.request(), pollIntervalMs) : undefined;
  refresher.request();
  return () => {
    clearInterval(poll);
    stopped = true;
    stopEvents();
    stopWrites();
    refresher.stop();
  };
}

/** Keeps data up to date for the lifetime of the page. */
export function createLiveSignal<T>(
  read: (freshness: ReadFreshness) => Promise<T>,
  reloadOn: ReloadOn<NoInfer<T>>,
  throttleMs = 0,
): Signal<LiveData<T>> {
  const target = signal<LiveData<T>>({ value: undefined, error: undefined });
  keepUpdated(target, read, reloadOn, throttleMs);
  return target;
}

/** Keeps data up to date while something on the screen reads it. */
export function createSignalWhileShown<T>(
  read: (freshness: ReadFreshness) => Promise<T>,
  reloadOn: ReloadOn<NoInfer<T>>,
): Signal<LiveData<T>> {
  let stop = () => {};
  const watched = () => {
    stop = keepUpdated(target, read, reloadOn);
  };
  const target: Signal<LiveData<T>> = signal({ value: undefined, error: undefined }, { watched, unwatched: () => stop() });
  return target;
}

/** Keeps data up to date while a component is mounted. `queryKey` identifies the query. */
export function useLive<T>(
  queryKey: string,
  read: (freshness: ReadFreshness) => Promise<T>,
  reloadOn: ReloadOn<NoInfer<T>>,
  throttleMs = 0,
): LiveData<T> {
  const target = useMemo(() => signal<LiveData<T>>({ value: undefined, error: undefined }), [queryKey]);
  useLayoutEffect(() => keepUpdated(target, read, reloadOn, throttleMs), [queryKey]); // useEffect would delay the request until after the next paint
  return target.value;
}

/**
 * Like `useLive`, for a report that the node computes once for all its viewers. Such a result can predate the latest
 * change, and is then loaded again after the pause. It always reflects this tab's own writes.
 */
export function useSharedReport<T>(
  queryKey: string,
  read: (freshness: ReadFreshness & { max_stale: string }) => Promise<{ data: T; index: number }>,
  topics: Topic[],
  throttleMs: number,
): LiveData<T> {
  let loadedIndex = 0;
  const load = async () => {
    const { data, index } = await read(sharedFreshness(lastWrittenIndex()));
    loadedIndex = index;
    return data;
  };
  return useLive(queryKey, load, { topics: () => topics, getLoadedIndex: () => loadedIndex }, throttleMs);
}
