import type { ComponentChildren } from "preact";

interface SettingProps {
  name: ComponentChildren;
  /** Help text. */
  hint?: ComponentChildren;
  /** The validation error. */
  error?: string | undefined;
  children: ComponentChildren;
}

/** A settings row with a label and a control. */
export function SettingRow({ name, hint, error, children }: SettingProps) {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: the control is the child
    <label class="setting">
      <span class="grow">
        {name}
        {hint && <span class="small dim hint">{hint}</span>}
        {error && <span class="small late hint">{error}</span>}
      </span>
      {children}
    </label>
  );
}

/** A settings row for a button, which has its own accessible name. */
export function SettingButtonRow({ name, hint, error, children }: SettingProps) {
  return (
    <div class="setting">
      <span class="grow">
        {name}
        {hint && <span class="small dim hint">{hint}</span>}
        {error && <span class="small late hint">{error}</span>}
      </span>
      {children}
    </div>
  );
}

/** A control with an inline label. */
export function InlineLabel({
  name,
  class: className = "",
  children,
}: {
  name: ComponentChildren;
  class?: string;
  children: ComponentChildren;
}) {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: the control is the child
    <label class={`row soft ${className}`}>
      {name}
      {children}
    </label>
  );
}

interface SwitchProps {
  checked: boolean;
  onChange: (on: boolean) => void;
  name?: string;
}

export function Switch({ checked, onChange, name }: SwitchProps) {
  return (
    <input
      type="checkbox"
      role="switch"
      class="switch"
      aria-label={name}
      checked={checked}
      aria-checked={checked}
      onChange={(event) => onChange(event.currentTarget.checked)}
    />
  );
}

interface SelectProps<V extends string> {
  value: V;
  options: Record<V, string>;
  onSelect: (value: V) => void;
  name?: string;
}

export function Select<V extends string>({ value, options, onSelect, name }: SelectProps<V>) {
  return (
    <select aria-label={name} value={value} onChange={(event) => onSelect(event.currentTarget.value as V)}>
      {Object.entries<string>(options).map(([option, text]) => (
        <option key={option} value={option}>
          {text}
        </option>
      ))}
    </select>
  );
}

interface NumberProps {
  value: number | null;
  /** null if the field is empty. */
  onChange: (value: number | null) => void;
  min?: number;
  max?: number;
  placeholder?: string;
  name?: string;
  unit?: string;
}

export function NumberField({ value, onChange, min = 0, max, placeholder, name, unit }: NumberProps) {
  return (
    <span class="row">
      <input
        type="number"
        class="amount"
        aria-label={name}
        min={min}
        max={max}
        placeholder={placeholder}
        value={value ?? ""}
        onInput={(event) => {
          const { value: text, valueAsNumber: n } = event.currentTarget;
          if (text === "" && placeholder !== undefined) onChange(null);
          else if (Number.isInteger(n)) onChange(n);
        }}
      />
      {unit}
    </span>
  );
}
