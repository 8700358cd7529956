import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { formatError } from "../data/draft";
import { t } from "../texts";
import { useModal } from "./useModal";

interface Props {
  title: string;
  submitLabel: string;
  /** Saves the form. If it throws, the dialog shows the error and keeps the input. */
  onSubmit: () => Promise<void>;
  /** Called when the user cancels. */
  onClose: () => void;
  children: ComponentChildren;
}

/** A modal form. It is open for as long as it is rendered. */
export function FormDialog({ title, submitLabel, onSubmit, onClose, children }: Props) {
  const [opener] = useState(document.activeElement);
  const dialog = useModal();
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>();
  useLayoutEffect(() => {
    return () => queueMicrotask(() => opener instanceof HTMLElement && opener.focus()); // removing a dialog does not return the focus
  }, []);
  const submit = async (event: Event) => {
    event.preventDefault();
    if (busy) return;
    setBusy(true);
    setError(undefined);
    await onSubmit().catch(setError);
    setBusy(false);
  };
  return (
    <dialog ref={dialog} class="form-dialog" aria-label={title} onClose={(event) => event.target === dialog.current && onClose()}>
      <form class="field-stack" onSubmit={submit}>
        <h2>{title}</h2>
        {children}
        {error !== undefined && (
          <p class="late" role="alert">
            {formatError(error)}
          </p>
        )}
        <div class="row">
          <button type="button" class="button end" onClick={onClose}>
            {t.lists.cancel}
          </button>
          <button type="submit" class="button main" aria-disabled={busy}>
            {submitLabel}
          </button>
        </div>
      </form>
    </dialog>
  );
}
