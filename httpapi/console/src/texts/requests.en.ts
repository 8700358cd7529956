// English texts of a customer's request, and of replying to it.

import type { Labels } from "./labels";

export const requests = {
  title: "Request",
  routing: "Routing history",
  first: "First message",
  latest: "Latest message",
  botNote: "Note from the bot",
  noText: "Rondo has no text of this conversation.",
  previewsOff: "This inbox keeps no message text.",
  turnOn: "Turn on previews",
  reply: "Reply",
  replyVia: { email: "Reply by email", sms: "Reply by SMS", phone: "Reply by phone", whatsapp: "Reply on WhatsApp" } as Labels,
  noAddress: "This lead has no email address or phone number to reply to.",
  markReplied: "Mark as replied",
  marked: "Your reply to {customer} was recorded.",
  repliedAt: "Replied {time}",
  submittedAgain: "submitted another form",
  selfReported: "Self-reported replies",
  settings: "Reading and replying",
  fields: { previews: "Show message previews", reply_url: "Reply link", phone_region: "Country of phone numbers" },
  countryHint: "Completes numbers without a country code, so that a customer who also sends a text stays one contact.",
  defaultCountry: "Default country, if set",
  previewsHint:
    "Keeps the subject and 500 characters of the first and latest message, for agents and keyword rules. They are deleted 7 days after closing, or when you turn this off.",
  replyUrlHint: "Reply opens this link if the provider supplies none. If it is empty, Reply opens the agent’s email or messaging app.",
  placeholders: "You can use {address}, {email}, {phone}, {name}, {contact} and {conversation}.",
};
