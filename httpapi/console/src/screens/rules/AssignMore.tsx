import type { AssignStep, Requirement } from "../../../client/rondo";
import { nameOf } from "../../data/directory";
import { Chips } from "../../parts/Chips";
import "../../parts/details.css";
import { NumberField, Setting, SettingButton, Switch } from "../../parts/settings";
import { t } from "../../texts";
import { Pick, Word } from "./fields";
import { SkillFields } from "./SkillFields";

interface Props {
  assign: AssignStep;
  set: (assign: AssignStep) => void;
}

/** The agent requirements of an assign step. */
export function AssignMore({ assign, set }: Props) {
  const { match, requires, on_shift, fewer_than, ignore_limits } = assign;
  const toMatch = (one: string, on: boolean) => {
    const { match: _, ...rest } = assign;
    const next = [...(match ?? []).filter((other) => other !== one), ...(on ? [one] : [])];
    set(next.length ? { ...rest, match: next } : rest);
  };
  const need = <K extends keyof Requirement>(member: K, value: Requirement[K]) => {
    const { requires: old, ...rest } = assign;
    const next = Object.fromEntries(Object.entries({ ...old, [member]: value }).filter(([, one]) => one?.length));
    set(Object.keys(next).length ? { ...rest, requires: next } : rest);
  };
  const not = requires?.not ?? [];
  const set_ = [match?.length, requires, on_shift, fewer_than, ignore_limits].filter(Boolean).length;
  return (
    <details class="rule-more-of">
      <summary>{set_ ? t.rules.whoMay(set_) : t.rules.whoMay(0)}</summary>
      <Setting name={t.rules.may.on_shift}>
        <Pick thing="schedule" value={on_shift} set={(id) => set(withWord(assign, "on_shift", id))} empty={t.rules.anything} />
      </Setting>
      {(["language", "region"] as const).map((one) => (
        <Setting key={one} name={t.rules.may.match[one]}>
          <Switch on={match?.includes(one) ?? false} turn={(on) => toMatch(one, on)} />
        </Setting>
      ))}
      {(["language", "region", "skill"] as const).map((one) => (
        <Setting key={one} name={t.rules.may.requires[one]}>
          <Word name={t.rules.may.requires[one]} value={requires?.[one]} set={(value) => need(one, value)} empty={t.rules.anything} />
        </Setting>
      ))}
      <SkillFields skills={requires?.skills ?? []} set={(skills) => need("skills", skills)} />
      <SettingButton name={t.accounts.not}>
        <Chips
          values={not}
          label={nameOf}
          remove={(gone) =>
            need(
              "not",
              not.filter((id) => id !== gone),
            )
          }
        >
          <Pick
            key={not.length}
            thing="agent"
            name={t.accounts.exclude}
            value=""
            set={(id) => id && need("not", [...new Set([...not, id])])}
          />
        </Chips>
      </SettingButton>
      <Setting name={t.rules.may.fewer_than}>
        <NumberField value={fewer_than || null} set={(n) => set({ ...assign, fewer_than: n ?? 0 })} empty={t.setup.noLimit} />
      </Setting>
      <Setting name={t.rules.may.ignore_limits}>
        <Switch on={ignore_limits ?? false} turn={(on) => set({ ...assign, ignore_limits: on })} />
      </Setting>
    </details>
  );
}

export function withWord(assign: AssignStep, member: "strategy" | "assign_to" | "on_shift", value: string): AssignStep {
  const { [member]: _, ...rest } = assign;
  return value ? { ...rest, [member]: value } : rest;
}
