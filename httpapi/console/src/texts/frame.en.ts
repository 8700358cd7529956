// English texts of the frame around every screen, and of an agent's team membership.

export const frame = {
  settings: "Settings",
  goTo: "Go to {screen}",
  newOffer: "New offer",
  offerWaits: "An offer is waiting. Accept or decline it at the top of the page.",
  unread: (n: number) => (n === 1 ? "1 unread conversation" : `${n} unread conversations`),
  notifications: (n: number) => (n === 1 ? "1 notification" : `${n} notifications`),
  signInId: "Your sign-in id: {id}",
  welcome: "Your password is set. To sign in again, use your id: {id}",
  dismiss: "Dismiss",
  group: "Group",
  myTeams: "Join or leave teams",
  join: "Join {team}",
  leave: "Leave {team}",
  joined: "You joined {team}. You get a conversation when it is your turn.",
  left: "You left {team}.",
  throughGroup: "You are in {team} through a group. Only a supervisor can change that.",
};
