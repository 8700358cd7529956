import { useState } from "preact/hooks";

const parseList = (input: string) => [...new Set(input.split(/[,;\s]+/).filter(Boolean))];

/** A comma-separated list. It keeps the text as typed for as long as that matches the list. */
export function CommaListField({ values, onChange }: { values: string[]; onChange: (words: string[]) => void }) {
  const [text, setText] = useState(values.join(", "));
  return (
    <input
      type="text"
      value={parseList(text).join() === values.join() ? text : values.join(", ")}
      onInput={(event) => {
        setText(event.currentTarget.value);
        onChange(parseList(event.currentTarget.value));
      }}
    />
  );
}

/** Returns the first validation error of a list or of one of its items. */
export const findListError = (fieldErrors: Record<string, string>, pointer: string) =>
  Object.entries(fieldErrors).find(([at]) => at === pointer || at.startsWith(`${pointer}/`))?.[1];
