import { useLayoutEffect, useRef } from "preact/hooks";
import { useShortcuts } from "../../shell/shortcuts";

type Direction = "nextElementSibling" | "previousElementSibling";

export const focusedRow = () => document.activeElement?.closest(".conversations tbody tr");

/** The conversation that the user was at. It outlives the screen, so that j and k resume there after Back. */
let lastId = "";

addEventListener("focusin", () => {
  lastId = focusedRow()?.querySelector("a")?.dataset.id ?? lastId;
});

/** Returns the link of the row that the user was at or, if that is out of view, of the first row in view. */
function startingLink(): HTMLElement | undefined {
  const list = document.querySelector(".conversations");
  const top = list?.querySelector("th")?.getBoundingClientRect().bottom ?? 0;
  const bottom = list?.getBoundingClientRect().bottom ?? 0;
  const inView = [...(list?.querySelectorAll<HTMLElement>("tbody a") ?? [])].filter((link) => {
    const box = link.getBoundingClientRect();
    return box.bottom > top && box.top < bottom;
  });
  return inView.find((link) => link.dataset.id === lastId) ?? inView[0];
}

function moveFocus(to: Direction): void {
  const row = focusedRow();
  (row ? row[to]?.querySelector("a") : startingLink())?.focus();
}

/** Outside the rows, the arrow keys keep scrolling. */
const onArrow = (to: Direction) => (event: KeyboardEvent) => {
  if (!focusedRow()) return;
  event.preventDefault();
  moveFocus(to);
};

/** Moves the focus between rows with j, k and the arrow keys, and keeps it on the screen when the pane closes or its row leaves. */
export function useRowFocus(openId: string, rowCount: number): void {
  useShortcuts({
    // While the pane is open, j and k are its shortcuts.
    ...(!openId && { j: () => moveFocus("nextElementSibling"), k: () => moveFocus("previousElementSibling") }),
    ArrowDown: onArrow("nextElementSibling"),
    ArrowUp: onArrow("previousElementSibling"),
  });
  const wasOpen = useRef(false);
  useLayoutEffect(() => {
    if (openId) lastId = openId;
    else if (wasOpen.current && !document.activeElement?.closest("input, a, button"))
      document.querySelector<HTMLElement>(`.conversations a[data-id="${CSS.escape(lastId)}"]`)?.focus({ preventScroll: true });
    wasOpen.current = Boolean(openId);
  }, [openId]);
  useLayoutEffect(() => {
    if (lastId && document.activeElement === document.body) document.querySelector("main")?.focus({ preventScroll: true });
  }, [openId, rowCount]);
}
