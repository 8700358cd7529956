import type { SkillNeed } from "../../../client/rondo";
import { DurationField } from "../../components/DurationField";
import { InlineLabel, NumberField, Select, SettingButtonRow } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { interpolate, t } from "../../texts";
import { InlineInput } from "./fields";

const maxSkills = 8;
const maxSteps = 4;
const maxLevel = 10;

const replaceAt = <T,>(list: T[], at: number, ...next: T[]) => list.toSpliced(at, 1, ...next);

/** The skills that an assign step requires, with their levels and steps of relaxation. */
export function SkillFields({ skills, onChange }: { skills: SkillNeed[]; onChange: (skills: SkillNeed[]) => void }) {
  const texts = t.accounts;
  return (
    <>
      <SettingButtonRow name={texts.skills} hint={texts.skillsHint}>
        <button
          type="button"
          class="button"
          disabled={skills.length >= maxSkills}
          onClick={() => onChange([...skills, { skill: "", level: 1 }])}
        >
          {texts.addSkill}
        </button>
      </SettingButtonRow>
      {skills.map((need, index) => (
        <SkillRow key={index} need={need} onChange={(...next) => onChange(replaceAt(skills, index, ...next))} />
      ))}
    </>
  );
}

/** Calling `onChange` without an argument removes the skill. */
function SkillRow({ need, onChange }: { need: SkillNeed; onChange: (...next: SkillNeed[]) => void }) {
  const texts = t.accounts;
  const steps = need.relax ?? [];
  const level = need.level || 1;
  const last = steps.at(-1);
  const lowest = last ? (last.level ?? 0) : level;
  const step = { after_seconds: (last?.after_seconds ?? 0) + 60, level: lowest - 1 };
  const levels = Object.fromEntries(Array.from({ length: maxLevel }, (_, n) => [String(n), n ? String(n) : texts.dropped]));
  return (
    <div class="rule-skill">
      <div class="row wrap">
        <InlineInput name={texts.skill} value={need.skill} onChange={(skill) => onChange({ ...need, skill })} empty={texts.skill} />
        <InlineLabel name={texts.level}>
          <NumberField value={level} min={1} max={maxLevel} onChange={(n) => onChange({ ...need, level: n ?? 1 })} />
        </InlineLabel>
        {lowest > 0 && steps.length < maxSteps && (
          <button type="button" class="button plain" onClick={() => onChange({ ...need, relax: [...steps, step] })}>
            {texts.relax}
          </button>
        )}
        <RemoveButton name={interpolate(t.details.remove, { name: need.skill || texts.skill })} remove={() => onChange()} />
      </div>
      {steps.map((relaxStep, index) => (
        <div key={index} class="row wrap">
          <InlineLabel name={texts.after}>
            <DurationField
              name={texts.after}
              seconds={relaxStep.after_seconds ?? 0}
              onChange={(after_seconds) => onChange({ ...need, relax: replaceAt(steps, index, { ...relaxStep, after_seconds }) })}
            />
          </InlineLabel>
          <InlineLabel name={texts.lowerTo}>
            <Select
              value={String(relaxStep.level ?? 0)}
              options={levels}
              onSelect={(n) => onChange({ ...need, relax: replaceAt(steps, index, { ...relaxStep, level: Number(n) }) })}
            />
          </InlineLabel>
          <RemoveButton name={texts.removeStep} remove={() => onChange({ ...need, relax: replaceAt(steps, index) })} />
        </div>
      ))}
    </div>
  );
}

const RemoveButton = ({ name, remove }: { name: string; remove: () => void }) => (
  <button type="button" class="button plain icon-only" aria-label={name} onClick={remove}>
    <Icon name="close" />
  </button>
);
