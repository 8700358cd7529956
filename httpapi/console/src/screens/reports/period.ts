import { type ConversationFilter, conversationsUrl } from "../../data/conversationFilter";
import { inboxName, teamName } from "../../data/directory";
import { userTimeZone } from "../../data/overview";

// Report filters are stored in the URL, so that a report can be shared.

/** The minimum time between two loads of today's report. */
export const refreshMs = 5000;

export const presetPeriods = ["today", "week", "month", "this_month", "last_month", "year"] as const;

export type PresetPeriod = (typeof presetPeriods)[number];

/** The lengths of the periods that end today. */
const presetDays = { today: 1, week: 7, month: 28, year: 365 };

export interface ReportParams {
  /** A preset name or a pair of dates. */
  period: PresetPeriod | { from: string; to: string };
  team: string;
  inbox: string;
  /** Which time counts: always, inbox or a schedule. */
  hours: string;
}

const anySegment = "-";
const isPresetPeriod = (value: string): value is PresetPeriod => presetPeriods.some((period) => period === value);

/** Parses a route such as month/sales/- or 2026-12-01_2026-12-24. */
export function parseReportRoute([period = "", team = anySegment, inbox = anySegment, hours = "always"]: string[]): ReportParams {
  const days = period.match(/^(\d{4}-\d\d-\d\d)_(\d{4}-\d\d-\d\d)$/);
  return {
    period: days ? { from: days[1] ?? "", to: days[2] ?? "" } : isPresetPeriod(period) ? period : "month",
    team: team === anySegment ? "" : team,
    inbox: inbox === anySegment ? "" : inbox,
    hours,
  };
}

export function toRouteSegments({ period, team, inbox, hours }: ReportParams): string[] {
  const days = typeof period === "string" ? period : `${period.from}_${period.to}`;
  return [days, team || anySegment, inbox || anySegment, ...(hours === "always" ? [] : [hours])];
}

/** Formats a date as YYYY-MM-DD. */
export function formatIsoDate(date: Date): string {
  const two = (n: number) => String(n).padStart(2, "0");
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
}

/** The first and the last day of a period. */
export function periodBounds(period: ReportParams["period"], today: Date): { from: string; to: string } {
  if (typeof period !== "string") return period;
  const dayOfMonth = (monthsAgo: number, day: number) => formatIsoDate(new Date(today.getFullYear(), today.getMonth() - monthsAgo, day));
  if (period === "this_month") return { from: dayOfMonth(0, 1), to: formatIsoDate(today) };
  if (period === "last_month") return { from: dayOfMonth(1, 1), to: dayOfMonth(0, 0) };
  const first = new Date(today);
  first.setDate(first.getDate() - presetDays[period] + 1);
  return { from: formatIsoDate(first), to: formatIsoDate(today) };
}

/** Returns the query parameters of both reports, and today's date. */
export function toReportQuery(params: ReportParams, today: Date) {
  const { team, inbox } = params;
  return {
    ...periodBounds(params.period, today),
    today: formatIsoDate(today),
    zone: userTimeZone,
    ...(team && { team }),
    ...(inbox && { inbox }),
  };
}

/** Only the performance report has the filters `tag` and `language`. */
export type ReportQuery = ReturnType<typeof toReportQuery> & { tag?: string; language?: string };

/** Names an export after its table, its filters and its period. */
export const exportFileName = (table: string, { team, inbox, tag, language, from, to }: Omit<ReportQuery, "today">) =>
  [table, teamName(team), inboxName(inbox), tag, language, from, to !== from && to].filter(Boolean).join("_");

/** Builds the URL of the list of conversations that were opened in a report's period. */
export function openedInPeriodUrl({ from, to, team, inbox, tag }: ReportQuery, filter: ConversationFilter = {}): string {
  const end = new Date(`${to}T00:00`);
  end.setDate(end.getDate() + 1);
  return conversationsUrl({
    status: "all",
    team,
    inbox,
    tag,
    opened_after: new Date(`${from}T00:00`).toISOString(),
    older_than: end.toISOString(),
    ...filter,
  });
}

/** Builds the URL of the list of conversations whose customer has returned since a report's period began. */
export const returnedSinceUrl = ({ from, team, inbox, tag }: ReportQuery) =>
  conversationsUrl({ status: "all", team, inbox, tag, returned_after: new Date(`${from}T00:00`).toISOString() });
