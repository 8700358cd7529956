import { signal } from "@preact/signals";
import { useMemo, useRef } from "preact/hooks";
import type { Conversation } from "../../../client/rondo";

export interface Selection {
  /** Whether everything that matches is selected, including rows that are not loaded. */
  all: boolean;
  /** The rows that were toggled: the selected ones or, with `all`, the exceptions. */
  toggled: Set<string>;
  /** The loaded rows that are selected. A row that no longer matches the filter is not among them. */
  rows: Conversation[];
  has: (id: string) => boolean;
  /** Toggles the row at an index or, with `range`, all rows from the previously toggled one. */
  toggle: (index: number, range: boolean) => void;
  select: (ids: string[] | "all") => void;
}

/** The selected rows of a list. The selection starts again when `queryKey` changes. */
export function useSelection(queryKey: string, loaded: Conversation[], startWithAll: boolean): Selection {
  const state = useMemo(() => signal({ all: startWithAll, toggled: new Set<string>() }), [queryKey]);
  const anchor = useRef("");
  const { all, toggled } = state.value;
  const has = (id: string) => all !== toggled.has(id);
  const toggle = (index: number, range: boolean) => {
    const id = loaded[index]?.id ?? "";
    const previous = range ? loaded.findIndex((row) => row.id === anchor.current) : -1;
    const from = previous < 0 ? index : previous;
    const next = new Set(toggled);
    for (const row of loaded.slice(Math.min(from, index), Math.max(from, index) + 1)) {
      if (toggled.has(id)) next.delete(row.id);
      else next.add(row.id);
    }
    anchor.current = id;
    state.value = { all, toggled: next };
  };
  const select = (ids: string[] | "all") => {
    state.value = { all: ids === "all", toggled: new Set(ids === "all" ? [] : ids) };
  };
  return { all, toggled, rows: loaded.filter((row) => has(row.id)), has, toggle, select };
}

/** A number of conversations, which is a lower bound unless it is exact. */
export interface Total {
  count: number;
  exact: boolean;
}

export const selectionSize = ({ all, toggled, rows }: Selection, total: Total | undefined): Total =>
  all && total ? { ...total, count: Math.max(rows.length, total.count - toggled.size) } : { count: rows.length, exact: !all };
