// A modal dialog makes everything outside it inert. Invariant: the alert layer, which holds offers and announcements, is
// inside the topmost modal dialog, or in the body if there is none.

const layer = document.createElement("div");
layer.id = "alerts";

/** The element in which offers are rendered. */
export const offersRoot = document.createElement("div");

const announcements = document.createElement("div");
announcements.className = "unseen";
announcements.setAttribute("aria-live", "polite");

layer.append(offersRoot, announcements);
document.body.prepend(layer);

let openDialogs: HTMLDialogElement[] = [];

function placeLayer(): void {
  const topmost = openDialogs.at(-1);
  if (topmost) topmost.append(layer);
  else document.body.prepend(layer);
}

/** Keeps the alerts operable above a modal dialog, until the returned function is called. */
export function showAlertsAbove(dialog: HTMLDialogElement): () => void {
  openDialogs.push(dialog);
  placeLayer();
  return () => {
    openDialogs = openDialogs.filter((other) => other !== dialog);
    placeLayer();
  };
}

const announcementMs = 5000;

/** Has a screen reader say a text once. */
export function announce(text: string): void {
  const line = document.createElement("p");
  line.textContent = text;
  announcements.append(line);
  setTimeout(() => line.remove(), announcementMs);
}
