import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { CopyAsCommandMenu } from "../components/CopyAsCommandMenu";
import type { WriteRequest } from "../data/writeRequest";
import { t } from "../texts";

interface ToastMessage {
  text: ComponentChildren;
  action: { name: string; run: () => void } | undefined;
  /** The request, so that it can be shown as a command. */
  change: WriteRequest | undefined;
}

const currentToast = signal<ToastMessage | undefined>(undefined);
let timer = 0;

/** Shows a toast with an optional action. */
export function showToast(text: ComponentChildren, action?: ToastMessage["action"], change?: WriteRequest, durationMs = 8000): void {
  currentToast.value = { text, action, change };
  clearTimeout(timer);
  timer = window.setTimeout(dismissWhenIdle, durationMs);
}

/** The toast stays open while the user interacts with it. */
function dismissWhenIdle(): void {
  if (document.querySelector("#toast :is(:hover, :focus)")) timer = window.setTimeout(dismissWhenIdle, 2000);
  else currentToast.value = undefined;
}

export function Toast({ showsCommand }: { showsCommand: boolean }) {
  const now = currentToast.value;
  const act = () => {
    now?.action?.run();
    currentToast.value = undefined;
  };
  return (
    <div id="toast">
      <div>
        <p role="status">
          {now?.text}
          {now?.action && (
            <button type="button" class="link" data-key={now.action.name === t.actions.undo ? "z" : undefined} onClick={act}>
              {now.action.name}
            </button>
          )}
        </p>
        {showsCommand && now?.change && <CopyAsCommandMenu key={now} request={now.change} />}
      </div>
    </div>
  );
}
