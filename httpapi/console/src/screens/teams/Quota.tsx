import type { Member, Rate, Team } from "../../../client/rondo";
import { nameOf } from "../../data/directory";
import type { Draft } from "../../data/draft";
import { byName } from "../../parts/People";
import { NumberField, Select, Setting, Switch } from "../../parts/settings";
import { zones } from "../../parts/zones";
import { fill, t } from "../../texts";
import type { TeamForm } from "./form";

const usual: Rate = { limit: 10, window_seconds: 0, period: "day" };

/** The settings of the strategy that evens out totals. */
export function TotalsFields({ draft: { form, set, faults } }: { draft: Draft<TeamForm> }) {
  const { fields, hints, periods } = t.quotas;
  return (
    <>
      <Setting name={fields.period}>
        <Select value={form.period} options={periods} choose={(period) => set({ period })} />
      </Setting>
      <Setting name={fields.count_manual}>
        <Switch on={form.count_manual} turn={(count_manual) => set({ count_manual })} />
      </Setting>
      <Setting name={fields.count_owned}>
        <Switch on={form.count_owned} turn={(count_owned) => set({ count_owned })} />
      </Setting>
      <Setting name={fields.max_catch_up} hint={hints.max_catch_up} fault={faults["/rotation/max_catch_up"]}>
        <NumberField value={form.max_catch_up} set={(n) => set({ max_catch_up: n ?? 0 })} least={1} most={1000} />
      </Setting>
    </>
  );
}

/** A team's quota or rate limit, and the time zone if any setting needs one. */
export function QuotaFields({ draft: { form, set, faults }, team }: { draft: Draft<TeamForm>; team: Team }) {
  const { fields, hints } = t.quotas;
  const zone = form.time_zone ?? "UTC";
  const ownZone = form.time_zone ?? Intl.DateTimeFormat().resolvedOptions().timeZone;
  return (
    <section class="part">
      <Setting name={fields.rate} hint={hints.rate}>
        <Switch on={form.rate !== null} turn={(on) => set(on ? { rate: team.rate ?? usual, time_zone: ownZone } : { rate: null })} />
      </Setting>
      {form.rate && <RateFields rate={form.rate} set={(rate) => set({ rate })} faults={faults} seats={team.seats} />}
      {(form.rate?.period || form.strategy === "fewest_given") && (
        <Setting name={fields.time_zone} hint={hints.time_zone} fault={faults["/time_zone"]}>
          <Select value={zone} options={zones(zone)} choose={(time_zone) => set({ time_zone })} />
        </Setting>
      )}
    </section>
  );
}

interface RateProps {
  rate: Rate;
  set: (rate: Rate) => void;
  faults: Record<string, string>;
  seats: string[];
}

function RateFields({ rate, set, faults, seats }: RateProps) {
  const { period, ...sliding } = rate;
  const setOwn = (agent: string, limit: number | null) => {
    const { [agent]: _, ...others } = rate.agents ?? {};
    set({ ...rate, agents: limit === null ? others : { ...others, [agent]: limit } });
  };
  return (
    <>
      <Setting name={t.quotas.limit} fault={faults["/rate/limit"]}>
        <NumberField
          value={rate.limit || null}
          set={(n) => set({ ...rate, limit: n ?? 0 })}
          least={1}
          most={1000}
          empty={t.setup.noLimit}
        />
      </Setting>
      <Setting name={t.quotas.per}>
        <Select
          value={period ?? "window"}
          options={{ ...t.quotas.periods, window: t.quotas.window }}
          choose={(per) => set(per === "window" ? { ...sliding, window_seconds: 3600 } : { ...rate, period: per, window_seconds: 0 })}
        />
      </Setting>
      {!period && (
        <Setting name={t.quotas.windowLength} fault={faults["/rate/window_seconds"]}>
          <NumberField
            value={rate.window_seconds || null}
            set={(n) => set({ ...rate, window_seconds: n ?? 0 })}
            least={1}
            unit={t.setup.seconds}
          />
        </Setting>
      )}
      <details>
        <summary>{t.quotas.individual}</summary>
        {[...new Set([...seats, ...Object.keys(rate.agents ?? {})])]
          .sort((one, other) => byName(nameOf(one), nameOf(other)))
          .map((agent) => (
            <Setting key={agent} name={fill(t.quotas.quotaOf, { agent: nameOf(agent) })} fault={faults[`/rate/agents/${agent}`]}>
              <NumberField
                value={rate.agents?.[agent] ?? null}
                set={(limit) => setOwn(agent, limit)}
                least={1}
                most={1000}
                empty={String(rate.limit || t.setup.noLimit)}
              />
            </Setting>
          ))}
      </details>
    </>
  );
}

/** Describes a quota in a few words. */
export const rateText = (rate: Rate | null) =>
  rate
    ? `${rate.limit || t.quotas.individual} / ${rate.period ? t.quotas.periods[rate.period] : `${rate.window_seconds} ${t.setup.seconds}`}`
    : t.setup.noLimit;

/** Describes a member's use of their quota, and their total. */
export const accountOf = ({ rate, total }: Member) => [
  rate ? fill(t.quotas.used, { used: String(rate.used), limit: String(rate.limit) }) : "",
  total === null ? "" : fill(t.quotas.total, { total: String(total) }),
];
