// English texts of daily work: the detail pane, status, wrap-up, automatic away and shortcuts.

const conversations = (n: number) => (n === 1 ? "1 conversation" : `${n} conversations`);

export const workspace = {
  search: "Search customers",
  searchTruncated: (n: number) => `Only the first ${n} matching customers are included. Type more to narrow the search.`,
  position: (n: string, all: string) => `${n} of ${all}`,
  previous: "Previous conversation",
  next: "Next conversation",
  priorities: { urgent: "Urgent", high: "High", medium: "Medium", normal: "Normal" },
  export: "Export CSV",
  exporting: "Exporting…",
  exportFailed: "The export failed.",
  opened: "Opened",
  moreFilters: "More filters",
  fewerFilters: "Fewer filters",
  findTarget: "Search teams and agents",
  snooze: { monday: "Next Monday at 9:00", other: "Another time" },

  myStatus: "Your status",
  saveAbsence: "Save reason and duration",
  wrapUp: "Wrap-up",

  owner: {
    stayed: (n: number) => `${conversations(n)} did not move, because someone claimed or assigned ${n === 1 ? "it" : "them"} manually.`,
    mayStay: "Conversations that someone claimed or assigned manually did not move.",
    moveAnyway: "Reassign anyway",
    moved: (n: number) => `${conversations(n)} assigned to {agent}.`,
  },

  autoAway: {
    name: "Automatic away",
    hint: (minutes: number) =>
      `Members become unavailable in all their teams ${minutes} minutes after closing the console, and available when they open it again.`,
    state: (on: number, all: number) => (on ? `On for ${on} of ${all} members. Turn it on again after adding members.` : "Currently off."),
    turnOn: "Turn on",
    turnOff: "Turn off",
    turnedOn: "Automatic away is on for all members.",
    turnedOff: "Automatic away is off for all members.",
    failed: (n: number) => `Automatic away was not changed for ${n === 1 ? "1 member" : `${n} members`}.`,
  },

  keys: {
    enabled: "Use single-key shortcuts",
    everywhere: "On every screen",
    inList: "In the list",
    inConversation: "In a conversation",
    control: "Ctrl",
    open: "Open conversation",
    select: "Select row",
    note: "Write a note",
    close: "Close or reopen",
    accept: "Accept offer",
    decline: "Decline offer",
    menu: "Move in a list or menu",
    mine: "My conversations",
  },
};
