import { clusterNow } from "../../data/clock";
import { readDate, restrictDate } from "../../data/typed/date";
import type { Reading } from "../../data/typed/reading";
import { interpolate, t } from "../../texts";
import { formatTypedDate } from "../../texts/times";
import { Icon } from "../Icon";
import { useEntry } from "./useEntry";

interface Props {
  /** A date such as 2026-12-31, or "" for none. */
  value: string;
  onChange: (date: string) => void;
  name?: string;
  min?: string;
  max?: string;
  required?: boolean;
  appliesOnLeave?: boolean;
}

/** A field for a date, which can be typed or picked from the browser's calendar. */
export function DateField({ value, onChange, name, min, max, required, appliesOnLeave }: Props) {
  const year = new Date(clusterNow()).getFullYear();
  const isAllowed = (date: string) => date >= (min || date) && date <= (max || date);
  const read = (text: string): Reading<string> => (text.trim() || required ? restrictDate(readDate(text, year), isAllowed) : { value: "" });
  const help =
    min && max
      ? interpolate(t.entry.dateBetween, { min: formatTypedDate(min), max: formatTypedDate(max) })
      : interpolate(t.entry.date, { example: formatTypedDate(`${year}-12-31`) });
  const { attributes, message, enter } = useEntry({ value, onChange, format: formatTypedDate, read, help, appliesOnLeave });
  return (
    <span class="entry-field">
      <span class="date-field">
        <input type="text" aria-label={name} required={required} {...attributes} />
        <Icon name="week" />
        {/* The calendar is for the pointer. With a keyboard, the date is typed. */}
        <input
          type="date"
          tabIndex={-1}
          aria-hidden="true"
          min={min}
          max={max}
          value={value}
          onClick={(event) => event.currentTarget.showPicker()}
          onChange={({ currentTarget: picker }) => (picker.value || !required) && enter(picker.value)}
        />
      </span>
      {message}
    </span>
  );
}
