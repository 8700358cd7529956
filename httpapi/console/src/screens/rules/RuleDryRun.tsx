import { useEffect, useState } from "preact/hooks";
import type { RuleTried } from "../../../client/rondo";
import { CustomerLink } from "../../components/decision";
import { publishRuleChanges, SimulateButton } from "../../components/whatif/SimulateButton";
import { api } from "../../data/api";
import { formatError } from "../../data/draft";
import { isEqual } from "../../data/merge";
import { interpolate, t } from "../../texts";
import { type Body, toRuleBody } from "./body";
import { rules } from "./data";
import { latestTest, RuleDifference } from "./RuleDifference";
import { describeComparedValue, describeRulePart, describeStep, stepAt } from "./sentence";
import { texts } from "./texts";

interface Props {
  id: string;
  name: string;
  body: Body;
}

type DryRunResult = RuleTried["items"][number];

/** The triggers for which the test compares destinations. */
const arrivalTriggers = ["conversation_opened", "first_inbound_message", "reply_to_outbound", "form_submitted"];

const typingPauseMs = 400;

/** Tests the rule, including unsaved edits, on recent conversations. A rule on arrivals is tested as the user types. */
export function RuleDryRun({ id, name, body }: Props) {
  const [error, setError] = useState("");
  const isOnArrival = arrivalTriggers.includes(body.on.on);
  const run = async (signal?: AbortSignal) => {
    setError("");
    const request = { path: { id }, body: { ...body, name: name || "–" } };
    const response = await api.call("POST /v1/rules/{id}/try", request, signal && { signal });
    latestTest.value = { body, result: response.data };
  };
  // The result compares with the published rules, so it is out of date when one of them changes.
  const published = rules.value.value?.map((rule) => [rule.id, rule.state, rule.live]);
  useEffect(() => {
    if (!isOnArrival) return;
    const over = new AbortController();
    const timer = setTimeout(() => void run(over.signal).catch(() => undefined), typingPauseMs); // the editor shows what is invalid
    return () => {
      clearTimeout(timer);
      over.abort();
    };
  }, [id, JSON.stringify([body, published])]);
  useEffect(() => forgetTest, [id]);
  const test = latestTest.value;
  const isLive = rules.value.value?.some(
    (rule) => rule.id === id && rule.state === "published" && rule.live && isEqual(toRuleBody(rule.live), test?.body),
  );
  return (
    <section>
      <h2>{texts.title}</h2>
      <p class="small soft">{isOnArrival ? texts.about : texts.aboutOtherTrigger}</p>
      <button type="button" class="button" onClick={() => void run().catch((failure: unknown) => setError(formatError(failure)))}>
        {texts.run}
      </button>
      {!isOnArrival && <SimulateButton changes={() => publishRuleChanges(id === "-" ? `draft-${Date.now()}` : id, { ...body, name })} />}
      <p class="wrong" role="alert">
        {error}
      </p>
      <div aria-live="polite">
        {test && !isEqual(test.body, body) && <p class="small dim">{texts.stale}</p>}
        {test && <TestResult result={test.result} body={test.body} isLive={isLive === true} />}
      </div>
    </section>
  );
}

function forgetTest() {
  latestTest.value = undefined;
}

/** With these doubts, it is also unknown whether the rule matches. */
const doubtsOfMatch = ["text", "time", "history", "bot"];

function TestResult({ result: { items, difference }, body, isLive }: { result: RuleTried; body: Body; isLive: boolean }) {
  const certain = items.filter(({ cannot_tell }) => !doubtsOfMatch.includes(cannot_tell ?? ""));
  const least = certain.filter(({ answers }) => answers).length;
  const most = least + items.length - certain.length;
  return (
    <>
      <p class="big">{least === most ? texts.matches(least, items.length) : texts.matchesBetween(least, most, items.length)}</p>
      {difference && items.length > 0 && (
        <>
          <RuleDifference difference={difference} isLive={isLive} />
          <MatchDetails result={items} body={body} />
        </>
      )}
      {!difference && <DryRunSummary result={items} body={body} />}
    </>
  );
}

/** Each link loads its customer's name, so they are rendered only on demand. */
function MatchDetails({ result, body }: { result: DryRunResult[]; body: Body }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details class="rule-matches" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{texts.details}</summary>
      {isOpen && <DryRunSummary result={result} body={body} />}
    </details>
  );
}

function DryRunSummary({ result, body }: { result: DryRunResult[]; body: Body }) {
  const yes = result.filter((triedConversation) => triedConversation.answers);
  const does = ({ steps }: DryRunResult) => steps.map((pointer) => describeStep(stepAt(body.steps, pointer) ?? {})).filter(Boolean);
  return (
    <>
      <ResultGroups result={yes} by={(triedConversation) => t.list(does(triedConversation)) || t.rules.nothing} />
      {yes.length < result.length && <h3>{texts.notMatched}</h3>}
      <ResultGroups
        result={result.filter((triedConversation) => !triedConversation.answers)}
        by={({ pointer }) => interpolate(texts.notMet, { what: describeRulePart(body, pointer ?? "") })}
      />
    </>
  );
}

/** Says what a conversation had instead. The heading explains a missed trigger, and the API describes other values only in English. */
function describeFound({ values, pointer, because }: DryRunResult): string {
  if (values) return values.map(describeComparedValue).join("; ");
  return t.language === "en" && pointer?.startsWith("/when") ? (because ?? "") : "";
}

/** Groups conversations by result and links to their timelines. Values that differ within a group are shown per conversation. */
function ResultGroups({ result, by }: { result: DryRunResult[]; by: (triedConversation: DryRunResult) => string }) {
  const groups = new Map<string, DryRunResult[]>();
  for (const triedConversation of result)
    groups.set(by(triedConversation), [...(groups.get(by(triedConversation)) ?? []), triedConversation]);
  return (
    <ul class="rule-tried">
      {[...groups].map(([text, those]) => {
        const differ = new Set(those.map(describeFound)).size > 1;
        return (
          <li key={text}>
            <p>
              {those.length} × {text}
            </p>
            {!differ && <p class="small">{those[0] && describeFound(those[0])}</p>}
            <ul class={differ ? "" : "rule-names"}>
              {those.map((triedConversation) => (
                <li key={triedConversation.conversation}>
                  <CustomerLink conversation={triedConversation.conversation} />{" "}
                  {differ && <span class="small dim">{describeFound(triedConversation)}</span>}
                </li>
              ))}
            </ul>
          </li>
        );
      })}
    </ul>
  );
}
