import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Condition, RuleField, Trigger } from "../../../client/rondo";
import { ListField } from "../../components/entry/ListField";
import { InlineLabel, NumberField, Select } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { PrioritySelect } from "../../components/PrioritySelect";
import { inboxes } from "../../data/directory";
import { interpolate, t } from "../../texts";
import { fields } from "./data";
import { InlineInput, ResourceSelect } from "./fields";
import { isResourceKind, type ResourceKind } from "./resourceOptions";
import { customFieldPrefix, describeValue, isChannelField } from "./sentence";
import { texts } from "./texts";

/** The most commonly used fields, listed first. */
export const newComparison = (): Condition => ({ field: "contact.vip", op: "is", value: "true" });

const listOperators = ["in", "not_in", "has_any", "has_all"];
const unaryOperators = ["set", "not_set"];
const dateOperators = ["before", "after", "on_or_before", "on_or_after"];
const numberOperators = ["at_least", "at_most", "more_than", "less_than"];
const operatorsWithoutCase = [...unaryOperators, ...dateOperators, ...numberOperators];

/** The fields whose name says how to read them. */
const usualReadings: Record<string, string> = { "contact.language": "language", "contact.country": "country" };

/** The trigger of the rule that is being edited. */
export const TriggerContext = createContext<Trigger | undefined>(undefined);

/** Only a form's trigger fills the form, and only forms and previews fill the fields for message text. */
function canBeFilled({ name }: RuleField, trigger: Trigger | undefined): boolean {
  if (name === "form") return trigger?.on === "form_submitted" || trigger?.on === "rule";
  if (name !== "conversation.text" && name !== "conversation.subject") return true;
  const covered = [...inboxes.value.values()].filter(({ id }) => !trigger?.inbox || id === trigger.inbox);
  return trigger?.on === "form_submitted" || covered.some((inbox) => inbox.previews || inbox.assignment.forms === "assign");
}

interface Props {
  node: Condition;
  onChange: (node: Condition) => void;
}

/** A single condition: field, operator and value. */
export function ComparisonFields({ node, onChange }: Props) {
  const known = fields.value.value ?? [];
  const field = known.find((ruleField) => ruleField.name === customFieldPrefix(node.field ?? ""));
  const trigger = useContext(TriggerContext);
  const offered = known.filter((ruleField) => ruleField === field || canBeFilled(ruleField, trigger));
  const options = Object.fromEntries(offered.map((ruleField) => [ruleField.name, fieldName(ruleField)]));
  if (!field) options[node.field ?? ""] = node.field ?? "";
  const select = (name: string) => {
    const next = known.find((ruleField) => ruleField.name === name);
    if (!next) return;
    const defaults = {
      any_case: next.any_case,
      read_as: readingsOf(next).includes(usualReadings[name] ?? "") ? usualReadings[name] : undefined,
    };
    onChange(adaptComparison(next, { field: name, ...defaults } as Condition, next.operators[0] ?? "is"));
  };
  const operators = (field && operatorsOf(field, node.read_as)) ?? [];
  const own = field?.name.endsWith(".") ? field.name : "";
  return (
    <>
      <Select name={t.rules.fieldIs} value={field?.name ?? node.field ?? ""} options={options} onSelect={select} />
      {own && (
        <InlineInput
          name={t.rules.fieldCalled}
          value={node.field?.slice(own.length)}
          onChange={(name) => onChange({ ...node, field: own + name })}
          empty={t.rules.fieldCalled}
        />
      )}
      {field?.of && isResourceKind(field.of) && (
        <ResourceSelect
          kind={field.of}
          value={node.of}
          onChange={(of) => onChange(withSubject(node, of))}
          empty={field.of_required ? t.rules.choose : (t.rules.ownOf[field.of] ?? "")}
        />
      )}
      {field?.readings && <ReadingSelect field={field} node={node} onChange={onChange} />}
      {field && field.type !== "yes_no" && (
        <Select
          name={t.rules.opIs}
          value={node.op ?? ""}
          options={Object.fromEntries(operators.map((op) => [op, t.rules.op[op] ?? op]))}
          onSelect={(op) => onChange(withOperator(field, node, op))}
        />
      )}
      {field && !unaryOperators.includes(node.op ?? "") && <OperandFields field={field} node={node} onChange={onChange} />}
      {field?.any_case && canIgnoreCase(node) && (
        <InlineLabel name={t.accounts.anyCase}>
          <input
            type="checkbox"
            checked={node.any_case ?? false}
            onChange={(event) => onChange(withAnyCase(node, event.currentTarget.checked))}
          />
        </InlineLabel>
      )}
    </>
  );
}

function fieldName({ name, of }: RuleField): string {
  const placeholders = { of: t.rules.someOf[of ?? ""] ?? "", name: "…" };
  return interpolate(t.rules.yesNo[name]?.[0] ?? t.rules.field[name] ?? name, placeholders);
}

const withSubject = ({ of: _, ...rest }: Condition, of: string): Condition => (of ? { ...rest, of } : rest);

const withAnyCase = ({ any_case: _, ...rest }: Condition, on: boolean): Condition => (on ? { ...rest, any_case: true } : rest);

const readingsOf = ({ readings }: RuleField): string[] => readings?.map(({ name }) => name) ?? [];

const operatorsOf = (field: RuleField, reading: string | null | undefined) =>
  field.readings?.find(({ name }) => name === reading)?.operators ?? field.operators;

const canIgnoreCase = ({ op, read_as }: Condition) => !operatorsWithoutCase.includes(op ?? "") && (!read_as || read_as === "list");

