import { createContext } from "preact";
import { useContext, useState } from "preact/hooks";
import type { Condition, RuleField, Trigger } from "../../../client/rondo";
import { ListField } from "../../components/entry/ListField";
import { InlineLabel, NumberField, Select } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { PrioritySelect } from "../../components/PrioritySelect";
import { inboxes } from "../../data/directory";
import { readDecimal } from "../../data/typed/number";
import { shownLabel } from "../../data/typed/question";
import { interpolate, t } from "../../texts";
import { DateInput, FieldNameInput, ThresholdInput } from "./ConditionInputs";
import { fields } from "./data";
import { InlineInput, ResourceSelect } from "./fields";
import { answerPrefix, findQuestion, type Question, recentQuestions } from "./questions";
import { isResourceKind, type ResourceKind } from "./resourceOptions";
import { customFieldPrefix, describeValue, isChannelField, numberOperators } from "./sentence";
import { texts } from "./texts";

/** The most commonly used fields, listed first. */
export const newComparison = (): Condition => ({ field: "contact.vip", op: "is", value: "true" });

const listOperators = ["in", "not_in", "has_any", "has_all"];
const unaryOperators = ["set", "not_set"];
const dateOperators = ["before", "after", "on_or_before", "on_or_after"];
const operatorsWithoutCase = [...unaryOperators, ...dateOperators, ...numberOperators];

/** These fields match in any spelling, so they offer a reading only to a stored condition that has one. */
const selfReadingFields = ["contact.language", "contact.country"];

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

/** A single condition. Its field, operator and value form a sentence, and how the value is read follows below. */
export function ComparisonFields({ node, onChange }: Props) {
  const known = fields.value.value ?? [];
  const field = known.find((ruleField) => ruleField.name === customFieldPrefix(node.field ?? ""));
  // The input for a name must stay while the user types, also if the name turns out to be that of a question.
  const [typesName, setTypesName] = useState(false);
  const question = findQuestion(node.field);
  const select = (name: string) => {
    const next = known.find((ruleField) => ruleField.name === customFieldPrefix(name));
    if (!next) return;
    setTypesName(name === answerPrefix);
    onChange(startComparison(next, name));
  };
  const operators = (field && operatorsOf(field, node.read_as)) ?? [];
  const name = node.field?.slice(field?.name.length) ?? "";
  const rename = (next: string) => onChange({ ...node, field: field?.name + next });
  const selected = (question && !typesName ? question.field : field?.name) ?? node.field ?? "";
  return (
    <>
      <div class="rule-node">
        <FieldSelect value={selected} onSelect={select} />
        {selected === answerPrefix && (
          <span onFocusIn={() => setTypesName(true)}>
            <FieldNameInput value={name} onChange={rename} />
          </span>
        )}
        {selected === "conversation.attribute." && (
          <InlineInput name={t.rules.fieldCalled} value={name} onChange={rename} empty={t.rules.fieldCalled} />
        )}
        {field?.of && isResourceKind(field.of) && (
          <ResourceSelect
            kind={field.of}
            value={node.of}
            onChange={(of) => onChange(withSubject(node, of))}
            empty={field.of_required ? t.rules.choose : (t.rules.ownOf[field.of] ?? "")}
          />
        )}
        {field && field.type !== "yes_no" && (
          <Select
            name={t.rules.opIs}
            value={node.op ?? ""}
            options={Object.fromEntries(operators.map((op) => [op, t.rules.op[op] ?? op]))}
            onSelect={(op) => onChange(withOperator(field, node, op))}
          />
        )}
        {field && !unaryOperators.includes(node.op ?? "") && <OperandFields field={field} node={node} onChange={onChange} />}
      </div>
      {question && <RecentAnswers question={question} node={node} onChange={onChange} />}
      {!node.field && recentQuestions()?.length === 0 && <p class="rule-options">{texts.noQuestions}</p>}
      <div class="rule-options">
        {field?.readings && offersReading(node) && <ReadingSelect field={field} node={node} onChange={onChange} />}
        {field?.any_case && canIgnoreCase(node) && (
          <InlineLabel name={t.accounts.anyCase}>
            <input
              type="checkbox"
              checked={node.any_case ?? false}
              onChange={(event) => onChange(withAnyCase(node, event.currentTarget.checked))}
            />
          </InlineLabel>
        )}
      </div>
    </>
  );
}

