import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import type { ImportRequest, ImportRow, ImportPreview as Preview } from "../../../client/rondo";
import { CsvExportButton } from "../../components/CsvExportButton";
import { useLeaveGuard } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { ImportSettings } from "./ImportSettings";
import { fetchPreview, type ImportKind, importRows } from "./requests";
import { describeFailure, describeNotice, describeRow, summarizeWarnings } from "./wording";

interface Props {
  kind: ImportKind;
  request: ImportRequest;
  listUrl: string;
  /** Called without a request when the user is done. */
  onChange: (request?: ImportRequest) => void;
  onRead: () => void;
  onUnreadable: (message: string) => void;
}

const outcomes = ["rejected", "created", "changed", "unchanged", "skipped"] as const;

const describeFully = (row: ImportRow) => [describeRow(row), ...(row.warnings ?? []).map(describeNotice)].filter(Boolean).join("\n");

interface Progress {
  phase: "checking" | "ready" | "importing" | "imported" | "failed";
  plan: ImportRow[];
  sent?: number;
  error?: unknown;
}

/** Shows what an import would do to each row, runs it, and then shows what it did. */
export function ImportPreview({ kind, request, listUrl, onChange, onRead, onUnreadable }: Props) {
  const texts = t.imports;
  const [preview, setPreview] = useState<Preview>();
  const [{ phase, plan, sent = 0, error }, setProgress] = useState<Progress>({ phase: "checking", plan: [] });
  useLayoutEffect(() => {
    const attempt = new AbortController();
    setProgress({ phase: "checking", plan: [] });
    fetchPreview(kind, request, attempt.signal).then(
      (fetched) => {
        setPreview(fetched);
        setProgress({ phase: "ready", plan: fetched.rows });
        onRead();
      },
      (error) => {
        if (attempt.signal.aborted) return;
        if (preview) setProgress({ phase: "failed", plan: [], error });
        else onUnreadable(describeFailure(error));
      },
    );
    return () => attempt.abort();
  }, [request]);
  const warnings = useMemo(() => summarizeWarnings(plan), [plan, texts]);
  const start = async () => {
    const warn = (event: Event) => event.preventDefault();
    addEventListener("beforeunload", warn);
    setProgress({ phase: "importing", plan });
    try {
      setProgress({ phase: "imported", plan: await importRows(plan, (sent) => setProgress({ phase: "importing", plan, sent })) });
    } catch (error) {
      setProgress({ phase: "failed", plan: [], error });
    }
    removeEventListener("beforeunload", warn);
  };
  const total = plan.filter((row) => row.request || row.written_with).length;
  useLeaveGuard(() => phase === "importing" || (phase === "ready" && total > 0));
  const imported = phase === "imported";
  const labels = imported ? texts.results : texts.outcomes;
  const summary = outcomes.flatMap((outcome) => {
    const n = plan.filter((row) => row.outcome === outcome).length;
    return n ? `${labels[outcome]}: ${t.sla.number(n)}` : [];
  });
  return (
    <>
      <fieldset hidden={imported} disabled={phase === "importing"}>
        {preview && <ImportSettings kind={kind} request={request} preview={preview} onChange={onChange} />}
      </fieldset>
      <section class="part">
        <div class="row wrap">
          <h2>{imported ? texts.finished : texts.preview}</h2>
          <p class={phase === "failed" ? "late grow" : "soft grow"} role="status">
            {phase === "checking"
              ? texts.checking
              : phase === "failed"
                ? describeFailure(error)
                : summary.join(" · ") || texts.chooseFields}
          </p>
          {phase === "importing" && <progress value={sent} aria-label={texts.title} />}
          {plan.length > 0 && (
            <CsvExportButton
              fileName={`${texts.title}_${t[kind].title}`}
              table={() => [texts.head, ...plan.map((row) => [row.line, row.name, labels[row.outcome], describeFully(row)])]}
            />
          )}
          {phase === "failed" && (
            <button type="button" class="button" onClick={() => onChange({ ...request })}>
              {texts.retry}
            </button>
          )}
          {phase === "ready" && total > 0 && (
            <button type="button" class="button main" onClick={start}>
              {texts.start(total)}
            </button>
          )}
          {imported && (
            <a class="button main" href={listUrl} onClick={() => onChange()}>
              {texts.done}
            </a>
          )}
        </div>
        {warnings.map((text) => (
          <p key={text} class="import-warning">
            {text}
          </p>
        ))}
        {plan.length > 0 && <PlanTable plan={plan} labels={labels} />}
      </section>
    </>
  );
}

const maxRowsPerOutcome = 100;

function PlanTable({ plan, labels }: { plan: ImportRow[]; labels: Record<ImportRow["outcome"], string> }) {
  const shown = outcomes.flatMap((outcome) => plan.filter((row) => row.outcome === outcome).slice(0, maxRowsPerOutcome));
  return (
    <>
      <table>
        <thead>
          <tr>
            {t.imports.head.map((name) => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <tr key={row.line}>
              <td class="dim">{row.line}</td>
              <td>
                <b>{row.name}</b>
              </td>
              <td class={`outcome-${row.outcome}`}>{labels[row.outcome]}</td>
              <td class="soft">{describeRow(row)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {shown.length < plan.length && <p class="soft">{interpolate(t.imports.more, { n: t.sla.number(plan.length - shown.length) })}</p>}
    </>
  );
}
