import { conversationsAt, type Filter } from "../../data/conversationFilter";
import { zone } from "../../data/overview";

// Report filters are stored in the URL, so that a report can be shared.

/** The minimum time between two loads of today's report. */
export const refreshMs = 5000;

/** The preset periods and their lengths in days. */
export const spans = { today: 1, week: 7, month: 28, year: 365 } as const;

export type Span = keyof typeof spans;

export interface Asked {
  /** A preset name or a pair of dates. */
  period: Span | { from: string; to: string };
  team: string;
  inbox: string;
  /** Which time counts: always, inbox or a schedule. */
  hours: string;
}

const everything = "-";
const isSpan = (word: string): word is Span => word in spans;

/** Parses a route such as month/sales/- or 2026-12-01_2026-12-24. */
export function askedBy([period = "", team = everything, inbox = everything, hours = "always"]: string[]): Asked {
  const days = period.match(/^(\d{4}-\d\d-\d\d)_(\d{4}-\d\d-\d\d)$/);
  return {
    period: days ? { from: days[1] ?? "", to: days[2] ?? "" } : isSpan(period) ? period : "month",
    team: team === everything ? "" : team,
    inbox: inbox === everything ? "" : inbox,
    hours,
  };
}

export function partsOf({ period, team, inbox, hours }: Asked): string[] {
  const days = typeof period === "string" ? period : `${period.from}_${period.to}`;
  return [days, team || everything, inbox || everything, ...(hours === "always" ? [] : [hours])];
}

/** Formats a date as YYYY-MM-DD. */
export function dayText(date: Date): string {
  const two = (n: number) => String(n).padStart(2, "0");
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
}

/** The first and the last day of a period. */
export function daysOf(period: Asked["period"], today: Date): { from: string; to: string } {
  if (typeof period !== "string") return period;
  const first = new Date(today);
  first.setDate(first.getDate() - spans[period] + 1);
  return { from: dayText(first), to: dayText(today) };
}

/** Returns the query parameters of both reports, and today's date. */
export function queryOf(asked: Asked, today: Date) {
  const { team, inbox } = asked;
  return { ...daysOf(asked.period, today), today: dayText(today), zone, ...(team && { team }), ...(inbox && { inbox }) };
}

export type Query = ReturnType<typeof queryOf>;

/** Builds the URL of the list of conversations that were opened in a report's period. */
export function arrivedAt({ from, to, team, inbox }: Query, filter: Filter = {}): string {
  const end = new Date(`${to}T00:00`);
  end.setDate(end.getDate() + 1);
  return conversationsAt({
    status: "all",
    team,
    inbox,
    opened_after: new Date(`${from}T00:00`).toISOString(),
    older_than: end.toISOString(),
    ...filter,
  });
}

/** Builds the URL of the list of conversations whose customer has returned since a report's period began. */
export const returnedAt = ({ from, team, inbox }: Query) =>
  conversationsAt({ status: "all", team, inbox, returned_after: new Date(`${from}T00:00`).toISOString() });