/** Returns the condition for a newly selected field or question. */
function startComparison(field: RuleField, name: string): Condition {
  const question = findQuestion(name);
  const reading = question?.read_as ?? "";
  const start = { field: name, any_case: field.any_case, read_as: readingsOf(field).includes(reading) ? reading : undefined };
  const opOfQuestion = reading === "number" ? "at_least" : "in";
  return adaptComparison(field, start as Condition, question ? opOfQuestion : (field.operators[0] ?? "is"));
}

function groupOfField({ name }: RuleField): keyof typeof texts.fieldGroups {
  if (name.startsWith("contact.")) return "customer";
  return name.startsWith("conversation.") || name === "form" ? "conversation" : "staff";
}

/** Selects a recent question or a field. */
function FieldSelect({ value, onSelect }: { value: string; onSelect: (name: string) => void }) {
  const trigger = useContext(TriggerContext);
  const offered = (fields.value.value ?? []).filter((field) => field.name === value || canBeFilled(field, trigger));
  const options = [
    ...(recentQuestions() ?? []).map(({ field, label }) => ({ group: "answers", name: field, text: shownLabel(label) })),
    ...offered.map((field) => ({ group: groupOfField(field), name: field.name, text: fieldName(field) })),
  ];
  return (
    <select aria-label={t.rules.fieldIs} value={value} onChange={(event) => onSelect(event.currentTarget.value)}>
      {!options.some(({ name }) => name === value) && <option value={value}>{value || texts.selectQuestion}</option>}
      {Object.entries(texts.fieldGroups).map(([group, title]) => {
        const members = options.filter((option) => option.group === group);
        return (
          members.length > 0 && (
            <optgroup key={group} label={title}>
              {members.map(({ name, text }) => (
                <option key={name} value={name}>
                  {text}
                </option>
              ))}
            </optgroup>
          )
        );
      })}
    </select>
  );
}

