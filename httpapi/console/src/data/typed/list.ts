import { candidatesOf, chooseAmong, type Reading, unreadable } from "./reading";

const nextEntry = /^\s*(?:["“„]([^"“”]*)["“”] *|(?![\s"“„])((?:[^,;\n]|(?<=\d),(?=[\d-]))*))(?:[,;\n]|$)/;
const numberWithComma = /^(?:(?:\d+|\d{1,3}(?:\.\d{3})+),(?:\d\d?|-)|\d{1,3}(?:,\d{3})+(?:\.\d+)?)$/;

/** Reports whether every comma is part of an amount, as in "19,99 Euro" or "$1,000". Bare digits could be a list of numbers. */
function hasOnlyAmountCommas(phrase: string): boolean {
  const numbers = phrase.match(/\d[\d.]*(?:,(?:-|\d+(?:\.\d+)?))+/g) ?? [];
  return /[^\d.,\s]/.test(phrase) && numbers.every((number) => numberWithComma.test(number));
}

const toDistinct = (values: string[]) => [...new Set(values.map((value) => value.trim()).filter(Boolean))];

/**
 * Reads values that are separated by commas, semicolons or lines. Quotation marks keep a phrase with a comma together.
 * The comma of an amount separates nothing, and any other comma between digits is ambiguous.
 */
export function readList(text: string): Reading<string[]> {
  const whole: string[] = [];
  const split: string[] = [];
  for (let rest = text; rest.trim();) {
    const [entry, quoted, plain = ""] = nextEntry.exec(rest) ?? [];
    if (!entry) return unreadable;
    const value = quoted ?? plain;
    const isOneValue = quoted !== undefined || hasOnlyAmountCommas(value);
    whole.push(value);
    split.push(...(isOneValue ? [value] : value.split(",")));
    rest = rest.slice(entry.length);
  }
  return chooseAmong([toDistinct(whole), toDistinct(split)]);
}

/** Reads a list of ids, which cannot contain commas or spaces. "North America" could be one id or two. */
export function readIdentifiers(text: string): Reading<string[]> {
  const [values] = candidatesOf(readList(text.replaceAll(",", ", ")));
  if (!values) return unreadable;
  if (!values.some((value) => /\s/.test(value))) return { value: values };
  const words = values.map((value) => value.split(/\s+/));
  return { candidates: [words.map((parts) => parts.join("-")), [...new Set(words.flat())]] };
}
