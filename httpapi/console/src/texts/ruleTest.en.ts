// Texts of the rule test, the choice of inboxes and the readings. They are loaded with the Rules screen.

import type { Labels } from "./labels";

export const ruleTest = {
  title: "Test rule",
  about: "Runs all rules on recent conversations, with and without this draft. Nothing is changed.",
  aboutOtherTrigger: "Counts the recent conversations that match now. To see where they would go, replay the last week.",
  run: "Test on the last 100",
  matches: (n: number, all: number) => (all ? `Matches ${n} of ${all}` : "No conversations yet"),
  stale: "The rule has changed since this test.",
  notMet: "Not met: {what}",
  notMatched: "Not matched",
  details: "Show each conversation",
  moved: (n: number, all: number) => (all ? `${n} of ${all} would go elsewhere` : "No conversations yet"),
  move: "{n} from {inbox}: {from} → {to}",
  noInbox: "leads without an inbox",
  moreMoves: (n: number) => `and ${n} more`,
  beforePublishing: "With this rule, recent conversations would go elsewhere:",
  destination: { owner: "their owner", nobody: "unassigned", closed: "closed", inbox: "inbox {name}" } as Labels,
  cannotTell: "Cannot tell for {n}: {why}",
  doubt: {
    text: "their text was not kept.",
    time: "it depends on when they arrive.",
    presence: "it depends on who is available.",
    steps: "a webhook or another rule decides.",
    history: "they have changed since they arrived.",
  } as Labels,
  hidden: "The earlier rule “{rule}” takes {n} of the matches.",
  values: "Values that missed",
  value: "{field}: “{value}”",
  emptyValue: "{field}: empty",
  unreadable: "cannot be read {reading}",
  missedRule: "Not matched: rule {rule}",

  readAs: "Read the answer",
  asTyped: "as typed",
  reading: {
    number: "as a number",
    list: "as a list",
    language: "as a language",
    country: "as a country",
    yes_no: "as yes or no",
  } as Labels,

  allInboxes: "All inboxes",
  allIncludes: "“All inboxes” includes {names}.",
  moreInboxes: (n: number) => `${n} more`,
  addInbox: "Add inbox",
  furtherInbox: "Inbox {n}",
  removeInbox: "Remove",
  noDefaultTeam: "None: route as usual",
};
