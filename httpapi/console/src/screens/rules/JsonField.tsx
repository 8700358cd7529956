import { useEntry } from "../../components/entry/useEntry";
import { type Reading, unreadable } from "../../data/typed/reading";
import { t } from "../../texts";

interface Props<T> {
  name: string;
  value: T;
  onChange: (value: T) => void;
}

/** Reads any object. The server validates its shape. */
function readObject<T>(text: string): Reading<T> {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null && !Array.isArray(value) ? { value: value as T } : unreadable;
  } catch {
    return unreadable;
  }
}

/** Returns the browser's message about a syntax error, which has the position of the mistake but is in English. */
function findSyntaxError(text: string): string {
  try {
    JSON.parse(text);
    return "";
  } catch (error) {
    return t.language === "en" ? (error as SyntaxError).message : "";
  }
}

/** A JSON editor. */
export function JsonField<T extends object>({ name, value, onChange }: Props<T>) {
  const format = (object: T) => JSON.stringify(object, null, 2);
  const options = { value, onChange, format, read: readObject<T>, help: t.rules.notAnObject };
  const { attributes, message } = useEntry<T, HTMLTextAreaElement>(options);
  const rows = Math.min(24, attributes.value.split("\n").length + 1);
  // Enter starts a new line here, and must not reformat the text.
  return (
    <span class="rule-json">
      <textarea aria-label={name} spellcheck={false} rows={rows} {...attributes} onKeyDown={undefined} />
      {message && <span class="rule-finding late">{findSyntaxError(attributes.value) || t.rules.notAnObject}</span>}
    </span>
  );
}
