import { allLevels, priorityOptions } from "../screens/timeline/priority";

interface Props {
  /** null if none is chosen yet. */
  value: number | null;
  onChange: (priority: number) => void;
  min?: number;
  name?: string;
}

/** Selects a priority by name, highest first. */
export function PrioritySelect({ value, onChange, min = 0, name }: Props) {
  return (
    <select aria-label={name} value={String(value)} onChange={(event) => onChange(Number(event.currentTarget.value))}>
      {priorityOptions(...allLevels)
        .filter(([priority]) => Number(priority) >= min)
        .map(([priority, label]) => (
          <option key={priority} value={priority}>
            {label}
          </option>
        ))}
    </select>
  );
}
