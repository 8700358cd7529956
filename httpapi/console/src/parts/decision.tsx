import type { ComponentChildren } from "preact";
import type { Decision } from "../../client/rondo";
import { customerName } from "../data/customers";
import { actorName, nameOf, teamName } from "../data/directory";
import { at } from "../shell/route";
import { screenAt } from "../shell/screens";
import { fill, t } from "../texts";
import { clockTime } from "../texts/times";
import { Say } from "./Say";
import { At } from "./time";

/** The customer's name as a link to the conversation's timeline. */
export function Customer({ conversation }: { conversation: string | null }) {
  const name = <bdi>{customerName(conversation)}</bdi>;
  if (!conversation || !screenAt("story")) return <b>{name}</b>;
  return (
    <a href={at("story", conversation)}>
      <b>{name}</b>
    </a>
  );
}

/** Summarises a decision in one line. */
export function Headline({ decision }: { decision: Decision }) {
  const parts: Record<string, ComponentChildren> = {
    customer: <Customer conversation={decision.conversation} />,
    agent: <b>{nameOf(decision.offered_to ?? decision.assignee)}</b>,
    team: <bdi>{teamName(decision.team)}</bdi>,
  };
  return <Say text={headlineOf(decision)} parts={parts} />;
}

function headlineOf(decision: Decision): string {
  if (decision.offered_to) return t.decision.offered;
  if (decision.assignee) return t.decision.to;
  if (decision.kind === "unassign") return t.decision.held;
  return decision.team ? t.decision.waits : t.decision.waitsAnywhere;
}

const named = 3;

/** Returns the reason for a decision, including the skipped agents. */
export function whyOf(decision: Decision): string {
  const team = teamName(decision.team);
  const noted = (["turn_credited", "fewest_given"] as const).find((note) => decision.notes.includes(note));
  const how = noted ? t.quotas.how[noted] : t.decision.how[decision.offered_to ? "rotation" : decision.kind];
  const cause = decision.assignee || decision.offered_to ? "" : (t.cause[decision.reason ?? ""] ?? "");
  const said = decision.said ? fill(t.decision.said, { said: decision.said.replaceAll("_", " ") }) : "";
  const parts = { by: actorName(decision.actor), before: nameOf(decision.previous_assignee), team };
  const all = [fill(how ?? "", parts), decision.kind === "unassign" ? "" : fill(cause, parts), passedOver(decision), said];
  return all.filter(Boolean).join(", ");
}

function passedOver(decision: Decision): string {
  const people = decision.passed_over
    .slice(0, named)
    .map((passed) => fill(t.decision.passedOne, { agent: nameOf(passed.agent), reason: t.reason[passed.reason] ?? passed.reason }));
  const counted = Object.values(decision.passed_over_counts).reduce((sum, n) => sum + n, 0);
  const more = Math.max(decision.passed_over.length, counted) - people.length;
  if (more > 0) people.push(t.decision.passedMore(more));
  return people.length ? fill(t.decision.passed, { people: t.list(people) }) : "";
}

/** Replaces the UTC times in a sentence from the API with local times. */
export const withLocalTimes = (sentence: string) =>
  sentence.replace(/(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC/g, (_, day, time) => clockTime(`${day}T${time}Z`));

/** Classifies a decision for display: a turn, a wait, or neither. */
export function Dot({ decision }: { decision: Decision | null }) {
  const waits = decision && !decision.assignee && !decision.offered_to && decision.kind !== "unassign";
  return <span class={decision?.consumed_turn ? "dot turn" : waits ? "dot waits" : "dot"} />;
}

export function DecisionLine({ decision, fresh }: { decision: Decision; fresh: boolean }) {
  return (
    <li class={fresh ? "new" : ""} data-decision={decision.id}>
      <Dot decision={decision} />
      <span>
        <Headline decision={decision} />
      </span>
      <At class="small dim" time={decision.at} />
      <span class="why">{whyOf(decision)}</span>
    </li>
  );
}
