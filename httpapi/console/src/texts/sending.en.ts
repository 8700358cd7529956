// English texts for relaying deliveries, sending assignment messages, and notifications by Slack and email.

import type { Notice } from "../../client/rondo";
import type { Labels } from "./labels";

export const sending = {
  relay: {
    title: "Keep your current system",
    description:
      "This provider sends messages to one URL only, and Rondo keeps at most a preview. If your agents read these messages in a help desk, connect the help desk instead. Otherwise, enter your current system’s webhook URL here before you change the URL at the provider.",
    on: "Rondo passes every delivery on to your current system and returns its response to the provider.",
    stop: "Stop relaying",
    stopped: "Deliveries are no longer relayed.",
  },
  replies: {
    title: "Assignment message",
    send: "Send the assignment message to customers",
    hints: {
      whatsapp:
        "On WhatsApp only, within 24 hours of the customer’s last message. Allow graph.facebook.com under Integrations > Allowed hosts.",
      twilio: "Needs the Account SID, and api.twilio.com under Integrations > Allowed hosts. Twilio charges for each message.",
      telegram: "Allow api.telegram.org under Integrations > Allowed hosts.",
    } as Labels,
  },
  failing: "Sending has been failing for {time}.",
  items: {
    title: "Failed items",
    description: "The connector continues with its other work. Dismissing an item ends its retries.",
    count: (n: number) => (n === 1 ? "1 failed item" : `${n} failed items`),
    kinds: {
      ticket: "Ticket",
      message: "Assignment message",
      notification: "Notifications for",
      email: "Email",
      delivery: "Incoming delivery",
      request: "Optional request",
    },
    retrying: "being retried",
    final: "not retried",
    retry: "Retry now",
    retryAll: "Retry all",
    dismiss: "Dismiss",
    dismissAll: "Dismiss all",
    done: { retry: "Retry requested.", dismiss: "Dismissed." },
  },
  notifier: {
    ready: "Sends notifications to agents",
    abouts: {
      slack:
        "Create an app at api.slack.com/apps with the bot scopes chat:write, users:read and users:read.email, turn on its Messages tab, and install it. Agents are matched by email address.",
      smtp: "Notifications and invitations go to each agent’s email address.",
    } as Labels,
    notify: "Default for everyone",
    notifyOptions: { work: "Work that needs me", chosen: "Nothing" },
    details: "Customer details",
    detailsHint: "With the customer's details, agents can call or reply without signing in. Rondo cannot erase what it has sent.",
    detailsOptions: { off: "Only the name", on: "Contact details and form answers" },
    choose: "Each person can choose other notifications on their own page.",
    application: "Microsoft 365 application",
    security: "Encryption",
    securities: { "": "STARTTLS (port 587)", tls: "TLS (port 465)", none: "None (local relay without a password)" },
    language: "Language of the notifications",
    recipient: "Recipient",
    test: "Send test message",
    sent: "Test message sent to {agent}.",
    remove: "Agents will no longer receive notifications from {name}.",
  },
  preferences: {
    title: "Notifications",
    open: "Notification preferences",
    description: "Choose where each kind of notification goes. Changes are saved immediately.",
    noAddress: "Slack and email notifications need an email address for this agent.",
    notConnected: "For notifications by Slack or email, an admin must set them up under Integrations.",
    kind: "Notification",
    channels: { list: "Console", slack: "Slack", email: "Email" },
    saved: "Notification preferences saved.",
    kinds: {
      offered: "Conversation offered to you",
      assigned: "Conversation assigned to you",
      service_level_breached: "Service level breached",
      paused: "Paused after missed offers",
      escalated: "Conversation escalated",
      reassigned: "Your conversation reassigned",
      unassigned: "Your conversation unassigned",
      message_received: "New message in your conversation",
      followed_message: "New message from a contact you follow",
      new_work: "New conversation to claim",
      rule: "Notification from a rule",
      waiting: "Conversations waiting (supervisors)",
      held: "Unassigned for too long (supervisors)",
    } satisfies Record<Notice["kind"], string>,
  },
};
