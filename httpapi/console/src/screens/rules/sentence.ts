import type { AssignStep, Condition, RuleBody, Step, Trigger } from "../../../client/rondo";
import { inboxName, nameOf, teamName, teams } from "../../data/directory";
import { fill, t } from "../../texts";
import { span } from "../../texts/times";
import { ruleName, scheduleName } from "./data";

// Builds readable summaries of rules.

type Body = Pick<RuleBody, "on" | "when" | "steps">;

const time = (seconds: number | null | undefined) => span((seconds ?? 0) * 1000);

/** Summarises a rule in one sentence. */
export function sayRule({ on, when, steps }: Body): string {
  const parts = { on: sayTrigger(on), when: when ? sayCondition(when) : "", steps: saySteps(steps) || t.rules.nothing };
  return fill(when ? t.rules.sentenceIf : t.rules.sentence, parts);
}

export function sayTrigger(on: Trigger): string {
  const main = { ...on, for_seconds: time(on.for_seconds), schedule: scheduleName(on.schedule), status: t.status[on.status ?? ""] ?? "" };
  const which = t.rules.onWhich[on.on] ?? "";
  const known = which && [...which.matchAll(/\{(\w+)\}/g)].every(([, name]) => on[name as keyof Trigger]);
  const where = [
    on.inbox && fill(t.rules.where.inbox, { value: inboxName(on.inbox) }),
    on.team && fill(t.rules.where.team, { value: teamName(on.team) }),
  ];
  const words = Object.fromEntries(Object.entries(main).map(([name, value]) => [name, String(value ?? "")]));
  return [known ? fill(which, words) : t.rules.on[on.on], ...where].filter(Boolean).join(" ");
}

export function sayCondition(node: Condition): string {
  const inner = (list: Condition[], join: string) =>
    list.map((one) => (one.all?.length || one.any?.length ? `(${sayCondition(one)})` : sayCondition(one))).join(join);
  if (node.all?.length) return inner(node.all, t.rules.and);
  if (node.any?.length) return inner(node.any, t.rules.or);
  if (node.not) return sayDenied(node.not);
  return sayComparison(node);
}

function sayDenied(node: Condition): string {
  const sure = node.field && t.rules.yesNo[node.field] && node.value;
  return sure
    ? sayComparison({ ...node, value: node.value === "true" ? "false" : "true" })
    : fill(t.rules.not, { what: sayCondition(node) });
}

function sayComparison({ field: name, of, op, value, values, any_case }: Condition): string {
  const field = name ?? "";
  const kind = field.split(".")[0] ?? "";
  const parts = { of: nameOfThing(kind, of) || (t.rules.ownOf[kind] ?? ""), name: field.split(".").slice(2).join(".") };
  const pair = t.rules.yesNo[field];
  if (pair) return fill(pair[value === "false" ? 1 : 0], parts);
  const what = fill(t.rules.field[field] ?? t.rules.field[prefixOf(field)] ?? field, parts);
  const compared = (values?.length ? values : [value ?? ""]).map((one) => valueWords(field, one));
  return [what, t.rules.op[op ?? ""] ?? op, t.list(compared.filter(Boolean)), any_case && `(${t.accounts.anyCase})`]
    .filter(Boolean)
    .join(" ");
}

/** Returns the prefix of a user-defined field, such as "contact.field.". */
export const prefixOf = (field: string) =>
  ["contact.field.", "conversation.attribute."].find((prefix) => field.startsWith(prefix)) ?? field;

export function nameOfThing(kind: string, id: string | null | undefined): string {
  if (kind === "team") return teamName(id);
  if (kind === "agent") return nameOf(id);
  return kind === "schedule" ? scheduleName(id) : (id ?? "");
}

export function valueWords(field: string, value: string): string {
  if (field === "conversation.inbox") return inboxName(value);
  if (field === "conversation.team") return teamName(value);
  if (field === "conversation.assignee" || field === "contact.owner" || field === "contact.account_owner") return nameOf(value);
  if (field === "conversation.channel") return t.inboxes.kinds[value] ?? value;
  return t.rules.value[value] ?? t.status[value] ?? value;
}

const shown = 3;

export function saySteps(steps: Step[]): string {
  const words = steps.slice(0, shown).map(sayStep);
  if (steps.length > shown) words.push(t.rules.moreSteps(steps.length - shown));
  return words.reduce((one, next) => (one ? fill(t.rules.next, { one, next }) : next), "");
}

