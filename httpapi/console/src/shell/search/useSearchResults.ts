import { useEffect, useState } from "preact/hooks";
import { searchActions } from "./actions";
import { searchCustomers } from "./customers";
import { loadResources, searchResources, searchScreens } from "./resources";
import type { ResultGroup, SearchResult } from "./results";
import { searchSettings } from "./settings";

/** The debounce delay for server searches. */
const debounceMs = 120;

/** Returns the results so far. Server results come last, so that visible rows do not move. */
export function useSearchResults() {
  const [text, setText] = useState("");
  const [preferred, setPreferred] = useState("");
  const [requested, setRequested] = useState<{ text: string; groups: ResultGroup[] }>({ text: "", groups: [] });
  const input = text.trim();
  useEffect(() => void loadResources().catch(() => undefined), []);
  useEffect(() => {
    const controller = new AbortController();
    const timer = setTimeout(async () => {
      const groups = await searchCustomers(input, controller.signal).catch(() => []);
      if (!controller.signal.aborted) setRequested({ text: input, groups });
    }, debounceMs);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [input]);

  const busy = requested.text !== input;
  const local = [...searchResources(input), searchActions(input), searchScreens(input), searchSettings(input)];
  const groups = [...local, ...(busy ? [] : requested.groups)].filter((group) => group.results.length > 0);
  const all: SearchResult[] = groups.flatMap((group) => group.results);
  const at = Math.max(
    0,
    all.findIndex((searchResult) => searchResult.id === preferred),
  );
  return {
    text,
    type: (value: string) => {
      setText(value);
      setPreferred("");
    },
    groups,
    count: all.length,
    busy,
    selected: all[at],
    move: (by: number) => setPreferred(all[(at + by + all.length) % all.length]?.id ?? ""),
  };
}
