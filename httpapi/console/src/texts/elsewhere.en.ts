// English texts for teams that work in their own tools.

export const elsewhere = {
  question: "Where do agents work on these?",
  options: { here: "Rondo sees their replies", elsewhere: "In another tool" },
  hint: "Choose “In another tool” if they reply by their own email, phone or CRM. Rondo then expects no replies, and closes conversations after 7 quiet days. Owners stay.",
  hours: {
    question: "When do they work?",
    hint: "With working hours, leads that arrive just before an agent’s time off go to a colleague. Without them, a colleague gets a list.",
    days: { unknown: "No fixed hours", weekdays: "Monday to Friday", withSaturday: "Monday to Saturday", daily: "Every day" },
    range: "Working hours",
    zone: "Time zone",
  },
  problem: "Rondo sees no replies there. Do your agents work in another tool?",
  teamWaits: "The service level target or an escalation of {team} waits for replies that Rondo does not see. Remove it.",
  days: "days",
  never: "Never",
  closingHint: "Only assigned conversations close, and none whose customer is still waiting. The owner stays.",
  notMeasured: "Not measured",
  released: "{agent} was released. Conversations requeued: {requeued}. Kept: {kept}. Customers who change owner: {owners_changed}.",
  ruleHours: "Respect office hours",
  ruleHoursHint: "If the inbox holds conversations outside its office hours, the rule only picks the team until it opens.",
  ruleHoursOptions: { respect: "Yes", ignore: "No, assign at any time" },
};
