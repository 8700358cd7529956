import type { Texts } from "./en";

export const junk: Texts["junk"] = {
  question:
    "Die Konversation wird geschlossen und in der Rotation möglichst nicht angerechnet. Ein durch sie gesetzter Betreuer wird entfernt. Sie können das rückgängig machen.",
  questionMany:
    "Die Konversationen werden geschlossen, und durch sie gesetzte Betreuer werden entfernt. Pro Agent werden bis zu fünf Zuweisungen nicht angerechnet.",
  block: "Auch den Kontakt blockieren",
  blockMany: "Auch die Kontakte blockieren, außer Adressen Ihres Unternehmens",
  confirm: "Als Spam schließen",
  titleAndBlock: "Als Spam schließen und die Kontakte blockieren",
  closed: "Als Spam geschlossen.",
  marked: "Als Spam markiert.",
  lostOwner: "{agent} wurde als Betreuer des Kontakts entfernt.",
  refunded: "Die Zuweisung wird nicht angerechnet.",
  ownerRemoved: "Der Betreuer wurde entfernt.",
  blocked: "Der Kontakt ist blockiert.",
  undo: "Kein Spam",
  undone: "Die Konversation ist nicht mehr als Spam markiert.",
};

export const captcha: Texts["captcha"] = {
  title: "CAPTCHA",
  about:
    "Binden Sie zuerst das Widget des Anbieters auf jeder Seite mit diesem Formular ein. Sobald ein Token die Prüfung bestanden hat, werden Formulare ohne gültiges Token aussortiert. Fällt der Anbieter aus, werden alle Formulare angenommen. Mit dem Speichern darf Rondo den Host des Anbieters aufrufen.",
  provider: "Anbieter",
  off: "Keiner",
  states: {
    unchecked: "Formulare enthalten CAPTCHA-Tokens, die Rondo nicht prüft. Ein Admin kann das CAPTCHA auf dieser Seite einrichten.",
    failing: "Formulare werden ungeprüft angenommen, weil sich das CAPTCHA nicht prüfen lässt.",
    unproven:
      "Das CAPTCHA ist noch unbestätigt, daher wird jedes Formular angenommen. Senden Sie das Formular einmal selbst ab. Bleibt dieser Hinweis, prüfen Sie das Widget und den geheimen Schlüssel.",
    rejecting:
      "Viele Absender in Folge sind am CAPTCHA gescheitert. Senden Sie das Formular selbst ab. Scheitert auch das, prüfen Sie das Widget und den geheimen Schlüssel.",
    scored:
      "reCAPTCHA v3 hält keinen Bot auf, weil es nur eine Punktzahl liefert. Verwenden Sie die Schlüssel und das Widget von reCAPTCHA v2.",
  },
};
