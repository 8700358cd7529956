import type { frame as english } from "./frame.en";

export const frame: typeof english = {
  settings: "Einstellungen",
  goTo: "Zur Seite „{screen}“",
  newOffer: "Neues Angebot",
  offerWaits: "Ein Angebot wartet. Sie können es oben auf der Seite annehmen oder ablehnen.",
  unread: (n) => (n === 1 ? "1 ungelesene Konversation" : `${n} ungelesene Konversationen`),
  notifications: (n) => `${n} ungelesen`,
  signInId: "Ihre Kennung für die Anmeldung: {id}",
  welcome: "Ihr Passwort ist festgelegt. Melden Sie sich künftig mit Ihrer Kennung an: {id}",
  dismiss: "Schließen",
  group: "Gruppe",
  myTeams: "Teams beitreten oder verlassen",
  join: "{team} beitreten",
  leave: "{team} verlassen",
  joined: "Sie sind {team} beigetreten. Sie erhalten eine Konversation, sobald Sie an der Reihe sind.",
  left: "Sie haben {team} verlassen.",
  throughGroup: "Sie sind über eine Gruppe in {team}. Nur die Teamleitung kann das ändern.",
};
