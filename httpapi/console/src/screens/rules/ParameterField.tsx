import type { Parameter, Template } from "../../../client/rondo";
import { DurationField } from "../../components/DurationField";
import { ListField } from "../../components/entry/ListField";
import { NumberField, Select } from "../../components/formControls";
import { PrioritySelect } from "../../components/PrioritySelect";
import { t } from "../../texts";
import { InboxChoice } from "./InboxChoice";
import { isResourceKind, resourceOptions, shiftOptions, soleResourceId } from "./resourceOptions";
import { TeamPairs } from "./TeamPairs";
import { texts } from "./texts";

export type ParameterValues = Record<string, string>;

/** In a template that maps languages, regions or sources to teams, `team` is the default team. */
const isDefaultTeam = ({ name }: Parameter, { parameters }: Template) => name === "team" && parameters.some(({ kind }) => kind === "teams");

export const parameterName = (parameter: Parameter, template: Template) =>
  (isDefaultTeam(parameter, template) ? t.rules.teamOfOthers : t.rules.parameter[parameter.name]) ?? parameter.name;

/** The API reads an omitted inbox as all inboxes, but the console asks. */
export const needsChoice = ({ kind, required }: Pick<Parameter, "kind" | "required">) => required || kind === "inbox";

/** Initial parameter values: the default, the only possible choice, or the default greeting. */
export function initialValues({ parameters }: Template): ParameterValues {
  const first = ({ name, kind, required, default: defaults }: Parameter) =>
    defaults ?? (name === "message" ? t.rules.greeting : needsChoice({ kind, required }) ? soleResourceId(kind) : "");
  return Object.fromEntries(parameters.map((parameter) => [parameter.name, first(parameter)]));
}

interface Props {
  name: string;
  template: Template;
  parameter: Parameter;
  /** Returns the parameters that have a value. */
  values: ParameterValues;
  onChange: (value: string) => void;
}

/** The input for a template parameter: a select for existing resources, otherwise a text field. */
export function ParameterField({ name, template, parameter, values, onChange }: Props) {
  const { kind, required } = parameter;
  const value = values[parameter.name] ?? "";
  if (kind === "inbox") return <InboxChoice name={name} template={template} value={value} onChange={onChange} />;
  if (isResourceKind(kind)) {
    const omitted = isDefaultTeam(parameter, template) ? texts.noDefaultTeam : t.rules.anything;
    const choices = resourceOptions(kind, value, required ? t.rules.choose : omitted);
    return <Select name={name} value={value} options={choices} onSelect={onChange} />;
  }
  if (kind === "shift") return <Select name={name} value={value} options={shiftOptions(values.schedule, value)} onSelect={onChange} />;
  if (kind === "seconds")
    return (
      <DurationField
        name={name}
        seconds={Number(value)}
        onChange={(seconds) => onChange(String(seconds))}
        {...(!required && { placeholder: t.entry.durationExample })}
      />
    );
  if (kind === "teams") return <TeamPairs name={name} example={t.rules.example[parameter.name] ?? ""} value={value} onChange={onChange} />;
  if (kind === "words")
    return <ListField kind="words" name={name} values={value.split(",").filter(Boolean)} onChange={(words) => onChange(words.join())} />;
  if (kind === "priority")
    return <PrioritySelect name={name} value={value ? Number(value) : null} onChange={(priority) => onChange(String(priority))} />;
  if (kind === "number")
    return (
      <NumberField
        name={name}
        value={value ? Number(value) : null}
        onChange={(n) => onChange(n === null ? "" : String(n))}
        placeholder={required ? "" : t.rules.anything}
      />
    );
  if (parameter.name === "message")
    return <textarea aria-label={name} value={value} onInput={(event) => onChange(event.currentTarget.value)} />;
  return <input type="text" aria-label={name} value={value} onInput={(event) => onChange(event.currentTarget.value)} />;
}
