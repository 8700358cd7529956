interface MenuChoiceProps {
  name: string;
  value: string;
  options: Array<[string, string]>;
  onSelect: (option: string) => void;
}

/** A single-choice control for a menu. */
export function MenuChoice({ name, value, options, onSelect }: MenuChoiceProps) {
  return (
    <label class="set">
      {name}
      <select value={value} onChange={(event) => onSelect(event.currentTarget.value)}>
        {options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}
