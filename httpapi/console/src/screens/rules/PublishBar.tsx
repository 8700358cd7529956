import { useContext } from "preact/hooks";
import type { Condition, Rule, Step, Trigger } from "../../../client/rondo";
import { formatPlainValue } from "../../components/changeLines";
import { focusBlocker, hasBlockers } from "../../components/entry/blockers";
import { SaveBar } from "../../components/SaveBar";
import { publishRuleChanges, SimulateButton } from "../../components/whatif/SimulateButton";
import { runAction } from "../../data/actions";
import type { Draft } from "../../data/draft";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import { type RuleForm, toRuleBody } from "./body";
import { describeFinding, type RuleValidation } from "./findings";
import { describeRuleChange, PendingChanges } from "./PendingChanges";
import { CriteriaBar, CriteriaContext, saveCriteria } from "./QualificationCriteria";
import { DifferenceNotice } from "./RuleDifference";
import { describeCondition, describeSteps, describeTrigger } from "./sentence";

interface Props {
  rule: Rule;
  draft: Draft<RuleForm>;
  validation: RuleValidation | undefined;
  /** Saves and publishes the rule atomically. */
  saveAndPublish: () => Promise<boolean>;
}

/** The save and publish bar. It shows the pending changes and any errors that block publishing. */
export function PublishBar({ rule, draft, validation, saveAndPublish }: Props) {
  const errors = validation?.findings.filter((finding) => finding.severity === "error") ?? [];
  const criteria = useContext(CriteriaContext);
  const unsaved = draft.changed.length > 0;
  const publish = async () => {
    if (focusBlocker(document.querySelector("main"))) return;
    if (errors.length || draft.saving || !(await saveCriteria(criteria))) return;
    const successMessage = interpolate(t.rules.published, { rule: draft.form.name });
    if (unsaved) {
      if (await saveAndPublish()) showToast(successMessage);
      return;
    }
    // Never publish another user's changes that this user has not seen.
    await runAction("POST /v1/rules/{id}/publish", { path: { id: rule.id } }, { successMessage, seenRevision: rule.revision });
  };
  const waits = unsaved || rule.changed;
  const showsSaveBar = unsaved || draft.errorMessage || hasBlockers();
  if (!waits && !showsSaveBar) return criteria ? <CriteriaBar draft={criteria} /> : null;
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
  // The sentence of the steps omits their options. The validation has them, but compares with the published version.
  const describeStepOptions = (field: keyof RuleForm, from: RuleForm, to: RuleForm) => {
    const isHiddenBySentence = field === "steps" && describeSteps(from.steps) === describeSteps(to.steps);
    if (!isHiddenBySentence || !rule.live || rule.changed) return undefined;
    return validation?.changes.filter(({ pointer }) => pointer.startsWith("/steps")).map(describeRuleChange);
  };
  const trial = errors.length === 0 && <SimulateButton changes={() => publishRuleChanges(rule.id, draft.form)} />;
  const against = (
    <>
      {rule.live && validation && <PendingChanges changes={validation.changes} />}
      <DifferenceNotice body={toRuleBody(draft.form)} />
      <PublishErrors errors={errors.map(describeFinding)} />
    </>
  );
  return (
    <>
      {showsSaveBar ? (
        <SaveBar
          draft={withCriteria}
          names={t.rules.fields}
          formatValue={formatFieldValue}
          describeChanges={describeStepOptions}
          successMessage={t.rules.saved}
          notice={against}
          simulateButton={trial}
        >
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
export function PublishErrors({ errors }: { errors: string[] }) {
  const [first, ...more] = errors;
  return (
    <p id="against" role="status">
      {first && `${t.rules.cannotPublish} ${first}${more.length ? ` ${t.rules.andMore(more.length)}` : ""}`}
    </p>
  );
}

function formatFieldValue(field: keyof RuleForm, value: unknown): string {
  if (field === "on") return describeTrigger(value as Trigger);
  if (field === "when") return value ? describeCondition(value as Condition) : t.rules.always;
  if (field === "steps") return describeSteps(value as Step[]) || t.rules.nothing;
  if (field === "office_hours") return t.elsewhere.ruleHoursOptions[value === "respect" ? "respect" : "ignore"];
  return formatPlainValue(value);
}
