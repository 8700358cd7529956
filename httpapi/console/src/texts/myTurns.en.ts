import type { Decision, LostTurns, OwnTurnsReport } from "../../client/rondo";
import { reasons } from "../data/routing.json";
import type { Labels, SomeLabels } from "./labels";

const number = new Intl.NumberFormat("en", { maximumFractionDigits: 2 }).format;

/** Texts of the screen "My turns". */
export const myTurns = {
  number,
  /** The server writes the sentence and the other causes in English. */
  explain: (report: OwnTurnsReport): Pick<OwnTurnsReport, "summary" | "other_causes"> => report,
  calculation: "How this adds up",
  otherCauses: "Other causes",
  notAnAgent: "Only agents have turns. Sign in as an agent, or choose one under “View as”.",
  turnedOff: "Your turns are not shown. A supervisor can turn this on in the team's settings, unless figures per agent are off.",
  noTeam: "You were in none of the selected teams in this period.",
  hiddenTeams: "Teams that do not show turns are not included: {teams}.",
  missed: "Turns missed",
  teamTurns: "Turns in your teams",
  details: "Details",
  lists: { missed: "Skipped", received: "Received", without_turn: "Without a turn" } satisfies Record<OwnTurnsReport["list"], string>,
  hints: {
    missed: "Each time that the rotation skipped you. A skip usually costs less than one turn, because a round without you is shorter.",
    received: "Each conversation or lead that used one of your turns. Refunded turns are not included.",
    without_turn: "Work in your teams that was assigned outside the rotation, and used no one's turn.",
  } satisfies Record<OwnTurnsReport["list"], string>,
  empty: {
    missed: "You were not skipped in this period.",
    received: "You had no turn in this period.",
    without_turn: "Nothing went to others without a turn in this period.",
  } satisfies Record<OwnTurnsReport["list"], string>,
  columns: { at: "Time", customer: "Customer", team: "Team", reason: "Reason", kind: "Assigned", assignee: "Assignee" },
  toOthers: "To others",
  toYou: "To you",
  hidden: "Not visible to you",
  newest: "These are the newest {shown} of {total}.",
  more: "Show more",
  shorten: "For older ones, choose a period that ends earlier.",
  reason: {
    ...reasons,
    no_access: "no access to the inbox",
    declined: "offer not accepted",
    excluded: "excluded from the conversation",
  } satisfies Record<LostTurns["reason"], string> as Labels,
  kind: {
    owner: "To the contact's owner",
    account_owner: "To the account's owner",
    last_assignee: "To the previous assignee",
    default_assignee: "To the inbox's default assignee",
    writer: "To the agent who wrote first",
    deputy: "To a deputy",
    rule: "By a rule",
    fallback: "By a fallback",
    escalation: "By an escalation",
    claim: "By a claim",
    manual: "Manually",
    transfer: "By a transfer",
    offer: "By an offer",
    undo: "By undoing a decision",
  } satisfies SomeLabels<Decision["kind"]> as Labels,
};
