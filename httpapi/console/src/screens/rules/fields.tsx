import { Select } from "../../components/formControls";
import { t } from "../../texts";
import { type ResourceKind, resourceOptions } from "./resourceOptions";

interface ResourceSelectProps {
  kind: ResourceKind;
  value: string | null | undefined;
  onChange: (id: string) => void;
  /** The label of the empty option. */
  empty?: string;
  name?: string;
}

/** Selects a team, agent, inbox or schedule by name. */
export function ResourceSelect({ kind, value, onChange, empty = t.rules.choose, name = t.rules.resource[kind] }: ResourceSelectProps) {
  return <Select name={name} value={value ?? ""} options={resourceOptions(kind, value, empty)} onSelect={onChange} />;
}

interface InlineInputProps {
  name: string;
  value: string | null | undefined;
  onChange: (value: string) => void;
  empty?: string;
  wide?: boolean;
}

/** An inline text field. */
export function InlineInput({ name, value, onChange, empty = "", wide = false }: InlineInputProps) {
  return (
    <input
      type="text"
      class={wide ? "rule-word wide" : "rule-word"}
      aria-label={name}
      placeholder={empty}
      value={value ?? ""}
      onInput={(event) => onChange(event.currentTarget.value)}
    />
  );
}
