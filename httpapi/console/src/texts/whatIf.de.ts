import type { Texts } from "./en";

const plural = (n: number, singular: string, pluralForm: string) =>
  n === 1 ? singular : pluralForm.replace("{n}", n.toLocaleString("de"));

export const whatIf: Texts["whatIf"] = {
  button: "An der letzten Woche testen",
  title: "Die letzte Woche mit Ihren Änderungen",
  running: "Die Woche wird auf einer Kopie nachgespielt. Es wird nichts gespeichert oder gesendet.",
  cancel: "Abbrechen",
  close: "Schließen",
  fidelity: "Ohne Ihre Änderungen trifft die Simulation {n} von {of} tatsächlichen Entscheidungen.",
  period: "Zeitraum: {from} bis {to}.",
  verdicts: {
    none: "Keine Bewertung: Die Simulation weicht zu stark vom tatsächlichen Verlauf ab.",
    better: "Kunden hätten kürzer gewartet.",
    worse: "Kunden hätten länger gewartet.",
    same: "Kunden hätten etwa gleich lange gewartet.",
    mixed: "Einige Kennzahlen wären besser gewesen, andere schlechter.",
    depends: "Die Wirkung hängt davon ab, wann Konversationen geschlossen werden.",
  },
  columns: ["Tatsächlich", "Unverändert", "Geändert"],
  figure: "Kennzahl",
  figures: {
    conversations: "Konversationen",
    within: "Zugewiesen innerhalb von {time}",
    level: "Service-Level",
    waited: "Nach Wartezeit zugewiesen",
    mean: "Mittlere Wartezeit (zugewiesen)",
    p95: "95. Perzentil (zugewiesen)",
    longest: "Längste Wartezeit (zugewiesen)",
    unassigned: "Nicht zugewiesen",
    longestUnassigned: "Längste Wartezeit (nicht zugewiesen)",
    fallbacks: "Fallbacks",
  },
  perAgent: "Konversationen je Agent",
  moreAgents: (n) =>
    plural(n, "Bei 1 weiteren Agenten ändert sich weniger oder nichts.", "Bei {n} weiteren Agenten ändert sich weniger oder nichts."),
  alternative: "Wenn Konversationen zur tatsächlichen Zeit enden, statt gleich lange zu dauern",
  differences: (n) =>
    plural(
      n,
      "1 Konversation wird einem anderen Agenten oder zu anderer Zeit zugewiesen",
      "{n} Konversationen werden einem anderen Agenten oder zu anderer Zeit zugewiesen",
    ),
  arrived: "Eingegangen",
  atOnce: "sofort",
  after: "nach {time}",
  to: "{agent}, {when}",
  assumed: "Annahmen",
  hiddenCount: "mindestens ein Fall (die Anzahl im Cluster ist ausgeblendet)",
  assumptions: {
    times: "Kunden melden sich und Agenten kommen und gehen zu den tatsächlichen Zeiten.",
    work: "Annehmen, Antworten und Schließen dauern ab der Zuweisung so lange wie tatsächlich, unabhängig vom Agenten und seiner Auslastung.",
    message_text:
      "Regeln sehen nur Betreff und erste Nachricht der noch gespeicherten Vorschauen, und ob eine Konversation heute als Antwort auf eine automatische Nachricht gilt.",
    fixed_closing: "Ausnahmsweise enden Konversationen zur tatsächlichen Zeit, wie spät sie auch zugewiesen wurden.",
    manual:
      "Weiterleitungen werden wiederholt. Übernahmen, manuelle Zuweisungen und Rückgaben werden wiederholt, wenn derselbe Agent zuständig ist.",
    offer_responses:
      "Ein Angebot wird wie das tatsächliche Angebot der Konversation angenommen, abgelehnt oder verpasst, gleich wer es erhält.",
    offer_median: "Angebote ohne aufgezeichnete Antwort werden nach {time} angenommen, dem Median des Zeitraums.",
    offer_default: "Im Zeitraum wurde kein Angebot angenommen. Die Simulation rechnet mit einer Annahme nach {time}.",
    resume:
      "Nach verpassten Angeboten pausierte Agenten kehren zurück, sobald sie tatsächlich wieder ein Angebot beantwortet oder ihren Status geändert haben.",
    wrap_up: "Eine Konversation belegt ihren Platz für weitere {time} Nachbearbeitung.",
    draft: "Der Entwurf gilt ab Beginn des Zeitraums. Andere aufgezeichnete Änderungen erfolgen zur tatsächlichen Zeit.",
    like: "Neue Agenten kommen und gehen mit den Agenten, deren Anwesenheit sie übernehmen.",
    rescheduled:
      "Agenten mit geänderten Schichten folgen den neuen Schichten. Ihre aufgezeichnete Anwesenheit gilt nur während einer Schicht.",
    webhooks: "Webhook-Schritte erhalten ihre tatsächliche Antwort nach derselben Zeit.",
    rule_scope:
      "Regeln gelten für alle Konversationen, auch wenn sie mit Zugriff auf nur einige Postfächer oder Teams veröffentlicht wurden.",
    rebuilt_start:
      "Vor diesem Zeitraum ist kein Zustand gespeichert. Warteschlangen und Rotationen werden aus Ereignissen rekonstruiert. Kontingente, Summen, Gutschriften, Aussetzer und wartende Regeln beginnen leer, und es gelten die heutigen Cluster-Einstellungen.",
    inferred: "Aktionen aus Helpdesks und früheren Versionen, die aus ihren Ereignissen abgeleitet werden: {n}.",
    deleted_data: "Gelöschte Kontakte und Firmen, deren Tags, Felder und Domains aus den Entscheidungen abgeleitet werden: {n}.",
    patience: "Kunden, die länger als tatsächlich warten müssen, geben im Mittel nach weiteren {time} auf.",
    no_patience_limit: "Kunden, die bedient wurden, geben nie auf, wie lange sie auch warten.",
    borrowed: "Konversationen, die niemand bearbeitet hat und die so lange dauern wie die vorherige: {n}.",
    dropped:
      "Übernahmen, manuelle Zuweisungen, Rückgaben und Erstattungen, die entfallen, weil die Konversation anders verteilt wurde: {n}.",
    unknown_webhooks: "Webhook-Schritte, die ohne aufgezeichnete Antwort ablaufen: {n}.",
    rejected: "Aufgezeichnete Aktionen, die die Simulation abgelehnt hat: {n}.",
  },
  faults: {
    too_little_history: "Der Verlauf reicht nicht aus. Eine Simulation braucht mindestens 10 Konversationen.",
    too_much_history: "Der Verlauf ist für eine Simulation auf einem Knoten zu groß. Führen Sie rondo simulate mit einem Backup aus.",
    too_busy: "Jemand anderes führt gerade eine Simulation aus. Versuchen Sie es in einer Minute erneut.",
    cancelled: "Diese Simulation wurde abgebrochen, weil Sie eine andere gestartet haben.",
  },

  staffing: {
    title: "Personalbedarf",
    description: "Schätzen Sie anhand der letzten acht Wochen, wie viele Agenten das Team in jeder Stunde braucht.",
    percent: "Ziel (% zugewiesen)",
    within: "Innerhalb von",
    work: "Aufwand pro Konversation",
    measured: "Solange offen",
    estimate: "Schätzen",
    reading: "Der Verlauf wird gelesen.",
    gaps: (n) =>
      n
        ? plural(n, "In 1 Stunde der Woche fehlen Agenten.", "In {n} Stunden der Woche fehlen Agenten.")
        : "In jeder Stunde gibt es genug Agenten.",
    unknown: "Der Verlauf umfasst noch keine ganze Woche.",
    needed: "Benötigt",
    missing: "Fehlend",
    scheduled: "In der kommenden Woche eingeplant",
    available: "Üblicherweise verfügbar",
    basis: "Grundlage sind {n} Konversationen von im Mittel {time}, je Agent {slots} gleichzeitig.",
    patient: "Kunden geben nie auf.",
    impatient: "Kunden geben im Mittel nach {time} auf.",
    assumed: "Pausen, Abwesenheiten und Arbeit für andere Teams sind nicht enthalten. Zeitzone: {zone}.",
    hour: "Eine Stunde prüfen",
    confirm: "Simulieren",
    simulating: "Die Stunde wird simuliert.",
    trial: (agents, met, runs) =>
      `${plural(agents, "1 Agent erreicht", "{n} Agenten erreichen")} das Ziel in ${met} von ${runs} simulierten Wochen.`,
    faults: {
      no_capacity:
        "Das Team hat keine Kapazitätsgrenze, also müsste nie jemand warten. Geben Sie den Aufwand je Konversation in Minuten an.",
      long_conversations:
        "Konversationen bleiben viel länger offen, als die Arbeit dauert. Geben Sie den Aufwand je Konversation in Minuten an.",
    },
  },
};
