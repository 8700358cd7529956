import { useEffect, useState } from "preact/hooks";

const debounceMs = 200;

/** A search field that reports its text when the user pauses. */
export function SearchField({ name, value, onChange }: { name: string; value: string; onChange: (text: string) => void }) {
  const [text, setText] = useState(value);
  useEffect(() => setText((input) => (input.trim() === value ? input : value)), [value]);
  useEffect(() => {
    if (text.trim() === value) return;
    const timer = setTimeout(() => onChange(text.trim()), debounceMs);
    return () => clearTimeout(timer);
  }, [text]);
  return (
    <input
      type="search"
      maxLength={200}
      aria-label={name}
      placeholder={name}
      value={text}
      onInput={(event) => setText(event.currentTarget.value)}
    />
  );
}
