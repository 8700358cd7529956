import type { requests as english } from "./requests.en";

export const requests: typeof english = {
  title: "Anfrage",
  routing: "Zuweisungsverlauf",
  first: "Erste Nachricht",
  latest: "Neueste Nachricht",
  botNote: "Notiz des Bots",
  noText: "Rondo hat keinen Text zu dieser Konversation.",
  previewsOff: "Dieses Postfach speichert keinen Nachrichtentext.",
  turnOn: "Vorschau einschalten",
  reply: "Antworten",
  replyVia: { email: "Per E-Mail antworten", sms: "Per SMS antworten", phone: "Anrufen", whatsapp: "Per WhatsApp antworten" },
  noAddress: "Dieser Lead hat weder E-Mail-Adresse noch Telefonnummer.",
  markReplied: "Als beantwortet markieren",
  marked: "Ihre Antwort an {customer} wurde erfasst.",
  repliedAt: "Beantwortet: {time}",
  submittedAgain: "hat ein weiteres Formular gesendet",
  selfReported: "Selbst gemeldete Antworten",
  settings: "Lesen und antworten",
  fields: { previews: "Nachrichtenvorschau anzeigen", reply_url: "Antwortlink", phone_region: "Land der Telefonnummern" },
  countryHint: "Ergänzt Nummern ohne Ländervorwahl, damit ein Kunde, der auch eine SMS schreibt, ein einziger Kontakt bleibt.",
  defaultCountry: "Standardland, falls festgelegt",
  previewsHint:
    "Speichert den Betreff und 500 Zeichen der ersten und der neuesten Nachricht für Agenten und Stichwortregeln. Sie werden 7 Tage nach dem Schließen oder beim Ausschalten gelöscht.",
  replyUrlHint:
    "„Antworten“ öffnet diesen Link, wenn der Anbieter keinen liefert. Ohne Link öffnet sich die E-Mail- oder Messaging-App des Agenten.",
  placeholders: "Sie können {address}, {email}, {phone}, {name}, {contact} und {conversation} verwenden.",
};
