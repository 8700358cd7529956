import type { TurnAdjustment } from "../../client/rondo";

/** Texts about quotas, even totals, corrections of turns and wrap-up time. */
export const quotas = {
  /** The labels of team settings, by form field. */
  fields: {
    rate: "Quota per agent",
    time_zone: "Time zone",
    wrap_up_seconds: "Wrap-up time",
    period: "Even out totals per",
    count_manual: "Count manual assignments",
    count_owned: "Count assignments to owners",
    max_catch_up: "Catch-up limit",
  },
  hints: {
    rate: "Limits how many conversations and leads each member is assigned automatically. Further work waits or goes to others.",
    time_zone: "Days, weeks and months begin at midnight in this time zone. Weeks begin on Monday.",
    wrap_up_seconds: "After a conversation is closed, its agent gets no new one from any team for this long.",
    max_catch_up: "The most assignments that a member can make up, for example after leave.",
  },
  periods: { day: "Day", week: "Week", month: "Month" },
  window: "Sliding window",
  per: "Quota period",
  windowLength: "Length of the window",
  limit: "Assignments per agent",
  individual: "Individual quotas",
  quotaOf: "Quota for {agent}",
  used: "{used} of {limit} used",
  total: "{total} this period",
  credited: (n: number) => (n === 1 ? "1 extra turn" : `${n} extra turns`),
  skips: (n: number) => (n === 1 ? "skips 1 turn" : `skips ${n} turns`),
  how: { fewest_given: "fewest assignments in this period", turn_credited: "credited turn" },
  endWrapUp: "End wrap-up",
  wrapUpEnded: "Wrap-up ended.",

  adjust: {
    title: "Credit or debit turns",
    about: "A credit lets a member go first. A debit makes them skip turns. Both apply immediately and appear in the turns report.",
    agent: "Member",
    turns: "Number of turns",
    reason: "Reason",
    credit: "Credit turns",
    debit: "Debit turns",
    credited: "Turns credited to {agent}.",
    debited: "{agent} will skip turns.",
    cancel: "Cancel",
    cancelOf: "Cancel for {agent}: {what}",
    cancelled: "Pending turns cancelled.",
  },
  report: {
    title: "Credits and debits",
    when: "Time",
    team: "Team",
    change: "Change",
    by: "By",
    kinds: {
      credit: "credit",
      skip: "debit",
      credit_cancelled: "credit cancelled",
      skip_cancelled: "debit cancelled",
    } satisfies Record<TurnAdjustment["kind"], string>,
  },
};
