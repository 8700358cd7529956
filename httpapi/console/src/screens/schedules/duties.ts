import type { ScheduleException } from "../../../client/rondo";
import type { ShiftRow } from "./form";

/** Converts a local date and time in a time zone to an instant. */
export function instantOf(date: string, time: string, zone: string): string {
  const wanted = Date.parse(`${date}T${time}:00Z`);
  const format = new Intl.DateTimeFormat("sv-SE", { timeZone: zone, dateStyle: "short", timeStyle: "medium" });
  const shown = (ms: number) => Date.parse(`${format.format(ms).replace(" ", "T")}Z`);
  let ms = wanted;
  for (let n = 0; n < 2; n++) ms += wanted - shown(ms); // the second pass corrects for daylight saving changes
  return new Date(ms).toISOString();
}

/** Sets the agents who start a shift on a date. It changes the cover that applies then, or adds one. */
export function cover(exceptions: ScheduleException[], shift: ShiftRow, date: string, agents: string[]): ScheduleException[] {
  const list = agents.map((agent) => ({ agent }));
  const covers = exceptions.filter((one) => one.date === date && one.shift === shift.name);
  const atStart = ({ from, to }: ScheduleException) => from && to && from <= shift.from && (shift.from < to || to <= from);
  const applies = covers.filter(atStart).at(-1) ?? covers.find((one) => !one.from);
  if (!applies) return [...exceptions, { date, agents: list, shift: shift.name }];
  return exceptions.map((one) => (one === applies ? { ...one, agents: list } : one));
}

/** Returns the exceptions that remain when one is added. It replaces the same cover, or the date's hours. */
export function keptBeside(exceptions: ScheduleException[], added: ScheduleException): ScheduleException[] {
  const replaced = (one: ScheduleException) => {
    if (added.closed || one.closed) return true;
    if (!added.agents?.length || !one.agents?.length) return !added.agents?.length && !one.agents?.length;
    return (one.shift ?? "") === (added.shift ?? "") && (one.from ?? "") === (added.from ?? "");
  };
  return exceptions.filter((one) => one.date !== added.date || !replaced(one));
}
