import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { CsvExportButton } from "../../components/CsvExportButton";
import { formatError } from "../../data/draft";
import { interpolate, t } from "../../texts";
import { planAgents } from "./agents";
import { applyPlan, checkPlan } from "./batch";
import { type ImportKind, ImportRow, type Mapping } from "./columns";
import { planContacts } from "./contacts";
import { outcomes, type PlannedRow } from "./plan";
import type { SheetRow } from "./spreadsheet";

interface Props {
  kind: ImportKind;
  rows: SheetRow[];
  mapping: Mapping;
  listUrl: string;
  onDone: () => void;
  /** The settings, which are shown until the import starts. */
  children: ComponentChildren;
}

interface Progress {
  phase: "checking" | "ready" | "importing" | "imported" | "failed";
  plan: PlannedRow[];
  sent?: number;
  error?: unknown;
}

/** Shows what an import would do to each row, runs it, and then shows what it did. */
export function ImportPreview({ kind, rows, mapping, listUrl, onDone, children }: Props) {
  const texts = t.imports;
  const [available, setAvailable] = useState(true);
  const [attempt, setAttempt] = useState(0);
  const [{ phase, plan, sent = 0, error }, setProgress] = useState<Progress>({ phase: "checking", plan: [] });
  useLayoutEffect(() => {
    let current = true;
    setProgress({ phase: "checking", plan: [] });
    const values = rows.map((row) => new ImportRow(row, mapping));
    (kind === "agents" ? planAgents(values, available) : planContacts(values)).then(checkPlan).then(
      (plan) => current && setProgress({ phase: "ready", plan }),
      (error) => current && setProgress({ phase: "failed", plan: [], error }),
    );
    return () => {
      current = false;
    };
  }, [rows, mapping, available, attempt]);
  const start = async () => {
    const warn = (event: Event) => event.preventDefault();
    addEventListener("beforeunload", warn);
    setProgress({ phase: "importing", plan });
    try {
      setProgress({ phase: "imported", plan: await applyPlan(plan, (sent) => setProgress({ phase: "importing", plan, sent })) });
    } catch (error) {
      setProgress({ phase: "failed", plan: [], error });
    }
    removeEventListener("beforeunload", warn);
  };
  const total = plan.filter((row) => row.writes.length).length;
  const imported = phase === "imported";
  const labels = imported ? texts.results : texts.outcomes;
  const summary = outcomes.flatMap((outcome) => {
    const n = plan.filter((row) => row.outcome === outcome).length;
    return n ? `${labels[outcome]}: ${t.sla.number(n)}` : [];
  });
  return (
    <>
      <fieldset hidden={imported} disabled={phase === "importing"}>
        {children}
        {kind === "agents" && (
          <label class="row">
            <input type="checkbox" checked={available} onChange={(event) => setAvailable(event.currentTarget.checked)} />
            {texts.available}
          </label>
        )}
      </fieldset>
      <section class="part">
        <div class="row wrap">
          <h2>{imported ? texts.finished : texts.preview}</h2>
          <p class={phase === "failed" ? "late grow" : "soft grow"} role="status">
            {phase === "checking" ? texts.checking : phase === "failed" ? formatError(error) : summary.join(" · ")}
          </p>
          {phase === "importing" && <progress max={total} value={sent} aria-label={texts.title} />}
          {plan.length > 0 && (
            <CsvExportButton
              fileName={`${texts.title}_${t[kind].title}`}
              table={() => [texts.head, ...plan.map((row) => [row.number, row.name, labels[row.outcome], row.detail])]}
            />
          )}
          {phase === "failed" && (
            <button type="button" class="button" onClick={() => setAttempt(attempt + 1)}>
              {texts.retry}
            </button>
          )}
          {phase === "ready" && total > 0 && (
            <button type="button" class="button main" onClick={start}>
              {texts.start(total)}
            </button>
          )}
          {imported && (
            <a class="button main" href={listUrl} onClick={onDone}>
              {texts.done}
            </a>
          )}
        </div>
        {plan.length > 0 && <PlanTable plan={plan} labels={labels} />}
      </section>
    </>
  );
}

const maxRowsPerOutcome = 100;

function PlanTable({ plan, labels }: { plan: PlannedRow[]; labels: Record<PlannedRow["outcome"], string> }) {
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
            <tr key={row.number}>
              <td class="dim">{row.number}</td>
              <td>
                <b>{row.name}</b>
              </td>
              <td class={`outcome-${row.outcome}`}>{labels[row.outcome]}</td>
              <td class="soft">{row.detail}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {shown.length < plan.length && <p class="soft">{interpolate(t.imports.more, { n: t.sla.number(plan.length - shown.length) })}</p>}
    </>
  );
}
