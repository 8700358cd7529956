// English texts of the junk action, and of a form's CAPTCHA.
import type { Labels } from "./labels";

export const junk = {
  question: "This closes the conversation, removes an ownership that it created, and refunds its turn if possible. You can undo it.",
  questionMany: "This closes the conversations, removes the ownerships that they created, and refunds up to five turns per agent.",
  block: "Also block the contact",
  blockMany: "Also block the contacts, except for your company’s addresses",
  confirm: "Close as junk",
  titleAndBlock: "Close as junk and block the contacts",
  closed: "Closed as junk.",
  marked: "Marked as junk.",
  lostOwner: "{agent} was removed as the contact’s owner.",
  refunded: "The turn was refunded.",
  ownerRemoved: "The owner was removed.",
  blocked: "The contact is blocked.",
  undo: "Not junk",
  undone: "The conversation is no longer marked as junk.",
};

export const captcha = {
  title: "CAPTCHA",
  about:
    "Add the provider’s widget to every page with this form first. Once one token has passed, forms without a valid token are set aside. While the provider is down, all forms are accepted. Saving allows Rondo to call the provider’s host.",
  provider: "Provider",
  off: "None",
  states: {
    unchecked: "Forms arrive with CAPTCHA tokens, but Rondo does not check them. An admin can set up the CAPTCHA on this page.",
    failing: "Forms are accepted without a check, because the CAPTCHA cannot be verified.",
    unproven:
      "The CAPTCHA is unproven, so every form is accepted. Submit the form once yourself. If this notice stays, check the widget and the secret key.",
    rejecting:
      "Many senders in a row have failed the CAPTCHA. Submit the form yourself. If it fails too, check the widget and the secret key.",
    scored: "reCAPTCHA v3 stops no bot, because it only gives a score. Use the keys and the widget of reCAPTCHA v2.",
  } as Labels,
};
