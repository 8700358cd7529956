import type { Change, Condition, Step } from "../../../client/rondo";
import { describeChange } from "../../components/changeLines";
import { agentName, inboxName, teamName } from "../../data/directory";
import { t } from "../../texts";
import { priorityLabel } from "../timeline/priority";
import { rulePartPointer } from "./findings";
import { describeCondition, describeStep, getStepKind } from "./sentence";

/** Lists what publishing would change. */
export function PendingChanges({ changes }: { changes: Change[] }) {
  if (!changes.length) return null;
  return (
    <details class="rule-differs">
      <summary>{t.rules.changes(changes.length)}</summary>
      <ChangeList changes={changes} />
    </details>
  );
}

export function ChangeList({ changes }: { changes: Change[] }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrolling list must be reachable by keyboard
    <ul class="rows rule-changes" tabIndex={0}>
      {changes.map((change) => (
        <li key={change.pointer + JSON.stringify(change.before)}>
          <span class="soft">{describeLocation(change.pointer)}</span>
          <span class="grow">
            {change.before !== null && <del>{formatChangedValue(change.pointer, change.before)}</del>}{" "}
            {change.after !== null && <ins>{formatChangedValue(change.pointer, change.after)}</ins>}
          </span>
        </li>
      ))}
    </ul>
  );
}

/** Describes a change in one line, with its old and new value. */
export function describeRuleChange({ pointer, before, after }: Change): string {
  const format = (value: unknown) => (value === null ? t.entry.none : formatChangedValue(pointer, value));
  return describeChange(describeLocation(pointer), format(before), format(after));
}

/** Names the part and field of the rule that a pointer refers to. */
function describeLocation(pointer: string): string {
  const owner = rulePartPointer(pointer);
  const part = owner.startsWith("/on") ? t.rules.when : owner.startsWith("/when") ? t.rules.if : owner ? t.rules.thenDo : "";
  const field = pointer.slice(owner.length).split("/").at(-1) ?? "";
  return [part, t.rules.member[field] ?? field].filter(Boolean).join(", ");
}

function formatChangedValue(pointer: string, value: unknown): string {
  if (Array.isArray(value)) return t.list(value.map((item) => formatChangedValue(pointer, item)));
  if (typeof value === "object" && value) {
    if (getStepKind(value as Step)) return describeStep(value as Step);
    const node = value as Condition;
    return node.field || node.all || node.any || node.not ? describeCondition(node) : JSON.stringify(value);
  }
  const member = pointer.split("/").at(-1) ?? "";
  if (member === "priority") return priorityLabel(Number(value));
  const text = String(value);
  const named: Record<string, (id: string) => string> = { team: teamName, supervisors: teamName, agent: agentName, inbox: inboxName };
  return named[member]?.(text) ?? (t.rules.on as Record<string, string>)[text] ?? t.rules.strategy[text] ?? t.rules.assignTo[text] ?? text;
}
