import { t } from ".";
import type { fairness as english } from "./fairness.en";

export const fairness: typeof english = {
  figures: { by_turn: "Per Rotation", as_owner: "Als Betreuer", by_hand: "Manuell", by_other_routes: "Sonstige", passed_on: "Abgegeben" },
  kept: "Behalten",
  share: "Anteil",
  keptOf: (kept, share) => `${kept} behalten, Anteil ${share}`,
  evenShare: "bei gleicher Verteilung",
  weightedShare: "bei Verteilung nach Gewichtung",
  keptShare: "{agent} hat so viele behalten wie {share}.",
  keptOther: (n, isOnlyCause) =>
    `{agent} hat ${Math.abs(n)} ${n < 0 ? "weniger" : "mehr"} behalten als {share}, ${isOnlyCause ? "" : "vor allem "}weil {cause}.`,
  outsideRotation: "{agent} hat nur außerhalb der Rotation Zuweisungen erhalten.",
  leastOpen: "Die Strategie gleicht offene Konversationen aus, nicht die Gesamtzahl.",
  allCauses: "Alle Ursachen",
  sized: (n, cause) => `${Math.abs(n)} ${n < 0 ? "weniger" : "mehr"}, weil ${cause}.`,
  skipped: (reason) => `die Rotation die Person übersprungen hat (${t.reason[reason] ?? reason})`,
  because: {
    as_owner: ["andere mehr als Kundenbetreuer erhalten haben", "sich eigene Kunden gemeldet haben"],
    by_hand: ["andere mehr manuell erhalten haben", "Konversationen manuell zugewiesen oder übernommen wurden"],
    by_other_routes: ["andere mehr ohne Rotation erhalten haben", "Regeln oder Einstellungen die Person direkt gewählt haben"],
    passed_on: ["Konversationen abgegeben wurden", "andere mehr abgegeben haben"],
    returned: ["Zurückkehrende Vorrang haben"],
    credited: ["Zuweisungen gutgeschrieben wurden"],
    refunded: ["Zuweisungen erstattet wurden"],
    others_skipped: ["andere übersprungen wurden"],
    withdrawn_offers: ["Angebote zurückgezogen wurden"],
    incomplete_round: ["die Runde noch läuft"],
    other_inboxes: ["die Rotation auch andere Postfächer bedient"],
    eligibility: ["die Person seltener infrage kam", "die Person häufiger infrage kam"],
    unexplained: ["eine Ursache vorliegt, die der Verlauf nicht zeigt"],
    busier: ["die Person mehr offene Konversationen hatte", "die Person weniger offene Konversationen hatte"],
    ahead: ["das Team die Gesamtzahlen ausgleicht"],
    declined: ["Angebote nicht angenommen wurden"],
    excluded: ["die Person von Konversationen ausgeschlossen war"],
    skipping: ["die Person aussetzen musste"],
  },
};
