import type { ticketSystems as english } from "./ticketSystems.en";

export const ticketSystems: typeof english = {
  system: "System",
  systems: {
    gitea: "Gitea",
    github: "GitHub",
    gitlab: "GitLab",
    jira_cloud: "Jira Cloud",
    jira: "Jira Data Center",
    redmine: "Redmine",
    request_tracker: "Request Tracker",
    zammad: "Zammad",
    "": "Anderes System",
  },
  hints: {
    gitea:
      "Geben Sie das Repository als Besitzer/Name ein. Erstellen Sie unter Einstellungen > Anwendungen ein Token mit write:issue und read:repository.",
    github:
      "Die URL lautet https://api.github.com oder https://HOST/api/v3. Geben Sie das Repository als Besitzer/Name ein und ein Token, das dessen Issues lesen und schreiben darf. Das benutzerdefinierte Feld enthält den Login des Agenten.",
    gitlab:
      "Geben Sie den Pfad des Projekts ein und ein Token mit dem Scope api und mindestens der Rolle Reporter. Das benutzerdefinierte Feld enthält die numerische Benutzer-ID des Agenten.",
    jira_cloud:
      "Geben Sie den Projektschlüssel ein. Geben Sie das Token als E-MAIL:TOKEN ein; sein Benutzer muss Vorgänge sehen und zuweisen dürfen. Das benutzerdefinierte Feld enthält die Konto-ID des Agenten.",
    jira: "Geben Sie den Projektschlüssel ein und das persönliche Zugriffstoken eines Benutzers, der Vorgänge sehen und zuweisen darf.",
    redmine:
      "Geben Sie die Kennung des Projekts ein. Aktivieren Sie die REST-Schnittstelle und verwenden Sie den API-Schlüssel eines Administrators.",
    request_tracker:
      "Geben Sie den Namen der Queue ein. Der Benutzer des Tokens braucht die Zeitzone UTC und die Rechte SeeQueue, ShowTicket, ModifyTicket und ReassignTicket.",
    zammad: "Geben Sie als Projekt die Nummer der Gruppe ein. Das Token braucht ticket.agent und sein Benutzer Vollzugriff auf die Gruppe.",
    "": "Beschreiben Sie die API des Systems so, wie es das Handbuch unter „Ticket systems“ zeigt.",
  },
  testedWithMock:
    "Rondo ist nur gegen eine Nachbildung dieses Systems getestet und ändert daher keine Tickets, bis Sie die Synchronisierung aktivieren.",
  onlyCompares:
    "Rondo ändert noch keine Tickets. Damit Rondo Tickets zuweist, öffnen Sie „{page}“ und stellen Sie „{setting}“ auf „{option}“.",
  matchedByField: "Tragen Sie auf der Seite jedes Agenten dessen Benutzerkennung in das benutzerdefinierte Feld „{field}“ ein.",
  states: {
    starting: "Die Verbindung zum Ticketsystem wird hergestellt…",
    ok: "Verbunden. Rondo ruft geänderte Tickets regelmäßig ab.",
    failing: "Die Tickets können nicht gelesen werden.",
    paused: "Solange ausgehende Anfragen pausiert sind, werden keine Tickets abgerufen.",
  },
  webhook: "Optional: Damit Rondo sofort abruft, legen Sie ein Token fest und erstellen Sie einen Webhook mit der URL {url}",
  tryHint:
    "Liest echte Tickets und Benutzer und zeigt, wer ein neues Ticket erhalten würde. Geändert wird nur ein Ticket, das Sie angeben.",
  writableTicket: "ID eines Testtickets, das Rondo zuweist und dann zurücksetzt (optional)",
  writing: {
    untested: "Das Schreiben ist ungeprüft. Um es zu prüfen, geben Sie die ID eines Testtickets ein.",
    passed: "Das Schreiben funktioniert: Das Ticketsystem hat eine neue Zuweisung angenommen.",
    failed: "Der Schreibtest ist fehlgeschlagen.",
  },
  noTickets: "Es gibt kein offenes Ticket.",
  ticket: "Status: {status}. Zugewiesen an: {assignee}. Kunde: {customer}. Gruppe: {group}.",
  emptyPointers: "Unter {pointers} wurde nichts gefunden. Das ist nur richtig, wenn kein Ticket einen solchen Wert hat.",
};
