import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { useShortcuts } from "../shell/shortcuts";
import { useVirtualWindow } from "./useVirtualWindow";

interface Props<T> {
  name: string;
  rows: T[];
  selected: number;
  onSelect: (row: T) => void;
  /** Called with the indexes of the visible rows. */
  onVisibleRange: (first: number, last: number) => void;
  /** Whether more rows can be loaded. */
  more: boolean;
  children: (row: T) => ComponentChildren;
}

const rowHeight = 56;

/** A virtualised list. Navigate it with j and k or the arrow keys. */
export function VirtualList<T extends { id: string }>({ name, rows, selected, onSelect, onVisibleRange, more, children }: Props<T>) {
  const { box, look, first, last } = useVirtualWindow<HTMLDivElement>(rows.length, rowHeight);
  useEffect(() => onVisibleRange(first, last), [first, last, rows.length]);
  const goTo = (by: number) => {
    const next = rows[Math.max(0, Math.min(rows.length - 1, selected + by))];
    if (next) onSelect(next);
  };
  useShortcuts({ j: () => goTo(1), k: () => goTo(-1) });
  useEffect(() => {
    const list = box.current;
    if (!list || selected < 0) return;
    if (selected * rowHeight < list.scrollTop) list.scrollTop = selected * rowHeight;
    if ((selected + 1) * rowHeight > list.scrollTop + list.clientHeight) list.scrollTop = (selected + 1) * rowHeight - list.clientHeight;
  }, [selected]);
  return (
    <div ref={box} class="long-list" onScroll={look}>
      <ul aria-label={name} style={{ blockSize: `${rows.length * rowHeight}px` }}>
        {rows.slice(first, last).map((row, index) => (
          <li
            key={row.id}
            aria-setsize={more ? -1 : rows.length}
            aria-posinset={first + index + 1}
            style={{ transform: `translateY(${(first + index) * rowHeight}px)` }}
          >
            <button type="button" aria-current={first + index === selected ? "true" : undefined} onClick={() => onSelect(row)}>
              {children(row)}
            </button>
          </li>
        ))}
      </ul>
    </div>
  );
}
