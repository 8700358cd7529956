import type { workspace as english } from "./workspace.en";

const conversations = (n: number) => (n === 1 ? "1 Konversation wurde" : `${n} Konversationen wurden`);

export const workspace: typeof english = {
  search: "Kunden suchen",
  position: (n, all) => `${n} von ${all}`,
  previous: "Vorherige Konversation",
  next: "Nächste Konversation",
  priorities: { urgent: "Dringend", high: "Hoch", medium: "Mittel", normal: "Normal" },
  export: "CSV exportieren",
  exporting: "Export läuft …",
  exportFailed: "Der Export ist fehlgeschlagen.",
  opened: "Eröffnet",
  moreFilters: "Weitere Filter",
  fewerFilters: "Weniger Filter",
  findTarget: "Teams und Agenten suchen",
  snooze: { monday: "Nächsten Montag um 9:00 Uhr", other: "Anderer Zeitpunkt" },

  myStatus: "Ihr Status",
  saveAbsence: "Grund und Dauer speichern",
  wrapUp: "Nachbearbeitung",

  owner: {
    stayed: (n) => `${conversations(n)} nicht neu zugewiesen, weil jemand sie übernommen oder manuell zugewiesen hat.`,
    mayStay: "Konversationen, die jemand übernommen oder manuell zugewiesen hat, wurden nicht neu zugewiesen.",
    moveAnyway: "Trotzdem zuweisen",
    moved: (n) => `${conversations(n)} {agent} zugewiesen.`,
  },

  keys: {
    enabled: "Kürzel mit einzelnen Tasten verwenden",
    everywhere: "Auf jeder Seite",
    inList: "In der Liste",
    inConversation: "In einer Konversation",
    control: "Strg",
    open: "Konversation öffnen",
    select: "Zeile auswählen",
    note: "Notiz schreiben",
    close: "Schließen oder wieder öffnen",
    accept: "Angebot annehmen",
    decline: "Angebot ablehnen",
    menu: "In Liste oder Menü bewegen",
    mine: "Meine Konversationen",
  },
};
