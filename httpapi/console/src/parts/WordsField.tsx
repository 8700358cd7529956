import { useState } from "preact/hooks";

const read = (typed: string) => [...new Set(typed.split(/[,;\s]+/).filter(Boolean))];

/** A comma-separated list. It keeps the text as typed for as long as that matches the list. */
export function WordsField({ words, set }: { words: string[]; set: (words: string[]) => void }) {
  const [text, setText] = useState(words.join(", "));
  return (
    <input
      type="text"
      value={read(text).join() === words.join() ? text : words.join(", ")}
      onInput={(event) => {
        setText(event.currentTarget.value);
        set(read(event.currentTarget.value));
      }}
    />
  );
}

/** Returns the first validation error of a list or of one of its items. */
export const faultIn = (faults: Record<string, string>, pointer: string) =>
  Object.entries(faults).find(([at]) => at === pointer || at.startsWith(`${pointer}/`))?.[1];
