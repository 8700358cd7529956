import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { routeUrl } from "./route";
import { navigationEntries, navUrl } from "./screens";
import { openSearch } from "./search/Search";
import { discardTyping, endTyping, isCharacter, runUnlessTyping, startTyping } from "./typingGuard";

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

/** These keys lead to a text field, so the characters that follow them are expected. */
const keysToFields = ["n", "p"];

/** Activates the control that has the key, and reports whether there is one. */
function activateControl(event: KeyboardEvent, scope: ParentNode): boolean {
  const control = /^[a-z]$/.test(event.key) && scope.querySelector<HTMLElement>(`[data-key=${event.key}]`);
  if (!control) return false;
  event.preventDefault(); // otherwise the letter is typed into the newly focused field
  if (event.repeat) return true; // a held key must not close one conversation after another
  const label = control.textContent;
  if (control instanceof HTMLTextAreaElement) control.focus();
  else if (keysToFields.includes(event.key)) control.click();
  else runUnlessTyping(event.key, () => control.isConnected && control.textContent === label && control.click());
  return true;
}

/** Moves the focus from a field to the area around it that has data-shortcut-area, so that letters are shortcuts again. */
export function leaveField(field: Element): void {
  field.closest<HTMLElement>("[data-shortcut-area]")?.focus({ preventScroll: true });
}

let awaitsScreenKey = false; // the last key was g

function openScreen(key: string): boolean {
  const to = navigationEntries().find((screen) => screen.nav.key === key);
  if (!to && key !== "i") return false;
  location.hash = to ? navUrl(to) : routeUrl("inbox");
  return true;
}

const globalShortcuts: Shortcuts = {
  "/": (event) => {
    event.preventDefault(); // otherwise the character is typed into the newly focused field
    openSearch();
  },
  "?": openShortcutSheet,
  g: () => {
    awaitsScreenKey = true;
  },
};

/** Runs a key's shortcut, and reports whether it has one. */
function runShortcut(event: KeyboardEvent): boolean {
  const dialog = (event.target as Element).closest("dialog[open]");
  if (dialog) return activateControl(event, dialog);
  if (awaitsScreenKey) {
    awaitsScreenKey = false;
    return openScreen(event.key);
  }
  const shortcut = [globalShortcuts, ...registeredShortcuts].find((keys) => event.key in keys)?.[event.key];
  if (!shortcut) return activateControl(event, document);
  shortcut(event);
  return true;
}

/** A letter clicks the button or focuses the field with that data-key. g followed by a letter opens a screen. */
export function startShortcuts(): void {
  addEventListener("pointerdown", endTyping);
  addEventListener("keydown", (event) => {
    const target = event.target as Element;
    if ((event.ctrlKey || event.metaKey) && event.key === "k") {
      event.preventDefault();
      openSearch();
      return;
    }
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (target.closest("input:not([type=checkbox]), select, textarea")) {
      if (event.key === "Escape" && !event.isComposing && !target.closest("dialog")) leaveField(target);
      return;
    }
    if (discardTyping(event)) return;
    if (shortcutsEnabled.value && runShortcut(event)) return;
    if (isCharacter(event) && event.key !== " ") startTyping(event); // Space alone presses a button or scrolls
  });
}
