import type { Condition, RuleField } from "../../../client/rondo";
import { Icon } from "../../parts/Icon";
import { Named, NumberField, Select } from "../../parts/settings";
import { fill, t } from "../../texts";
import { fields } from "./data";
import { Pick, Word } from "./fields";
import { isThing, type Thing } from "./pick";
import { prefixOf, valueWords } from "./sentence";

/** The most commonly used fields, listed first. */
export const newComparison = (): Condition => ({ field: "contact.vip", op: "is", value: "true" });

const lists = ["in", "not_in", "has_any", "has_all"];
const bare = ["set", "not_set"];
const dates = ["before", "after", "on_or_before", "on_or_after"];
const caseless = [...bare, ...dates, "at_least", "at_most", "more_than", "less_than"];

interface Props {
  node: Condition;
  set: (node: Condition) => void;
}

/** A single condition: field, operator and value. */
export function Comparison({ node, set }: Props) {
  const known = fields.value.value ?? [];
  const field = known.find((one) => one.name === prefixOf(node.field ?? ""));
  const options = Object.fromEntries(known.map((one) => [one.name, fieldName(one)]));
  if (!field) options[node.field ?? ""] = node.field ?? "";
  const choose = (name: string) => {
    const next = known.find((one) => one.name === name);
    if (next) set({ field: name, ...compared(next, next.operators[0] ?? "is", undefined) });
  };
  const own = field?.name.endsWith(".") ? field.name : "";
  return (
    <>
      <Select name={t.rules.fieldIs} value={field?.name ?? node.field ?? ""} options={options} choose={choose} />
      {own && (
        <Word
          name={t.rules.fieldCalled}
          value={node.field?.slice(own.length)}
          set={(name) => set({ ...node, field: own + name })}
          empty={t.rules.fieldCalled}
        />
      )}
      {field?.of && isThing(field.of) && (
        <Pick
          thing={field.of}
          value={node.of}
          set={(of) => set(withOf(node, of))}
          empty={field.of_required ? t.rules.choose : (t.rules.ownOf[field.of] ?? "")}
        />
      )}
      {field && field.type !== "yes_no" && (
        <Select
          name={t.rules.opIs}
          value={node.op ?? ""}
          options={Object.fromEntries(field.operators.map((op) => [op, t.rules.op[op] ?? op]))}
          choose={(op) => set({ field: node.field ?? "", ...(node.of && { of: node.of }), ...compared(field, op, node) })}
        />
      )}
      {field && !bare.includes(node.op ?? "") && <Compared field={field} node={node} set={set} />}
      {field?.any_case && !caseless.includes(node.op ?? "") && (
        <Named name={t.accounts.anyCase}>
          <input
            type="checkbox"
            checked={node.any_case ?? false}
            onChange={(event) => set(withAnyCase(node, event.currentTarget.checked))}
          />
        </Named>
      )}
    </>
  );
}

function fieldName({ name, of }: RuleField): string {
  const parts = { of: t.rules.someOf[of ?? ""] ?? "", name: "…" };
  return fill(t.rules.yesNo[name]?.[0] ?? t.rules.field[name] ?? name, parts);
}

const withOf = ({ of: _, ...rest }: Condition, of: string): Condition => (of ? { ...rest, of } : rest);

const withAnyCase = ({ any_case: _, ...rest }: Condition, on: boolean): Condition => (on ? { ...rest, any_case: true } : rest);

/** Adapts a condition to a new field or operator, keeping the values that are still valid. */
function compared(field: RuleField, op: string, old: Condition | undefined): Condition {
  const values = old?.values ?? (old?.value ? [old.value] : []);
  if (bare.includes(op)) return { op };
  const next = lists.includes(op) ? { op, values: values.length ? values : [first(field)] } : { op, value: values[0] ?? first(field) };
  return withAnyCase(next, Boolean(old?.any_case) && !caseless.includes(op));
}

const first = ({ type, values }: RuleField) => values[0] ?? (type === "yes_no" ? "true" : type === "number" ? "1" : "");

function Compared({ field, node, set }: Props & { field: RuleField }) {
  if (dates.includes(node.op ?? ""))
    return <Word name={t.rules.valueIs} value={node.value} set={(value) => set({ ...node, value })} empty={t.accounts.dateExample} />;
  if (!lists.includes(node.op ?? "")) return <Value field={field} value={node.value ?? ""} set={(value) => set({ ...node, value })} />;
  const values = node.values ?? [];
  const put = (next: string[]) => set({ ...node, values: next });
  return (
    <>
      {values.map((value, k) => (
        <span key={k} class="row one-of">
          <Value field={field} value={value} set={(next) => put(values.map((old, n) => (n === k ? next : old)))} />
          {values.length > 1 && (
            <button
              type="button"
              class="button plain icon-only"
              aria-label={fill(t.rules.removeValue, { value: valueWords(field.name, value) })}
              onClick={() => put(values.filter((_, n) => n !== k))}
            >
              <Icon name="close" />
            </button>
          )}
        </span>
      ))}
      <button type="button" class="button plain icon-only" aria-label={t.rules.addValue} onClick={() => put([...values, first(field)])}>
        <Icon name="plus" />
      </button>
    </>
  );
}

const things: Record<string, Thing> = {
  "conversation.inbox": "inbox",
  "conversation.team": "team",
  "conversation.assignee": "agent",
  "contact.owner": "agent",
  "contact.account_owner": "agent",
};

/** The value input. It is a select if the field has a fixed set of values. */
function Value({ field, value, set }: { field: RuleField; value: string; set: (value: string) => void }) {
  const name = t.rules.valueIs;
  const thing = things[field.name];
  if (field.type === "yes_no")
    return <Select name={name} value={value} options={{ true: t.rules.yes, false: t.rules.no } as Record<string, string>} choose={set} />;
  if (thing) return <Pick thing={thing} value={value} set={set} />;
  const few = field.name === "conversation.channel" ? Object.keys(t.inboxes.kinds) : field.values;
  if (few.length) {
    const options = [...new Set([...few, value])].filter((one) => one || !value);
    return (
      <Select
        name={name}
        value={value}
        options={Object.fromEntries(options.map((one) => [one, valueWords(field.name, one) || t.rules.choose]))}
        choose={set}
      />
    );
  }
  if (field.type === "number")
    return (
      <NumberField
        name={name}
        value={value === "" ? null : Number(value)}
        set={(n) => set(String(n ?? ""))}
        {...(field.max !== null && { most: field.max })}
      />
    );
  return <Word name={name} value={value} set={set} />;
}
