/** Reports whether two form values are equal. */
export const isEqual = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/**
 * Merges two edits of a list, keeping the additions and removals of both and the order of the side that
 * reordered. `mine` wins if both changed the order or the same row.
 */
export function mergeLists<T>(idOf: (row: T) => string) {
  return (from: T[], mine: T[], theirs: T[]): T[] => {
    const rows = (list: T[]) => new Map(list.map((row) => [idOf(row), row]));
    const [before, here, there] = [rows(from), rows(mine), rows(theirs)];
    const order = (list: Map<string, T>) => [...list.keys()].filter((id) => here.has(id) && there.has(id) && before.has(id));
    const [first, second] = isEqual(order(here), order(before)) ? [there, here] : [here, there];
    const ids = [...first.keys()].filter((id) => second.has(id) || !before.has(id));
    for (const [index, id] of [...second.keys()].entries()) {
      if (first.has(id) || before.has(id)) continue;
      const neighbour = [...second.keys()][index - 1];
      ids.splice(neighbour === undefined ? 0 : ids.indexOf(neighbour) + 1 || ids.length, 0, id);
    }
    return ids.flatMap((id) => (isEqual(here.get(id), before.get(id)) ? there.get(id) : here.get(id)) ?? []);
  };
}
