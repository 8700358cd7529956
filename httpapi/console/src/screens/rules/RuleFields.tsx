import { SettingRow, Switch } from "../../components/formControls";
import { t } from "../../texts";
import type { Body } from "./body";
import { toRuleBody } from "./body";
import { TriggerContext } from "./ComparisonFields";
import { ConditionFields } from "./ConditionFields";
import { FindingsContext, type RuleValidation } from "./findings";
import { JsonField } from "./JsonField";
import { QualificationCriteria } from "./QualificationCriteria";
import { StepList } from "./StepList";
import { TriggerFields } from "./TriggerFields";
import { useFocusRecovery } from "./useFocusRecovery";

interface Props {
  body: Body;
  onChange: (change: Partial<Body>) => void;
  validation: RuleValidation | undefined;
}

/** The rule editor: trigger, conditions and steps. */
export function RuleFields({ body, onChange, validation }: Props) {
  const { box, onFocusIn } = useFocusRecovery<HTMLDivElement>();
  return (
    <TriggerContext.Provider value={body.on}>
      <FindingsContext.Provider value={validation?.findings ?? []}>
        <div ref={box} class="rule" onFocusIn={onFocusIn}>
          <h2>{t.rules.when}</h2>
          <div>
            <TriggerFields on={body.on} onChange={(on) => onChange({ on })} />
            {body.on.on === "contact_qualified" && <QualificationCriteria />}
          </div>
          <h2>{t.rules.if}</h2>
          <ConditionFields node={body.when} onChange={(when) => onChange({ when })} at="/when" />
          <h2>{t.rules.thenDo}</h2>
          <div>
            <StepList steps={body.steps} set={(steps) => onChange({ steps })} at="/steps" />
          </div>
        </div>
        <details class="part">
          <summary>{t.setup.advanced}</summary>
          <SettingRow name={t.rules.evenIfOwned} hint={t.rules.aboutOwned}>
            <Switch checked={body.even_if_owned} onChange={(even_if_owned) => onChange({ even_if_owned })} />
          </SettingRow>
          <p class="soft">{t.rules.asJson}</p>
          <JsonField name={t.rules.asJson} value={toRuleBody(body)} onChange={(next) => onChange(toRuleBody({ ...body, ...next }))} />
        </details>
      </FindingsContext.Provider>
    </TriggerContext.Provider>
  );
}
