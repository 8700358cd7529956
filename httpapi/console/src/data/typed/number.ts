import { normalizeTyped, type Reading, unreadable } from "./reading";

/**
 * Reads a number that is not negative. Both the point and the comma are decimal signs, unless three digits follow. Then the
 * language's thousands separator groups digits, and the other sign is ambiguous, because people mix the two conventions.
 */
export function readNumber(typed: string, language: string): Reading<number> {
  const text = normalizeTyped(typed);
  if (/^\d+$/.test(text)) return { value: Number(text) };
  const [, separator] = /^[1-9]\d{0,2}([.,'’ ])\d{3}(?:\1\d{3})*$/.exec(text) ?? [];
  const decimal = /^(\d+[.,]\d*|[.,]\d+)$/.test(text) ? Number(text.replace(",", ".")) : undefined;
  if (!separator) return decimal === undefined ? unreadable : { value: decimal };
  const grouped = Number(text.replaceAll(separator, ""));
  const isDecimalSign = (1.5).toLocaleString(language).includes(separator);
  return isDecimalSign && decimal !== undefined ? { candidates: [decimal, grouped] } : { value: grouped };
}
