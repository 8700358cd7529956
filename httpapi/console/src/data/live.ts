import { type Signal, signal } from "@preact/signals";
import { useLayoutEffect, useMemo } from "preact/hooks";
import type { Event } from "../../client/rondo";
import { deliveredIndex, streamStarted, subscribeToEvents } from "./stream";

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

/** Reports whether an event may have changed the data. */
export type EventFilter = (event: Event) => boolean;

/**
 * Loads data now and after every relevant event. Reloads are throttled to at most a tenth of the elapsed time.
 * `throttleMs` is the minimum time between two loads. Returns a function that stops it.
 */
export function keepUpdated<T>(
  target: Signal<LiveData<T>>,
  read: (freshness: ReadFreshness) => Promise<T>,
  isRelevant: EventFilter,
  throttleMs = 0,
): () => void {
  let due = false;
  let reading = false;
  let stopped = false;
  const run = async () => {
    due = true;
    if (reading) return;
    reading = true;
    while (due && !stopped) {
      due = false;
      const started = performance.now();
      try {
        const value = await read({ consistency: "stale", min_index: deliveredIndex() });
        if (!stopped) target.value = { value, error: undefined };
      } catch (error) {
        if (!stopped) target.value = { value: target.value.value, error };
      }
      await new Promise((done) => setTimeout(done, Math.max(throttleMs, 9 * (performance.now() - started))));
    }
    reading = false;
  };
  const silence = subscribeToEvents((event) => isRelevant(event) && void run(), run);
  void streamStarted.then(run);
  return () => {
    stopped = true;
    silence();
  };
}

/** Keeps data up to date for the lifetime of the page. */
export function createLiveSignal<T>(read: (freshness: ReadFreshness) => Promise<T>, isRelevant: EventFilter): Signal<LiveData<T>> {
  const target = signal<LiveData<T>>({ value: undefined, error: undefined });
  keepUpdated(target, read, isRelevant);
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
