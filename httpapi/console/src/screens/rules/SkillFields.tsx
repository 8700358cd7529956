import type { SkillNeed } from "../../../client/rondo";
import { Icon } from "../../parts/Icon";
import { Named, NumberField, Select, SettingButton } from "../../parts/settings";
import { fill, t } from "../../texts";
import { Word } from "./fields";

const mostSkills = 8;
const mostSteps = 4;
const topLevel = 10;

const replaced = <T,>(list: T[], at: number, ...next: T[]) => list.toSpliced(at, 1, ...next);

/** The skills that an assign step requires, with their levels and steps of relaxation. */
export function SkillFields({ skills, set }: { skills: SkillNeed[]; set: (skills: SkillNeed[]) => void }) {
  const words = t.accounts;
  return (
    <>
      <SettingButton name={words.skills} hint={words.skillsHint}>
        <button
          type="button"
          class="button"
          disabled={skills.length >= mostSkills}
          onClick={() => set([...skills, { skill: "", level: 1 }])}
        >
          {words.addSkill}
        </button>
      </SettingButton>
      {skills.map((need, k) => (
        <Skill key={k} need={need} set={(...next) => set(replaced(skills, k, ...next))} />
      ))}
    </>
  );
}

/** Calling `set` without an argument removes the skill. */
function Skill({ need, set }: { need: SkillNeed; set: (...next: SkillNeed[]) => void }) {
  const words = t.accounts;
  const steps = need.relax ?? [];
  const level = need.level || 1;
  const last = steps.at(-1);
  const lowest = last ? (last.level ?? 0) : level;
  const step = { after_seconds: (last?.after_seconds ?? 0) + 60, level: lowest - 1 };
  const levels = Object.fromEntries(Array.from({ length: topLevel }, (_, n) => [String(n), n ? String(n) : words.dropped]));
  return (
    <div class="rule-skill">
      <div class="row wrap">
        <Word name={words.skill} value={need.skill} set={(skill) => set({ ...need, skill })} empty={words.skill} />
        <Named name={words.level}>
          <NumberField value={level} least={1} most={topLevel} set={(n) => set({ ...need, level: n ?? 1 })} />
        </Named>
        {lowest > 0 && steps.length < mostSteps && (
          <button type="button" class="button plain" onClick={() => set({ ...need, relax: [...steps, step] })}>
            {words.relax}
          </button>
        )}
        <Cross name={fill(t.details.remove, { name: need.skill || words.skill })} remove={() => set()} />
      </div>
      {steps.map((one, k) => (
        <div key={k} class="row wrap">
          <Named name={words.after}>
            <NumberField
              value={one.after_seconds ?? 0}
              least={1}
              set={(n) => set({ ...need, relax: replaced(steps, k, { ...one, after_seconds: n ?? 1 }) })}
            />
          </Named>
          <Named name={words.lowerTo}>
            <Select
              value={String(one.level ?? 0)}
              options={levels}
              choose={(n) => set({ ...need, relax: replaced(steps, k, { ...one, level: Number(n) }) })}
            />
          </Named>
          <Cross name={words.removeStep} remove={() => set({ ...need, relax: replaced(steps, k) })} />
        </div>
      ))}
    </div>
  );
}

const Cross = ({ name, remove }: { name: string; remove: () => void }) => (
  <button type="button" class="button plain icon-only" aria-label={name} onClick={remove}>
    <Icon name="close" />
  </button>
);
