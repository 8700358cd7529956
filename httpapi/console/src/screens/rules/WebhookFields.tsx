import type { WebhookStep } from "../../../client/rondo";
import { Say } from "../../parts/Say";
import { Named, NumberField } from "../../parts/settings";
import { t } from "../../texts";
import { Word } from "./fields";
import { JsonField } from "./JsonField";
import type { StepListComponent } from "./nestedSteps";

interface Props {
  webhook: WebhookStep;
  set: (webhook: WebhookStep) => void;
  at: string;
  StepList: StepListComponent;
}

/** The fields of a webhook step. */
export function WebhookFields({ webhook, set, at, StepList }: Props) {
  const { url, timeout_seconds, retries, save, otherwise } = webhook;
  return (
    <div class="grow">
      <Say
        text={t.rules.step.webhook}
        parts={{ url: <Word name="URL" value={url} set={(next) => set({ ...webhook, url: next })} empty="https://" wide /> }}
      />
      <details>
        <summary>{t.setup.more}</summary>
        <div class="rule-node">
          <Named name={t.rules.timeout}>
            <NumberField value={timeout_seconds || null} set={(n) => set({ ...webhook, timeout_seconds: n ?? 0 })} most={60} empty="10" />
          </Named>
          <Named name={t.rules.retries}>
            <NumberField value={retries ?? 0} set={(n) => set({ ...webhook, retries: n ?? 0 })} most={5} />
          </Named>
        </div>
        <p class="soft">{t.rules.savedFields}</p>
        <JsonField name={t.rules.savedFields} value={save ?? {}} set={(next) => set({ ...webhook, save: next })} />
      </details>
      <span class="rule-word-of">{t.rules.ifFails}</span>
      <StepList steps={otherwise ?? []} set={(next) => set({ ...webhook, otherwise: next })} at={`${at}/otherwise`} />
    </div>
  );
}
