import { EditableTitle } from "../../components/EditableTitle";
import { storedDraft } from "../../data/textDraft";
import { t } from "../../texts";
import { type RuleForm, toRuleBody } from "./body";
import { useRuleValidation } from "./findings";
import { NewRuleBar } from "./NewRuleBar";
import { CriteriaContext, useCriteria } from "./QualificationCriteria";
import { RuleDryRun } from "./RuleDryRun";
import { RuleFields } from "./RuleFields";

/** Creates a rule without a template. */
export function BlankRule() {
  const [draft, storeDraft] = storedDraft<RuleForm>("new rule");
  const form = draft.value ?? {
    name: t.forms.rules.create,
    on: { on: "conversation_opened" },
    when: null,
    steps: [],
    even_if_owned: false,
  };
  const change = (part: Partial<RuleForm>) => storeDraft({ ...form, ...part });
  const body = toRuleBody(form);
  const validation = useRuleValidation("-", form.name, body);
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
            missingInput={form.name.trim() ? undefined : t.setup.name}
            validation={validation}
            onSaved={() => storeDraft(undefined)}
          />
        </div>
        <aside class="side">
          <RuleDryRun id="-" name={form.name} body={body} />
        </aside>
      </div>
    </CriteriaContext.Provider>
  );
}
