// English texts of the connectors that poll a mailbox.

import type { Labels } from "./labels";

export const mailboxes = {
  states: {
    starting: "Connecting to the mailbox…",
    ok: "Connected.",
    failing: "The mailbox cannot be read.",
    paused: "The mailbox is not polled while outgoing requests are paused.",
  },
  reasons: {
    not_set_up: "The setup is incomplete.",
    no_secret_key: "The connector’s secrets cannot be decrypted.",
    not_allowed: "Rondo is not allowed to contact the mail server yet.",
    unauthorized: "Signing in to the mailbox failed.",
    forbidden: "The permission to read the mailbox is missing.",
    not_found: "The mailbox or folder was not found.",
    connection: "The connection to the mail server failed.",
    limited: "The provider is throttling requests.",
    server_error: "The mail server responded with an error.",
    not_committed: "New email cannot be delivered to the inbox.",
  } as Labels,
  folders: "Folders: {folders}.",
  last: "Last email received {time} ago.",
  never: "No new email yet.",

  server:
    "Rondo reads the headers of new email, and its text if previews are on. It marks nothing as read. For Gmail, the server is imap.gmail.com.",
  encryption: "Encryption",
  encryptions: { "": "TLS (port 993)", starttls: "STARTTLS (port 143)" },
  signIn: "Sign-in method",
  signIns: { password: "Password", service_account: "Google service account", refresh_token: "OAuth 2 refresh token" },
  register:
    "In Microsoft Entra, create an app registration and grant it the Microsoft Graph application permission Mail.ReadBasic.All (Mail.Read for previews) with admin consent. This permission covers every mailbox; the manual explains how to restrict it to one. Then enter:",
  allow: "Allow these hosts under Integrations > Allowed hosts: {hosts}",
  options: "Optional settings. Email from your own addresses and in the sent folder counts as an agent reply.",
};

/** Labels that the generic connector fields look up. */
export const mailboxFields = {
  settings: {
    "imap.server": "IMAP server",
    "imap.username": "User name (usually the email address)",
    "imap.client_id": "OAuth client ID",
    "imap.token_url": "Token URL (leave empty for Google)",
    "smtp.tenant": "Directory (tenant) ID",
    "smtp.client_id": "OAuth client ID",
    "smtp.token_url": "Token URL (leave empty for Google)",
    "microsoft365.mailbox": "Mailbox address",
    "microsoft365.tenant": "Directory (tenant) ID",
    "microsoft365.client_id": "Application (client) ID",
    folders: "Folders to read (default: the inbox)",
    sent_folder: "Sent folder (found automatically; “off” to ignore it)",
    poll_seconds: "Polling interval (default: 30 s)",
  },
  secrets: { password: "Password", service_account: "Service account key", refresh_token: "Refresh token" },
  stands: {
    "imap.password": "Use an app password if the account has two-step verification.",
    "imap.service_account": "Paste the whole JSON key file. The account needs domain-wide delegation for https://mail.google.com/.",
    "imap.client_secret": "The secret of your OAuth client.",
    "imap.refresh_token": "A token that the mailbox’s user granted to the client.",
    "smtp.client_secret": "The value of your OAuth client’s secret.",
    "smtp.service_account": "Paste the whole JSON key file. The account needs domain-wide delegation for https://mail.google.com/.",
    "smtp.refresh_token": "A token that the sending user granted to the client.",
    "microsoft365.client_secret": "Create one under Certificates & secrets and copy its value, not its ID.",
  },
};
