import { t } from "../../texts";

export const isUrgent = (priority: number) => priority >= 7;

/** Names a priority. The API's ten levels share four names. */
export function priorityName(priority: number): string {
  const { urgent, high, medium, normal } = t.workspace.priorities;
  return isUrgent(priority) ? urgent : priority >= 4 ? high : priority >= 1 ? medium : normal;
}

/** Names a priority with its level, which orders queues and selects service level targets. */
export const priorityLabel = (priority: number) => (priority ? `${priorityName(priority)} (${priority})` : priorityName(0));

/** The priorities and their labels, highest first. */
export const priorityOptions = (): Array<[string, string]> => [9, 8, 7, 6, 5, 4, 3, 2, 1, 0].map((n) => [String(n), priorityLabel(n)]);
