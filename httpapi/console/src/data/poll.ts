import { useEffect, useRef, useState } from "preact/hooks";

export interface PolledData<T> {
  /** The latest data, or undefined until the first load. */
  value: T | undefined;
  /** The error of the last load, if it failed. */
  error: unknown;
  /** Reloads immediately. */
  reload: () => void;
}

/** Polls while the page is visible. Use it for data that changes without an event. */
export function usePolled<T>(read: () => Promise<T>, intervalMs: number): PolledData<T> {
  const [now, setNow] = useState<{ value: T | undefined; error: unknown }>({ value: undefined, error: undefined });
  const reload = useRef<() => void>(() => undefined);
  useEffect(() => {
    let timer = 0;
    let stopped = false;
    const run = async () => {
      clearTimeout(timer);
      if (!document.hidden) {
        try {
          const value = await read();
          if (!stopped) setNow({ value, error: undefined });
        } catch (error) {
          if (!stopped) setNow(({ value }) => ({ value, error }));
        }
      }
      clearTimeout(timer);
      if (!stopped) timer = window.setTimeout(run, intervalMs);
    };
    reload.current = run;
    void run();
    return () => {
      stopped = true;
      clearTimeout(timer);
    };
  }, [intervalMs]);
  return { ...now, reload: () => reload.current() };
}
