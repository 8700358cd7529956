import { useLayoutEffect, useRef, useState } from "preact/hooks";

const overscanRows = 8; // extra rows rendered above and below the viewport

/** Returns the range of fixed-height rows to render in a scrolling container. */
export function useVirtualWindow<E extends HTMLElement>(count: number, height: number) {
  const box = useRef<E>(null);
  const [seen, setSeen] = useState({ first: 0, last: 3 * overscanRows });
  const updateRange = () => {
    const list = box.current;
    if (!list) return;
    const first = Math.max(0, Math.floor(list.scrollTop / height) - overscanRows);
    const last = Math.ceil((list.scrollTop + list.clientHeight) / height) + overscanRows;
    setSeen((before) => (before.first === first && before.last === last ? before : { first, last }));
  };
  useLayoutEffect(updateRange, [count]);
  return { box, look: updateRange, first: Math.min(seen.first, count), last: Math.min(seen.last, count) };
}
