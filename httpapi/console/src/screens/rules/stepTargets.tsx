import type { MoveStep, NotifyStep, WaitStep } from "../../../client/rondo";
import { DurationField } from "../../components/DurationField";
import { Select } from "../../components/formControls";
import { Interpolate } from "../../components/Interpolate";
import { interpolate, t } from "../../texts";
import { resourceOptions } from "./resourceOptions";

// Steps whose target can be one of several kinds. An option value such as team:sales encodes the kind and the
// id.

type Choices = Record<string, string>;

/** Prefixes option values with their kind and formats their labels. */
export function prefixOptions(kind: string, choices: Choices, text: string): Choices {
  return Object.fromEntries(Object.entries(choices).map(([id, name]) => [`${kind}:${id}`, interpolate(text, { value: name })]));
}

export function splitOptionValue(value: string): [kind: string, id: string] {
  const colon = value.indexOf(":");
  return colon < 0 ? [value, ""] : [value.slice(0, colon), value.slice(colon + 1)];
}

export function MoveFields({ move, onChange }: { move: MoveStep; onChange: (move: MoveStep) => void }) {
  const value = move.inbox ? `inbox:${move.inbox}` : move.team ? `team:${move.team}` : "";
  const options: Choices = {
    ...(!value && { "": t.rules.choose }),
    ...prefixOptions("team", resourceOptions("team", move.team), t.rules.target.team),
    ...prefixOptions("inbox", resourceOptions("inbox", move.inbox), t.rules.target.inbox),
  };
  const select = (value: string) => {
    const [kind, id] = splitOptionValue(value);
    onChange(kind === "inbox" ? { inbox: id } : { team: id });
  };
  return (
    <Interpolate
      text={t.rules.step.move}
      values={{ to: <Select name={t.rules.target.name} value={value} options={options} onSelect={select} /> }}
    />
  );
}

export function NotifyFields({ notify, onChange }: { notify: NotifyStep; onChange: (notify: NotifyStep) => void }) {
  const { agent, supervisors } = notify;
  const value = agent ? `agent:${agent}` : supervisors ? `supervisors:${supervisors}` : "assignee";
  const options: Choices = {
    assignee: t.rules.who.assignee,
    ...prefixOptions("supervisors", resourceOptions("team", supervisors), t.rules.target.supervisors),
    ...prefixOptions("agent", resourceOptions("agent", agent), "{value}"),
  };
  const select = (value: string) => {
    const [kind, id] = splitOptionValue(value);
    onChange(kind === "agent" ? { agent: id } : kind === "supervisors" ? { supervisors: id } : { assignee: true });
  };
  return (
    <Interpolate
      text={t.rules.step.notify}
      values={{ who: <Select name={t.rules.stepName.notify} value={value} options={options} onSelect={select} /> }}
    />
  );
}

export function WaitFields({ wait, onChange }: { wait: WaitStep; onChange: (wait: WaitStep) => void }) {
  const { schedule, until } = wait;
  const value = schedule ? `${until ?? "opened"}:${schedule}` : "time";
  const schedules = resourceOptions("schedule", schedule);
  const options: Choices = {
    time: t.rules.forTime,
    ...prefixOptions("opened", schedules, t.rules.target.opened),
    ...prefixOptions("closed", schedules, t.rules.target.closed),
  };
  const select = (value: string) => {
    const [kind, id] = splitOptionValue(value);
    onChange(kind === "time" ? { seconds: 300 } : { schedule: id, ...(kind === "closed" && { until: kind }) });
  };
  const name = t.rules.stepName.wait;
  const placeholders = {
    until: (
      <>
        <Select name={name} value={value} options={options} onSelect={select} />{" "}
        {!schedule && <DurationField name={name} seconds={wait.seconds ?? 0} onChange={(seconds) => onChange({ seconds })} />}
      </>
    ),
  };
  return <Interpolate text={t.rules.step.wait} values={placeholders} />;
}
