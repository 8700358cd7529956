import { chooseAmong, normalizeTyped, type Reading, unreadable } from "./reading";

/** A time range in minutes from midnight of its first day. Values above 1440 fall on the next day. */
export type TimeRange = [from: number, to: number];

const noon = 720;
const day = 1440;
/** A range that starts earlier, such as 1-5, more often means the afternoon. */
const earliestUsualStart = 5 * 60;

interface ClockTime {
  minutes: number;
  /** Whether the half of the day is stated: by am or pm, by a leading zero, or by an hour above 12. */
  isExact: boolean;
  hasMeridiem: boolean;
}

function readClockTime(text: string): ClockTime | undefined {
  const spelled = text.replace(/^(noon|mittags?)$/, "12pm").replace(/^(midnight|mitternacht)$/, "12am");
  const [, digits, minuteDigits, meridiem] = /^(\d{1,2})(?:[:.h]?([0-5]\d))?\s*(?:([ap])\.?(?:m\.?)?|uhr|h)?$/.exec(spelled) ?? [];
  if (!digits) return undefined;
  const hour = Number(digits);
  const minute = Number(minuteDigits ?? 0);
  if (!meridiem) {
    const minutes = hour * 60 + minute;
    return minutes > day ? undefined : { minutes, isExact: digits.startsWith("0") || hour > 12, hasMeridiem: false };
  }
  if (hour < 1 || hour > 12) return undefined;
  return { minutes: (hour % 12) * 60 + minute + (meridiem === "p" ? noon : 0), isExact: true, hasMeridiem: true };
}

/** Reads a time of day, in minutes from midnight. 3 and 3:30 are ambiguous, whereas 03:30, 10:30 and 3 Uhr are on the 24-hour clock. */
export function readTimeOfDay(typed: string): Reading<number> {
  const text = normalizeTyped(typed);
  const time = readClockTime(text);
  if (!time || time.minutes >= day) return unreadable;
  const isExact = time.isExact || time.minutes >= noon || /^\d\d:\d\d$|uhr$/.test(text);
  return isExact ? { value: time.minutes } : { candidates: [time.minutes, time.minutes + noon] };
}

/** Returns the range from a time until the clock next shows `end`. The clock repeats after `period` minutes. */
const rangeUntil = (from: number, end: number, period: number): TimeRange => [from, from + ((end - from + 2 * day) % period || period)];

/** Returns the likely and the literal meaning of a range, which are the same unless it is ambiguous. */
function interpretRange(start: ClockTime, end: ClockTime, previousEnd: number): [likely: TimeRange, literal: TimeRange] {
  const literal = rangeUntil(start.minutes, end.minutes, day);
  if (start.isExact) {
    const onTwelveHourClock = rangeUntil(start.minutes, end.minutes, noon);
    if (end.isExact) return [literal, literal];
    if (start.hasMeridiem) return [onTwelveHourClock, onTwelveHourClock];
    return [literal[1] > day && start.minutes < noon ? onTwelveHourClock : literal, literal];
  }
  if (end.hasMeridiem) {
    const length = rangeUntil(start.minutes, end.minutes, noon)[1] - start.minutes;
    const from = (end.minutes - length + day) % day;
    const shortest: TimeRange = [from, from + length];
    return [shortest, start.minutes >= earliestUsualStart && start.minutes < noon ? literal : shortest]; // 8-9pm may last 13 hours
  }
  if (end.isExact) return [literal, literal];
  const meansAfternoon = start.minutes < noon && start.minutes < Math.max(earliestUsualStart, previousEnd);
  return [rangeUntil(start.minutes + (meansAfternoon ? noon : 0), end.minutes, noon), literal];
}

/** Reads hours such as 9-12, 13:30-16 or 9am to 5pm. 9-5 is ambiguous, whereas 22-6 and 09:00-05:00 end on the next day. */
export function readHours(typed: string): Reading<TimeRange[]> {
  const text = normalizeTyped(typed);
  if (/^(closed|geschlossen|)$/.test(text)) return { value: [] };
  if (/^(24 ?h|all day|ganztägig|ganztags)$/.test(text)) return { value: [[0, day]] };
  const likely: TimeRange[] = [];
  const literal: TimeRange[] = [];
  for (const part of text.split(/[,;&]|\band\b|\bund\b/).filter((item) => item.trim())) {
    const times = part.replace(/^\s*(from|von)\b/, "").split(/[-–—]|\b(?:to|until|bis)\b/);
    const [start, end] = times.map((time) => readClockTime(time.trim()));
    if (times.length !== 2 || !start || !end || start.minutes >= day) return unreadable;
    const isAsFormatted = /^\d\d:\d\d–\d\d:\d\d$/.test(part.trim()); // the console writes hours on the 24-hour clock
    const meanings = interpretRange(start, { ...end, isExact: end.isExact || isAsFormatted }, likely.at(-1)?.[1] ?? 0);
    likely.push(meanings[0]);
    literal.push(meanings[1]);
  }
  return likely.length ? chooseAmong([likely, literal]) : unreadable;
}
