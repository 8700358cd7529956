import { useState } from "preact/hooks";
import { t } from "../../texts";
import { Address } from "./Address";
import type { SetUpProps } from "./form";
import { MailboxSteps } from "./Mailbox";
import { isAddress, type Step, stepsOf } from "./providers";
import { Secret } from "./Secret";
import { SettingFields } from "./SettingFields";

/** The setup steps of a connector. */
export function SetUp(props: SetUpProps) {
  const { connector, draft } = props;
  const words = t.connections.in;
  const [begun] = useState(!connector.last_event_at); // do not collapse while the user is working on it
  const steps = stepsOf({ kind: connector.kind, settings: draft.form.settings });
  return (
    <details class="part" open={begun}>
      <summary>{begun ? words.steps : words.stepsAgain}</summary>
      <ol class="steps">
        {connector.polling && <MailboxSteps {...props} />}
        {steps.map((step) => (
          <li key={`${step.about} ${step.secret}`}>{isAddress(step) ? <Address {...props} /> : <Enter step={step} {...props} />}</li>
        ))}
      </ol>
    </details>
  );
}

/** A step whose values are entered in the console. */
function Enter({ step: { about, settings = [], secret }, connector, draft, again }: SetUpProps & { step: Step }) {
  return (
    <>
      {about && <p>{t.connections.in.abouts[about]}</p>}
      <SettingFields kind={connector.kind} names={settings} draft={draft} />
      {secret && <Secret connector={connector} name={secret} again={again} />}
    </>
  );
}
