// English texts of daily work: the detail pane, status, wrap-up and shortcuts.

const conversations = (n: number) => (n === 1 ? "1 conversation" : `${n} conversations`);

export const workspace = {
  search: "Search customers",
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
  snooze: { monday: "Next Monday at 9:00", other: "Another time", date: "Date", past: "This time has passed. Enter a later time or date." },

  moreViews: "More views",
  showing: "Showing {customer}",
  keepChange: "Keep change",
  unknownContact: "Unknown contact",
  transferNote: "Note for the receiver (optional)",
  tooLateToUndo: "You can no longer undo this transfer. Ask the receiver or a supervisor.",
  undoAll: (n: number) => `Undo all ${n}`,
  reopenedSome: (n: number, all: number) => `${n} of ${all} conversations reopened.`,
  warnings: "Warnings",
  interrupted: "Rondo cannot be reached. Retrying automatically.",
  reconnected: "Rondo can be reached again.",
  signOut: {
    warning: "While you are Available, you get new conversations even after you sign out.",
    unavailable: "Set my status to Unavailable",
  },

  myStatus: "Your status",
  saveAbsence: "Save reason and duration",
  wrapUp: "Wrap-up",

  owner: {
    stayed: (n: number) => `${conversations(n)} did not move, because someone claimed or assigned ${n === 1 ? "it" : "them"} manually.`,
    mayStay: "Conversations that someone claimed or assigned manually did not move.",
    moveAnyway: "Reassign anyway",
    moved: (n: number) => `${conversations(n)} assigned to {agent}.`,
  },

  keys: {
    enabled: "Use single-key shortcuts",
    typing: "You are typing outside a text field. Shortcuts are paused until you stop.",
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
