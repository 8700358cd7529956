import type { invitations as english } from "./invitations.en";

export const invitations: typeof english = {
  title: "Laden Sie Ihre Agenten ein",
  about: "Jede Einladung ist ein Link zum Festlegen des Passworts. Er gilt drei Tage, funktioniert einmal und ersetzt frühere Links.",
  email: "E-Mail-Adresse",
  emailOf: "E-Mail-Adresse von {agent}",
  invite: "Einladen",
  inviteAgent: "{agent} einladen",
  inviteAll: "Alle einladen",
  emailed: "Die Einladung wurde an {address} gesendet.",
  passOn: "Geben Sie diesen Link selbst weiter:",
  copy: "Link kopieren",
  linkLost: "Die Verbindung wurde unterbrochen. Wiederholen Sie die Einladung.",
  notNeeded: "Diese Person kann sich ohne Einladung anmelden.",
  noNotifier: "Rondo kann Links und neue Leads noch nicht per E-Mail senden.",
  noUrl: "Um Links per E-Mail zu senden, braucht Rondo seine öffentliche URL.",
  useUrl: "{url} verwenden",
  trial: "Ohne Zugriffskontrolle muss sich niemand anmelden. Sobald sie aktiv ist, laden Sie Ihr Team unter „Agenten“ ein.",
  passwordReset: "Zurücksetzen vergessener Passwörter per E-Mail erlauben",
  saved: "Gespeichert.",
  pending: (n) => (n === 1 ? "1 Agent hat sich noch nie angemeldet" : `${n} Agenten haben sich noch nie angemeldet`),
  states: { invited: "Eingeladen, nie angemeldet", invitation_expired: "Einladung abgelaufen", not_invited: "Nicht eingeladen" },
};
