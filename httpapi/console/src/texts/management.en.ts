/** Texts about adding agents to teams. */
export const membership = {
  teams: "Teams",
  available: "Available now",
  addToTeam: "Add to team",
  addAgent: "Add agent to team",
  added: "{agent} was added to {team}.",
};

export const timeOff = {
  title: "Time off",
  titleFor: "Time off for {agent}",
  none: "None planned.",
  add: "Add time off",
  keywords: "Vacation, absence and deputy",
  edit: "Edit",
  end: "End now",
  cancel: "Cancel time off",
  period: "{status} from {from} through {until}",
  openPeriod: "{status} from {from}, with no end date",
  coveredBy: "Deputy: {agent}",
  first: "First day",
  last: "Last day",
  deputy: "Deputy",
  noDeputy: "No deputy",
  deputyHint: "Gets this agent’s own customers. The team shares all other conversations.",
  reason: "Reason (optional)",
  reasonHint: "Visible only to the agent, supervisors and admins.",
  startsNow: "The status changes to Away now.",
  endsItself: "The previous status returns after the last day.",
  noEnd: "Without a last day, the absence lasts until someone ends it.",
  replaces: "An agent can have one planned absence. Saving replaces this one: {absence}",
  saved: "Time off for {agent} was saved.",
  canceled: "The planned time off was canceled.",
};

export const newLead = {
  title: "New lead",
  keywords: "Add a lead by hand",
  address: "Phone number or email",
  team: "Team",
  chooseTeam: "Choose a team",
  noTeams: "Create a team first",
  note: "Note (optional)",
  about: "If a contact already has this phone number or email, the lead is added to that contact.",
  submit: "Create lead",
  assigned: "{name} is assigned to {agent}.",
  waiting: "{name} is waiting for an agent in {team}.",
};

export const backups = {
  title: "Backups",
  about: "The backups that the connected node can see, newest first.",
  none: "There are no backups yet.",
  notConfigured: "Backups are not set up. Ask your operator to set backup.to in the configuration of each node.",
  manual: "How to back up and restore",
  created: "Created",
  file: "File and destination",
  size: "Size",
  verified: "Verified",
  unverified: "Not verified",
  encrypted: "Encrypted",
  unencrypted: "Not encrypted",
};
