import type { Webhook } from "../../../client/rondo";
import { Select } from "../../components/formControls";
import { MultiSelect } from "../../components/MultiSelect";
import { inboxes, teams } from "../../data/directory";
import { t } from "../../texts";

export type WebhookFilter = Pick<Webhook, "types" | "inbox" | "team">;

interface Props {
  filter: WebhookFilter;
  onChange: (change: Partial<WebhookFilter>) => void;
}

/** Selects the event types that a webhook receives. */
export function EventTypeSelect({ filter: { types }, onChange }: Props) {
  const { events, fields } = t.connections.out;
  const all = new Map([...Object.keys(events), ...types].map((id) => [id, { id, name: events[id] ?? id }]));
  return <MultiSelect name={fields.types} options={all} selected={types} onSelect={(types) => onChange({ types })} />;
}

const optionsWithAny = (all: Iterable<{ id: string; name: string }>) => ({
  "": t.connections.out.any,
  ...Object.fromEntries([...all].map((item) => [item.id, item.name])),
});

export const InboxFilter = ({ filter: { inbox }, onChange }: Props) => (
  <Select value={inbox ?? ""} options={optionsWithAny(inboxes.value.values())} onSelect={(id) => onChange({ inbox: id || null })} />
);

export const TeamFilter = ({ filter: { team }, onChange }: Props) => (
  <Select value={team ?? ""} options={optionsWithAny(teams.value.values())} onSelect={(id) => onChange({ team: id || null })} />
);
