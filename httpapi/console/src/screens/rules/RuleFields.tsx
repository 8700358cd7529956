import { Select, SettingRow, Switch } from "../../components/formControls";
import { isUpgradedTo } from "../../data/api";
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
import { texts } from "./texts";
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
          <section class="card">
            <h2>{t.rules.when}</h2>
            <TriggerFields on={body.on} onChange={(on) => onChange({ on })} />
            {body.on.on === "contact_qualified" && <QualificationCriteria />}
          </section>
          <section class="card">
            <h2>{t.rules.if}</h2>
            <ConditionFields node={body.when} onChange={(when) => onChange({ when })} at="/when" />
          </section>
          <section class="card">
            <h2>{t.rules.thenDo}</h2>
            <StepList steps={body.steps} set={(steps) => onChange({ steps })} at="/steps" />
          </section>
          <section class="card">
            <h2>{texts.ownersAndHours}</h2>
            <SettingRow name={t.rules.evenIfOwned} hint={t.rules.aboutOwned}>
              <Switch checked={body.even_if_owned} onChange={(even_if_owned) => onChange({ even_if_owned })} />
            </SettingRow>
            {isUpgradedTo(14) && (
              <SettingRow name={t.elsewhere.ruleHours} hint={t.elsewhere.ruleHoursHint}>
                <Select
                  value={body.office_hours}
                  options={t.elsewhere.ruleHoursOptions}
                  onSelect={(office_hours) => onChange({ office_hours })}
                />
              </SettingRow>
            )}
          </section>
        </div>
        <details class="part">
          <summary>{t.setup.advanced}</summary>
          <p class="soft">{t.rules.asJson}</p>
          <JsonField name={t.rules.asJson} value={toRuleBody(body)} onChange={(next) => onChange(toRuleBody({ ...body, ...next }))} />
        </details>
      </FindingsContext.Provider>
    </TriggerContext.Provider>
  );
}
