import { useState } from "preact/hooks";
import { t } from "../../texts";

const units = { seconds: 1, minutes: 60, hours: 3600, days: 86400 };
type Unit = keyof typeof units;

const largestWholeUnit = (seconds: number): Unit => {
  for (const unit of ["days", "hours", "minutes"] as const) if (seconds && seconds % units[unit] === 0) return unit;
  return seconds ? "seconds" : "minutes";
};

interface Props {
  name: string;
  seconds: number;
  onChange: (seconds: number) => void;
}

/** A duration input with a unit selector. */
export function DurationField({ name, seconds, onChange }: Props) {
  const [selected, setSelected] = useState<Unit>();
  const unit = selected && seconds % units[selected] === 0 ? selected : largestWholeUnit(seconds);
  return (
    <span class="rule-duration">
      <input
        type="number"
        min={0}
        aria-label={name}
        value={seconds ? seconds / units[unit] : ""}
        onInput={({ currentTarget: { valueAsNumber: n } }) => onChange(Number.isFinite(n) ? Math.round(n * units[unit]) : 0)}
      />
      <select
        aria-label={t.rules.unitOf.replace("{name}", name)}
        value={unit}
        onChange={({ currentTarget: { value } }) => {
          const next = Object.keys(units).find((item): item is Unit => item === value) ?? unit;
          setSelected(next);
          onChange((seconds / units[unit]) * units[next]);
        }}
      >
        {Object.keys(units).map((item) => (
          <option key={item} value={item}>
            {t.rules.units[item as Unit]}
          </option>
        ))}
      </select>
    </span>
  );
}
