import { useRef, useState } from "preact/hooks";
import { matchesSearch } from "../data/search";
import { t } from "../texts";
import { SearchField } from "./SearchField";

const maxWholeList = 100;
const firstRows = 25;

/**
 * Shortens a long list of people, which would be slow to draw. `search` and `more` are the controls that reach the rest. A row whose
 * key is in `kept` is always shown, so that nothing disappears while the user edits it.
 */
export function useLongRoster<R>(rows: R[], namesOf: (row: R) => string[], keyOf?: (row: R) => string, firstKept: string[] = []) {
  const [text, setText] = useState("");
  const [limit, setLimit] = useState(firstRows);
  const kept = useRef(new Set<string | undefined>(firstKept)).current;
  if (rows.length <= maxWholeList && !text) return { shown: rows, kept };
  const words = text.split(/[\s,'’-]+/);
  const hasAllWords = (name: string) => words.every((word) => matchesSearch(name, word));
  const found = text ? rows.filter((row) => namesOf(row).some(hasAllWords)) : rows;
  const first = new Set(found.slice(0, limit));
  const search = (
    <div class="row wrap roster-search">
      <SearchField name={t.setup.findPeople} value={text} onChange={setText} />
      <span class="small dim" role="status">
        {text ? t.search.count(found.length) : t.setup.people(rows.length)}
      </span>
    </div>
  );
  const more = found.length > limit && (
    <button type="button" class="button plain" onClick={() => setLimit(2 * limit)}>
      {t.setup.showMore}
    </button>
  );
  return { shown: rows.filter((row) => first.has(row) || kept.has(keyOf?.(row))), kept, search, more };
}
