import { restrictReading, useEntry } from "../../components/entry/useEntry";
import { readHours } from "../../data/typed/hours";
import { candidatesOf, chooseAmong } from "../../data/typed/reading";
import { t } from "../../texts";
import { formatRanges, mergeRanges, type TimeRange } from "./week";

interface Props {
  ranges: TimeRange[];
  onChange: (ranges: TimeRange[]) => void;
  name?: string;
  /** What an empty field means. */
  placeholder?: string;
  /** Requires exactly one range. */
  single?: boolean;
}

/** A field for the hours of a day, such as 9-12, 13:30-16 or 9am to 5pm. */
export function HoursField({ ranges, onChange, name, placeholder, single }: Props) {
  const read = (text: string) =>
    restrictReading(chooseAmong(candidatesOf(readHours(text)).map(mergeRanges)), (found) => !single || found.length === 1);
  const help = single ? t.entry.range : t.entry.hours;
  const { attributes, message } = useEntry({ value: ranges, onChange, format: formatRanges, read, help });
  return (
    <span class="entry-field">
      <input type="text" dir="ltr" aria-label={name} placeholder={placeholder} {...attributes} />
      {message}
    </span>
  );
}
