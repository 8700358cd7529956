import type { Texts } from ".";

export const sending: Texts["sending"] = {
  relay: {
    title: "Bisheriges System weiter nutzen",
    about:
      "Dieser Anbieter sendet Nachrichten nur an eine URL, und Rondo speichert ihren Text nicht. Wenn Ihre Agenten diese Nachrichten in einem Helpdesk lesen, verbinden Sie stattdessen den Helpdesk. Geben Sie andernfalls hier die Webhook-URL Ihres bisherigen Systems ein, bevor Sie die URL beim Anbieter ändern.",
    on: "Rondo leitet jede Zustellung an Ihr bisheriges System weiter und gibt dessen Antwort an den Anbieter zurück.",
    stop: "Weiterleitung beenden",
    stopped: "Zustellungen werden nicht mehr weitergeleitet.",
  },
  replies: {
    title: "Zuweisungsnachricht",
    send: "Zuweisungsnachricht an Kunden senden",
    hints: {
      whatsapp:
        "Nur bei WhatsApp und bis 24 Stunden nach der letzten Nachricht des Kunden. Tragen Sie graph.facebook.com in „webhook_hosts“ ein.",
      twilio: "Erfordert die Account SID und api.twilio.com in „webhook_hosts“. Twilio berechnet jede Nachricht.",
      telegram: "Tragen Sie api.telegram.org in „webhook_hosts“ ein.",
    },
  },
  failing: "Der Versand schlägt seit {time} fehl.",
  items: {
    title: "Fehlgeschlagene Vorgänge",
    about: "Der Konnektor setzt seine übrige Arbeit fort. Ein verworfener Vorgang wird nicht mehr wiederholt.",
    count: (n: number) => (n === 1 ? "1 fehlgeschlagener Vorgang" : `${n} fehlgeschlagene Vorgänge`),
    kinds: {
      ticket: "Ticket",
      message: "Zuweisungsnachricht",
      notification: "Benachrichtigungen für",
      email: "E-Mail",
      request: "Optionale Anfrage",
    },
    conversation: "Konversation öffnen",
    retrying: "wird wiederholt",
    final: "wird nicht wiederholt",
    retry: "Jetzt wiederholen",
    retryAll: "Alle wiederholen",
    dismiss: "Verwerfen",
    dismissAll: "Alle verwerfen",
    done: { retry: "Die Wiederholung wurde angefordert.", dismiss: "Verworfen." },
  },
  notifier: {
    ready: "Sendet Benachrichtigungen an Agenten",
    abouts: {
      slack:
        "Erstellen Sie auf api.slack.com/apps eine App mit den Bot-Scopes chat:write, users:read und users:read.email, aktivieren Sie ihren Nachrichten-Tab und installieren Sie sie. Tragen Sie slack.com auf jedem Knoten in „webhook_hosts“ ein. Agenten werden über ihre E-Mail-Adresse zugeordnet.",
      smtp: "Tragen Sie den Server mit seinem Port auf jedem Knoten in „webhook_hosts“ ein. Benachrichtigungen gehen an die E-Mail-Adresse des jeweiligen Agenten.",
    },
    choose: "Agenten wählen ihre Benachrichtigungen auf ihrer eigenen Seite aus.",
    application: "Microsoft-365-Anwendung",
    security: "Verschlüsselung",
    securities: { "": "STARTTLS (Port 587)", tls: "TLS (Port 465)", none: "Keine (lokales Relay ohne Passwort)" },
    language: "Sprache der Benachrichtigungen",
    recipient: "Empfänger",
    test: "Testnachricht senden",
    sent: "Die Testnachricht wurde an {agent} gesendet.",
    remove: "Agenten erhalten keine Benachrichtigungen mehr über {name}.",
  },
  preferences: {
    title: "Benachrichtigungen",
    open: "Benachrichtigungseinstellungen",
    about: "Wählen Sie aus, wohin jede Art von Benachrichtigung gesendet wird. Änderungen werden sofort gespeichert.",
    noAddress: "Für Benachrichtigungen per Slack und E-Mail benötigt dieser Agent eine E-Mail-Adresse.",
    notConnected: "Für Benachrichtigungen per Slack oder E-Mail muss ein Administrator unter Verbindungen einen Konnektor hinzufügen.",
    kind: "Benachrichtigung",
    channels: { list: "Konsole", slack: "Slack", email: "E-Mail" },
    saved: "Die Benachrichtigungseinstellungen wurden gespeichert.",
    kinds: {
      offered: "Konversation Ihnen angeboten",
      assigned: "Konversation Ihnen zugewiesen",
      service_level_breached: "Service-Level verfehlt",
      escalated: "Konversation eskaliert",
      reassigned: "Ihre Konversation neu zugewiesen",
      unassigned: "Zuweisung Ihrer Konversation aufgehoben",
      message_received: "Neue Nachricht in Ihrer Konversation",
      followed_message: "Neue Nachricht von einem Kontakt, dem Sie folgen",
      new_work: "Neue Konversation zum Übernehmen",
      rule: "Benachrichtigung einer Regel",
      waiting: "Wartende Konversationen (Teamleitung)",
      held: "Zu lange nicht zugewiesen (Teamleitung)",
    },
  },
};
