import type { Parameter, Template } from "../../../client/rondo";
import { EditableTitle } from "../../components/EditableTitle";
import { SettingRow } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { storedDraft } from "../../data/textDraft";
import { useLeaveGuard } from "../../shell/route";
import { t } from "../../texts";
import { type Body, templateToRuleBody } from "./body";
import { FindingText, useRuleValidation } from "./findings";
import { describeReach } from "./InboxChoice";
import { NewRuleBar } from "./NewRuleBar";
import { initialValues, needsChoice, ParameterField, type ParameterValues, parameterName } from "./ParameterField";
import { CriteriaContext, QualificationCriteria, useCriteria } from "./QualificationCriteria";
import { RuleDryRun } from "./RuleDryRun";
import { RuleFields } from "./RuleFields";
import { RuleSentence } from "./RuleSentence";
import { templateDescription, templateTitle } from "./Templates";
import { useFilledTemplate } from "./useFilledTemplate";

interface TemplateForm {
  name: string;
  values: ParameterValues;
  event?: Body["on"]["on"];
  /** The rule, once it has been customized. */
  own?: Body;
}

/**
 * Creates a rule from a template. It shows the template's parameters and a summary of the rule. "Customize"
 * switches to the full editor.
 */
export function NewRule({ template }: { template: Template }) {
  const [draft, storeDraft] = storedDraft<TemplateForm>(`new rule from ${template.name}`);
  useLeaveGuard(() => draft.peek() !== undefined);
  const form = draft.value ?? { name: templateTitle(template), values: initialValues(template) };
  const { name, values, event, own } = form;
  const update = (part: Partial<TemplateForm>) => storeDraft({ ...form, ...part });
  const { filled, fieldErrors, fresh } = useFilledTemplate(template, values);
  const created = filled && templateToRuleBody(filled);
  const body = own ?? (created && event ? { ...created, on: withEvent(created.on, event) } : created);
  const validation = useRuleValidation("-", name, body);
  const missingParameter = own
    ? undefined
    : template.parameters.find((parameter) => fieldErrors[parameter.name] || (needsChoice(parameter) && !values[parameter.name]));
  const criteria = useCriteria(body ? body.on.on === "contact_qualified" : template.name === "qualified-leads");
  return (
    <CriteriaContext.Provider value={criteria}>
      <header class="head">
        <EditableTitle backLink={["rules", t.rules.title]} name={name} onChange={(name) => update({ name })} />
        {!own && <p class="soft">{templateDescription(template)}</p>}
      </header>
      <div class="form">
        <div>
          {own ? (
            <RuleFields body={own} onChange={(change) => update({ own: { ...own, ...change } })} validation={validation} />
          ) : (
            <>
              {template.parameters.map((parameter) => (
                <SettingRow
                  key={parameter.name}
                  name={parameterName(parameter, template)}
                  hint={describeParameter(parameter, values)}
                  error={fieldErrors[parameter.name]}
                >
                  <ParameterField
                    name={parameterName(parameter, template)}
                    template={template}
                    parameter={parameter}
                    values={values}
                    onChange={(value) => update({ values: { ...values, [parameter.name]: value } })}
                  />
                </SettingRow>
              ))}
              <QualificationCriteria />
              {body && <RuleSentence body={body} setEvent={(event) => update({ event })} />}
              {body?.on.on === "reply_to_outbound" && <p class="small dim">{t.forms.rules.notAutomatic}</p>}
              {validation?.findings.map((finding) => (
                <FindingText key={finding.pointer + finding.detail} finding={finding} />
              ))}
              {body && !missingParameter && (
                <button type="button" class="button plain" onClick={() => update({ own: body })}>
                  <Icon name="plus" />
                  {t.rules.customize}
                </button>
              )}
            </>
          )}
          <NewRuleBar
            name={name}
            body={own || fresh ? body : undefined}
            missingInput={missingParameter && parameterName(missingParameter, template)}
            validation={validation}
            onSaved={() => storeDraft(undefined)}
            onDiscard={draft.value && (() => storeDraft(undefined))}
          />
        </div>
        <aside class="side">{body ? <RuleDryRun id="-" name={name} body={body} /> : <p class="soft">{t.rules.fillIn}</p>}</aside>
      </div>
    </CriteriaContext.Provider>
  );
}

function describeParameter({ name, kind }: Parameter, values: ParameterValues): string | undefined {
  if (kind === "inbox") return describeReach(values[name] ?? "");
  return name === "message" ? t.rules.aboutMessage : t.rules.parameterHints[name];
}

/** Only the trigger on opening can include reopened conversations. */
function withEvent(trigger: Body["on"], on: Body["on"]["on"]): Body["on"] {
  const { include_reopened: _, ...filters } = trigger;
  return on === trigger.on ? trigger : { ...filters, on };
}
