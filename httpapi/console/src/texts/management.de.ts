import type { Texts } from "./en";

export const membership: Texts["membership"] = {
  teams: "Teams",
  available: "Sofort verfügbar",
  addToTeam: "Zu Team hinzufügen",
  addAgent: "Agent zum Team hinzufügen",
  added: "{agent} wurde zu {team} hinzugefügt.",
};

export const timeOff: Texts["timeOff"] = {
  title: "Abwesenheit",
  titleFor: "Abwesenheit von {agent}",
  none: "Keine geplant.",
  add: "Abwesenheit eintragen",
  keywords: "Urlaub und Vertretung",
  edit: "Bearbeiten",
  end: "Jetzt beenden",
  cancel: "Abwesenheit löschen",
  oneDay: "{status} am {from}",
  period: "{status} von {from} bis {until}",
  openPeriod: "{status} ab {from}, ohne Enddatum",
  coveredBy: "Vertretung: {agent}",
  ofColleague: "Abwesenheit eines Agenten planen",
  planned: "Abwesend ab {time}",
  indefinite: "bis auf Weiteres",
  endsWithShift: "bis zum Schichtwechsel ({time})",
  backOn: "zurück am {time}",
  keepsOpen:
    "Offene Konversationen bleiben beim Agenten, sofern das Team sie nicht neu verteilt. Auf der Seite des Agenten können Sie sie neu zuweisen.",
  first: "Erster Tag",
  last: "Letzter Tag",
  deputy: "Vertretung",
  noDeputy: "Keine Vertretung",
  deputyHint:
    "Übernimmt die Kunden, die direkt an diesen Agenten als Kundenbetreuer oder letzten Bearbeiter gingen. Alle anderen teilt sich das Team.",
  deputyAway: "{agent} ist in diesem ganzen Zeitraum ebenfalls abwesend. Wählen Sie eine andere Vertretung.",
  reason: "Grund (optional)",
  reasonHint: "Nur für den Agenten, die Teamleitung und Admins sichtbar.",
  zone: "Zeitzone",
  startsNow: "Der Status wechselt sofort auf „Abwesend“.",
  endsItself: "Nach dem letzten Tag gilt wieder der vorherige Status.",
  noEnd: "Ohne letzten Tag gilt die Abwesenheit, bis jemand sie beendet.",
  overlaps: "Der Zeitraum überschneidet sich mit dieser Abwesenheit: {absence}",
  replaces: "Beim Speichern wird diese Abwesenheit ersetzt: {absence}",
  saved: "Die Abwesenheit von {agent} wurde gespeichert.",
  canceled: "Die geplante Abwesenheit wurde gelöscht.",
};

export const newLead: Texts["newLead"] = {
  title: "Neuer Lead",
  keywords: "Lead manuell erfassen",
  address: "Telefonnummer oder E-Mail",
  team: "Team",
  chooseTeam: "Team auswählen",
  noTeams: "Erstellen Sie zuerst ein Team",
  note: "Notiz (optional)",
  about:
    "Hat bereits ein Kontakt diese Telefonnummer oder E-Mail-Adresse, wird dieser Kontakt verwendet. Ein Kontakt mit Betreuer bleibt bei diesem.",
  submit: "Lead erstellen",
  assigned: "{name} ist {agent} zugewiesen.",
  owned: "{name} wird bereits von {agent} betreut. Deshalb wurde kein neuer Lead erstellt.",
  noteToOwner: "{name} wird bereits von {agent} betreut. Ihre Notiz wurde dorthin weitergeleitet.",
  waiting: "{name} wartet in {team} auf einen Agenten.",
};

export const backups: Texts["backups"] = {
  title: "Backups",
  about: "Die Backups, die der verbundene Knoten sieht, das neueste zuerst.",
  none: "Es gibt noch keine Backups.",
  notConfigured: "Backups sind nicht eingerichtet. Bitten Sie Ihren Betreiber, backup.to in der Konfiguration jedes Knotens zu setzen.",
  manual: "Anleitung zum Sichern und Wiederherstellen",
  created: "Erstellt",
  file: "Datei und Ziel",
  size: "Größe",
  verified: "Geprüft",
  unverified: "Nicht geprüft",
  encrypted: "Verschlüsselt",
  unencrypted: "Nicht verschlüsselt",
};
