import { t } from "../../texts";

/** The priorities and their labels, highest first. */
export const priorityOptions = (): Array<[string, string]> =>
  [9, 8, 7, 6, 5, 4, 3, 2, 1, 0].map((n) => [String(n), n === 9 ? t.lists.highest : n === 0 ? t.lists.normal : String(n)]);
