// German texts for teams that work in their own tools.
import type { elsewhere as english } from "./elsewhere.en";

export const elsewhere: typeof english = {
  question: "Wo bearbeiten die Agenten diese Anfragen?",
  options: { here: "Rondo sieht ihre Antworten", elsewhere: "In einem anderen Werkzeug" },
  hint: "Wählen Sie „In einem anderen Werkzeug“, wenn sie per eigener E-Mail, Telefon oder CRM antworten. Rondo erwartet dann keine Antworten und schließt Konversationen nach 7 Tagen ohne Aktivität. Die Kundenbetreuer bleiben.",
  hours: {
    question: "Wann arbeiten sie?",
    hint: "Mit Arbeitszeiten gehen Leads, die kurz vor einer Abwesenheit eintreffen, an eine andere Person. Ohne Arbeitszeiten erhält diese eine Liste.",
    days: { unknown: "Keine festen Zeiten", weekdays: "Montag bis Freitag", withSaturday: "Montag bis Samstag", daily: "Täglich" },
    range: "Arbeitszeit",
    zone: "Zeitzone",
  },
  problem: "Rondo sieht dort keine Antworten. Arbeiten Ihre Agenten in einem anderen Werkzeug?",
  teamWaits:
    "Das Service-Level-Ziel oder eine Eskalation von {team} wartet auf Antworten, die Rondo nicht sieht. Entfernen Sie diese Einstellung.",
  days: "Tagen",
  never: "Nie",
  closingHint: "Geschlossen werden nur zugewiesene Konversationen, deren Kunde nicht mehr wartet. Der Kundenbetreuer bleibt.",
  notMeasured: "Nicht gemessen",
  released:
    "{agent} wurde aus dem Dienst genommen. Neu verteilte Konversationen: {requeued}. Behalten: {kept}. Kunden mit neuem Betreuer: {owners_changed}.",
  ruleHours: "Geschäftszeiten beachten",
  ruleHoursHint: "Hält das Postfach Konversationen außerhalb der Geschäftszeiten zurück, wählt die Regel bis zur Öffnung nur das Team.",
  ruleHoursOptions: { respect: "Ja", ignore: "Nein, jederzeit zuweisen" },
};
