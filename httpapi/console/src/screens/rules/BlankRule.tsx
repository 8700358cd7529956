import { EditableTitle } from "../../components/EditableTitle";
import { storedDraft } from "../../data/textDraft";
import { useLeaveGuard } from "../../shell/route";
import { t } from "../../texts";
import { type RuleForm, toRuleBody } from "./body";
import { useRuleValidation } from "./findings";
import { NewRuleBar } from "./NewRuleBar";
import { CriteriaContext, useCriteria } from "./QualificationCriteria";
import { RuleDryRun } from "./RuleDryRun";
import { RuleFields } from "./RuleFields";
import { soleResourceId } from "./resourceOptions";
import { texts } from "./texts";

const blankForm = (): RuleForm => ({
  name: t.forms.rules.create,
  on: { on: "conversation_opened" },
  when: null,
  steps: [],
  even_if_owned: false,
  office_hours: "respect",
});

const formByAnswer = (): RuleForm => ({
  ...blankForm(),
  name: texts.byAnswer.title,
  on: { on: "form_submitted" },
  when: { field: "" },
  steps: [{ assign: { team: soleResourceId("team"), keep_open: true } }],
});

/** Creates a rule in the editor. With `byAnswer`, it lacks only a question, a value and a team. */
export function BlankRule({ byAnswer }: { byAnswer: boolean }) {
  const [draft, storeDraft] = storedDraft<RuleForm>(byAnswer ? "new rule by answer" : "new rule");
  useLeaveGuard(() => draft.peek() !== undefined);
  const form = draft.value ?? (byAnswer ? formByAnswer() : blankForm());
  const change = (part: Partial<RuleForm>) => storeDraft({ ...form, ...part });
  const body = toRuleBody(form);
  const missingQuestion = body.when?.field === "" ? texts.question : undefined;
  const validation = useRuleValidation("-", form.name, missingQuestion ? undefined : body);
  const criteria = useCriteria(body.on.on === "contact_qualified");
  return (
    <CriteriaContext.Provider value={criteria}>
      <header class="head">
        <EditableTitle backLink={["rules", t.rules.title]} name={form.name} onChange={(name) => change({ name })} />
      </header>
      <div class="form">
        <div>
          <RuleFields body={body} onChange={change} validation={validation} />
          <NewRuleBar
            name={form.name}
            body={body}
            missingInput={form.name.trim() ? missingQuestion : t.setup.name}
            validation={validation}
            onSaved={() => storeDraft(undefined)}
            onDiscard={draft.value && (() => storeDraft(undefined))}
          />
        </div>
        <aside class="side">
          <RuleDryRun id="-" name={form.name} body={body} />
        </aside>
      </div>
    </CriteriaContext.Provider>
  );
}
