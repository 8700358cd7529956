import type { Texts } from "./en";
import type { mailboxFields as english } from "./mailboxes.en";

export const mailboxes: Texts["mailboxes"] = {
  states: {
    starting: "Die Verbindung zum E-Mail-Konto wird hergestellt …",
    ok: "Verbunden.",
    failing: "Das E-Mail-Konto kann nicht abgerufen werden.",
    paused: "Das E-Mail-Konto wird nicht abgerufen, solange ausgehende Anfragen pausiert sind.",
  },
  reasons: {
    not_set_up: "Die Einrichtung ist unvollständig.",
    no_secret_key: "Die Zugangsdaten des Konnektors können nicht entschlüsselt werden.",
    not_allowed: "Rondo darf den Mailserver noch nicht kontaktieren.",
    unauthorized: "Die Anmeldung am E-Mail-Konto ist fehlgeschlagen.",
    forbidden: "Die Leseberechtigung für das E-Mail-Konto fehlt.",
    not_found: "Das E-Mail-Konto oder der Ordner wurde nicht gefunden.",
    connection: "Die Verbindung zum Mailserver ist fehlgeschlagen.",
    limited: "Der Anbieter drosselt die Anfragen.",
    server_error: "Der Mailserver hat einen Fehler gemeldet.",
    not_committed: "Neue E-Mails können nicht an das Postfach zugestellt werden.",
  },
  folders: "Ordner: {folders}.",
  last: "Letzte E-Mail vor {time} empfangen.",
  never: "Noch keine neuen E-Mails.",

  server:
    "Rondo liest die Kopfzeilen neuer E-Mails, für die Vorschau auch den Text, und markiert sie nicht als gelesen. Der Server für Gmail ist imap.gmail.com.",
  encryption: "Verschlüsselung",
  encryptions: { "": "TLS (Port 993)", starttls: "STARTTLS (Port 143)" },
  signIn: "Anmeldemethode",
  signIns: { password: "Passwort", service_account: "Google-Dienstkonto", refresh_token: "OAuth-2-Aktualisierungstoken" },
  register:
    "Erstellen Sie in Microsoft Entra eine App-Registrierung und erteilen Sie ihr mit Administratorzustimmung die Microsoft-Graph-Anwendungsberechtigung Mail.ReadBasic.All (Mail.Read für die Vorschau). Die Berechtigung gilt für alle E-Mail-Konten; das Handbuch beschreibt, wie Sie sie auf eines beschränken. Geben Sie dann ein:",
  allow: "Erlauben Sie diese Hosts unter Integrationen > Erlaubte Hosts: {hosts}",
  options:
    "Optionale Einstellungen. E-Mails von Ihren eigenen Adressen und im Ordner für gesendete E-Mails gelten als Antworten von Agenten.",
};

export const mailboxFields: typeof english = {
  settings: {
    "imap.server": "IMAP-Server",
    "imap.username": "Benutzername (meist die E-Mail-Adresse)",
    "imap.client_id": "OAuth-Client-ID",
    "imap.token_url": "Token-URL (für Google leer lassen)",
    "smtp.tenant": "Verzeichnis-ID (Mandant)",
    "smtp.client_id": "OAuth-Client-ID",
    "smtp.token_url": "Token-URL (für Google leer lassen)",
    "microsoft365.mailbox": "Adresse des E-Mail-Kontos",
    "microsoft365.tenant": "Verzeichnis-ID (Mandant)",
    "microsoft365.client_id": "Anwendungs-ID (Client)",
    folders: "Abzurufende Ordner (Standard: Posteingang)",
    sent_folder: "Ordner für gesendete E-Mails (wird automatisch erkannt; „off“ ignoriert ihn)",
    poll_seconds: "Abrufintervall (Standard: 30 s)",
  },
  secrets: { password: "Passwort", service_account: "Dienstkontoschlüssel", refresh_token: "Aktualisierungstoken" },
  stands: {
    "imap.password": "Verwenden Sie ein App-Passwort, wenn das Konto die Zwei-Faktor-Authentifizierung nutzt.",
    "imap.service_account":
      "Fügen Sie die gesamte JSON-Schlüsseldatei ein. Das Konto benötigt die domainweite Delegierung für https://mail.google.com/.",
    "imap.client_secret": "Das Secret Ihres OAuth-Clients.",
    "imap.refresh_token": "Ein Token, das der Benutzer des E-Mail-Kontos dem Client erteilt hat.",
    "smtp.client_secret": "Der Wert des Secrets Ihres OAuth-Clients.",
    "smtp.service_account":
      "Fügen Sie die gesamte JSON-Schlüsseldatei ein. Das Konto benötigt die domainweite Delegierung für https://mail.google.com/.",
    "smtp.refresh_token": "Ein Token, das der sendende Benutzer dem Client erteilt hat.",
    "microsoft365.client_secret": "Erstellen Sie es unter „Zertifikate & Geheimnisse“ und kopieren Sie den Wert, nicht die ID.",
  },
};
