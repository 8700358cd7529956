import { useState } from "preact/hooks";
import { Icon } from "./Icon";
import { compareNames } from "./ParticipantPicker";

/** A column that a table can be sorted by. Rows without a value come last in both directions. */
export interface SortableColumn<R> {
  key: string;
  name: string;
  value: (row: R) => string | number | null;
  class?: string;
}

/** Sorts the rows of a table in the browser. Until a column is chosen, and after a third click, the given order applies. */
export function useSorting<R>(rows: R[], columns: SortableColumn<R>[]) {
  const [by, setBy] = useState<{ key: string; descending: boolean; second: boolean }>();
  const value = columns.find((column) => column.key === by?.key)?.value;
  const sorted = value && by ? [...rows].sort((a, b) => compareValues(value(a), value(b), by.descending)) : rows;
  const select = ({ key }: SortableColumn<R>, first: boolean) => {
    if (by?.key !== key)
      setBy({ key, descending: !first, second: false }); // names rise, figures fall
    else setBy(by.second ? undefined : { key, descending: !by.descending, second: true });
  };
  const head = (
    <thead>
      <tr>
        {columns.map((column, index) => {
          const order = by?.key === column.key ? (by.descending ? "descending" : "ascending") : undefined;
          return (
            <th key={column.key} scope="col" class={column.class} aria-sort={order}>
              <button type="button" class="sorts" onClick={() => select(column, index === 0)}>
                {column.name}
                {order && <Icon name={order === "descending" ? "down" : "up"} />}
              </button>
            </th>
          );
        })}
      </tr>
    </thead>
  );
  return { sorted, head };
}

function compareValues(a: string | number | null, b: string | number | null, descending: boolean): number {
  if (a === null || b === null) return Number(a === null) - Number(b === null);
  const order = typeof a === "string" ? compareNames(a, String(b)) : a - Number(b);
  return descending ? -order : order;
}
