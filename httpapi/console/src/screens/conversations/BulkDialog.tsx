import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Conversation } from "../../../client/rondo";
import { useModal } from "../../components/useModal";
import { VirtualTable } from "../../components/VirtualTable";
import type { ConversationFilter } from "../../data/conversationFilter";
import { formatError } from "../../data/draft";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { type BulkAction, type BulkResult, fetchAllMatches, outcomes, runBulkAction } from "./bulk";
import { customerOfRow } from "./ConversationTable";
import { type Selection, selectionSize, type Total } from "./selection";

interface Props {
  action: BulkAction;
  selection: Selection;
  total: Total | undefined;
  filter: ConversationFilter;
  done: () => void;
}

interface Progress {
  phase: "confirming" | "collecting" | "running" | "finished";
  total: number;
  results: BulkResult[];
  errorMessage?: unknown;
  isUndo?: boolean;
}

function useBulkAction({ action, selection, filter }: Props) {
  const [progress, setProgress] = useState<Progress>({ phase: "confirming", total: selection.rows.length, results: [] });
  const update = (change: Partial<Progress>) => setProgress((before) => ({ ...before, ...change }));
  const latestRun = useRef<AbortController>(undefined);
  const selectRows = async (stop: AbortController) => {
    if (selection.all) update({ phase: "collecting", total: 0 });
    const matches = selection.all ? await fetchAllMatches(filter, stop.signal, (total) => update({ total })) : selection.rows;
    return matches.filter((row) => selection.has(row.id));
  };
  const run = async (chosen: BulkAction, given?: Conversation[]) => {
    const stop = new AbortController();
    latestRun.current = stop;
    const warn = (event: Event) => event.preventDefault();
    addEventListener("beforeunload", warn);
    try {
      const rows = given ?? (await selectRows(stop));
      let results: BulkResult[] = [];
      update({ phase: "running", total: rows.length, results, isUndo: chosen !== action });
      await runBulkAction(chosen, rows, stop.signal, (more) => {
        results = results.concat(more);
        update({ results });
      });
      selection.select(results.flatMap(({ id, outcome }) => (outcome === "changed" || outcome === "unchanged" ? [] : id)));
    } catch (error) {
      update({ total: 0, errorMessage: stop.signal.aborted ? undefined : error });
    }
    removeEventListener("beforeunload", warn);
    update({ phase: "finished" });
  };
  const stop = () => latestRun.current?.abort();
  useEffect(() => stop, []);
  const changed = progress.results.filter(({ outcome }) => outcome === "changed").map(({ row, after }) => after ?? row);
  const reverse = !progress.isUndo && changed.length > 0 && action.undo;
  const undo = reverse && (() => run(reverse, changed));
  return { ...progress, start: () => run(action), undo, stop };
}

/** The buttons change with the phase, so the second click of a double click would hit another one, such as Stop. */
function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail > 1) event.stopPropagation();
}

/** Confirms a bulk action, shows its progress, and then the result of each row. Rows that failed stay selected. */
export function BulkDialog(props: Props) {
  const { phase, total, results, errorMessage, isUndo, start, undo, stop } = useBulkAction(props);
  const texts = t.lists.bulk;
  const dialog = useModal();
  const dismiss = useRef<HTMLButtonElement>(null);
  useEffect(() => dismiss.current?.focus(), [phase]);
  const busy = phase === "collecting" || phase === "running";
  const size = selectionSize(props.selection, props.total);
  const cancel = (event: Event) => {
    event.preventDefault();
    if (busy) stop();
    else dialog.current?.close();
  };
  const summary = outcomes.toReversed().flatMap((outcome) => {
    const n = results.filter((result) => result.outcome === outcome).length;
    return n ? `${texts.outcomes[outcome]}: ${t.lists.number(n)}` : [];
  });
  return (
    <dialog ref={dialog} class="bulk" aria-labelledby="bulk-title" onCancel={cancel} onClose={props.done}>
      <h2 id="bulk-title">{isUndo ? props.action.undo?.title : props.action.title}</h2>
      <p role="status">
        {phase === "confirming" && (props.action.clears ? t.lists.selected : texts.confirm)(size.count, size.exact)}
        {phase === "collecting" && texts.collecting(total)}
        {phase === "running" && texts.progress(results.length, total)}
        {phase === "finished" && (formatError(errorMessage) || summary.join(" · ") || t.lists.unchanged)}
      </p>
      {busy && <progress aria-labelledby="bulk-title" {...(phase === "running" && { max: total, value: results.length })} />}
      {phase === "finished" && results.length > 0 && <BulkResults results={results} />}
      <div class="row" onClickCapture={ignoreSecondClick}>
        <button ref={dismiss} type="button" class={phase === "finished" ? "button main" : "button"} onClick={cancel}>
          {busy ? texts.stop : phase === "finished" ? texts.done : t.lists.cancel}
        </button>
        {phase === "finished" && undo && (
          <button type="button" class="button" onClick={undo}>
            {t.actions.undo}
          </button>
        )}
        {phase === "confirming" && (
          <button type="button" class="button main" onClick={start}>
            {texts.apply}
          </button>
        )}
      </div>
    </dialog>
  );
}

function BulkResults({ results }: { results: BulkResult[] }) {
  const texts = t.lists.bulk;
  const failedFirst = useMemo(() => outcomes.flatMap((outcome) => results.filter((result) => result.outcome === outcome)), [results]);
  const head = (
    <>
      <th>{t.lists.columns.customer}</th>
      <th>{texts.result}</th>
    </>
  );
  return (
    <VirtualTable name={texts.results} rows={failedFirst} head={head}>
      {({ row, outcome, detail }) => (
        <>
          <td>
            <a class="cut" href={routeUrl("story", row.id)}>
              <bdi>{customerOfRow(row)}</bdi>
            </a>
          </td>
          <td title={detail}>
            <div class={outcome === "failed" || outcome === "unknown" ? "late" : ""}>{texts.outcomes[outcome]}</div>
            <span class="small soft">{detail}</span>
          </td>
        </>
      )}
    </VirtualTable>
  );
}
