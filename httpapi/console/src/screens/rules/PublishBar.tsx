import { useContext } from "preact/hooks";
import type { Condition, Rule, Step, Trigger } from "../../../client/rondo";
import { act } from "../../data/acts";
import type { Draft } from "../../data/draft";
import { SaveBar } from "../../parts/SaveBar";
import { publishing, TryButton } from "../../parts/whatif/TryButton";
import { say } from "../../shell/toast";
import { fill, t } from "../../texts";
import type { RuleForm } from "./body";
import { Changes } from "./Changes";
import type { Judgement } from "./findings";
import { CriteriaBar, CriteriaOfPage, saveCriteria } from "./Qualified";
import { sayCondition, saySteps, sayTrigger } from "./sentence";

interface Props {
  rule: Rule;
  draft: Draft<RuleForm>;
  judgement: Judgement | undefined;
  /** Saves and publishes the rule atomically. */
  saveAndPublish: () => Promise<boolean>;
}

/** The save and publish bar. It shows the pending changes and any errors that block publishing. */
export function PublishBar({ rule, draft, judgement, saveAndPublish }: Props) {
  const errors = judgement?.findings.filter((one) => one.severity === "error") ?? [];
  const criteria = useContext(CriteriaOfPage);
  const unsaved = draft.changed.length > 0;
  const publish = async () => {
    if (errors.length || draft.saving || !(await saveCriteria(criteria))) return;
    const done = fill(t.rules.published, { rule: draft.form.name });
    if (unsaved) {
      if (await saveAndPublish()) say(done);
      return;
    }
    // Never publish another user's changes that this user has not seen.
    await act("POST /v1/rules/{id}/publish", { path: { id: rule.id } }, { done, seen: rule.revision });
  };
  const waits = unsaved || rule.changed;
  if (!waits && !draft.wrong) return criteria ? <CriteriaBar draft={criteria} /> : null;
  const withCriteria = {
    ...draft,
    save: async () => (await saveCriteria(criteria)) && draft.save(),
    discard: () => {
      criteria?.discard();
      draft.discard();
    },
  };
  const button = (
    <button type="button" class="button" aria-disabled={errors.length > 0} aria-describedby="against" onClick={() => void publish()}>
      {unsaved || criteria?.changed.length ? t.rules.publish : t.rules.publishOnly}
    </button>
  );
  const trial = errors.length === 0 && <TryButton changes={() => publishing(rule.id, draft.form)} />;
  const against = (
    <>
      {rule.live && judgement && <Changes changes={judgement.changes} />}
      <Against errors={errors.map((one) => one.detail)} />
    </>
  );
  return (
    <>
      {unsaved || draft.wrong ? (
        <SaveBar draft={withCriteria} names={t.rules.fields} words={wordsOf} done={t.rules.saved} says={against} trial={trial}>
          {(rule.changed || draft.changed.some((field) => field !== "name")) && button}
        </SaveBar>
      ) : (
        <section class="save" aria-label={t.rules.notInForce}>
          <div class="grow">
            <p>{t.rules.notInForce}</p>
            {against}
          </div>
          {trial}
          {button}
        </section>
      )}
    </>
  );
}

/** Shows why the rule cannot be published. */
export function Against({ errors }: { errors: string[] }) {
  const [first, ...more] = errors;
  return (
    <p id="against" role="status">
      {first && `${t.rules.against} ${first}${more.length ? ` ${t.rules.andMore(more.length)}` : ""}`}
    </p>
  );
}

function wordsOf(field: keyof RuleForm, value: unknown): string {
  if (field === "on") return sayTrigger(value as Trigger);
  if (field === "when") return value ? sayCondition(value as Condition) : t.rules.always;
  if (field === "steps") return saySteps(value as Step[]) || t.rules.nothing;
  return typeof value === "boolean" ? (value ? t.setup.on : t.setup.off) : String(value);
}
