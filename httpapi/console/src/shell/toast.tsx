import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { CopyAsCommandMenu } from "../components/CopyAsCommandMenu";
import type { WriteRequest } from "../data/writeRequest";
import { t } from "../texts";

interface ToastAction {
  name: string;
  run: () => void;
}

interface ToastMessage {
  text: ComponentChildren;
  actions: ToastAction[];
  /** The request, so that it can be shown as a command. */
  change: WriteRequest | undefined;
}

const currentToast = signal<ToastMessage | undefined>(undefined);
/** Toasts whose Undo stays until it is used or dismissed, newest first. */
const heldToasts = signal<ToastMessage[]>([]);
const maxHeldToasts = 3;
let timer = 0;

const isUndo = (action: ToastAction) => action.name === t.actions.undo;

/** Shows a toast with an optional action. */
export function showToast(text: ComponentChildren, action?: ToastAction, change?: WriteRequest, durationMs = 8000): void {
  currentToast.value = { text, actions: action ? [action] : [], change };
  clearTimeout(timer);
  timer = window.setTimeout(dismissWhenIdle, durationMs);
}

/** Shows a toast, unless that would take away an action such as Undo. */
export function showHint(text: string, durationMs: number): void {
  if (!currentToast.value?.actions.length) showToast(text, undefined, undefined, durationMs);
}

/** Keeps the current Undo from expiring and from being replaced, for a user who is not watching the screen. */
export function holdUndo(): void {
  const toast = currentToast.value;
  if (!toast?.actions.some(isUndo)) return;
  heldToasts.value = [toast, ...heldToasts.value].slice(0, maxHeldToasts);
  currentToast.value = undefined;
}

export function hideToast(): void {
  currentToast.value = undefined;
}

function dismiss(toast: ToastMessage): void {
  heldToasts.value = heldToasts.value.filter((held) => held !== toast);
  if (currentToast.value === toast) currentToast.value = undefined;
}

export function addToastAction(action: ToastAction): void {
  const toast = currentToast.value;
  if (toast) currentToast.value = { ...toast, actions: [...toast.actions, action] };
}

/** The toast stays open while the user interacts with it. */
function dismissWhenIdle(): void {
  if (document.querySelector("#toast :is(:hover, :focus)")) timer = window.setTimeout(dismissWhenIdle, 2000);
  else currentToast.value = undefined;
}

function ToastContent({ toast }: { toast: ToastMessage }) {
  const act = (action: ToastAction) => {
    action.run();
    dismiss(toast);
  };
  return (
    <>
      {toast.text}
      {toast.actions.map((action) => (
        <button key={action.name} type="button" class="link" data-key={isUndo(action) ? "z" : undefined} onClick={() => act(action)}>
          {action.name}
        </button>
      ))}
    </>
  );
}

export function Toast({ showsCommand }: { showsCommand: boolean }) {
  const now = currentToast.value;
  return (
    <div id="toast">
      <div>
        <p role="status">{now && <ToastContent toast={now} />}</p>
        {showsCommand && now?.change && <CopyAsCommandMenu key={now} request={now.change} />}
      </div>
      {heldToasts.value.map((toast) => (
        <div key={toast} class="held">
          <p role="status">
            <ToastContent toast={toast} />
            <button type="button" class="link" onClick={() => dismiss(toast)}>
              {t.workspace.keepChange}
            </button>
          </p>
        </div>
      ))}
    </div>
  );
}
