import { useState } from "preact/hooks";
import { t } from "../../texts";

interface Props<T> {
  name: string;
  value: T;
  onChange: (value: T) => void;
}

/** A JSON editor. Input that does not parse is not applied. */
export function JsonField<T extends object>({ name, value, onChange }: Props<T>) {
  const now = JSON.stringify(value, null, 2);
  const [input, setInput] = useState<{ text: string; of: string }>();
  const text = input?.of === now ? input.text : now;
  const [error, setError] = useState("");
  const change = (next: string) => {
    try {
      const read: unknown = JSON.parse(next);
      if (typeof read !== "object" || read === null || Array.isArray(read)) throw new Error(t.rules.notAnObject);
      setError("");
      setInput({ text: next, of: JSON.stringify(read, null, 2) });
      onChange(read as T); // the server validates the shape
    } catch (error) {
      // The browser's message has the position of the mistake, but is in English.
      setError(error instanceof SyntaxError && t.language === "en" ? error.message : t.rules.notAnObject);
      setInput({ text: next, of: now });
    }
  };
  return (
    <span class="rule-json">
      <textarea
        aria-label={name}
        spellcheck={false}
        rows={Math.min(24, text.split("\n").length + 1)}
        value={text}
        onInput={(event) => change(event.currentTarget.value)}
      />
      {error && <span class="rule-finding late">{error}</span>}
    </span>
  );
}
