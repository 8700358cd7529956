import type { PutRule, Rule, RuleBody, Template } from "../../../client/rondo";

/** The editable content of a rule, without its name and position. */
export type Body = RuleBody;

export const toRuleBody = ({ on, when, steps, even_if_owned, office_hours }: Body): Body => ({
  on,
  when,
  steps,
  even_if_owned,
  office_hours,
});

/** Returns the body of a filled-in template, with defaults for omitted fields. */
export function templateToRuleBody({ rule }: Template): Body | undefined {
  if (!rule) return undefined;
  const { on, when, steps, even_if_owned, office_hours } = rule as unknown as PutRule; // the schema types this as a plain object
  return {
    on: on ?? { on: "conversation_opened" },
    when: when ?? null,
    steps: steps ?? [],
    even_if_owned: even_if_owned ?? false,
    office_hours: office_hours ?? "respect",
  };
}

export const toForm = (rule: Rule) => ({ name: rule.name, ...toRuleBody(rule) });
export type RuleForm = ReturnType<typeof toForm>;
