import type { Calls, Schedule, ScheduleException } from "../../../client/rondo";
import { isEqual, mergeLists } from "../../data/merge";
import { rangesOnDay, subtractRange, toApiHours, toWeek, type Week } from "./week";

/** The editable fields of a schedule, flattened. */
export function toForm({ name, zone, weekly, exceptions, shifts, presence }: Schedule) {
  return { name, zone, weekly: toWeek(weekly), exceptions: exceptions as ScheduleException[], shifts, presence };
}

export type ScheduleForm = ReturnType<typeof toForm>;
export type ShiftRow = ScheduleForm["shifts"][number];

export const fieldMergers = {
  weekly: (from: Week, mine: Week, theirs: Week): Week =>
    mine.map((spans, day) => (isEqual(spans, from[day]) ? (theirs[day] ?? []) : spans)),
  exceptions: mergeLists<ScheduleException>((scheduleException) => JSON.stringify(scheduleException)), // exceptions are only added or removed, never edited
  shifts: mergeLists<ShiftRow>((shift) => shift.name),
};

/** Builds the patch that saves the given fields. */
export function toPatch(form: ScheduleForm, changed: Array<keyof ScheduleForm>): Calls["PATCH /v1/schedules/{id}"]["body"] {
  const own = Object.fromEntries(changed.map((key) => [key, form[key]]));
  return changed.includes("weekly") ? { ...own, weekly: toApiHours(form.weekly) } : own;
}

/** Assigns shifts to lanes so that overlapping shifts do not hide each other. */
export function assignLanes(shifts: ShiftRow[]): number[] {
  const lanes: number[] = [];
  const weeks = shifts.map((shift) => toWeek([shift]));
  const meet = (a: Week, b: Week) =>
    a.some((_, day) => rangesOnDay(a, day).some(([from, to]) => rangesOnDay(b, day).some(([begin, end]) => from < end && begin < to)));
  for (const [index, week] of weeks.entries()) {
    const taken = lanes.filter((_, before) => meet(week, weeks[before] ?? []));
    let lane = 0;
    while (taken.includes(lane)) lane++;
    lanes[index] = lane;
  }
  return lanes;
}

/** Returns the office hours without shift coverage, by day. */
export function findCoverageGaps(form: ScheduleForm): Week {
  const shifts = form.shifts.map((shift) => toWeek([shift]));
  return form.weekly.map((_, day) =>
    shifts.flatMap((shift) => rangesOnDay(shift, day)).reduce((left, span) => subtractRange(left, span), rangesOnDay(form.weekly, day)),
  );
}
