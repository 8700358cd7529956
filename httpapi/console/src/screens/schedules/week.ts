import type { ScheduleHours, WeeklyHours } from "../../../client/rondo";
import type { TimeRange } from "../../data/typed/hours";

export type { TimeRange };

/** The ranges that start on each day, Monday first. */
export type Week = TimeRange[][];

export const dayMinutes = 1440;
export const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"] as const;

const parseMinutes = (text: string) => {
  const [hours = 0, minutes = 0] = text.split(":").map(Number);
  return hours * 60 + minutes;
};

export const toTimeRange = ({ from, to }: { from: string; to: string }): TimeRange => {
  const [begin, end] = [parseMinutes(from), parseMinutes(to)];
  return [begin, end > begin ? end : end + dayMinutes];
};

/** Formats minutes as a time such as 09:00. 24:00 is the end of the day; later times wrap to the next day. */
export function formatMinutes(minutes: number): string {
  const within = minutes > dayMinutes ? minutes - dayMinutes : minutes;
  return `${String(Math.floor(within / 60)).padStart(2, "0")}:${String(within % 60).padStart(2, "0")}`;
}

/** Sorts ranges and merges those that touch, up to a length of one day. */
export function mergeRanges(spans: TimeRange[]): TimeRange[] {
  const out: TimeRange[] = [];
  for (const [from, to] of [...spans].sort(([item], [other]) => item - other)) {
    const last = out.at(-1);
    if (last && from <= last[1] && Math.max(last[1], to) - last[0] <= dayMinutes) last[1] = Math.max(last[1], to);
    else out.push([from, to]);
  }
  return out;
}

export const subtractRange = (spans: TimeRange[], [from, to]: TimeRange): TimeRange[] =>
  spans.flatMap(([begin, end]) =>
    (
      [
        [begin, Math.min(end, from)],
        [Math.max(begin, to), end],
      ] as TimeRange[]
    ).filter(([item, other]) => item < other),
  );

export const containsMinute = (spans: TimeRange[], minute: number) => spans.some(([from, to]) => minute >= from && minute < to);

export function toWeek(hours: ScheduleHours[]): Week {
  return days.map((day) => mergeRanges(hours.filter((scheduleHours) => scheduleHours.days.includes(day)).map(toTimeRange)));
}

/** Converts a week to the API's format, grouping days that have the same hours. */
export function toApiHours(week: Week): WeeklyHours[] {
  const found = new Map<string, WeeklyHours>();
  for (const [index, spans] of week.entries())
    for (const [from, to] of spans) {
      const day = days[index];
      const key = `${from}-${to}`;
      const hours = found.get(key) ?? { days: [], from: formatMinutes(from), to: formatMinutes(to) };
      if (day) hours.days.push(day);
      found.set(key, hours);
    }
  return [...found.values()];
}

/** Returns the ranges that cover a day, including those that started the day before. */
export function rangesOnDay(week: Week, day: number): TimeRange[] {
  const before = (week[(day + 6) % 7] ?? []).map(([from, to]): TimeRange => [Math.max(0, from - dayMinutes), to - dayMinutes]);
  return mergeRanges([
    ...before.filter(([, to]) => to > 0),
    ...(week[day] ?? []).map(([from, to]): TimeRange => [from, Math.min(to, dayMinutes)]),
  ]);
}

export const formatRanges = (spans: TimeRange[]) => spans.map(([from, to]) => `${formatMinutes(from)}–${formatMinutes(to)}`).join(", ");

/** Returns the total length of the ranges, in minutes. */
export const totalMinutes = (spans: TimeRange[]) => spans.reduce((sum, [from, to]) => sum + to - from, 0);
