import { useRef } from "preact/hooks";
import { readIdentifiers, readList } from "../../data/typed/list";
import type { Reading } from "../../data/typed/reading";
import { interpolate, t } from "../../texts";
import { Icon } from "../Icon";
import { restrictReading, useEntry } from "./useEntry";

interface Props {
  values: string[];
  onChange: (values: string[]) => void;
  name?: string;
  /** `phrases` can contain anything, `words` no commas, and `ids` no spaces. */
  kind: "phrases" | "words" | "ids";
  class?: string;
  /** Shown while the list is empty. */
  example?: string | undefined;
  /** Requires at least one value before a <form> is submitted. */
  required?: boolean;
}

const quoteIfNeeded = (value: string) => (/[,;]/.test(value) ? `"${value}"` : value);

/** A field for a list. It shows each value as a chip. Text that is still in the input counts too, so that saving loses nothing. */
export function ListField({ values, onChange, name, kind, class: className, example, required }: Props) {
  const chips = useRef(values);
  const addToChips = (typed: string[]) => [...new Set([...chips.current, ...typed])];
  const read = (text: string): Reading<string[]> => {
    const typed = kind === "ids" ? readIdentifiers(text) : readList(text);
    const reading = restrictReading(typed, (list) => kind === "phrases" || !list.join("").includes(","));
    return "value" in reading ? { value: addToChips(reading.value) } : { candidates: reading.candidates.map(addToChips) };
  };
  const format = (list: string[]) =>
    list
      .filter((value) => !chips.current.includes(value))
      .map(quoteIfNeeded)
      .join(", ");
  const help = kind === "phrases" ? t.entry.phrases : t.entry.list;
  const { attributes, message, enter, edit } = useEntry({ value: values, onChange, format, read, help });
  chips.current = edit?.before ?? values;
  const onKeyDown = (event: KeyboardEvent) => {
    const input = event.currentTarget as HTMLInputElement;
    const isFinalComma = event.key === "," && input.selectionStart === input.value.length;
    const mayBeInNumber = kind !== "ids" && /\d$/.test(input.value); // the next key decides, as in 19,99
    const endsValue = event.key === "Enter" || (isFinalComma && !mayBeInNumber);
    if (!endsValue || event.isComposing || !edit || !("value" in edit.reading)) return;
    event.preventDefault();
    enter(edit.reading.value);
  };
  // An input would join the lines of a pasted column with spaces.
  const onPaste = (event: ClipboardEvent) => {
    const input = event.currentTarget as HTMLInputElement;
    const pasted = event.clipboardData?.getData("text").trim() ?? "";
    if (!pasted.includes("\n")) return;
    event.preventDefault();
    input.setRangeText(pasted.replace(/\s*\n\s*/g, ", "), input.selectionStart ?? 0, input.selectionEnd ?? 0, "end");
    input.dispatchEvent(new Event("input", { bubbles: true }));
  };
  // The input comes first, because a label around this field belongs to its first control.
  return (
    <span class="entry-field list-field">
      <span class="chips">
        <input
          type="text"
          class={className}
          aria-label={name}
          placeholder={(!values.length && example) || t.entry.add}
          required={required && !values.length}
          {...attributes}
          value={edit?.text ?? ""}
          onKeyDown={onKeyDown}
          onPaste={onPaste}
        />
        {chips.current.map((chip) => (
          <span key={chip} class="chip">
            <bdi class="cut">{chip}</bdi>
            <button
              type="button"
              aria-label={interpolate(t.details.remove, { name: chip })}
              onClick={() => enter(values.filter((value) => value !== chip))}
            >
              <Icon name="close" />
            </button>
          </span>
        ))}
      </span>
      {message}
    </span>
  );
}
