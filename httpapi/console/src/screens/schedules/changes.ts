import type { ScheduleException } from "../../../client/rondo";
import { describeChange } from "../../components/changeLines";
import { participantName } from "../../components/ParticipantPicker";
import { isEqual } from "../../data/merge";
import { interpolate, t } from "../../texts";
import { dayName, formatDate } from "./dayName";
import type { ScheduleForm, ShiftRow } from "./form";
import { days, formatRanges, toTimeRange } from "./week";

function describeException({ name, date, closed, from, to, shift }: ScheduleException): string {
  const hours = closed ? t.schedules.closed : from && `${from}–${to}`;
  return [name, formatDate(date ?? ""), hours, shift].filter(Boolean).join(", ");
}

function describeShift(shift: ShiftRow): string {
  const weekdays = days.flatMap((day, index) => (shift.days.includes(day) ? dayName(index) : [])).join(" ");
  const rotation = shift.rotate !== "none" && t.schedules.rotates[shift.rotate as "daily" | "weekly"];
  const parts = [shift.name, weekdays, formatRanges([toTimeRange(shift)]), ...shift.agents.map(participantName), rotation];
  return parts.filter(Boolean).join(", ");
}

function describeRows<T>(field: string, from: T[], to: T[], describe: (row: T) => string): string[] {
  const missingFrom = (list: T[], other: T[]) => list.filter((row) => !other.some((item) => isEqual(item, row))).map(describe);
  const [removed, added] = [missingFrom(from, to).join("; "), missingFrom(to, from).join("; ")];
  if (Boolean(removed) === Boolean(added)) return [describeChange(field, removed, added)];
  return [interpolate(added ? t.forms.history.added : t.forms.history.removed, { field, names: added || removed })];
}

/** Describes the changes of a schedule's lists for the save bar. */
export function describeScheduleChanges(field: keyof ScheduleForm, from: ScheduleForm, to: ScheduleForm): string[] | undefined {
  if (field === "exceptions") return describeRows(t.schedules.fields.exceptions, from.exceptions, to.exceptions, describeException);
  if (field === "shifts") return describeRows(t.schedules.fields.shifts, from.shifts, to.shifts, describeShift);
  if (field !== "weekly") return undefined;
  return days.flatMap((_, day) => {
    const [was = "", is = ""] = [from, to].map(({ weekly }) => formatRanges(weekly[day] ?? []) || t.schedules.closed);
    return was === is ? [] : describeChange(dayName(day, "long"), was, is);
  });
}
