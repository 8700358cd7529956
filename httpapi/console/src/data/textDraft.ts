import { type Signal, signal } from "@preact/signals";
import { currentUser, isLeavingToSignIn } from "./api";
import { baseUrl } from "./baseUrl";

// Unsent input is stored per user in the tab's session storage. It survives navigation, a reload and signing in
// again, and is deleted with the tab, so that nothing remains on a shared computer.

const drafts = new Map<string, Signal<unknown>>();

/** Whether a draft that this page has shown is unsent. A key that starts with "progress" holds the state of a wizard, and no input. */
export const hasDrafts = () => [...drafts].some(([key, draft]) => draft.peek() !== undefined && !key.includes(" progress "));

// Drafts are deleted with the tab, and a page cannot tell closing from reloading.
addEventListener("beforeunload", (event) => {
  if (!isLeavingToSignIn() && hasDrafts()) event.preventDefault();
});

/**
 * Returns the current user's draft under a key, and a function that replaces it. Storing undefined deletes it.
 * `redact` removes the parts that must stay in memory.
 */
export function storedDraft<T>(key: string, redact = (value: T) => value): [Signal<T | undefined>, (value: T | undefined) => void] {
  const storageKey = `rondo.draft ${baseUrl} ${currentUser.peek()?.actor} ${key}`;
  const draft = drafts.get(storageKey) ?? signal(JSON.parse(sessionStorage.getItem(storageKey) ?? "null") ?? undefined);
  drafts.set(storageKey, draft);
  const store = (value: T | undefined) => {
    draft.value = value;
    try {
      if (value === undefined) sessionStorage.removeItem(storageKey);
      else sessionStorage.setItem(storageKey, JSON.stringify(redact(value)));
    } catch {
      // The storage is full. The draft still lasts until the page is reloaded.
    }
  };
  return [draft as Signal<T | undefined>, store];
}

/** Like `useState("")`, for text that must not be lost. `key` identifies the field, such as `note ${id}`. Set "" after sending. */
export function useTextDraft(key: string): [string, (text: string) => void] {
  const [draft, store] = storedDraft<string>(key);
  return [draft.value ?? "", (text) => store(text || undefined)];
}
