import type { Trigger } from "../../../client/rondo";
import { Named, Select } from "../../parts/settings";
import { t } from "../../texts";
import { Duration } from "./Duration";
import { schedules } from "./data";
import { Pick, Word } from "./fields";
import { Wrong } from "./findings";
import { isThing, shiftsOf } from "./pick";

type Member = keyof typeof t.rules.narrow;

const usual: Member[] = ["inbox", "team"];

/** The filters that each trigger supports. The API schema lists them only in descriptions. */
const members: Record<Trigger["on"], Member[]> = {
  conversation_opened: usual,
  first_inbound_message: usual,
  reply_to_outbound: usual,
  conversation_closed: usual,
  conversation_reopened: usual,
  tag_applied: ["tag", ...usual],
  tag_removed: ["tag", ...usual],
  field_changed: ["field"],
  contact_qualified: [],
  form_submitted: ["form", "inbox"],
  no_reply: ["for_seconds", "hours", ...usual],
  customer_silent: ["for_seconds", "hours", ...usual],
  rule: [],
  presence_changed: ["status", ...usual],
  schedule_opened: ["schedule", ...usual],
  schedule_closed: ["schedule", ...usual],
  shift_ended: ["schedule", "shift", ...usual],
};

interface Props {
  on: Trigger;
  set: (on: Trigger) => void;
}

/** The trigger of a rule, with its filters. */
export function TriggerFields({ on, set }: Props) {
  const choose = (next: Trigger["on"]) => {
    const kept = Object.fromEntries(members[next].filter((member) => on[member]).map((member) => [member, on[member]]));
    set({ on: next, ...kept, ...(members[next].includes("for_seconds") && { for_seconds: on.for_seconds || 600 }) });
  };
  return (
    <div class="rule-node">
      <Select name={t.rules.when} value={on.on} options={t.rules.on} choose={choose} />
      {members[on.on].map((member) => (
        <Named key={member} name={t.rules.narrow[member]}>
          <Narrow member={member} on={on} set={set} />
        </Named>
      ))}
      <Wrong at="/on" />
    </div>
  );
}

/** One trigger filter. An empty value removes the filter. */
function Narrow({ member, on, set }: Props & { member: Member }) {
  const put = (value: string | number) => {
    const { [member]: _, ...rest } = on;
    set(value ? { ...rest, [member]: value } : rest);
  };
  const name = t.rules.narrow[member];
  const any = t.rules.anything;
  if (member === "for_seconds") return <Duration name={name} seconds={on.for_seconds ?? 0} set={put} />;
  if (member === "hours") {
    const named = [...schedules.value.values()].map((one) => [one.id, one.name]);
    const options = { "": t.rules.hours.always, inbox: t.rules.hours.inbox, ...Object.fromEntries(named) };
    return <Select name={name} value={on.hours === "always" ? "" : (on.hours ?? "")} options={options} choose={put} />;
  }
  if (member === "status") {
    const { available, away, unavailable, in_break } = t.status;
    return (
      <Select
        name={name}
        value={on.status ?? ""}
        options={{ "": any, available, away, unavailable, in_break } as Record<string, string>}
        choose={put}
      />
    );
  }
  if (member === "shift") return <Select name={name} value={on.shift ?? ""} options={shiftsOf(on.schedule, on.shift)} choose={put} />;
  if (isThing(member))
    return <Pick thing={member} value={on[member]} set={put} empty={member === "schedule" ? t.rules.choose : any} name={name} />;
  return <Word name={name} value={on[member]} set={put} empty={any} />;
}
