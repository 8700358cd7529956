import { Icon } from "./Icon";
import { compareNames } from "./ParticipantPicker";
import { useRouteParam } from "./useRouteParam";

/** A column that a table can be sorted by. Rows without a value come last in both directions. */
export interface SortableColumn<R> {
  key: string;
  name: string;
  value: (row: R) => string | number | null;
  class?: string;
}

/**
 * Sorts the rows of a table in the browser. Until a column is chosen, and after a third click, the given order applies.
 * The choice is kept in the URL parameter `param`, as the column's key with a minus sign if it is descending.
 */
export function useSorting<R>(rows: R[], columns: SortableColumn<R>[], param = "sort") {
  const [sort, setSort] = useRouteParam(param);
  const by = sort ? { key: sort.replace(/^-/, ""), descending: sort.startsWith("-") } : undefined;
  const value = columns.find((column) => column.key === by?.key)?.value;
  const sorted = value && by ? [...rows].sort((a, b) => compareValues(value(a), value(b), by.descending)) : rows;
  const select = ({ key }: SortableColumn<R>, isName: boolean) => {
    const cycle = isName ? [key, `-${key}`] : [`-${key}`, key]; // names rise first, figures fall first
    setSort(cycle[cycle.indexOf(sort ?? "") + 1]);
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
