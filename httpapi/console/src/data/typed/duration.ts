import { readNumber } from "./number";
import { candidatesOf, chooseAmong, normalizeTyped, type Reading, unreadable } from "./reading";

export const unitSeconds = { seconds: 1, minutes: 60, hours: 3600, days: 86_400, weeks: 604_800 };

const unitNames: Array<[RegExp, number]> = [
  [/^(s|secs?|seconds?|sek|sekunden?)$/, unitSeconds.seconds],
  [/^(m|mins?|minutes?|minuten)$/, unitSeconds.minutes],
  [/^(h|hrs?|hours?|std|stunden?)$/, unitSeconds.hours],
  [/^(d|days?|t|tg|tag|tagen?)$/, unitSeconds.days],
  [/^(w|wks?|weeks?|wochen?)$/, unitSeconds.weeks],
];

/** Returns the length of a unit such as "Std.", in seconds. */
export const findUnit = (name: string) => unitNames.find(([pattern]) => pattern.test(normalizeTyped(name).replace(/\.$/, "")))?.[1];

/** Reads a duration such as 90m, 1,5 Std. or 1h30, in seconds. A number without a unit is ambiguous, and so are 1:30 and 1.30 h. */
export function readDuration(typed: string, language: string): Reading<number> {
  const text = normalizeTyped(typed);
  const asClock = text.replace(/^(\d+)[.,](?=\d\d\s*[a-z])/, "$1:"); // 1.30 h is also written for 1:30 h
  const candidates = [...readClockNotation(asClock), ...readAmounts(text, language)];
  // Rounding removes the error of binary fractions, as in 1.1 h. A real fraction of a second cannot be stored.
  const whole = candidates.map((seconds) => Number(seconds.toFixed(6))).filter(Number.isSafeInteger);
  const reading = chooseAmong(whole);
  return "value" in reading && whole.length < candidates.length ? { candidates: whole } : reading;
}

function readClockNotation(text: string): number[] {
  const [, first, second, third, name] = /^(\d+):([0-5]\d)(?::([0-5]\d))?\s*([a-z]+\.?)?$/.exec(text) ?? [];
  if (!first) return [];
  const possible = third ? [unitSeconds.hours] : [unitSeconds.hours, unitSeconds.minutes];
  const units = possible.filter((unit) => !name || unit === findUnit(name));
  return units.map((unit) => Number(first) * unit + (Number(second) * unit) / 60 + Number(third ?? 0));
}

function readAmounts(text: string, language: string): number[] {
  const bare = readNumber(text, language);
  if (bare !== unreadable) return candidatesOf(bare).flatMap((n) => [1, 60, 3600, 86_400].map((unit) => n * unit));
  let rest = text.replace(/^(\d+\s*h)\s*([0-5]\d)$/, "$1 $2 min");
  let totals = [0];
  let previousUnit = Number.POSITIVE_INFINITY;
  do {
    const [term, amount = "", name = ""] = /^([\d.,]+)\s*([a-z]+\.?)(?:[\s,]|and\b|und\b)*/.exec(rest) ?? [];
    const unit = findUnit(name);
    if (!term || !unit || unit >= previousUnit) return [];
    const amounts = candidatesOf(readNumber(amount, language));
    totals = totals.flatMap((total) => amounts.map((n) => total + n * unit));
    previousUnit = unit;
    rest = rest.slice(term.length);
  } while (rest);
  return totals;
}
