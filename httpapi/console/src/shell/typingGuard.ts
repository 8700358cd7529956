import { t } from "../texts";
import { holdUndo, showHint } from "./toast";

// Agents reply in another window, so a sentence can land in the console. A character that is no shortcut counts as typing, and
// suspends all shortcuts until a pause. A sentence can also begin with a shortcut, so a key that changes something waits
// briefly for a second character. If that comes too late, the Undo of the change stays on the screen.

const secondCharacterMs = 300;
const pauseMs = 2000;

let typedAt = Number.NEGATIVE_INFINITY;
let pending: { key: string; timer: number; run: () => void } | undefined;

function cancelPending(): void {
  clearTimeout(pending?.timer);
  pending = undefined;
}

function runPending(): void {
  const action = pending;
  cancelPending();
  action?.run();
}

/** Runs a key's action, unless the key turns out to begin a word. */
export function runUnlessTyping(key: string, run: () => void): void {
  pending = { key, run, timer: window.setTimeout(runPending, secondCharacterMs) };
}

export const isCharacter = ({ key }: KeyboardEvent) => [...key].length === 1 || key === "Dead" || key === "Backspace";

export function startTyping(event: KeyboardEvent): void {
  cancelPending();
  typedAt = event.timeStamp;
}

export function endTyping(): void {
  typedAt = Number.NEGATIVE_INFINITY;
}

/** Discards a key that continues misplaced typing, and reports whether it did. */
export function discardTyping(event: KeyboardEvent): boolean {
  if (event.key === pending?.key) return true;
  if (pending && isCharacter(event)) startTyping(event);
  if (/^(Escape|Tab|Arrow)/.test(event.key)) endTyping();
  if (event.key === "Escape") cancelPending();
  if (/^(Enter|Tab|Arrow)/.test(event.key)) runPending(); // these keys operate the menu that the pending key opens
  if (event.timeStamp - typedAt > pauseMs || !(isCharacter(event) || event.key === "Enter")) return false;
  event.preventDefault(); // Space and Enter would press the focused button
  typedAt = event.timeStamp;
  holdUndo();
  showHint(t.workspace.keys.typing, pauseMs);
  return true;
}
