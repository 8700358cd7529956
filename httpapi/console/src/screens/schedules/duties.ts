import type { ScheduleException } from "../../../client/rondo";
import type { ShiftRow } from "./form";

/** Converts a local date and time in a time zone to an instant. */
export function toInstant(date: string, time: string, zone: string): string {
  const expected = Date.parse(`${date}T${time}:00Z`);
  const format = new Intl.DateTimeFormat("sv-SE", { timeZone: zone, dateStyle: "short", timeStyle: "medium" });
  const shown = (ms: number) => Date.parse(`${format.format(ms).replace(" ", "T")}Z`);
  let ms = expected;
  for (let n = 0; n < 2; n++) ms += expected - shown(ms); // the second pass corrects for daylight saving changes
  return new Date(ms).toISOString();
}

/** Sets the agents who start a shift on a date. It changes the cover that applies then, or adds one. */
export function setShiftCover(exceptions: ScheduleException[], shift: ShiftRow, date: string, agents: string[]): ScheduleException[] {
  const list = agents.map((agent) => ({ agent }));
  const covers = exceptions.filter((scheduleException) => scheduleException.date === date && scheduleException.shift === shift.name);
  const atStart = ({ from, to }: ScheduleException) => from && to && from <= shift.from && (shift.from < to || to <= from);
  const applies = covers.filter(atStart).at(-1) ?? covers.find((scheduleException) => !scheduleException.from);
  if (!applies) return [...exceptions, { date, agents: list, shift: shift.name }];
  return exceptions.map((scheduleException) =>
    scheduleException === applies ? { ...scheduleException, agents: list } : scheduleException,
  );
}

/** Returns the exceptions that remain when one is added. It replaces the same cover, or the date's hours. */
export function exceptionsNotReplacedBy(exceptions: ScheduleException[], added: ScheduleException): ScheduleException[] {
  const replaced = (scheduleException: ScheduleException) => {
    if (added.closed || scheduleException.closed) return true;
    if (!added.agents?.length || !scheduleException.agents?.length) return !added.agents?.length && !scheduleException.agents?.length;
    return (scheduleException.shift ?? "") === (added.shift ?? "") && (scheduleException.from ?? "") === (added.from ?? "");
  };
  return exceptions.filter((scheduleException) => scheduleException.date !== added.date || !replaced(scheduleException));
}
