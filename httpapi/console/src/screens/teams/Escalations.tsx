import { DurationField } from "../../components/DurationField";
import { Select, SettingButtonRow } from "../../components/formControls";
import { Interpolate } from "../../components/Interpolate";
import type { Draft } from "../../data/draft";
import { interpolate, t } from "../../texts";
import { describeSentence, formatStep, type Sentence, type Step, toSentences, toSteps } from "./escalationSentences";
import type { TeamForm } from "./form";

const maxSteps = 10;
const defaultSeconds = 600;

/** A further sentence comes later than the others, and only tells the supervisors. */
function newSentence(sentences: Sentence[]): Sentence {
  const times = sentences.filter(({ action }) => action).map(({ step }) => step.after_seconds);
  const after_seconds = Math.max(0, ...times) + defaultSeconds;
  const unused = { team: null, agent: null, priority: null };
  const step: Step = { when: "no_reply", after_seconds, do: "supervisors", only_first: false, hours: "inbox", ...unused };
  return { step, action: times.length ? "supervisors" : "both" };
}

function SentenceFields({ sentence: { step, action }, onChange }: { sentence: Sentence; onChange: (sentence: Sentence) => void }) {
  const texts = t.settingsPage.team.escalation;
  if (!action) {
    return (
      <span class="row wrap">
        <code>{formatStep(step)}</code>
        <span class="small dim">{texts.kept}</span>
      </span>
    );
  }
  const change = (part: Partial<Step>) => onChange({ step: { ...step, ...part }, action });
  const values = {
    time: <DurationField name={texts.time} seconds={step.after_seconds} onChange={(after_seconds) => change({ after_seconds })} />,
    action: <Select name={texts.action} value={action} options={texts.actions} onSelect={(next) => onChange({ step, action: next })} />,
  };
  return (
    <span class="row wrap">
      <Interpolate text={texts.sentence} values={values} />
      <label class="row soft">
        <input type="checkbox" checked={step.only_first} onChange={(event) => change({ only_first: event.currentTarget.checked })} />
        {texts.first}
      </label>
      {step.hours === "always" && <span class="small dim">{texts.always}</span>}
    </span>
  );
}

/** A team's escalations, as sentences. The other steps keep their values and their place in the list. */
export function Escalations({ draft: { form, set, fieldErrors } }: { draft: Draft<TeamForm> }) {
  const { escalation: texts, fields } = t.settingsPage.team;
  const sentences = toSentences(form.escalations);
  const replace = (at: number, ...others: Sentence[]) =>
    set({ escalations: toSteps([...sentences.slice(0, at), ...others, ...sentences.slice(at + 1)]) });
  const error = Object.entries(fieldErrors).find(([pointer]) => pointer.startsWith("/escalations"))?.[1];
  const added = newSentence(sentences);
  const isFull = toSteps([...sentences, added]).length > maxSteps;
  return (
    <>
      <SettingButtonRow name={fields.escalations} hint={texts.hint} error={error}>
        <button type="button" class="button" disabled={isFull} onClick={() => replace(sentences.length, added)}>
          {texts.add}
        </button>
      </SettingButtonRow>
      {sentences.map((sentence, at) => (
        <div key={at} class="setting escalation">
          <SentenceFields sentence={sentence} onChange={(next) => replace(at, next)} />
          <button
            type="button"
            class="button"
            aria-label={interpolate(texts.remove, { sentence: describeSentence(sentence) })}
            onClick={() => replace(at)}
          >
            {t.sla.remove}
          </button>
        </div>
      ))}
    </>
  );
}