export type StepKind = Exclude<keyof Step, "label">;

export const stepKinds = (): StepKind[] => Object.keys(t.rules.stepName) as StepKind[];

export const kindOf = (step: Step): StepKind | undefined => stepKinds().find((kind) => step[kind]);

export function sayStep(step: Step): string {
  const kind = kindOf(step);
  if (!kind) return "";
  if (step.assign) return sayAssign(step.assign);
  if (step.branch) return sayBranch(step);
  return fill(t.rules.step[kind], wordsOf(step));
}

function sayAssign(assign: AssignStep): string {
  const eligible = assign.team && (assign.assign_to ?? teams.value.get(assign.team)?.rotation.assign_to);
  const how = [t.rules.strategy[assign.strategy ?? ""], t.rules.assignTo[eligible ?? ""]];
  const main = [fill(t.rules.step.assign, { to: assigneeWords(assign) }), ...how].filter(Boolean).join(", ");
  const otherwise = assign.otherwise?.length ? fill(t.rules.ifNobody, { steps: saySteps(assign.otherwise) }) : "";
  return [main, otherwise].filter(Boolean).join("; ");
}

export function assigneeWords({ agent, team, owner, field }: AssignStep): string {
  if (agent) return nameOf(agent);
  if (team) return teamName(team);
  return owner ? t.rules.to.owner : field ? fill(t.rules.to.field, { field }) : t.rules.to.nobody;
}

function sayBranch({ branch }: Step): string {
  if (!branch) return "";
  const head = fill(t.rules.step.branch, { if: sayCondition(branch.if) });
  const otherwise = branch.else?.length ? fill(t.rules.otherwise, { steps: saySteps(branch.else) }) : "";
  return [head, saySteps(branch.then ?? []), otherwise].filter(Boolean).join(", ");
}

/** Returns the placeholder values of a step's summary. */
function wordsOf(step: Step): Record<string, string> {
  const { add_tag, remove_tag, set_field, set_priority, move, send_assignment_message: message, add_comment, notify } = step;
  const tag = add_tag ?? remove_tag;
  return {
    tag: tag?.tag ?? "",
    of: t.rules.of[tag?.of === "contact" ? "contact" : "conversation"],
    field: set_field?.field ?? "",
    value: set_field?.value || "–",
    priority: String(set_priority?.priority ?? 0),
    template: message?.template ? `“${message.template}”` : t.rules.message,
    note: add_comment?.note ?? "",
    who: notify?.agent
      ? nameOf(notify.agent)
      : notify?.supervisors
        ? fill(t.rules.who.supervisors, { team: teamName(notify.supervisors) })
        : t.rules.who.assignee,
    agent: nameOf(step.follow?.agent),
    time: time(step.snooze?.seconds),
    until: untilWords(step),
    to: move ? inboxName(move.inbox) || teamName(move.team) : (step.jump?.to ?? ""),
    rule: ruleName(step.trigger_rule?.rule ?? ""),
    url: step.webhook?.url ?? "",
  };
}

function untilWords({ wait }: Step): string {
  if (!wait?.schedule) return time(wait?.seconds);
  return fill(t.rules.until[wait.until === "closed" ? "closed" : "opened"], { schedule: scheduleName(wait.schedule) });
}

/** Returns the step at a pointer such as /steps/0/branch/then/1. */
export function stepAt(steps: Step[], pointer: string): Step | undefined {
  const [, first, ...rest] = pointer.split("/").slice(1);
  const step = steps[Number(first)];
  if (!rest.length || !step) return step;
  const [kind, way, ...more] = rest;
  const inner = kind === "branch" ? (way === "then" ? step.branch?.then : step.branch?.else) : undefined;
  return inner ? stepAt(inner, ["", "steps", ...more].join("/")) : undefined;
}

/** Describes the trigger or condition at a pointer such as /when/all/1. */
export function sayPart({ on, when }: Body, pointer: string): string {
  const [part, ...way] = pointer.split("/").slice(1);
  if (part !== "when" || !when) return sayTrigger(on);
  let node = when;
  while (way.length) {
    const [kind, place] = way;
    const next = kind === "not" ? node.not : kind === "all" || kind === "any" ? node[kind]?.[Number(place)] : undefined;
    if (!next) break;
    way.splice(0, kind === "not" ? 1 : 2);
    node = next;
  }
  return sayCondition(node);
}
