import type { Texts } from "./en";

export const entry: Texts["entry"] = {
  ambiguous: "Diese Eingabe ist mehrdeutig. Wählen Sie am Feld, was Sie meinen.",
  didYouMean: "Meinten Sie:",
  numberFrom: "Geben Sie eine ganze Zahl ab {min} ein.",
  numberBetween: "Geben Sie eine ganze Zahl von {min} bis {max} ein.",
  duration: "Geben Sie eine Dauer mit Einheit ein, zum Beispiel 90 Min. oder 1,5 Std.",
  durationExample: "z. B. 15 min",
  hours: "Geben Sie Zeiten wie 9-12, 13:30-16 ein.",
  range: "Geben Sie einen Zeitraum wie 9-17 ein.",
  date: "Geben Sie ein Datum wie {example} ein.",
  dateBetween: "Geben Sie ein Datum vom {min} bis zum {max} ein.",
  list: "Trennen Sie die Werte durch Kommas. Ein Wert darf kein Komma enthalten.",
  phrases: "Trennen Sie die Werte durch Kommas. Setzen Sie Wortgruppen mit Komma in Anführungszeichen.",
  pairKey: "Geben Sie einen Wert ohne Komma und Gleichheitszeichen ein.",
  add: "Hinzufügen …",
  shiftHours: "Schichtzeit",
  dayNotAdded: "Dieser Tag steht noch nicht im Zeitplan. Klicken Sie auf „{button}“, oder leeren Sie das Datum.",
  unsavedElsewhere: "Ihre Änderungen an {name} sind noch nicht gespeichert.",
  review: "Änderungen prüfen",
  none: "Keine Angabe",
};
