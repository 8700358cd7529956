import { t } from ".";

/** Formats a duration compactly. */
export function formatDuration(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (seconds < 60) return t.span.seconds(seconds);
  if (minutes < 60) return t.span.minutes(minutes);
  if (hours < 48) return t.span.hours(hours, minutes % 60);
  return t.span.days(Math.floor(hours / 24));
}

/** Formats a duration without rounding it. Two days or more are counted in days, if they are whole ones. */
export function formatExactDuration(seconds: number): string {
  if (seconds >= 2 * 86_400 && seconds % 86_400 === 0) return t.span.days(seconds / 86_400);
  const [s, min, h] = t.reports.units;
  const parts = [
    [Math.floor(seconds / 3600), h],
    [Math.floor(seconds / 60) % 60, min],
    [seconds % 60, s],
  ];
  return parts.flatMap(([n, unit]) => (n ? `${n}\u00a0${unit}` : [])).join(" ");
}

/** The browser's regional variant of the console's language, such as en-GB. */
const locale = () => navigator.languages.find((language) => language.startsWith(t.language)) ?? t.language;

/** Returns a function that formats a time. Creating a formatter takes far longer than using one, so it is kept. */
function createFormatter(options: Intl.DateTimeFormatOptions): (date: Date) => string {
  let format: Intl.DateTimeFormat | undefined;
  return (date) => {
    format ??= new Intl.DateTimeFormat(locale(), options);
    return Number.isNaN(date.getTime()) ? "" : format.format(date);
  };
}

const time = createFormatter({ hour: "2-digit", minute: "2-digit" });
const dayAndTime = createFormatter({ hour: "2-digit", minute: "2-digit", day: "numeric", month: "short" });
const localDay = createFormatter({ day: "numeric", month: "short" });
const full = createFormatter({ dateStyle: "full", timeStyle: "long" });
const dayAndMonth = createFormatter({ day: "numeric", month: "short", timeZone: "UTC" });

/** Formats a local time, with the date unless it is today. */
export function formatClockTime(iso: string): string {
  const date = new Date(iso);
  return (date.toDateString() === new Date().toDateString() ? time : dayAndTime)(date);
}

/** Reports whether a time is the local start of a day, as the bounds of time off are. */
export const isMidnight = (iso: string) => new Date(iso).setHours(0, 0, 0, 0) === Date.parse(iso);

/** Formats a local time, or only the day if it is midnight. */
export const formatDayOrTime = (iso: string) => (isMidnight(iso) ? localDay(new Date(iso)) : formatClockTime(iso));

export const formatFullTime = (iso: string) => full(new Date(iso));

/** Formats a date with its year. */
export const formatLongDate = createFormatter({ dateStyle: "long" });

/** Formats a date such as 2026-12-24 as day and month. */
export const formatShortDate = (day: string) => dayAndMonth(new Date(`${day}T12:00:00Z`));

const dayMonthAndYear = createFormatter({ day: "numeric", month: "short", year: "numeric", timeZone: "UTC" });

/** Formats a date such as 2026-12-24 for a field. The month is a word, so that day and month cannot be confused. */
export const formatTypedDate = (day: string) => (day ? dayMonthAndYear(new Date(`${day}T12:00:00Z`)) : "");

/** Adds days to a date such as 2026-12-24. */
export const addDays = (date: string, days: number) => new Date(Date.parse(date) + days * 86_400_000).toISOString().slice(0, 10);
