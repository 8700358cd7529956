import type { ComponentChildren } from "preact";

export { NumberField } from "./entry/NumberField";

interface SettingProps {
  name: ComponentChildren;
  /** Help text. */
  hint?: ComponentChildren;
  /** The validation error. */
  error?: string | undefined;
  children: ComponentChildren;
}

/** A settings row with a label and a control. */
export function SettingRow({ name, hint, error, children, onInput }: SettingProps & { onInput?: () => void }) {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: the control is the child
    <label class="setting" onInput={onInput}>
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
