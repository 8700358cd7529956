import type { ChangeCall } from "../../../client/rondo";
import { interpolate, t } from "../../texts";
import { type Field, fold, type ImportRow } from "./columns";

export const outcomes = ["rejected", "created", "changed", "unchanged"] as const;

/** What an import does with a row. */
export interface PlannedRow {
  number: number;
  name: string;
  outcome: (typeof outcomes)[number];
  /** The values that are written, or why the row is rejected. */
  detail: string;
  /** Applied together or not at all. Each is conditional on the revision that the preview saw. */
  writes: ChangeCall[];
}

/** Thrown to reject a row. The message is shown to the user. */
export class RowError extends Error {
  constructor(reason: keyof typeof t.imports.errors, values: Record<string, string> = {}) {
    super(interpolate(t.imports.errors[reason], values));
  }
}

/**
 * Plans each row. `claim` takes the keys that identify the row's person, and rejects the row if an earlier one has one of them.
 * A rejected row claims nothing.
 */
export function planRows(
  rows: ImportRow[],
  plan: (row: ImportRow, claim: (keys: string[]) => void) => Omit<PlannedRow, "number">,
): PlannedRow[] {
  const claimed = new Map<string, number>();
  return rows.map((row) => {
    const own: string[] = [];
    try {
      const planned = plan(row, (keys) => {
        const earlier = keys.map((key) => claimed.get(key)).find(Boolean);
        if (earlier) throw new RowError("duplicate", { row: String(earlier) });
        own.push(...keys);
      });
      for (const key of own) claimed.set(key, row.number);
      return { number: row.number, ...planned };
    } catch (error) {
      if (!(error instanceof RowError)) throw error;
      const name = row.name || row.text("email") || row.text("phone") || row.text("id");
      return { number: row.number, name, outcome: "rejected", detail: error.message, writes: [] };
    }
  });
}

type Value = string | number | string[] | null | undefined;

/** A value of a row, the stored value, and the part of a request body that writes it. */
export interface FieldChange {
  field: Field;
  from: Value;
  to: Value;
  body: Record<string, unknown>;
}

const formatValue = (value: Value) => (Array.isArray(value) ? value.toSorted().join(", ") : String(value ?? ""));

/** Leaves out empty values, and those that are stored already. */
export const keepDifferences = (changes: FieldChange[]) =>
  changes.filter(({ from, to }) => formatValue(to) !== "" && formatValue(to) !== formatValue(from));

export const describeChanges = (changes: FieldChange[]) =>
  changes.map(({ field, from, to }) => `${t.imports.fields[field]}: ${[from, to].map(formatValue).filter(Boolean).join(" → ")}`).join("; ");

/** Creates the resource at `path` or, if it has a revision, updates it. */
export const buildWrite = (path: string, revision: number | undefined, changes: FieldChange[]): ChangeCall => ({
  method: revision === undefined ? "PUT" : "PATCH",
  path,
  body: Object.assign({}, ...changes.map((change) => change.body)),
  if_match: String(revision ?? 0),
});

const wordsOf = (name: string): string[] => fold(name).match(/[\p{L}\p{N}]+/gu) ?? [];

/** Reports whether all words of one name are in the other, as with "Ann" and "Lee, Ann". An empty name matches any. */
export function namesMatch(first: string, second: string): boolean {
  const [a, b] = [wordsOf(first), wordsOf(second)];
  return a.every((word) => b.includes(word)) || b.every((word) => a.includes(word));
}

/** Returns the one item that has `text` as its id, email address or name. */
export function findNamed<T extends { id: string; name: string; email?: string | null }>(items: Map<string, T>, text: string) {
  const wanted = fold(text);
  const matches = [...items.values()].filter((item) => fold(item.name) === wanted || item.email?.toLowerCase() === text.toLowerCase());
  return items.get(text) ?? (matches.length === 1 ? matches[0] : undefined);
}

/** Returns the row's id. It becomes part of a URL, so anything else than an id is rejected here. */
export function readId(row: ImportRow): string {
  const id = row.text("id");
  if (!isId(id) && id) throw new RowError("invalidId", { value: id });
  return id;
}

export const isId = (text: string) => /^[\w+.:@-]{1,64}$/.test(text) && !/^\.+$/.test(text);

export function checkEmail(value: string): void {
  if (!/^[^@\s]+@[^@\s]+$/.test(value)) throw new RowError("invalidEmail", { value });
}
