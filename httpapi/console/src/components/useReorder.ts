import { useLayoutEffect, useRef, useState } from "preact/hooks";

/**
 * Lets the user reorder rows by dragging a handle or with buttons. `move` moves a row between two indexes.
 * If a list leaves out rows, the others state their index in `data-index`.
 */
export function useReorder(move: (from: number, to: number) => void) {
  const list = useRef<HTMLOListElement>(null);
  const [dragged, setDragged] = useState<number>();
  const focus = useRef("");

  // Moving a row in the DOM drops its focus.
  useLayoutEffect(() => {
    if (focus.current) list.current?.querySelector<HTMLElement>(focus.current)?.focus();
    focus.current = "";
  });

  const step = (from: number, by: number) => {
    focus.current = `:scope > li:is([data-index="${from + by}"], :not([data-index]):nth-child(${from + by + 1})) [data-by="${by}"]`;
    move(from, from + by);
  };
  const handle = (at: number) => ({
    onPointerDown: (event: PointerEvent) => {
      if (event.button !== 0) return;
      event.preventDefault();
      let from = at;
      setDragged(from);
      const drag = ({ clientY }: PointerEvent) => {
        const rows = Array.from(list.current?.children ?? []);
        const to = rows.findIndex((row) => clientY < row.getBoundingClientRect().bottom);
        const position = to < 0 ? rows.length - 1 : to;
        const over = Number(rows[position]?.getAttribute("data-index") ?? position);
        const box = rows[position]?.getBoundingClientRect();
        // Swap only past the neighbour's midpoint, so that rows of different heights do not flicker.
        if (over === from || !box || (over > from ? clientY < box.top + box.height / 2 : clientY > box.top + box.height / 2)) return;
        move(from, over);
        from = over;
        setDragged(over);
      };
      const drop = () => {
        removeEventListener("pointermove", drag);
        removeEventListener("pointerup", drop);
        removeEventListener("pointercancel", drop);
        setDragged(undefined);
      };
      addEventListener("pointermove", drag);
      addEventListener("pointerup", drop);
      addEventListener("pointercancel", drop);
    },
  });
  return { list, dragged, step, handle };
}

export function moveItem<T>(rows: T[], from: number, to: number): T[] {
  const next = [...rows];
  next.splice(to, 0, ...next.splice(from, 1));
  return next;
}
