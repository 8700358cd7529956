import { candidatesOf, chooseAmong, normalizeTyped, type Reading, unreadable } from "./reading";

const monthNames = [
  "january januar jänner",
  "february februar",
  "march märz maerz mrz",
  "april",
  "may mai",
  "june juni",
  "july juli",
  "august",
  "september",
  "october oktober",
  "november",
  "december dezember",
];

/** Returns the number of the month whose name starts with a word of three letters or more, or 0. */
const findMonth = (word: string) =>
  word.length < 3 ? 0 : monthNames.findIndex((names) => names.split(" ").some((name) => name.startsWith(word))) + 1;

function toIsoDate(year: number, month: number, day: number): string[] {
  const date = new Date(Date.UTC(year, month - 1, day));
  const exists = date.getUTCMonth() === month - 1 && date.getUTCDate() === day;
  return exists && year >= 1970 && year <= 9999 ? [date.toISOString().slice(0, 10)] : [];
}

/** Reads a date such as 2026-12-31, 31.12.26 or Dec 31, 2026. 3/4/2026 is ambiguous, and so is a date without a year. */
export function readDate(typed: string, currentYear: number): Reading<string> {
  const text = normalizeTyped(typed).replace(/(\d)(st|nd|rd|th)\b/, "$1");
  const [, isoYear, isoMonth, isoDay] = /^(\d{4})[-/.](\d\d?)[-/.](\d\d?)$/.exec(text) ?? [];
  if (isoYear) return chooseAmong(toIsoDate(Number(isoYear), Number(isoMonth), Number(isoDay)));
  const [, first = "", second = "", year] = /^(\d\d?|\p{L}+)[-/.\s]+(\d\d?|\p{L}+)\.?(?:[-/.,\s]+(\d\d|\d{4}))?$/u.exec(text) ?? [];
  if (!first) return unreadable;
  const years = year ? [Number(year.padStart(4, "20"))] : [currentYear, currentYear + 1];
  const dates = listMonthsAndDays(first, second, /^\d+\./.test(text)).flatMap(([month, day]) =>
    years.flatMap((candidate) => toIsoDate(candidate, month, day)),
  );
  return year ? chooseAmong(dates) : { candidates: [...new Set(dates)] };
}

/** Rejects the dates that are not allowed. A date that lacks only its year is certain if one year is left. */
export function restrictDate(reading: Reading<string>, isAllowed: (date: string) => boolean): Reading<string> {
  const dates = candidatesOf(reading);
  const differsOnlyInYear = new Set(dates.map((date) => date.slice(5))).size === 1;
  const allowed = dates.filter(isAllowed);
  return differsOnlyInYear ? chooseAmong(allowed) : { candidates: allowed };
}

function listMonthsAndDays(first: string, second: string, isDayFirst: boolean): Array<[month: number, day: number]> {
  if (findMonth(first)) return [[findMonth(first), Number(second)]];
  const dayFirst: [number, number] = [findMonth(second) || Number(second), Number(first)];
  return isDayFirst ? [dayFirst] : [dayFirst, [Number(first), Number(second)]];
}
