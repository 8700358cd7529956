import { type Reading, unreadable } from "./reading";

/** Reads values that are separated by commas, semicolons or lines. Quotation marks keep a phrase with a comma together. */
export function readList(text: string): Reading<string[]> {
  const values: string[] = [];
  for (let rest = text; rest.trim(); ) {
    const [entry, quoted, plain] = /^\s*(?:["“„]([^"“”]*)["“”] *|(?![\s"“„])([^,;\n]*))(?:[,;\n]|$)/.exec(rest) ?? [];
    if (!entry) return unreadable;
    values.push((quoted ?? plain ?? "").trim());
    rest = rest.slice(entry.length);
  }
  return { value: [...new Set(values.filter(Boolean))] };
}

/** Reads a list of ids, which cannot contain spaces. "North America" could be one id or two. */
export function readIdentifiers(text: string): Reading<string[]> {
  const reading = readList(text);
  if (!("value" in reading) || !reading.value.some((value) => /\s/.test(value))) return reading;
  const words = reading.value.map((value) => value.split(/\s+/));
  return { candidates: [words.map((parts) => parts.join("-")), [...new Set(words.flat())]] };
}
