import type { ComponentChildren } from "preact";
import type { Step } from "../../../client/rondo";
import { DurationField } from "../../components/DurationField";
import { Select } from "../../components/formControls";
import { Interpolate } from "../../components/Interpolate";
import { PrioritySelect } from "../../components/PrioritySelect";
import { t } from "../../texts";
import { AssignFields } from "./AssignFields";
import { BranchFields } from "./BranchFields";
import { rules } from "./data";
import { InlineInput, ResourceSelect } from "./fields";
import { JsonField } from "./JsonField";
import type { StepListComponent } from "./nestedSteps";
import { getStepKind, type StepKind } from "./sentence";
import { MoveFields, NotifyFields, WaitFields } from "./stepTargets";
import { WebhookFields } from "./WebhookFields";

interface Props {
  step: Step;
  onChange: (step: Step) => void;
  at: string;
  StepList: StepListComponent;
}

/** The fields of a step. A step of an unknown kind is shown as JSON. */
export function StepFields({ step, onChange, at, StepList }: Props) {
  const kind = getStepKind(step);
  if (!kind) return <JsonField name={t.rules.asJson} value={step} onChange={onChange} />;
  return (
    <>
      {renderStepFields(kind, step, (value) => onChange({ ...step, [kind]: value }), at, StepList)}
      {step.label && (
        <InlineInput
          name={t.rules.label}
          value={step.label}
          onChange={(label) => onChange(label ? { ...step, label } : withoutLabel(step))}
        />
      )}
    </>
  );
}

const withoutLabel = ({ label: _, ...step }: Step): Step => step;

type StepSetter<K extends StepKind> = (value: NonNullable<Step[K]>) => void;

type StepRenderers = {
  [K in StepKind]: (value: NonNullable<Step[K]>, set: StepSetter<K>, at: string, StepList: StepListComponent) => ComponentChildren;
};

function renderStepFields<K extends StepKind>(
  kind: K,
  step: Step,
  set: StepSetter<K>,
  at: string,
  StepList: StepListComponent,
): ComponentChildren {
  const value = step[kind];
  return value && stepRenderers[kind](value, set, `${at}/${kind}`, StepList);
}

const renderSentence = (kind: StepKind, placeholders: Record<string, ComponentChildren> = {}) => (
  <Interpolate text={t.rules.step[kind]} values={placeholders} />
);

const tagFields =
  (kind: "add_tag" | "remove_tag"): StepRenderers["add_tag"] =>
  (tag, set) =>
    renderSentence(kind, {
      tag: <InlineInput name={t.rules.filters.tag} value={tag.tag} onChange={(value) => set({ ...tag, tag: value })} />,
      of: <Select name={t.rules.whose} value={tag.of ?? "conversation"} options={t.rules.of} onSelect={(of) => set({ ...tag, of })} />,
    });

const sentenceOnly = (kind: "close" | "reopen" | "requeue") => () => renderSentence(kind);

const stepRenderers: StepRenderers = {
  assign: (value, set, at, StepList) => <AssignFields assign={value} onChange={set} at={at} StepList={StepList} />,
  branch: (value, set, at, StepList) => <BranchFields branch={value} onChange={set} at={at} StepList={StepList} />,
  webhook: (value, set, at, StepList) => <WebhookFields webhook={value} onChange={set} at={at} StepList={StepList} />,
  wait: (value, set) => <WaitFields wait={value} onChange={set} />,
  move: (value, set) => <MoveFields move={value} onChange={set} />,
  notify: (value, set) => <NotifyFields notify={value} onChange={set} />,
  add_tag: tagFields("add_tag"),
  remove_tag: tagFields("remove_tag"),
  set_field: (value, set) =>
    renderSentence("set_field", {
      field: <InlineInput name={t.rules.filters.field} value={value.field} onChange={(field) => set({ ...value, field })} />,
      value: (
        <InlineInput
          name={t.rules.valueIs}
          value={value.value}
          onChange={(text) => set({ ...value, value: text })}
          empty={t.rules.emptied}
        />
      ),
    }),
  set_priority: ({ priority }, set) =>
    renderSentence("set_priority", {
      priority: <PrioritySelect name={t.rules.stepName.set_priority} value={priority ?? 0} onChange={(priority) => set({ priority })} />,
    }),
  send_assignment_message: ({ template }, set) =>
    renderSentence("send_assignment_message", {
      template: (
        <InlineInput
          name={t.rules.parameter.message ?? ""}
          value={template}
          onChange={(text) => set(text ? { template: text } : {})}
          empty={t.rules.message}
          wide
        />
      ),
    }),
  add_comment: ({ note }, set) =>
    renderSentence("add_comment", { note: <InlineInput name={t.rules.note} value={note} onChange={(next) => set({ note: next })} /> }),
  follow: ({ agent }, set) =>
    renderSentence("follow", { agent: <ResourceSelect kind="agent" value={agent} onChange={(next) => set({ agent: next })} /> }),
  snooze: (value, set) =>
    renderSentence("snooze", {
      time: <DurationField name={t.rules.stepName.snooze} seconds={value.seconds} onChange={(seconds) => set({ ...value, seconds })} />,
    }),
  jump: ({ to }, set) =>
    renderSentence("jump", { to: <InlineInput name={t.rules.label} value={to} onChange={(next) => set({ to: next })} /> }),
  trigger_rule: ({ rule }, set) => {
    const others = (rules.value.value ?? []).filter((item) => item.on.on === "rule" || item.id === rule);
    const options = { "": t.rules.choose, ...Object.fromEntries(others.map((rule) => [rule.id, rule.name])) };
    return renderSentence("trigger_rule", {
      rule: <Select name={t.rules.stepName.trigger_rule} value={rule} options={options} onSelect={(id) => set({ rule: id })} />,
    });
  },
  close: sentenceOnly("close"),
  reopen: sentenceOnly("reopen"),
  requeue: sentenceOnly("requeue"),
};
