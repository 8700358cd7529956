import { t } from "../../texts";

/** Returns the name of a weekday, where 0 is Monday. 2024-01-01 was a Monday. */
export const dayName = (day: number, length: "short" | "long" = "short") =>
  new Date(Date.UTC(2024, 0, 1 + day)).toLocaleDateString(t.language, { weekday: length, timeZone: "UTC" });

/** Formats a date such as 2026-12-24, with its weekday. */
export const formatDate = (date: string) =>
  new Date(`${date}T12:00:00Z`).toLocaleDateString(t.language, {
    weekday: "short",
    day: "numeric",
    month: "short",
    year: "numeric",
    timeZone: "UTC",
  });
