import type { ComponentChildren } from "preact";
import type { Step } from "../../../client/rondo";
import { Say } from "../../parts/Say";
import { NumberField, Select } from "../../parts/settings";
import { t } from "../../texts";
import { AssignFields } from "./AssignFields";
import { BranchFields } from "./BranchFields";
import { Duration } from "./Duration";
import { rules } from "./data";
import { Pick, Word } from "./fields";
import { JsonField } from "./JsonField";
import type { StepListComponent } from "./nestedSteps";
import { kindOf, type StepKind } from "./sentence";
import { MoveFields, NotifyFields, WaitFields } from "./stepTargets";
import { WebhookFields } from "./WebhookFields";

interface Props {
  step: Step;
  set: (step: Step) => void;
  at: string;
  StepList: StepListComponent;
}

/** The fields of a step. A step of an unknown kind is shown as JSON. */
export function StepFields({ step, set, at, StepList }: Props) {
  const kind = kindOf(step);
  if (!kind) return <JsonField name={t.rules.asJson} value={step} set={set} />;
  return (
    <>
      {fieldsOf(kind, step, (value) => set({ ...step, [kind]: value }), at, StepList)}
      {step.label && <Word name={t.rules.label} value={step.label} set={(label) => set(label ? { ...step, label } : withoutLabel(step))} />}
    </>
  );
}

const withoutLabel = ({ label: _, ...step }: Step): Step => step;

type Put<K extends StepKind> = (value: NonNullable<Step[K]>) => void;

type Fields = { [K in StepKind]: (value: NonNullable<Step[K]>, set: Put<K>, at: string, StepList: StepListComponent) => ComponentChildren };

function fieldsOf<K extends StepKind>(kind: K, step: Step, set: Put<K>, at: string, StepList: StepListComponent): ComponentChildren {
  const value = step[kind];
  return value && fields[kind](value, set, `${at}/${kind}`, StepList);
}

const said = (kind: StepKind, parts: Record<string, ComponentChildren> = {}) => <Say text={t.rules.step[kind]} parts={parts} />;

const tagFields =
  (kind: "add_tag" | "remove_tag"): Fields["add_tag"] =>
  (tag, set) =>
    said(kind, {
      tag: <Word name={t.rules.narrow.tag} value={tag.tag} set={(word) => set({ ...tag, tag: word })} />,
      of: <Select name={t.rules.whose} value={tag.of ?? "conversation"} options={t.rules.of} choose={(of) => set({ ...tag, of })} />,
    });

const plain = (kind: "close" | "reopen" | "requeue") => () => said(kind);

const fields: Fields = {
  assign: (value, set, at, StepList) => <AssignFields assign={value} set={set} at={at} StepList={StepList} />,
  branch: (value, set, at, StepList) => <BranchFields branch={value} set={set} at={at} StepList={StepList} />,
  webhook: (value, set, at, StepList) => <WebhookFields webhook={value} set={set} at={at} StepList={StepList} />,
  wait: (value, set) => <WaitFields wait={value} set={set} />,
  move: (value, set) => <MoveFields move={value} set={set} />,
  notify: (value, set) => <NotifyFields notify={value} set={set} />,
  add_tag: tagFields("add_tag"),
  remove_tag: tagFields("remove_tag"),
  set_field: (value, set) =>
    said("set_field", {
      field: <Word name={t.rules.narrow.field} value={value.field} set={(field) => set({ ...value, field })} />,
      value: <Word name={t.rules.valueIs} value={value.value} set={(text) => set({ ...value, value: text })} empty={t.rules.emptied} />,
    }),
  set_priority: ({ priority }, set) =>
    said("set_priority", {
      priority: <NumberField name={t.rules.stepName.set_priority} value={priority ?? 0} set={(n) => set({ priority: n ?? 0 })} most={9} />,
    }),
  send_assignment_message: ({ template }, set) =>
    said("send_assignment_message", {
      template: (
        <Word
          name={t.rules.parameter.message ?? ""}
          value={template}
          set={(text) => set(text ? { template: text } : {})}
          empty={t.rules.message}
          wide
        />
      ),
    }),
  add_comment: ({ note }, set) =>
    said("add_comment", { note: <Word name={t.rules.note} value={note} set={(next) => set({ note: next })} /> }),
  follow: ({ agent }, set) => said("follow", { agent: <Pick thing="agent" value={agent} set={(next) => set({ agent: next })} /> }),
  snooze: (value, set) =>
    said("snooze", {
      time: <Duration name={t.rules.stepName.snooze} seconds={value.seconds} set={(seconds) => set({ ...value, seconds })} />,
    }),
  jump: ({ to }, set) => said("jump", { to: <Word name={t.rules.label} value={to} set={(next) => set({ to: next })} /> }),
  trigger_rule: ({ rule }, set) => {
    const others = (rules.value.value ?? []).filter((one) => one.on.on === "rule" || one.id === rule);
    const options = { "": t.rules.choose, ...Object.fromEntries(others.map((one) => [one.id, one.name])) };
    return said("trigger_rule", {
      rule: <Select name={t.rules.stepName.trigger_rule} value={rule} options={options} choose={(id) => set({ rule: id })} />,
    });
  },
  close: plain("close"),
  reopen: plain("reopen"),
  requeue: plain("requeue"),
};
