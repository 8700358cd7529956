import { useState } from "preact/hooks";
import { interpolate, t } from "../texts";
import { Select } from "./formControls";

const units = { seconds: 1, minutes: 60, hours: 3600, days: 86400 };
type Unit = keyof typeof units;

const largestWholeUnit = (seconds: number) =>
  (["days", "hours", "minutes"] as const).find((unit) => seconds % units[unit] === 0) ?? "seconds";

interface Props {
  name: string;
  /** 0 is shown as an empty field. */
  seconds: number;
  onChange: (seconds: number) => void;
  /** The unit of an empty field. */
  defaultUnit?: Unit;
  /** What an empty field means. */
  placeholder?: string;
}

/** A duration input with a unit selector. */
export function DurationField({ name, seconds, onChange, defaultUnit = "minutes", placeholder }: Props) {
  // The entry is shown as typed while it is the current value. Otherwise 60 s would turn into 1 min on the way to 600 s.
  const [entry, setEntry] = useState<{ text: string; unit: Unit; seconds: number }>();
  const fitting = seconds ? largestWholeUnit(seconds) : defaultUnit;
  const { text, unit } = entry?.seconds === seconds ? entry : { text: seconds ? String(seconds / units[fitting]) : "", unit: fitting };
  const enter = (text: string, unit: Unit) => {
    const entered = Math.round(Number(text) * units[unit]);
    setEntry({ text, unit, seconds: entered });
    onChange(entered);
  };
  return (
    <span class="duration">
      <input
        type="number"
        min={0}
        step="any"
        aria-label={name}
        placeholder={placeholder}
        value={text}
        onInput={(event) => enter(event.currentTarget.value, unit)}
      />
      <Select name={interpolate(t.rules.unitOf, { name })} value={unit} options={t.rules.units} onSelect={(next) => enter(text, next)} />
    </span>
  );
}