/** Adapts a condition to a new operator, keeping the values that are still valid. */
function adaptComparison(field: RuleField, old: Condition, op: string): Condition {
  const values = old.values ?? (old.value ? [old.value] : []);
  const next: Condition = { field: old.field ?? "", ...(old.of && { of: old.of }), op, ...(old.read_as && { read_as: old.read_as }) };
  if (unaryOperators.includes(op)) return next;
  const initial = old.read_as === "yes_no" ? "yes" : defaultValue(field);
  const operands = listOperators.includes(op) ? { values: values.length ? values : [initial] } : { value: values[0] ?? initial };
  const ignoresCase = canIgnoreCase(old) ? Boolean(old.any_case) : field.any_case; // on, unless the user has turned it off
  return withAnyCase({ ...next, ...operands }, ignoresCase && canIgnoreCase(next));
}

/** An operator for numbers says that the answer is one. */
function withOperator(field: RuleField, old: Condition, op: string): Condition {
  const becomesNumber = numberOperators.includes(op) && !numberOperators.includes(old.op ?? "") && readingsOf(field).includes("number");
  return adaptComparison(field, becomesNumber ? { ...old, read_as: "number" } : old, op);
}

function ReadingSelect({ field, node, onChange }: Props & { field: RuleField }) {
  const options = { "": texts.asTyped, ...Object.fromEntries(readingsOf(field).map((name) => [name, texts.reading[name] ?? name])) };
  const select = (reading: string) => {
    const operators = operatorsOf(field, reading);
    const operands = reading === "yes_no" ? {} : { value: node.value, values: node.values };
    const next = { field: node.field, any_case: node.any_case || !canIgnoreCase(node), read_as: reading, ...operands } as Condition;
    onChange(adaptComparison(field, next, operators.find((op) => op === node.op) ?? operators[0] ?? "is"));
  };
  return <Select name={texts.readAs} value={node.read_as ?? ""} options={options} onSelect={select} />;
}

const defaultValue = ({ type, values }: RuleField) => values[0] ?? (type === "yes_no" ? "true" : type === "number" ? "1" : "");

function OperandFields({ field, node, onChange }: Props & { field: RuleField }) {
  if (node.read_as === "yes_no") {
    const options: Record<string, string> = { yes: t.rules.yes, no: t.rules.no };
    options[node.value ?? ""] ??= node.value ?? "";
    return <Select name={t.rules.valueIs} value={node.value ?? ""} options={options} onSelect={(value) => onChange({ ...node, value })} />;
  }
  if (dateOperators.includes(node.op ?? ""))
    return (
      <InlineInput
        name={t.rules.valueIs}
        value={node.value}
        onChange={(value) => onChange({ ...node, value })}
        empty={t.accounts.dateExample}
      />
    );
  if (!listOperators.includes(node.op ?? ""))
    return <ValueInput field={field} value={node.value ?? ""} onChange={(value) => onChange({ ...node, value })} />;
  const values = node.values ?? [];
  const update = (next: string[]) => onChange({ ...node, values: next });
  if (takesFreeText(field))
    return <ListField kind="phrases" class="rule-word" name={t.rules.valueIs} values={values.filter(Boolean)} onChange={update} />;
  return (
    <>
      {values.map((value, index) => (
        <span key={index} class="row one-of">
          <ValueInput field={field} value={value} onChange={(next) => update(values.map((old, n) => (n === index ? next : old)))} />
          {values.length > 1 && (
            <button
              type="button"
              class="button plain icon-only"
              aria-label={interpolate(t.rules.removeValue, { value: describeValue(field.name, value) })}
              onClick={() => update(values.filter((_, n) => n !== index))}
            >
              <Icon name="close" />
            </button>
          )}
        </span>
      ))}
      <button
        type="button"
        class="button plain icon-only"
        aria-label={t.rules.addValue}
        onClick={() => update([...values, defaultValue(field)])}
      >
        <Icon name="plus" />
      </button>
    </>
  );
}

const resourceKindByField: Record<string, ResourceKind> = {
  "conversation.inbox": "inbox",
  "conversation.team": "team",
  "conversation.assignee": "agent",
  "contact.owner": "agent",
  "contact.account_owner": "agent",
};

const takesFreeText = ({ name, type, values }: RuleField) =>
  type !== "yes_no" && type !== "number" && !values.length && !resourceKindByField[name] && !isChannelField(name);

/** The value input. It is a select if the field has a fixed set of values. */
function ValueInput({ field, value, onChange }: { field: RuleField; value: string; onChange: (value: string) => void }) {
  const name = t.rules.valueIs;
  const resourceKind = resourceKindByField[field.name];
  if (field.type === "yes_no")
    return (
      <Select name={name} value={value} options={{ true: t.rules.yes, false: t.rules.no } as Record<string, string>} onSelect={onChange} />
    );
  if (resourceKind) return <ResourceSelect kind={resourceKind} value={value} onChange={onChange} />;
  if (field.name === "conversation.priority")
    return <PrioritySelect name={name} value={value ? Number(value) : null} onChange={(priority) => onChange(String(priority))} />;
  const few = isChannelField(field.name) ? Object.keys(t.inboxes.kinds) : field.values;
  if (few.length) {
    const options = [...new Set([...few, value])].filter((item) => item || !value);
    return (
      <Select
        name={name}
        value={value}
        options={Object.fromEntries(options.map((option) => [option, describeValue(field.name, option) || t.rules.choose]))}
        onSelect={onChange}
      />
    );
  }
  if (field.type === "number")
    return (
      <NumberField
        name={name}
        value={value === "" ? null : Number(value)}
        onChange={(n) => onChange(String(n ?? ""))}
        {...(field.max !== null && { max: field.max })}
      />
    );
  return <InlineInput name={name} value={value} onChange={onChange} />;
}
