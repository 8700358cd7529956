import type { ClusterHealth, ClusterLimits } from "../../../client/rondo";
import { api, may } from "../../data/api";
import { change } from "../../data/change";
import { useDraft } from "../../data/draft";
import { usePolled } from "../../data/poll";
import { SaveBar } from "../../parts/SaveBar";
import { NumberField, Setting } from "../../parts/settings";
import { fill, t } from "../../texts";

const everyMs = 10_000;
const ranges = { idempotency_keys: [1_000, 1_000_000_000], history_mib: [16, 1_048_576] } as const;
const names = ["idempotency_keys", "history_mib"] as const;

const read = async () => (await api.call("GET /v1/cluster/limits", {})).data;

/** The limits on idempotency keys and event history, and their usage. */
export function Limits() {
  const { value, again } = usePolled(read, everyMs);
  if (!value) return null;
  const words = t.clusterLimits;
  return (
    <section class="part" aria-label={words.title}>
      <h2>{words.title}</h2>
      {names.map((name) => (
        <p key={name}>{fill(words.used[name], { used: t.reports.number(value.used[name]), max: t.reports.number(value[name]) })}</p>
      ))}
      {may("cluster.write") && <Fields limits={value} saved={again} />}
    </section>
  );
}

function Fields({ limits, saved }: { limits: ClusterLimits; saved: () => void }) {
  const words = t.clusterLimits;
  const draft = useDraft({
    subject: "cluster-limits",
    row: limits,
    formOf: ({ idempotency_keys, history_mib }) => ({ idempotency_keys, history_mib }),
    read,
    change: (body) => {
      const put = change("PUT /v1/cluster/limits", { body });
      return { ...put, make: (wishes) => put.make(wishes).finally(saved) };
    },
  });
  const { form } = draft;
  const wrong = names.find((name) => form[name] < ranges[name][0] || form[name] > ranges[name][1]);
  const range = (name: (typeof names)[number]) =>
    fill(words.range, { name: words.fields[name], least: t.reports.number(ranges[name][0]), most: t.reports.number(ranges[name][1]) });
  return (
    <>
      {names.map((name) => (
        <Setting key={name} name={words.fields[name]} hint={words.hints[name]} fault={draft.faults[`/${name}`]}>
          <NumberField
            value={form[name]}
            set={(n) => n !== null && draft.set({ ...form, [name]: n })}
            least={ranges[name][0]}
            most={ranges[name][1]}
            unit={words.units[name]}
          />
        </Setting>
      ))}
      <SaveBar
        draft={draft}
        names={words.fields}
        lacks={wrong ? range(wrong) : ""}
        says={form.history_mib < limits.history_mib && form.history_mib <= limits.used.history_mib && <p>{words.deletes}</p>}
      />
    </>
  );
}

/** Lists the limits that are reached or close. */
export function LimitWarnings({ warnings }: { warnings: ClusterHealth["limits"] }) {
  const words = t.clusterLimits;
  return warnings.map(({ limit, in_seconds, max, suggested }) => (
    <li key={limit}>
      {fill(in_seconds === 0 ? words.reached[limit] : words.soon[limit], { time: words.within(Math.ceil(in_seconds / 3600)) })}{" "}
      {suggested > max && fill(words.raise, { n: `${t.reports.number(suggested)} ${words.units[limit]}` })}
    </li>
  ));
}
