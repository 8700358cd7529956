import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { routeUrl } from "./route";
import { navigationEntries } from "./screens";
import { openSearch } from "./search/Search";

// Single letters are shortcuts outside text fields. Users of speech input can turn them off.

const storageKey = "rondo.letters";

export const shortcutsEnabled = signal(localStorage.getItem(storageKey) !== "off");

export function setShortcutsEnabled(on: boolean): void {
  shortcutsEnabled.value = on;
  localStorage.setItem(storageKey, on ? "on" : "off");
}

const registeredShortcuts = new Set<Record<string, () => void>>();

/** Registers shortcuts while a component is mounted. */
export function useShortcuts(keys: Record<string, () => void>): void {
  useEffect(() => {
    registeredShortcuts.add(keys);
    return () => void registeredShortcuts.delete(keys);
  });
}

let awaitsScreenKey = false; // the last key was g

/** A letter clicks the button with that data-key. g followed by a letter opens a screen. */
export function startShortcuts(): void {
  addEventListener("keydown", (event) => {
    const target = event.target as Element;
    if ((event.ctrlKey || event.metaKey) && event.key === "k") {
      event.preventDefault();
      openSearch();
      return;
    }
    if (!shortcutsEnabled.value || event.ctrlKey || event.metaKey || event.altKey || target.closest("input, select, textarea, dialog"))
      return;
    if (awaitsScreenKey) {
      awaitsScreenKey = false;
      const to = navigationEntries().find((screen) => screen.nav.key === event.key);
      if (to) location.hash = routeUrl(to.route);
      return;
    }
    if (event.key === "/") {
      event.preventDefault(); // otherwise the letter is typed into the newly focused field
      openSearch();
      return;
    }
    awaitsScreenKey = event.key === "g";
    const meant = [...registeredShortcuts].find((keys) => event.key in keys);
    if (meant) meant[event.key]?.();
    else if (/^[a-z]$/.test(event.key)) document.querySelector<HTMLElement>(`main [data-key=${event.key}]`)?.click();
  });
}
