import type { AgentTurns, LostTurns } from "../../client/rondo";
import { reasons } from "../data/routing.json";
import type { Labels } from "./labels";

type Cause = AgentTurns["work"]["causes"][number]["cause"];
type Clauses = [fewer: string, more?: string];

/** What follows "because". A skip reason needs an entry only if `skipped` does not fit it. */
const because: Record<Exclude<Cause, LostTurns["reason"]>, Clauses> & Partial<Record<Cause, Clauses>> = {
  as_owner: ["others got more as owners", "of customers that they own"],
  by_hand: ["others got more by hand", "of manual assignments and claims"],
  by_other_routes: ["others got more without a turn", "rules or settings chose them without a turn"],
  passed_on: ["their work was passed on", "colleagues passed more on"],
  returned: ["returning agents go first"],
  credited: ["turns were credited"],
  refunded: ["turns were refunded"],
  others_skipped: ["colleagues were skipped"],
  withdrawn_offers: ["offers were withdrawn"],
  incomplete_round: ["the round is not finished"],
  other_inboxes: ["their turns fell on other inboxes", "colleagues’ turns fell on other inboxes"],
  eligibility: ["they were eligible less often", "they were eligible more often"],
  unexplained: ["of a cause that the history does not show"],
  busier: ["they had more open conversations", "they had fewer open conversations"],
  ahead: ["the team evens out totals"],
  declined: ["they did not accept offers"],
  excluded: ["they were excluded from conversations"],
  skipping: ["turns were debited"],
};

/** Texts of the fairness report. */
export const fairness = {
  figures: { by_turn: "By turn", as_owner: "As owner", by_hand: "By hand", by_other_routes: "Other", passed_on: "Passed on" },
  kept: "Kept",
  share: "Share",
  keptOf: (kept: number, share: string) => `${kept} kept, share ${share}`,
  evenShare: "an even share",
  weightedShare: "the share by weight",
  keptShare: "{agent} kept {share}.",
  keptOther: (n: number, isOnlyCause: boolean) =>
    `{agent} kept ${Math.abs(n)} ${n < 0 ? "fewer" : "more"} than {share}, ${isOnlyCause ? "" : "mainly "}because {cause}.`,
  outsideRotation: "{agent} got work only outside the rotation.",
  leastOpen: "The strategy evens out open conversations, not totals.",
  overridesWeights: "A rule’s strategy overrides the team’s weights.",
  allCauses: "All causes",
  sized: (n: number, cause: string) => `${Math.abs(n)} ${n < 0 ? "fewer" : "more"} because ${cause}.`,
  skipped: (reason: string) => `they were ${(reasons as Labels)[reason] ?? reason}`,
  because,
};
