import type { ComponentChildren } from "preact";
import type { Decision } from "../../client/rondo";
import { customerName } from "../data/customers";
import { actorName, agentName, teamName } from "../data/directory";
import { routeUrl } from "../shell/route";
import { findScreen } from "../shell/screens";
import { interpolate, t } from "../texts";
import { formatClockTime } from "../texts/times";
import { Interpolate } from "./Interpolate";
import { Timestamp } from "./time";

/** The customer's name as a link to the conversation's timeline. */
export function CustomerLink({ conversation }: { conversation: string | null }) {
  const name = <bdi>{customerName(conversation)}</bdi>;
  if (!conversation || !findScreen("story")) return <b>{name}</b>;
  return (
    <a href={routeUrl("story", conversation)}>
      <b>{name}</b>
    </a>
  );
}

/** Summarises a decision in one line. */
export function DecisionHeadline({ decision }: { decision: Decision }) {
  const placeholders: Record<string, ComponentChildren> = {
    customer: <CustomerLink conversation={decision.conversation} />,
    agent: <b>{agentName(decision.offered_to ?? decision.assignee)}</b>,
    team: <bdi>{teamName(decision.team)}</bdi>,
  };
  return <Interpolate text={decisionHeadline(decision)} values={placeholders} />;
}

function decisionHeadline(decision: Decision): string {
  if (decision.offered_to) return t.decision.offered;
  if (decision.assignee) return t.decision.to;
  if (decision.kind === "unassign") return t.decision.held;
  return decision.team ? t.decision.waits : t.decision.waitsAnywhere;
}

/** Says why a conversation is unassigned. The API has one cause for a team that is absent and for one that is full. */
export const describeCause = (cause: string | null, team: string, isFull: boolean) =>
  isFull && (cause === "no_one_available" || cause === "queue_ahead")
    ? interpolate(t.problems.titles.at_capacity, { name: team })
    : interpolate(t.cause[cause ?? ""] ?? cause ?? "", { team });

const maxNamed = 3;

/** Returns the reason for a decision, including the skipped agents. */
export function explainDecision(decision: Decision): string {
  const team = teamName(decision.team);
  const noted = (["turn_credited", "fewest_given"] as const).find((note) => decision.notes.includes(note));
  const method = noted ? t.quotas.how[noted] : t.decision.how[decision.offered_to ? "rotation" : decision.kind];
  const isFull = Boolean(decision.passed_over_counts.at_capacity) || decision.passed_over.some(({ reason }) => reason === "at_capacity");
  const cause = decision.assignee || decision.offered_to ? "" : describeCause(decision.reason, team, isFull);
  const explanation = decision.said ? interpolate(t.decision.said, { said: decision.said.replaceAll("_", " ") }) : "";
  const placeholders = { by: actorName(decision.actor), before: agentName(decision.previous_assignee), team };
  const all = [interpolate(method ?? "", placeholders), decision.kind === "unassign" ? "" : cause, describeSkipped(decision), explanation];
  return all.filter(Boolean).join(", ");
}

/** Returns the name and the reason of a skipped agent. The agent is null if isolation hides them. */
export const describeSkip = ({ agent, reason }: Decision["passed_over"][number]) => ({
  agent: agent ? agentName(agent) : t.decision.hiddenAgent,
  reason: t.reason[reason] ?? reason,
});

export function describeSkipped(decision: Decision): string {
  const people = decision.passed_over.slice(0, maxNamed).map((passed) => interpolate(t.decision.skippedAgent, describeSkip(passed)));
  const counted = Object.values(decision.passed_over_counts).reduce((sum, n) => sum + n, 0);
  const more = Math.max(decision.passed_over.length, counted) - people.length;
  if (more > 0) people.push(t.decision.skippedMore(more));
  return people.length ? interpolate(t.decision.skipped, { people: t.list(people) }) : "";
}

/** Turns "language=de;skill=tax>=2" into "Language de, Skill tax ≥ 2". */
export function describeRequirement(requirement: string) {
  const kinds: Record<string, string> = t.quotas.requirements.kinds;
  return requirement
    .split(";")
    .map((part) => part.replace(/^(\w+)=/, (_, kind: string) => `${kinds[kind] ?? kind} `).replace(">=", " ≥ "))
    .join(", ");
}

/** Replaces the UTC times in a sentence from the API with local times. */
export const withLocalTimes = (sentence: string) =>
  sentence.replace(/(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC/g, (_, day, time) => formatClockTime(`${day}T${time}Z`));

/** Classifies a decision for display: a turn, a wait, or neither. */
export function DecisionDot({ decision }: { decision: Decision | null }) {
  const waits = decision && !decision.assignee && !decision.offered_to && decision.kind !== "unassign";
  return <span class={decision?.consumed_turn ? "dot turn" : waits ? "dot waits" : "dot"} />;
}

/** A decision in a list. Of several customers in a row who wait for the same reason, only the first shows it. */
export function DecisionLine({ decision, above, isNew }: { decision: Decision; above?: Decision | undefined; isNew: boolean }) {
  const explanation = explainDecision(decision);
  const isRepeated = above && !decision.assignee && !decision.offered_to && explainDecision(above) === explanation;
  return (
    <li class={isNew ? "new" : ""} data-decision={decision.id}>
      <DecisionDot decision={decision} />
      <span>
        <DecisionHeadline decision={decision} />
      </span>
      <Timestamp class="small dim" time={decision.at} />
      {!isRepeated && <span class="why">{explanation}</span>}
    </li>
  );
}
