import { useLayoutEffect, useRef } from "preact/hooks";
import { showAlertsAbove } from "../shell/alerts";

/** Returns the ref of a modal dialog. Open every dialog this way, so that offers stay operable. */
export function useModal(open = true) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    if (!open || !dialog.current) return;
    dialog.current.showModal();
    return showAlertsAbove(dialog.current);
  }, [open]);
  return dialog;
}
