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
let timer = 0;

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

export function addToastAction(action: ToastAction): void {
  const toast = currentToast.value;
  if (toast) currentToast.value = { ...toast, actions: [...toast.actions, action] };
}

/** The toast stays open while the user interacts with it. */
function dismissWhenIdle(): void {
  if (document.querySelector("#toast :is(:hover, :focus)")) timer = window.setTimeout(dismissWhenIdle, 2000);
  else currentToast.value = undefined;
}

export function Toast({ showsCommand }: { showsCommand: boolean }) {
  const now = currentToast.value;
  const act = (action: ToastAction) => {
    action.run();
    currentToast.value = undefined;
  };
  return (
    <div id="toast">
      <div>
        <p role="status">
          {now?.text}
          {now?.actions.map((action) => (
            <button
              key={action.name}
              type="button"
              class="link"
              data-key={action.name === t.actions.undo ? "z" : undefined}
              onClick={() => act(action)}
            >
              {action.name}
            </button>
          ))}
        </p>
        {showsCommand && now?.change && <CopyAsCommandMenu key={now} request={now.change} />}
      </div>
    </div>
  );
}
