import type { HistoryRetention as Kept } from "../../../client/rondo";
import { NumberField, SettingRow } from "../../components/formControls";
import { SaveBar } from "../../components/SaveBar";
import { api, hasPermission } from "../../data/api";
import { useDraft } from "../../data/draft";
import { usePolled } from "../../data/poll";
import { writeRequest } from "../../data/writeRequest";
import { interpolate, t } from "../../texts";
import { formatLongDate } from "../../texts/times";

const pollIntervalMs = 10_000;
const [minDays, maxDays] = [7, 36_500];

const fetchHistoryRetention = async () => (await api.call("GET /v1/cluster/history-retention", {})).data;

/** The retention period of events, decisions and presence history. */
export function HistoryRetention() {
  const { value, reload } = usePolled(fetchHistoryRetention, pollIntervalMs);
  if (!value) return null;
  const texts = t.cluster.history;
  return (
    <section class="part" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      <p>{value.days === null ? texts.unlimited : interpolate(texts.days, { n: t.reports.number(value.days) })}</p>
      {hasPermission("cluster.write") && <HistoryRetentionForm retention={value} onSaved={reload} />}
    </section>
  );
}

function HistoryRetentionForm({ retention, onSaved }: { retention: Kept; onSaved: () => void }) {
  const texts = t.cluster.history;
  const { always, unit } = t.cluster.retention;
  const draft = useDraft({
    subject: "history-retention",
    row: retention,
    toForm: ({ days }) => ({ days }),
    read: fetchHistoryRetention,
    change: ({ days }) => {
      const request = writeRequest("PUT /v1/cluster/history-retention", { body: { days } });
      return { ...request, send: (options) => request.send(options).finally(onSaved) };
    },
  });
  const { days } = draft.form;
  return (
    <>
      <SettingRow name={texts.fields.days} hint={texts.hint} error={draft.fieldErrors["/days"]}>
        <NumberField value={days} onChange={(days) => draft.set({ days })} min={minDays} max={maxDays} placeholder={always} unit={unit} />
      </SettingRow>
      <SaveBar
        draft={draft}
        names={texts.fields}
        formatValue={(_, value) => (value === null ? always : `${t.reports.number(Number(value))} ${unit}`)}
        notice={days !== null && <p>{interpolate(texts.will, { since: formatLongDate(new Date(Date.now() - days * 24 * 3_600_000)) })}</p>}
      />
    </>
  );
}
