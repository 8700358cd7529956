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
  snooze: {
    monday: "Nächsten Montag um 9:00 Uhr",
    other: "Andere Uhrzeit",
    date: "Datum",
    past: "Dieser Zeitpunkt ist vorbei. Geben Sie einen späteren ein.",
  },

  moreViews: "Weitere Ansichten",
  showing: "{customer} wird angezeigt",
  keepChange: "Änderung behalten",
  unknownContact: "Unbekannter Kontakt",
  transferNote: "Notiz zur Übergabe (optional)",
  tooLateToUndo: "Sie können diese Weiterleitung nicht mehr rückgängig machen. Wenden Sie sich an den Empfänger oder die Teamleitung.",
  undoAll: (n) => `Alle ${n} rückgängig machen`,
  reopenedSome: (n, all) => `${n} von ${all} Konversationen wieder geöffnet.`,
  warnings: "Warnungen",
  interrupted: "Rondo ist nicht erreichbar. Die Verbindung wird automatisch wiederhergestellt.",
  reconnected: "Rondo ist wieder erreichbar.",
  signOut: {
    warning: "Solange Sie verfügbar sind, erhalten Sie auch nach dem Abmelden neue Konversationen.",
    unavailable: "Meinen Status auf „Nicht verfügbar“ setzen",
  },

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
    typing: "Sie tippen außerhalb eines Textfelds. Die Tastenkürzel sind so lange pausiert.",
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
