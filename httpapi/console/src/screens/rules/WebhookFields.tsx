import type { WebhookStep } from "../../../client/rondo";
import { DurationField } from "../../components/DurationField";
import { InlineLabel, NumberField } from "../../components/formControls";
import { Interpolate } from "../../components/Interpolate";
import { t } from "../../texts";
import { formatExactDuration } from "../../texts/times";
import { InlineInput } from "./fields";
import { JsonField } from "./JsonField";
import type { StepListComponent } from "./nestedSteps";

interface Props {
  webhook: WebhookStep;
  onChange: (webhook: WebhookStep) => void;
  at: string;
  StepList: StepListComponent;
}

/** The fields of a webhook step. */
export function WebhookFields({ webhook, onChange, at, StepList }: Props) {
  const { url, timeout_seconds, retries, save, otherwise } = webhook;
  return (
    <div class="grow">
      <Interpolate
        text={t.rules.step.webhook}
        values={{
          url: <InlineInput name="URL" value={url} onChange={(next) => onChange({ ...webhook, url: next })} empty="https://" wide />,
        }}
      />
      <details>
        <summary>{t.setup.advanced}</summary>
        <div class="rule-node">
          <InlineLabel name={t.rules.timeout}>
            <DurationField
              name={t.rules.timeout}
              seconds={timeout_seconds ?? 0}
              onChange={(seconds) => onChange({ ...webhook, timeout_seconds: seconds })}
              maxSeconds={60}
              placeholder={formatExactDuration(10)}
            />
          </InlineLabel>
          <InlineLabel name={t.rules.retries}>
            <NumberField value={retries ?? 0} onChange={(n) => onChange({ ...webhook, retries: n ?? 0 })} max={5} />
          </InlineLabel>
        </div>
        <p class="soft">{t.rules.savedFields}</p>
        <JsonField name={t.rules.savedFields} value={save ?? {}} onChange={(next) => onChange({ ...webhook, save: next })} />
      </details>
      <span class="rule-word-of">{t.rules.ifFails}</span>
      <StepList steps={otherwise ?? []} set={(next) => onChange({ ...webhook, otherwise: next })} at={`${at}/otherwise`} />
    </div>
  );
}
