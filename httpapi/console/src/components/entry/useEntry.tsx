import type { TargetedEvent } from "preact";
import { useEffect, useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { isEqual } from "../../data/merge";
import type { Reading } from "../../data/typed/reading";
import { t } from "../../texts";
import { useBlocker } from "./blockers";

// The contract of every field whose text must be parsed:
//
//   - The text stays as typed. When the user leaves a readable field, it shows the value as it was understood.
//   - Invariant: the form holds either the value of the whole text, or the value from before the edit. It never holds the
//     value of a prefix, such as 9-5 of 9-5pm.
//   - An unreadable or ambiguous text blocks saving, and an ambiguous one offers its meanings.
//   - An untouched field reports nothing and never blocks, whatever its value.

export interface EntryOptions<T> {
  value: T;
  onChange: (value: T) => void;
  /** Invariant: `read` returns the value for this text, without ambiguity. */
  format: (value: T) => string;
  read: (text: string) => Reading<T>;
  /** Says what to enter, if the text is unreadable. */
  help: string;
  /** Reports the value only when the user leaves the field or presses Enter, for a field that has no Save button. */
  appliesOnLeave?: boolean | undefined;
}

interface Edit<T> {
  text: string;
  before: T;
  reading: Reading<T>;
}

/** Most prefixes of a valid text are invalid, so the message waits for a pause. */
const messageDelayMs = 700;

/** Returns the attributes of the field, the message to render after it, and a function that enters a value for the user. */
export function useEntry<T, E extends HTMLInputElement | HTMLTextAreaElement = HTMLInputElement>(options: EntryOptions<T>) {
  const { value, onChange, format, read, help, appliesOnLeave } = options;
  const ref = useRef<E>(null);
  const messageId = useId();
  const [edit, setEdit] = useState<Edit<T>>();
  const [hasPaused, setPaused] = useState(false);
  const candidates = edit && "candidates" in edit.reading ? edit.reading.candidates : undefined;
  const isInvalid = candidates !== undefined;
  useBlocker(ref, isInvalid ? (candidates.length ? t.entry.ambiguous : help) : "", () => setEdit(undefined));
  useEffect(() => {
    if (!isInvalid) return setPaused(false);
    const timer = setTimeout(() => setPaused(true), messageDelayMs);
    return () => clearTimeout(timer);
  }, [edit?.text, isInvalid]);
  // Another control has set the value, so the text is out of date.
  useLayoutEffect(() => {
    if (document.activeElement !== ref.current) setEdit(undefined);
  }, [JSON.stringify(value)]);

  const onInput = ({ currentTarget: { value: text } }: TargetedEvent<E>) => {
    const before = edit ? edit.before : value;
    const isUntouched = text === format(before);
    const reading = isUntouched ? { value: before } : read(text);
    setEdit({ text, before, reading });
    const next = "value" in reading ? reading.value : before;
    if (!appliesOnLeave && !isEqual(next, value)) onChange(next);
  };
  const enter = (next: T) => {
    setEdit(undefined);
    onChange(next);
  };
  const finish = () => {
    if (!edit || !("value" in edit.reading)) return;
    if (appliesOnLeave) enter(edit.reading.value);
    else setEdit(undefined);
  };
  const choose = (event: Event, candidate: T) => {
    event.preventDefault(); // the button may be inside the field's label
    enter(candidate);
    ref.current?.focus();
  };
  const showsMessage = isInvalid && hasPaused;
  useLayoutEffect(() => {
    if (showsMessage && document.activeElement === ref.current) document.getElementById(messageId)?.scrollIntoView({ block: "nearest" });
  }, [showsMessage]);
  const attributes = {
    ref,
    value: edit?.text ?? format(value),
    autocomplete: "off",
    "aria-invalid": showsMessage,
    "aria-describedby": showsMessage ? messageId : undefined,
    onInput,
    onBlur: finish,
    onKeyDown: (event: KeyboardEvent) => void (event.key === "Enter" && !event.isComposing && finish()),
  };
  const message = showsMessage && (
    <span id={messageId} class="entry-message small">
      {candidates.length ? t.entry.didYouMean : help}
      {candidates.map((candidate) => (
        <button key={format(candidate)} type="button" class="button" onClick={(event) => choose(event, candidate)}>
          {format(candidate)}
        </button>
      ))}
    </span>
  );
  return { attributes, message, enter, edit };
}

/** Rejects the values that a field cannot store. An ambiguous text stays ambiguous, even if only one meaning is left. */
export function restrictReading<T>(reading: Reading<T>, isAllowed: (value: T) => boolean): Reading<T> {
  if (!("value" in reading)) return { candidates: reading.candidates.filter(isAllowed) };
  return isAllowed(reading.value) ? reading : { candidates: [] };
}
