import type { ClusterHealth, Retention as Kept } from "../../../client/rondo";
import { NumberField, SettingRow, Switch } from "../../components/formControls";
import { SaveBar } from "../../components/SaveBar";
import { api, hasPermission } from "../../data/api";
import { useDraft } from "../../data/draft";
import { usePolled } from "../../data/poll";
import { writeRequest } from "../../data/writeRequest";
import { interpolate, t } from "../../texts";
import { formatLongDate } from "../../texts/times";

const pollIntervalMs = 10_000;
const [minDays, maxDays] = [7, 36_500];
/** The server counts conversations due for deletion up to this limit. */
const maxDueCount = 10_000;

/** The backup destination of the connected node, or "" if the user may not see it. */
const fetchBackupDestination = async () =>
  hasPermission("cluster.debug")
    ? (await api.call("GET /v1/node/settings", {})).data.items.find((nodeSetting) => nodeSetting.key === "backup.to")?.value
    : "";

const fetchRetention = async () => (await api.call("GET /v1/cluster/retention", {})).data;

/** The retention settings for closed conversations. */
export function Retention({ nodes }: { nodes: ClusterHealth["nodes"] }) {
  const { value, reload } = usePolled(fetchRetention, pollIntervalMs);
  if (!value) return null;
  const texts = t.cluster.retention;
  const { closed_days, archive, forgotten, due, problem } = value;
  const follow = due && interpolate(due < maxDueCount ? texts.due : texts.dueMore, { n: t.reports.number(due) });
  return (
    <section class="part" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      <p>
        {closed_days === null
          ? texts.forever
          : [interpolate(texts.days, { n: t.reports.number(closed_days) }), archive === "none" ? texts.noCopy : texts.copied].join(" ")}
      </p>
      {problem && (
        <p class="late" role="status">
          {interpolate(texts.stay, { problem })}
        </p>
      )}
      {(forgotten > 0 || due > 0) && (
        <p class="soft">{[interpolate(texts.deletedSoFar, { n: t.reports.number(forgotten) }), follow].filter(Boolean).join(" ")}</p>
      )}
      {hasPermission("cluster.write") && <RetentionForm retention={value} onSaved={reload} backedUp={nodes.some((node) => node.backups)} />}
    </section>
  );
}

interface FieldsProps {
  retention: Kept;
  onSaved: () => void;
  /** Whether backups are configured. */
  backedUp: boolean;
}

function RetentionForm({ retention, onSaved, backedUp }: FieldsProps) {
  const texts = t.cluster.retention;
  const { value: places = "" } = usePolled(fetchBackupDestination, 6 * pollIntervalMs);
  const draft = useDraft({
    subject: "retention",
    row: retention,
    toForm: ({ closed_days, archive }) => ({ closed_days, copy: archive !== "none" }),
    read: fetchRetention,
    change: ({ closed_days, copy }) => {
      const request = writeRequest("PUT /v1/cluster/retention", { body: { closed_days, archive: closed_days && !copy ? "none" : null } });
      return { ...request, send: (options) => request.send(options).finally(onSaved) };
    },
  });
  const { form, set, fieldErrors } = draft;
  const { closed_days: days, copy } = form;
  const copyHint = copy ? (backedUp ? texts.copyHint : texts.noBackups) : texts.noCopy;
  return (
    <>
      <SettingRow name={texts.fields.closed_days} hint={texts.hint} error={fieldErrors["/closed_days"]}>
        <NumberField
          value={days}
          onChange={(closed_days) => set({ closed_days })}
          min={minDays}
          max={maxDays}
          placeholder={texts.always}
          unit={texts.unit}
        />
      </SettingRow>
      {days !== null && (
        <SettingRow name={texts.fields.copy} hint={copyHint} error={fieldErrors["/archive"]}>
          <Switch checked={copy} onChange={(copy) => set({ copy })} />
        </SettingRow>
      )}
      <SaveBar
        draft={draft}
        names={texts.fields}
        formatValue={(_, value) => (value === null ? texts.always : `${t.reports.number(Number(value))} ${texts.unit}`)}
        notice={<p>{describeRetentionEffect(days, copy, places)}</p>}
      />
    </>
  );
}

/** Describes what saving would delete, and where it would be archived. */
function describeRetentionEffect(days: number | null, copy: boolean, places: string): string {
  const texts = t.cluster.retention;
  if (days === null) return texts.willKeep;
  const since = formatLongDate(new Date(Date.now() - days * 24 * 3_600_000));
  const copied = places ? interpolate(texts.willCopyTo, { places }) : texts.willCopy;
  return `${interpolate(texts.will, { since })} ${copy ? copied : texts.noCopy}`;
}
