import { signal } from "@preact/signals";
import type { RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

type Field = HTMLInputElement | HTMLTextAreaElement;

/** A field whose text is not in its form, so that saving would store something other than what the user sees. */
export interface Blocker {
  field: Field;
  message: string;
  /** Drops the text. */
  reset: () => void;
}

const blockers = signal<Blocker[]>([]);

/** Blocks saving for as long as there is a message. A <form> is blocked by the browser, and a save bar by `findBlockers`. */
export function useBlocker(ref: RefObject<Field | null>, message: string, reset: () => void): void {
  const latestReset = useRef(reset);
  latestReset.current = reset;
  useLayoutEffect(() => {
    const field = ref.current;
    if (!field || !message) return;
    const blocker = { field, message, reset: () => latestReset.current() };
    field.setCustomValidity(message);
    blockers.value = [...blockers.peek(), blocker];
    return () => {
      field.setCustomValidity("");
      blockers.value = blockers.peek().filter((other) => other !== blocker);
    };
  }, [message]);
}

export const hasBlockers = () => blockers.value.length > 0;

/** Returns the blockers inside an element, without those of its dialogs and other forms. */
export const findBlockers = (scope: Element | null | undefined) =>
  blockers.value.filter(({ field }) => scope?.contains(field) && field.closest("dialog, form") === scope.closest("dialog, form"));

/** Reveals and focuses the first blocking field inside an element. Returns whether there is one. */
export function focusBlocker(scope: Element | null | undefined): boolean {
  const field = findBlockers(scope)[0]?.field;
  if (!field) return false;
  revealElement(field);
  field.focus();
  return true;
}

export function resetBlockers(scope: Element | null | undefined): void {
  for (const { reset } of findBlockers(scope)) reset();
}

/** Opens the folded sections around an element. */
export function revealElement(element: Element): void {
  for (let folded = element.closest("details"); folded; folded = folded.parentElement?.closest("details") ?? null) folded.open = true;
}
