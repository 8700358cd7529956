// German texts of leads, and of passing on an agent's work.

import type { leads as english } from "./leads.en";

export const leads: typeof english = {
  work: "Als bearbeitet markieren",
  worked: "Der Lead von {customer} wurde bearbeitet und geschlossen.",
  open: "Kontaktieren Sie den Kunden und markieren Sie den Lead dann als bearbeitet. Bis dahin zählt er zu Ihrer Auslastung und kann eskaliert werden.",
  submission: {
    title: "Angaben im Formular ({inbox})",
    shortened: "Einige Antworten haben ein Limit überschritten und wurden gekürzt.",
    omitted: "Spätere Einsendungen, die nicht mehr gespeichert sind: {n}",
  },
  closeQuestion: "Dieser Lead kann nach dem Schließen nicht wieder geöffnet werden.",
  closeAnswer: "Lead schließen",
  qualify: "Qualifizieren",
  qualifyQuestion: "Der Kunde gilt danach dauerhaft als qualifiziert. Eine Regel kann den Lead dann an ein anderes Team übergeben.",
  qualifyAnswer: "Als qualifiziert markieren",
  qualified: "Qualifiziert",
  junk: "Spam",
  junkQuestion:
    "Der Lead wird geschlossen und in der Rotation nicht angerechnet, sodass der Agent einmal Vorrang hat. Das ist 30 Tage lang möglich.",
  junkAnswer: "Schließen und nicht anrechnen",
  refunded: "Der Lead wird {agent} nicht angerechnet.",
  noTurn: "Der Lead wurde nicht per Rotation zugewiesen und daher auch nicht angerechnet.",
  keepOpenHint: "Weist ein Postfach seine Formulare selbst zu, bleiben Leads immer offen.",
  keepOpen: "Lead offen halten, bis er bearbeitet ist",
  speed: "Reaktionszeit bei Leads (Median)",
  routing: {
    byRules:
      "Nur Regeln weisen die Formulare dieses Postfachs zu. Team, Mitglieder, Geschäftszeiten und Limits gelten nicht für Leads, und Leads ohne Regel werden ohne Zuweisung geschlossen.",
    rulesFirst:
      "Regeln sehen jedes Formular zuerst. Team, Modus und Geschäftszeiten dieses Postfachs gelten nur für Leads, die diese Regeln nicht zuweisen:",
    afterUpgrade: "Nach Abschluss des Upgrades lässt sich das ändern.",
    notForForms: "Gilt nicht für Formulare",
    convert: "Einstellungen auf Formulare anwenden",
    converted:
      "Das Postfach weist seine Formulare jetzt selbst zu. Eine Regel, die das bisher tat, ist pausiert. Offene Leads bleiben unverändert.",
    alwaysOwner: "Der Bearbeiter eines Leads wird auch ohne diese Einstellung zum Kundenbetreuer.",
  },
  unworked: "Leads ohne Reaktion",

  holdings: {
    title: "Zuständigkeiten",
    contacts: "Kontakte",
    conversations: "Konversationen",
    leads: "Leads",
    references: "Einstellungen, die auf diesen Agenten verweisen",
    blocks: "vor dem Löschen ändern",
    kinds: {
      rule: "Regel",
      team_fallback: "Fallback des Teams",
      team_escalation: "Eskalation des Teams",
      team_supervisor: "Teamleitung von",
      inbox_default_assignee: "Standardzuweisung des Postfachs",
      inbox_bot: "Bot des Postfachs",
      agent_deputy: "Vertretung von",
      token: "Token",
      dependent_token: "Hat ein Token erstellt, das mit dem Ausscheiden seine Rechte verliert:",
      created_token: "Hat ein Token erstellt, das gültig bleibt:",
      created_webhook: "Hat einen Webhook erstellt, der aktiv bleibt:",
    },
    successor: "Kontakte übergeben an",
    later: "Später entscheiden",
    choose: "Team oder Agenten wählen",
    team: "Team {name}",
    description:
      "In einem Team werden die Kontakte gleichmäßig verteilt. Jede Konversation geht an die für den Kontakt zuständige Person. Ist diese nicht verfügbar oder ausgelastet, wird die Konversation zurück in die Warteschlange gestellt.",
    confirmDelete: "{agent} wird gelöscht. Die Kontakte und Konversationen werden umverteilt.",
    restore: "Agent wiederherstellen",
    restored: "Der Agent ist wiederhergestellt. Tragen Sie E-Mail-Adresse, Rolle und Teams neu ein.",
    redistribute: "Umverteilen",
    started: "Die Kontakte und Konversationen von {agent} werden umverteilt.",
    running: "Die Umverteilung läuft.",
    deleted: "Dieser Agent wurde gelöscht. Seine verbliebenen Kontakte werden behandelt, als wäre niemand für sie zuständig.",
  },
};
