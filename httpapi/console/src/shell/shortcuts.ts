import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { routeUrl } from "./route";
import { navigationEntries, navUrl } from "./screens";
import { openSearch } from "./search/Search";

// Single letters are shortcuts outside text fields. Users of speech input can turn them off.

const storageKey = "rondo.letters";

export const shortcutsEnabled = signal(localStorage.getItem(storageKey) !== "off");

export function setShortcutsEnabled(on: boolean): void {
  shortcutsEnabled.value = on;
  localStorage.setItem(storageKey, on ? "on" : "off");
}

export const shortcutSheetOpen = signal(false);

export function openShortcutSheet(): void {
  shortcutSheetOpen.value = true;
}

type Shortcuts = Record<string, (event: KeyboardEvent) => void>;

const registeredShortcuts = new Set<Shortcuts>();

/** Registers shortcuts while a component is mounted. */
export function useShortcuts(keys: Shortcuts): void {
  useLayoutEffect(() => {
    registeredShortcuts.add(keys);
    return () => void registeredShortcuts.delete(keys);
  });
}

function activateControl(event: KeyboardEvent): void {
  const control = document.querySelector<HTMLElement>(`[data-key=${event.key}]`);
  if (!control) return;
  event.preventDefault(); // otherwise the letter is typed into the newly focused field
  if (event.repeat) return; // a held key must not close one conversation after another
  if (control instanceof HTMLTextAreaElement) control.focus();
  else control.click();
}

/** Moves the focus from a field to the area around it that has data-shortcut-area, so that letters are shortcuts again. */
export function leaveField(field: Element): void {
  field.closest<HTMLElement>("[data-shortcut-area]")?.focus({ preventScroll: true });
}

let awaitsScreenKey = false; // the last key was g

/** A letter clicks the button or focuses the field with that data-key. g followed by a letter opens a screen. */
export function startShortcuts(): void {
  addEventListener("keydown", (event) => {
    const target = event.target as Element;
    if ((event.ctrlKey || event.metaKey) && event.key === "k") {
      event.preventDefault();
      openSearch();
      return;
    }
    if (event.ctrlKey || event.metaKey || event.altKey || target.closest("dialog")) return;
    if (target.closest("input:not([type=checkbox]), select, textarea")) {
      if (event.key === "Escape" && !event.isComposing) leaveField(target);
      return;
    }
    if (!shortcutsEnabled.value) return;
    if (awaitsScreenKey) {
      awaitsScreenKey = false;
      const to = navigationEntries().find((screen) => screen.nav.key === event.key);
      if (to) location.hash = navUrl(to);
      else if (event.key === "i") location.hash = routeUrl("inbox");
      return;
    }
    if (event.key === "/") {
      event.preventDefault(); // otherwise the letter is typed into the newly focused field
      openSearch();
      return;
    }
    if (event.key === "?") openShortcutSheet();
    awaitsScreenKey = event.key === "g";
    const meant = [...registeredShortcuts].find((keys) => event.key in keys);
    if (meant) meant[event.key]?.(event);
    else if (/^[a-z]$/.test(event.key)) activateControl(event);
  });
}
