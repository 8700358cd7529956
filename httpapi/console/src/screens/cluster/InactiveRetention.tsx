import type { InactiveRetention as Saved } from "../../../client/rondo";
import { NumberField, SettingRow } from "../../components/formControls";
import { SaveBar } from "../../components/SaveBar";
import { api, hasPermission } from "../../data/api";
import { useDraft } from "../../data/draft";
import { usePolled } from "../../data/poll";
import { writeRequest } from "../../data/writeRequest";
import { interpolate, t } from "../../texts";

const pollIntervalMs = 10_000;
/** A preview reads every contact. */
const previewIntervalMs = 120_000;
const [minDays, maxDays] = [7, 36_500];
const fields = ["conversation_days", "contact_days"] as const;

type Periods = Pick<Saved, (typeof fields)[number]>;

const fetchInactiveRetention = async () => (await api.call("GET /v1/cluster/inactive-retention", {})).data;

/** When inactive conversations are closed and inactive contacts are deleted. */
export function InactiveRetention() {
  const { value, reload } = usePolled(fetchInactiveRetention, pollIntervalMs);
  if (!value) return null;
  const texts = t.cluster.inactiveRetention;
  const { number } = t.reports;
  const { conversation_days, contact_days, closed_conversations: closed, deleted_contacts: deleted } = value;
  return (
    <section class="part" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      <p>
        {conversation_days === null ? texts.conversationsKept : interpolate(texts.conversationsClosed, { n: number(conversation_days) })}{" "}
        {contact_days === null ? texts.contactsKept : interpolate(texts.contactsDeleted, { n: number(contact_days) })}
      </p>
      {closed + deleted > 0 && <p class="soft">{interpolate(texts.totals, { closed: number(closed), deleted: number(deleted) })}</p>}
      {hasPermission("cluster.write") && <InactiveRetentionForm retention={value} onSaved={reload} />}
    </section>
  );
}

function InactiveRetentionForm({ retention, onSaved }: { retention: Saved; onSaved: () => void }) {
  const texts = t.cluster.inactiveRetention;
  const { unit } = t.cluster.retention;
  const draft = useDraft({
    subject: "inactive-retention",
    row: retention,
    toForm: ({ conversation_days, contact_days }): Periods => ({ conversation_days, contact_days }),
    read: fetchInactiveRetention,
    change: (body) => {
      const request = writeRequest("PUT /v1/cluster/inactive-retention", { body });
      return { ...request, send: (options) => request.send(options).finally(onSaved) };
    },
  });
  const periods = fields.map((field) => draft.form[field]);
  return (
    <>
      {fields.map((field) => (
        <SettingRow key={field} name={texts.fields[field]} hint={texts.hints[field]} error={draft.fieldErrors[`/${field}`]}>
          <NumberField
            value={draft.form[field]}
            onChange={(days) => draft.set({ [field]: days })}
            min={minDays}
            max={maxDays}
            placeholder={texts.never}
            unit={unit}
          />
        </SettingRow>
      ))}
      <SaveBar
        draft={draft}
        names={texts.fields}
        formatValue={(_, value) => (value === null ? texts.never : `${t.reports.number(Number(value))} ${unit}`)}
        notice={periods.some(Boolean) && <Preview key={periods.join()} {...draft.form} />}
      />
    </>
  );
}

/** What saving would close and delete. It needs a new key when the periods change. */
function Preview({ conversation_days, contact_days }: Periods) {
  const texts = t.cluster.inactiveRetention;
  const { number } = t.reports;
  const query = { ...(conversation_days ? { conversation_days } : {}), ...(contact_days ? { contact_days } : {}) };
  const fetchPreview = async () => (await api.call("GET /v1/cluster/inactive-retention/preview", { query })).data;
  const { value, error } = usePolled(fetchPreview, previewIntervalMs);
  if (!value) return <p>{error ? texts.countFailed : texts.counting}</p>;
  const sentences = [
    conversation_days && interpolate(texts.willClose, { n: number(value.conversations), leads: number(value.leads) }),
    contact_days && interpolate(texts.willDelete, { n: number(value.contacts), owned: number(value.owned_contacts) }),
    value.kept_for_conversations && interpolate(texts.keptForConversations, { n: number(value.kept_for_conversations) }),
    value.kept_for_history && interpolate(texts.keptForHistory, { n: number(value.kept_for_history) }),
    value.partial && texts.partial,
  ];
  return <p>{sentences.filter(Boolean).join(" ")}</p>;
}
