import { signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { Icon } from "../../components/Icon";
import { useModal } from "../../components/useModal";
import { t } from "../../texts";
import type { ResultGroup, SearchResult } from "./results";
import { useSearchResults } from "./useSearchResults";

/** The key of the dialog, or 0 without one. A close event comes a frame late, so each opening needs a new dialog. */
const dialogKey = signal(0);

export function openSearch(): void {
  if (!document.querySelector("dialog[open]")) dialogKey.value += 1;
}

export function SearchButton() {
  return (
    <button type="button" class="to find-button" onClick={openSearch} aria-haspopup="dialog" aria-keyshortcuts="/ Control+K">
      <Icon name="find" />
      <span class="grow start">{t.search.title}</span>
      <kbd>/</kbd>
    </button>
  );
}

export const Search = () => (dialogKey.value ? <SearchDialog key={dialogKey.value} /> : null);

/** The search dialog. The arrow keys move through the results, and Enter selects one. */
function SearchDialog() {
  const dialog = useModal();
  const search = useSearchResults();
  const selectResult = (searchResult: SearchResult | undefined) => {
    if (!searchResult?.href && !searchResult?.run) return;
    dialog.current?.close();
    if (searchResult.href) location.hash = searchResult.href;
    searchResult.run?.();
  };
  const keys: Record<string, () => void> = {
    ArrowDown: () => search.move(1),
    ArrowUp: () => search.move(-1),
    Enter: () => selectResult(search.selected),
  };
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: Escape closes a dialog by itself
    <dialog
      ref={dialog}
      class="find"
      aria-label={t.search.title}
      onClose={() => {
        const isReplaced = !dialog.current;
        if (!isReplaced) dialogKey.value = 0;
      }}
      onClick={(event) => event.target === dialog.current && dialog.current?.close()}
    >
      <input
        type="text"
        role="combobox"
        aria-label={t.search.hint}
        placeholder={t.search.hint}
        aria-expanded={search.groups.length > 0}
        aria-controls="found"
        aria-autocomplete="list"
        aria-activedescendant={search.selected && resultElementId(search.selected)}
        autocomplete="off"
        spellcheck={false}
        maxLength={200}
        value={search.text}
        onInput={(event) => search.type(event.currentTarget.value)}
        onKeyDown={(event) => {
          const meant = event.isComposing ? undefined : keys[event.key];
          if (!meant) return;
          event.preventDefault();
          meant();
        }}
      />
      <div id="found" role="listbox" aria-label={t.search.title}>
        {search.groups.map((group) => (
          <ResultRows key={group.name} group={group} selected={search.selected} onSelect={selectResult} />
        ))}
      </div>
      <p class="small dim" role="status">
        {search.busy ? t.search.busy : t.search.count(search.count)}
      </p>
    </dialog>
  );
}

const resultElementId = (searchResult: SearchResult) => `found ${searchResult.id}`.replace(/\s/g, "-");

function ResultRows({
  group,
  selected,
  onSelect,
}: {
  group: ResultGroup;
  selected: SearchResult | undefined;
  onSelect: (searchResult: SearchResult) => void;
}) {
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset cannot be inside a listbox
    <div role="group" aria-label={group.name}>
      <p class="small dim" aria-hidden="true">
        {group.name}
      </p>
      {group.results.map((searchResult) => (
        <ResultRow key={searchResult.id} result={searchResult} selected={searchResult.id === selected?.id} onSelect={onSelect} />
      ))}
    </div>
  );
}

function ResultRow({
  result,
  selected,
  onSelect,
}: {
  result: SearchResult;
  selected: boolean;
  onSelect: (searchResult: SearchResult) => void;
}) {
  const row = useRef<HTMLAnchorElement>(null);
  useEffect(() => {
    if (selected) row.current?.scrollIntoView({ block: "nearest" });
  }, [selected]);
  const click = (event: MouseEvent) => {
    if (event.ctrlKey || event.metaKey) return; // the browser opens a new tab
    event.preventDefault();
    onSelect(result);
  };
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the search field handles the keyboard
    <a
      ref={row}
      id={resultElementId(result)}
      role="option"
      tabIndex={-1}
      aria-selected={selected}
      aria-disabled={!result.href && !result.run}
      {...(result.href && { href: result.href })}
      // biome-ignore lint/a11y/useValidAnchor: most results are links that can open in a new tab
      onClick={click}
    >
      <Icon name={result.icon} />
      <bdi class="cut">{result.name}</bdi>
      <span class="small dim cut end">{result.description}</span>
    </a>
  );
}
