import { readDuration } from "../data/typed/duration";
import type { Reading } from "../data/typed/reading";
import { t } from "../texts";
import { formatExactDuration } from "../texts/times";
import { useEntry } from "./entry/useEntry";

interface Props {
  name: string;
  /** 0 is shown as an empty field. */
  seconds: number;
  onChange: (seconds: number) => void;
  /** What an empty field means. */
  placeholder?: string;
}

const read = (text: string): Reading<number> => (text.trim() ? readDuration(text, t.language) : { value: 0 });

const format = (seconds: number) => formatExactDuration(seconds).replaceAll("\u00a0", " ");

/** A field for a duration with its unit, such as 90m or 1.5 hours. */
export function DurationField({ name, seconds, onChange, placeholder = t.entry.durationExample }: Props) {
  const { attributes, message } = useEntry({ value: seconds, onChange, format, read, help: t.entry.duration });
  return (
    <span class="entry-field">
      <input type="text" class="duration" aria-label={name} placeholder={placeholder} {...attributes} />
      {message}
    </span>
  );
}
