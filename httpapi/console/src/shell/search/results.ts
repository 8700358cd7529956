import type { IconName } from "../../components/Icon";
import { normalizeForSearch } from "../../data/search";

/** A search result: a link or an action. */
export interface SearchResult {
  /** A unique id, such as teams/sales. */
  id: string;
  name: string;
  /** Secondary text. */
  description?: string;
  icon: IconName;
  href?: string;
  run?: () => void;
}

export interface ResultGroup {
  name: string;
  results: SearchResult[];
}

/**
 * Scores a name against the search text, from 0 (no match) to 3. Each search word must be a prefix of a word in
 * the name. Accents and case are ignored.
 */
export function scoreMatch(input: string, ...names: string[]): number {
  const expected = normalizeForSearch(input.trim());
  const all = names.map(normalizeForSearch);
  if (all.some((name) => name === expected)) return 3;
  if (all.some((name) => name.startsWith(expected))) return 2;
  const words = all.join(" ").split(/[\s.,:@/_-]+/);
  return expected.split(/\s+/).every((part) => words.some((value) => value.startsWith(part))) ? 1 : 0;
}

/** Returns up to `max` matching rows, best first. */
export function bestMatches<T>(rows: T[], input: string, namesOf: (row: T) => string[], max: number): T[] {
  return rows
    .map((row) => ({ row, fit: scoreMatch(input, ...namesOf(row)), name: namesOf(row)[0] ?? "" }))
    .filter(({ fit }) => fit > 0)
    .sort((a, b) => b.fit - a.fit || a.name.localeCompare(b.name, undefined, { numeric: true }))
    .slice(0, max)
    .map(({ row }) => row);
}
