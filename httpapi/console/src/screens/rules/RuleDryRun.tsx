import { useState } from "preact/hooks";
import type { RuleTried } from "../../../client/rondo";
import { CustomerLink } from "../../components/decision";
import { api } from "../../data/api";
import { formatError } from "../../data/draft";
import { isEqual } from "../../data/merge";
import { interpolate, t } from "../../texts";
import type { Body } from "./body";
import { describeRulePart, describeStep, stepAt } from "./sentence";

interface Props {
  id: string;
  name: string;
  body: Body;
}

type DryRunResult = RuleTried["items"][number];

/** Dry-runs the rule, including unsaved edits, on recent conversations. */
export function RuleDryRun({ id, name, body }: Props) {
  const [result, setResult] = useState<{ of: Body; items: DryRunResult[] }>();
  const [error, setError] = useState("");
  const run = async () => {
    setError("");
    try {
      const response = await api.call("POST /v1/rules/{id}/try", { path: { id }, body: { ...body, name: name || "–" } });
      setResult({ of: body, items: response.data.items });
    } catch (error) {
      setError(formatError(error));
    }
  };
  return (
    <section>
      <h2>{t.rules.tryIt}</h2>
      <p class="small soft">{t.rules.aboutTry}</p>
      <button type="button" class="button" onClick={() => void run()}>
        {t.rules.tryOnLast}
      </button>
      <p class="wrong" role="alert">
        {error}
      </p>
      <div aria-live="polite">{result && <DryRunSummary result={result.items} body={result.of} stale={!isEqual(result.of, body)} />}</div>
    </section>
  );
}

function DryRunSummary({ result, body, stale }: { result: DryRunResult[]; body: Body; stale: boolean }) {
  const yes = result.filter((triedConversation) => triedConversation.answers);
  const does = ({ steps }: DryRunResult) => steps.map((pointer) => describeStep(stepAt(body.steps, pointer) ?? {})).filter(Boolean);
  return (
    <>
      <p class="big">{t.rules.answers(yes.length, result.length)}</p>
      {stale && <p class="late">{t.rules.triedBefore}</p>}
      <ResultGroups result={yes} by={(triedConversation) => t.list(does(triedConversation)) || t.rules.nothing} />
      {yes.length < result.length && <h3>{t.rules.notMatched}</h3>}
      <ResultGroups
        result={result.filter((triedConversation) => !triedConversation.answers)}
        by={({ pointer }) => interpolate(t.rules.notSo, { what: describeRulePart(body, pointer ?? "") })}
      />
    </>
  );
}

/** Groups conversations by result and links to their timelines. Values that differ within a group are shown per conversation. */
function ResultGroups({ result, by }: { result: DryRunResult[]; by: (triedConversation: DryRunResult) => string }) {
  const groups = new Map<string, DryRunResult[]>();
  for (const triedConversation of result)
    groups.set(by(triedConversation), [...(groups.get(by(triedConversation)) ?? []), triedConversation]);
  return (
    <ul class="rule-tried">
      {[...groups].map(([text, those]) => {
        const differ = new Set(those.map((triedConversation) => triedConversation.because)).size > 1;
        return (
          <li key={text}>
            <p>
              {those.length} × {text}
            </p>
            {!differ && <p class="small">{those[0]?.because}</p>}
            <ul class={differ ? "" : "rule-names"}>
              {those.map((triedConversation) => (
                <li key={triedConversation.conversation}>
                  <CustomerLink conversation={triedConversation.conversation} />{" "}
                  {differ && <span class="small dim">{triedConversation.because}</span>}
                </li>
              ))}
            </ul>
          </li>
        );
      })}
    </ul>
  );
}