/** Offers a question's recent answers as the values of a condition. */
function RecentAnswers({ question, node, onChange }: Props & { question: Question }) {
  const isList = listOperators.includes(node.op ?? "");
  const takesAnswers = (isList || node.op === "is" || node.op === "is_not") && !isNumeric(node) && node.read_as !== "yes_no";
  if (!takesAnswers) return null;
  const chosen = operandsOf(node).filter(Boolean);
  const toggle = (value: string) => {
    const values = chosen.includes(value) ? chosen.filter((other) => other !== value) : [...chosen, value];
    onChange(isList ? { ...node, values } : { ...node, value });
  };
  return (
    <fieldset class="rule-options rule-answers" aria-label={texts.recentAnswers}>
      {texts.recentAnswers}
      {question.answers.map(({ value }) => (
        <button key={value} type="button" class="button" aria-pressed={chosen.includes(value)} onClick={() => toggle(value)}>
          <bdi class="cut">{value}</bdi>
        </button>
      ))}
    </fieldset>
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

const offersReading = ({ field, op, read_as }: Condition) =>
  Boolean(read_as) || !(selfReadingFields.includes(field ?? "") || numberOperators.includes(op ?? ""));

const canIgnoreCase = ({ op, read_as }: Condition) => !operatorsWithoutCase.includes(op ?? "") && (!read_as || read_as === "list");

const isNumeric = ({ op, read_as }: Condition) => read_as === "number" || numberOperators.includes(op ?? "");

const operandsOf = ({ value, values }: Condition) => values ?? (value ? [value] : []);

/** A text that becomes a number is read like a typed one. Otherwise the API would take 1.000 for 1. */
function withNumericOperands(node: Condition): Condition {
  const readings = operandsOf(node).map((text) => readDecimal(text, t.language));
  return { ...node, values: readings.flatMap((reading) => ("value" in reading ? reading.value : [])) };
}

/** Adapts a condition to a new operator, keeping the values that are still valid. */
function adaptComparison(field: RuleField, old: Condition, op: string): Condition {
  const values = operandsOf(old);
  const next: Condition = { field: old.field ?? "", ...(old.of && { of: old.of }), op, ...(old.read_as && { read_as: old.read_as }) };
  if (unaryOperators.includes(op)) return next;
  const initial = old.read_as === "yes_no" ? "yes" : defaultValue(field);
  const operands = listOperators.includes(op) ? { values: values.length ? values : [initial] } : { value: values[0] ?? initial };
  const ignoresCase = canIgnoreCase(old) ? Boolean(old.any_case) : field.any_case; // on, unless the user has turned it off
  return withAnyCase({ ...next, ...operands }, ignoresCase && canIgnoreCase(next));
}

/** An operator for numbers says that the answer is one. Another operator compares with choices such as 51-200 as they are. */
function withOperator(field: RuleField, old: Condition, op: string): Condition {
  const [wasThreshold, isThreshold] = [numberOperators.includes(old.op ?? ""), numberOperators.includes(op)];
  if (isThreshold && !isNumeric(old) && readingsOf(field).includes("number"))
    return adaptComparison(field, { ...withNumericOperands(old), read_as: "number" }, op); // a rule from 0.21.0 implies less
  const hasChoices = findQuestion(old.field)?.answers.some(({ value }) => /[^\d.,\s]/.test(value));
  const picksChoices = wasThreshold && !isThreshold && !unaryOperators.includes(op) && hasChoices;
  return adaptComparison(field, picksChoices ? { ...old, read_as: "list" } : old, op);
}

function ReadingSelect({ field, node, onChange }: Props & { field: RuleField }) {
  const options = { "": texts.asTyped, ...Object.fromEntries(readingsOf(field).map((name) => [name, texts.reading[name] ?? name])) };
  const select = (reading: string) => {
    const operators = operatorsOf(field, reading);
    const kept = reading === "number" && !isNumeric(node) ? withNumericOperands(node) : node;
    const operands = reading === "yes_no" ? {} : { values: operandsOf(kept) };
    const next = { field: node.field, any_case: node.any_case || !canIgnoreCase(node), read_as: reading, ...operands } as Condition;
    onChange(adaptComparison(field, next, operators.find((op) => op === node.op) ?? operators[0] ?? "is"));
  };
  return (
    <InlineLabel name={texts.readAs}>
      <Select name={texts.readAs} value={node.read_as ?? ""} options={options} onSelect={select} />
    </InlineLabel>
  );
}

const defaultValue = ({ type, values }: RuleField) => values[0] ?? (type === "yes_no" ? "true" : type === "number" ? "1" : "");

function OperandFields({ field, node, onChange }: Props & { field: RuleField }) {
  if (node.read_as === "yes_no") {
    const options: Record<string, string> = { yes: t.rules.yes, no: t.rules.no };
    options[node.value ?? ""] ??= node.value ?? "";
    return <Select name={t.rules.valueIs} value={node.value ?? ""} options={options} onSelect={(value) => onChange({ ...node, value })} />;
  }
  if (dateOperators.includes(node.op ?? ""))
    return <DateInput value={node.value ?? ""} onChange={(value) => onChange({ ...node, value })} />;
  const isDecimal = field.type !== "number" && isNumeric(node);
  const Input = isDecimal ? ThresholdInput : ValueInput;
  if (!listOperators.includes(node.op ?? ""))
    return <Input field={field} value={node.value ?? ""} onChange={(value) => onChange({ ...node, value })} />;
  const values = node.values ?? [];
  const update = (next: string[]) => onChange({ ...node, values: next });
  if (takesFreeText(field) && !isDecimal)
    return <ListField kind="phrases" class="rule-word" name={t.rules.valueIs} values={values.filter(Boolean)} onChange={update} />;
  return (
    <>
      {values.map((value, index) => (
        <span key={index} class="row one-of">
          <Input field={field} value={value} onChange={(next) => update(values.map((old, n) => (n === index ? next : old)))} />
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
  if (field.type === "yes_no") return <Select<string> name={name} value={value} options={texts.truth} onSelect={onChange} />;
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
