import type { Texts } from "./en";

export const connect: Texts["connect"] = {
  title: "Kanal verbinden",
  steps: ["Kanal", "Zugangsdaten", "Wer antwortet", "Testnachricht"],
  choose: "Wo schreiben Ihnen Ihre Kunden?",
  groups: {
    messaging: "Messaging",
    email: "E-Mail",
    other: "Helpdesks und andere Systeme",
  },
  providers: {
    twilio: {
      name: "Twilio",
      description: "Eine Telefonnummer für SMS oder WhatsApp",
      introduction: "Melden Sie sich auf console.twilio.com an. Die Startseite zeigt diese Werte.",
      test: "Senden Sie von Ihrem Telefon eine Nachricht an Ihre Twilio-Nummer.",
    },
    whatsapp: {
      name: "WhatsApp Business",
      description: "Auch Messenger und Instagram, direkt von Meta",
      introduction: "Sie benötigen eine Meta-App mit dem Produkt WhatsApp, Messenger oder Instagram.",
      test: "Senden Sie von Ihrem Telefon eine Nachricht an Ihr Unternehmenskonto.",
    },
    telegram: {
      name: "Telegram",
      description: "Nachrichten an Ihren Bot",
      introduction: "Erstellen Sie in Telegram mit @BotFather einen Bot. Halten Sie sein Token für den letzten Schritt bereit.",
      test: "Senden Sie in Telegram eine Nachricht an Ihren Bot.",
    },
    imap: {
      name: "Gmail oder IMAP",
      description: "Jedes Postfach mit IMAP-Zugang",
      introduction: "Rondo liest die Kopfzeilen neuer E-Mails und markiert sie nicht als gelesen. Der Server für Gmail ist imap.gmail.com.",
      test: "Senden Sie von einer externen Adresse eine E-Mail an dieses Postfach. Sie kann eine halbe Minute brauchen.",
    },
    microsoft365: {
      name: "Microsoft 365",
      description: "Ein Outlook-Postfach oder freigegebenes Postfach",
      introduction:
        "Bitten Sie Ihre Microsoft-365-Administration um eine App-Registrierung in Microsoft Entra mit der Microsoft-Graph-Anwendungsberechtigung Mail.ReadBasic.All, beschränkt auf dieses Postfach.",
      test: "Senden Sie von einer externen Adresse eine E-Mail an dieses Postfach. Sie kann eine halbe Minute brauchen.",
    },
    email: {
      name: "Eigener Mailserver",
      description: "Ein Server, der jede E-Mail an Rondo weiterleitet",
      introduction: "E-Mails von Ihren eigenen Adressen gelten als Antworten von Agenten.",
      test: "Senden Sie von einer externen Adresse eine E-Mail an eine Ihrer Adressen.",
    },
    chatwoot: {
      name: "Chatwoot",
      description: "Konversationen aus Ihrem Chatwoot-Konto",
      introduction: "Melden Sie sich als Administrator in Chatwoot an, um diese Werte zu finden.",
      test: "Beginnen Sie in Chatwoot eine Konversation, wie es ein Kunde tun würde.",
    },
    intercom: {
      name: "Intercom",
      description: "Konversationen aus Ihrem Intercom-Konto",
      introduction: "Erstellen Sie im Intercom Developer Hub eine App für Ihren Workspace.",
      test: "Beginnen Sie in Intercom eine Konversation, wie es ein Kunde tun würde.",
    },
    zendesk: {
      name: "Zendesk",
      description: "Tickets aus Ihrem Zendesk-Konto",
      introduction: "Melden Sie sich im Zendesk Admin Center an, um diese Werte zu finden.",
      test: "Erstellen Sie in Zendesk ein Ticket, wie es ein Kunde tun würde.",
    },
    generic: {
      name: "Anderer Anbieter",
      description: "Jedes System, das Webhooks als JSON sendet",
      introduction:
        "Geben Sie an, wo die Nutzdaten des Anbieters die Nachrichten-ID und den Absender enthalten. Ein Entwickler kann dabei helfen.",
      test: "Lassen Sie den Anbieter eine Kundennachricht senden.",
    },
  },
  back: "Zurück",
  next: "Weiter",
  connect: "Verbinden",
  whoAnswers: "Wer beantwortet diese Nachrichten?",
  targets: {
    team: { name: "Ein Team", description: "Seine Mitglieder wechseln sich ab." },
    agents: { name: "Ausgewählte Agenten", description: "Sie wechseln sich in einem neuen Team mit dem Namen des Kanals ab." },
    inbox: { name: "Ein vorhandenes Postfach", description: "Nachrichten gehen dort ein und folgen seinen Einstellungen." },
  },
  agents: "Agenten",
  selectAgents: "Agenten auswählen",
  addAgents: "Zuerst Agenten hinzufügen",
  name: "Name des Kanals",
  finish: "Einrichtung abschließen und Testnachricht senden",
  address: "Öffentliche Adresse",
  useAddress: "Adresse verwenden",
  replaces:
    "Falls heute ein anderes System diese Nachrichten empfängt, ersetzt diese URL es. Um beide zu behalten, richten Sie zuerst Folgendes ein:",
  hosts: {
    allow: "{hosts} erlauben",
    mailbox: "Rondo benötigt die Erlaubnis, {hosts} zu kontaktieren, um das Postfach zu lesen.",
    twilio: "Empfohlen: Erlauben Sie Rondo, {hosts} zu kontaktieren, um nach einem Ausfall verpasste Nachrichten abzurufen.",
    helpDesk: "Rondo benötigt die Erlaubnis, {hosts} zu kontaktieren, um dort Konversationen zuzuweisen.",
  },
  operator: {
    ask: "Senden Sie diese Anfrage an die Person, die Rondo für Sie betreibt.",
    copy: "Anfrage kopieren",
    addressReason:
      "Ihr Anbieter erreicht Rondo nicht unter der Adresse dieser Seite. Wenn Sie die öffentliche Adresse von Rondo kennen, geben Sie sie unten ein. Andernfalls fragen Sie danach.",
    address: "Bitte machen Sie den Pfad {path} von Rondo per HTTPS aus dem Internet erreichbar, und senden Sie mir die Adresse.",
    hosts: "Bitte erlauben Sie Rondo, {hosts} zu kontaktieren (Einstellung „webhook_hosts“).",
    keyReason: "Falls das erneut passiert, kann Rondo möglicherweise keine Zugangsdaten speichern.",
    key: "Rondo speichert die Zugangsdaten eines Anbieters nicht. Bitte prüfen Sie, ob es läuft, und führen Sie „rondo connector key“ aus.",
  },
  waiting: "Warten auf Ihre Nachricht …",
  arrived: "Es funktioniert. Eine Nachricht von {customer} ist eingegangen.",
  assigned: "{agent} zugewiesen.",
  unassigned: "Sie ist noch nicht zugewiesen.",
  why: "Grund ansehen",
  done: "Fertig",
  later: "Später abschließen",
  moreSettings: "Alle Einstellungen dieser Verbindung",
};
