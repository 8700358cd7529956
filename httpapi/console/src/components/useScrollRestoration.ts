import type { RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

const positions = new Map<string, number>();

/** Identifies the current history entry, so that Back restores a position and a link to the same list starts at the top. */
function historyEntry(): string {
  if (!history.state?.entry) history.replaceState({ ...history.state, entry: String(Math.random()) }, "");
  return history.state.entry;
}

/** Restores the scroll position of a list after Back. Returns the function to call on scroll. */
export function useScrollRestoration(box: RefObject<HTMLElement | null>, name: string, rowCount: number, more: boolean): () => void {
  const key = () => `${historyEntry()} ${name}`;
  const pending = useRef<number | undefined>(undefined);
  pending.current ??= positions.get(key()) ?? 0;
  const save = () => {
    if (box.current && !pending.current) positions.set(key(), box.current.scrollTop);
  };
  useLayoutEffect(() => {
    const list = box.current;
    if (list && pending.current && rowCount) {
      // If the position is beyond the loaded rows, this scrolls to their end, which loads the next page.
      list.scrollTop = pending.current;
      if (!more || list.scrollTop >= pending.current - 1) pending.current = 0;
    }
  }, [rowCount, more]);
  useLayoutEffect(save, [location.hash]);
  return save;
}
