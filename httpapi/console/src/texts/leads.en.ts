// English texts of leads, and of passing on an agent's work.

import type { Holdings } from "../../client/rondo";

export const leads = {
  work: "Mark as worked",
  worked: "The lead of {customer} was worked and is closed.",
  open: "Contact the customer, then mark the lead as worked. Until then it counts toward your capacity and can be escalated.",
  submission: {
    title: "Answers: {form} ({inbox})",
    shortened: "Some answers exceeded a limit and were shortened.",
    omitted: "Later submissions that are no longer kept: {n}",
  },
  closeQuestion: "This lead cannot be reopened after it is closed.",
  closeAnswer: "Close lead",
  qualify: "Qualify",
  qualifyQuestion: "This marks the customer as qualified for good. A rule for qualified leads can then hand the lead to another team.",
  qualifyAnswer: "Mark as qualified",
  qualified: "Qualified",
  junk: "Junk",
  junkQuestion: "This closes the lead and refunds its turn, so the agent goes first once. Turns can be refunded for 30 days.",
  junkAnswer: "Close and refund",
  refunded: "The turn was refunded to {agent}.",
  noTurn: "The lead used no turn, so there is nothing to refund.",
  keepOpenHint: "In an inbox that assigns its forms, leads always stay open.",
  keepOpen: "Keep a lead open until it is worked",
  speed: "Speed to lead (median)",
  routing: {
    byRules:
      "Only rules assign this inbox’s forms. Its team, members, office hours and limits do not apply to leads, and leads without a rule are closed unassigned.",
    rulesFirst: "Rules see every form first. This inbox’s team, mode and office hours apply only to leads that these rules do not assign:",
    afterUpgrade: "You can change this once the upgrade is finished.",
    notForForms: "Does not apply to forms",
    convert: "Use inbox settings for forms",
    converted: "The inbox now assigns its forms, and any rule that stood in for it is paused. Open leads stay where they are.",
    alwaysOwner: "The assignee of a lead becomes the owner even when this is off.",
  },
  unworked: "Leads without a response",

  holdings: {
    title: "Ownership",
    contacts: "Contacts",
    conversations: "Conversations",
    leads: "Leads",
    references: "Settings that refer to this agent",
    blocks: "change this before deleting",
    kinds: {
      rule: "Rule",
      team_fallback: "Fallback of team",
      team_escalation: "Escalation of team",
      team_supervisor: "Supervisor of team",
      inbox_default_assignee: "Default assignee of inbox",
      inbox_bot: "Bot of inbox",
      agent_deputy: "Deputy of",
      token: "Token",
    } satisfies Record<Holdings["references"][number]["kind"], string>,
    successor: "Give contacts to",
    later: "Decide later",
    choose: "Choose a team or an agent",
    team: "Team {name}",
    description:
      "A team shares the contacts evenly. Each conversation goes to its contact’s owner, or is requeued if the owner is unavailable or at capacity.",
    confirmDelete: "This deletes {agent} and redistributes their contacts and conversations.",
    redistribute: "Redistribute",
    started: "The work of {agent} is being redistributed.",
    running: "A redistribution is under way.",
    deleted: "This agent was deleted. Contacts that they still own are routed as if they had no owner.",
  },
};
