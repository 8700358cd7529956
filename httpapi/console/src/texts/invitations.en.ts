// English texts of invitations and password resets.

export const invitations = {
  title: "Invite your agents",
  about: "Each invitation is a link for setting a password. It works once, for three days, and replaces an earlier link.",
  email: "Email address",
  emailOf: "Email address of {agent}",
  invite: "Invite",
  inviteAgent: "Invite {agent}",
  inviteAll: "Invite all",
  emailed: "The invitation was emailed to {address}.",
  passOn: "Send this link to the agent yourself:",
  copy: "Copy link",
  linkLost: "The connection was interrupted. Invite the agent again.",
  notNeeded: "This agent can sign in without an invitation.",
  noNotifier: "Rondo cannot email links or new leads yet.",
  noUrl: "To email links, Rondo needs its public URL.",
  useUrl: "Use {url}",
  trial: "Nobody needs to sign in while access control is off. Once it is on, invite your people under Agents.",
  passwordReset: "Let people reset a forgotten password by email",
  saved: "Saved.",
  pending: (n: number) => (n === 1 ? "1 agent has not signed in" : `${n} agents have not signed in`),
  states: { invited: "Invited, not signed in", invitation_expired: "Invitation expired", not_invited: "Not invited" },
};
