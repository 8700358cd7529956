import type { SimulationResult } from "../../client/rondo";

const plural = (n: number, singular: string, pluralForm: string) =>
  n === 1 ? singular : pluralForm.replace("{n}", n.toLocaleString("en"));

export const whatIf = {
  button: "Try on last week",
  title: "Last week with your changes",
  running: "Replaying the week on a copy. Nothing is saved or sent.",
  cancel: "Cancel",
  close: "Close",
  fidelity: "Without your changes, the simulation reproduces {n} of {of} real decisions.",
  period: "Period: {from} to {to}.",
  verdicts: {
    none: "No verdict: the simulation is too far from what happened.",
    better: "Customers would have waited less.",
    worse: "Customers would have waited longer.",
    same: "Customers would have waited about as long.",
    mixed: "Some figures would have been better, and others worse.",
    depends: "The effect depends on when conversations close.",
  } satisfies Record<SimulationResult["verdict"], string>,
  columns: ["What happened", "Unchanged", "With changes"],
  figure: "Figure",
  figures: {
    conversations: "Conversations",
    within: "Assigned within {time}",
    level: "Service level",
    waited: "Assigned after a wait",
    mean: "Mean wait (assigned)",
    p95: "95th percentile (assigned)",
    longest: "Longest wait (assigned)",
    unassigned: "Not assigned",
    longestUnassigned: "Longest wait (not assigned)",
    fallbacks: "Fallbacks",
  },
  perAgent: "Conversations per agent",
  moreAgents: (n: number) => plural(n, "1 more agent changes less, or not at all.", "{n} more agents change less, or not at all."),
  alternative: "If conversations close when they really did, instead of lasting as long",
  differences: (n: number) =>
    plural(n, "1 conversation goes to another agent, or at another time", "{n} conversations go to another agent, or at another time"),
  arrived: "Arrived",
  atOnce: "at once",
  after: "after {time}",
  to: "{agent}, {when}",
  assumed: "Assumptions",
  hiddenCount: "at least one",
  /** By code. The node's English text is used for any other. */
  assumptions: {} as Record<string, string>,
  /** By error code. */
  faults: {
    too_little_history: "There is too little history. A simulation needs at least 10 conversations.",
    too_much_history: "There is too much history to simulate on a node. Run rondo simulate on a backup instead.",
    too_busy: "Someone else is running a simulation. Try again in a minute.",
    cancelled: "This simulation was canceled because you started another.",
  } as Record<string, string>,

  staffing: {
    title: "Staffing",
    description: "Estimate how many agents the team needs in each hour, from the last eight weeks.",
    percent: "Goal (% assigned)",
    within: "Within",
    work: "Work per conversation",
    measured: "While open",
    estimate: "Estimate",
    reading: "Reading the history.",
    gaps: (n: number) =>
      n ? plural(n, "Too few agents in 1 hour of the week.", "Too few agents in {n} hours of the week.") : "Enough agents in every hour.",
    unknown: "The history does not cover a whole week yet.",
    needed: "Needed",
    missing: "Missing",
    scheduled: "On a shift in the coming week",
    available: "Usually available",
    basis: "Based on {n} conversations of {time} on average, {slots} at a time per agent.",
    patient: "Customers never give up.",
    impatient: "Customers give up after {time} on average.",
    assumed: "Breaks, absences and work for other teams are not included. Time zone: {zone}.",
    hour: "Check one hour",
    confirm: "Simulate",
    simulating: "Simulating the hour.",
    trial: (agents: number, met: number, runs: number) =>
      `${plural(agents, "1 agent meets", "{n} agents meet")} the goal in ${met} of ${runs} simulated weeks.`,
    faults: {
      no_capacity: "The team has no capacity, so nobody would ever wait. Enter the minutes of work per conversation.",
      long_conversations: "Conversations stay open much longer than the work takes. Enter the minutes of work per conversation.",
    } as Record<string, string>,
  },
};
