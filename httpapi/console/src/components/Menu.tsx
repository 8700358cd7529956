import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { useModal } from "./useModal";

interface Props {
  class?: string;
  name: string;
  /** The tooltip, for a button that may show only its icon. */
  title?: string;
  button: ComponentChildren;
  /** The keyboard shortcut that opens the menu. */
  hotkey?: string | undefined;
  /** Renders the content. `close` closes the menu. */
  children: (close: () => void) => ComponentChildren;
}

/** These controls use the arrow keys themselves, so only Tab reaches and leaves them. */
const usesArrowKeys = "select, textarea, [type=number], [type=radio], [type^=date], [type=time], [list]";

/** Moves the focus to the next or previous item of a menu on the Down and Up keys. */
function moveFocus(event: KeyboardEvent): void {
  const [menu, target] = [event.currentTarget as HTMLElement, event.target as HTMLElement];
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step || event.defaultPrevented || target.matches(usesArrowKeys) || target.closest("dialog") !== menu) return;
  event.preventDefault();
  const items = [...menu.querySelectorAll<HTMLElement>("a[href], button:enabled, input:enabled")].filter(
    (item) => item.offsetParent && !item.matches(usesArrowKeys),
  );
  const index = items.indexOf(target);
  items.at(index < 0 ? Math.min(step, 0) : (index + step) % items.length)?.focus();
}

/** A button that opens a popover. Escape or a click outside closes it. */
export function Menu({ class: className = "button", name, title, button, hotkey, children }: Props) {
  const [open, setOpen] = useState(false);
  const dialog = useModal(open);
  const opener = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    if (!open || !dialog.current || !opener.current) return;
    const from = opener.current.getBoundingClientRect();
    const own = dialog.current.getBoundingClientRect();
    const left = document.dir === "rtl" ? from.right - own.width : from.left;
    const below = from.bottom + 6 + own.height < innerHeight;
    dialog.current.style.left = `${Math.max(8, Math.min(innerWidth - own.width - 8, left))}px`;
    const top = below ? from.bottom + 6 : from.top - own.height - 6;
    dialog.current.style.top = `clamp(8px, ${top}px, 100dvh - var(--above-offers) - ${own.height + 8}px)`;
  }, [open]);
  // The browser returns the focus to the button before it fires the close event.
  const close = () => dialog.current?.close();
  return (
    <>
      <button
        ref={opener}
        type="button"
        class={className}
        title={title}
        data-key={hotkey}
        aria-haspopup="dialog"
        aria-expanded={open}
        onClick={() => setOpen(true)}
      >
        {button}
      </button>
      {open && (
        <dialog
          ref={dialog}
          class="menu"
          aria-label={name}
          onClose={() => setOpen(false)}
          onKeyDown={moveFocus}
          onClick={(event) => event.target === dialog.current && close()}
        >
          {children(close)}
        </dialog>
      )}
    </>
  );
}
