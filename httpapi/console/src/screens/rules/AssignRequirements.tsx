import type { AssignStep, Requirement } from "../../../client/rondo";
import { Chips } from "../../components/Chips";
import { NumberField, SettingButtonRow, SettingRow, Switch } from "../../components/formControls";
import { agentName } from "../../data/directory";
import { t } from "../../texts";
import { InlineInput, ResourceSelect } from "./fields";
import { SkillFields } from "./SkillFields";

interface Props {
  assign: AssignStep;
  onChange: (assign: AssignStep) => void;
}

/** The agent requirements of an assign step. */
export function AssignRequirements({ assign, onChange }: Props) {
  const { match, requires, on_shift, fewer_than, ignore_limits } = assign;
  const toMatch = (item: string, on: boolean) => {
    const { match: _, ...rest } = assign;
    const next = [...(match ?? []).filter((other) => other !== item), ...(on ? [item] : [])];
    onChange(next.length ? { ...rest, match: next } : rest);
  };
  const need = <K extends keyof Requirement>(member: K, value: Requirement[K]) => {
    const { requires: old, ...rest } = assign;
    const next = Object.fromEntries(Object.entries({ ...old, [member]: value }).filter(([, item]) => item?.length));
    onChange(Object.keys(next).length ? { ...rest, requires: next } : rest);
  };
  const not = requires?.not ?? [];
  const set_ = [match?.length, requires, on_shift, fewer_than, ignore_limits].filter(Boolean).length;
  return (
    <details class="rule-more-of">
      <summary>{set_ ? t.rules.agentRequirements(set_) : t.rules.agentRequirements(0)}</summary>
      <SettingRow name={t.rules.may.on_shift}>
        <ResourceSelect
          kind="schedule"
          value={on_shift}
          onChange={(id) => onChange(withOption(assign, "on_shift", id))}
          empty={t.rules.anything}
        />
      </SettingRow>
      {(["language", "region"] as const).map((item) => (
        <SettingRow key={item} name={t.rules.may.match[item]}>
          <Switch checked={match?.includes(item) ?? false} onChange={(on) => toMatch(item, on)} />
        </SettingRow>
      ))}
      {(["language", "region", "skill"] as const).map((item) => (
        <SettingRow key={item} name={t.rules.may.requires[item]}>
          <InlineInput
            name={t.rules.may.requires[item]}
            value={requires?.[item]}
            onChange={(value) => need(item, value)}
            empty={t.rules.anything}
          />
        </SettingRow>
      ))}
      <SkillFields skills={requires?.skills ?? []} onChange={(skills) => need("skills", skills)} />
      <SettingButtonRow name={t.accounts.not}>
        <Chips
          values={not}
          label={agentName}
          onRemove={(gone) =>
            need(
              "not",
              not.filter((id) => id !== gone),
            )
          }
        >
          <ResourceSelect
            key={not.length}
            kind="agent"
            name={t.accounts.exclude}
            value=""
            onChange={(id) => id && need("not", [...new Set([...not, id])])}
          />
        </Chips>
      </SettingButtonRow>
      <SettingRow name={t.rules.may.fewer_than}>
        <NumberField
          value={fewer_than || null}
          onChange={(n) => onChange({ ...assign, fewer_than: n ?? 0 })}
          placeholder={t.setup.noLimit}
        />
      </SettingRow>
      <SettingRow name={t.rules.may.ignore_limits}>
        <Switch checked={ignore_limits ?? false} onChange={(on) => onChange({ ...assign, ignore_limits: on })} />
      </SettingRow>
    </details>
  );
}

export function withOption(assign: AssignStep, member: "strategy" | "assign_to" | "on_shift", value: string): AssignStep {
  const { [member]: _, ...rest } = assign;
  return value ? { ...rest, [member]: value } : rest;
}
