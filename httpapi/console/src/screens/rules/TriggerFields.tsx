import type { Trigger } from "../../../client/rondo";
import { DurationField } from "../../components/DurationField";
import { InlineLabel, Select, Switch } from "../../components/formControls";
import { isUpgradedTo } from "../../data/api";
import { t } from "../../texts";
import { schedules } from "./data";
import { InlineInput, ResourceSelect } from "./fields";
import { FindingList } from "./findings";
import { isResourceKind, shiftOptions } from "./resourceOptions";

type FilterName = keyof typeof t.rules.filters;

const defaultFilters: FilterName[] = ["inbox", "team"];

/** The filters that each trigger supports. The API schema lists them only in descriptions. */
const filtersByTrigger: Record<Trigger["on"], FilterName[]> = {
  conversation_opened: defaultFilters,
  first_inbound_message: defaultFilters,
  reply_to_outbound: defaultFilters,
  conversation_closed: defaultFilters,
  conversation_reopened: defaultFilters,
  tag_applied: ["tag", ...defaultFilters],
  tag_removed: ["tag", ...defaultFilters],
  field_changed: ["field"],
  contact_qualified: [],
  form_submitted: ["form", "inbox"],
  no_reply: ["for_seconds", "hours", ...defaultFilters],
  customer_silent: ["for_seconds", "hours", ...defaultFilters],
  rule: [],
  presence_changed: ["status", ...defaultFilters],
  schedule_opened: ["schedule", ...defaultFilters],
  schedule_closed: ["schedule", ...defaultFilters],
  shift_ended: ["schedule", "shift", ...defaultFilters],
};

interface Props {
  on: Trigger;
  onChange: (on: Trigger) => void;
}

/** The trigger of a rule, with its filters. */
export function TriggerFields({ on, onChange }: Props) {
  const select = (next: Trigger["on"]) => {
    const kept = Object.fromEntries(filtersByTrigger[next].filter((member) => on[member]).map((member) => [member, on[member]]));
    onChange({ on: next, ...kept, ...(filtersByTrigger[next].includes("for_seconds") && { for_seconds: on.for_seconds || 600 }) });
  };
  return (
    <div class="rule-node">
      <Select name={t.rules.when} value={on.on} options={t.rules.on} onSelect={select} />
      {filtersByTrigger[on.on].map((member) => (
        <InlineLabel key={member} name={t.rules.filters[member]}>
          <TriggerFilter member={member} on={on} onChange={onChange} />
        </InlineLabel>
      ))}
      {on.on === "conversation_opened" && isUpgradedTo(12) && <ReopenedSwitch on={on} onChange={onChange} />}
      {on.on === "reply_to_outbound" && <p class="rule-finding small dim">{t.forms.rules.notAutomatic}</p>}
      <FindingList at="/on" />
    </div>
  );
}

function ReopenedSwitch({ on: { include_reopened, ...rest }, onChange }: Props) {
  return (
    <InlineLabel name={t.rules.includeReopened}>
      <Switch checked={include_reopened ?? false} onChange={(on) => onChange(on ? { ...rest, include_reopened: true } : rest)} />
    </InlineLabel>
  );
}

/** One trigger filter. An empty value removes the filter. */
function TriggerFilter({ member, on, onChange }: Props & { member: FilterName }) {
  const update = (value: string | number) => {
    const { [member]: _, ...rest } = on;
    onChange(value ? { ...rest, [member]: value } : rest);
  };
  const name = t.rules.filters[member];
  const any = t.rules.anything;
  if (member === "for_seconds") return <DurationField name={name} seconds={on.for_seconds ?? 0} onChange={update} />;
  if (member === "hours") {
    const named = [...schedules.value.values()].map((schedule) => [schedule.id, schedule.name]);
    const options = { "": t.rules.hours.always, inbox: t.rules.hours.inbox, ...Object.fromEntries(named) };
    return <Select name={name} value={on.hours === "always" ? "" : (on.hours ?? "")} options={options} onSelect={update} />;
  }
  if (member === "status") {
    const { available, away, unavailable, in_break } = t.status;
    return (
      <Select
        name={name}
        value={on.status ?? ""}
        options={{ "": any, available, away, unavailable, in_break } as Record<string, string>}
        onSelect={update}
      />
    );
  }
  if (member === "shift")
    return <Select name={name} value={on.shift ?? ""} options={shiftOptions(on.schedule, on.shift)} onSelect={update} />;
  if (isResourceKind(member))
    return (
      <ResourceSelect kind={member} value={on[member]} onChange={update} empty={member === "schedule" ? t.rules.choose : any} name={name} />
    );
  return <InlineInput name={name} value={on[member]} onChange={update} empty={any} />;
}
