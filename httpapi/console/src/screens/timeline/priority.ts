import { t } from "../../texts";

export const isUrgent = (priority: number) => priority >= 7;

/** Names a priority. The API's ten levels share four names. */
export function priorityName(priority: number): string {
  const { urgent, high, medium, normal } = t.workspace.priorities;
  return isUrgent(priority) ? urgent : priority >= 4 ? high : priority >= 1 ? medium : normal;
}

/** The lowest level of each name, highest first. */
export const namedLevels = [7, 4, 1, 0];

export const allLevels = [9, 8, 7, 6, 5, 4, 3, 2, 1, 0];

export const namedLevelOf = (priority: number) => namedLevels.find((level) => level <= priority) ?? 0;

/** Names one level, such as "Urgent" for 7 and "Urgent +2" for 9. */
export function priorityLabel(priority: number): string {
  const above = priority - namedLevelOf(priority);
  return above ? `${priorityName(priority)} +${above}` : priorityName(priority);
}

/** The four named priorities and any other levels that are given, with their labels, highest first. */
export const priorityOptions = (...others: number[]): Array<[string, string]> =>
  allLevels.filter((level) => namedLevels.includes(level) || others.includes(level)).map((level) => [String(level), priorityLabel(level)]);
