import type { Member, Rate, Team } from "../../../client/rondo";
import { DurationField } from "../../components/DurationField";
import { NumberField, Select, SettingRow, Switch } from "../../components/formControls";
import { compareNames } from "../../components/ParticipantPicker";
import { formatExactDuration } from "../../components/ServiceLevel";
import { useLongRoster } from "../../components/useLongRoster";
import { agentName } from "../../data/directory";
import type { Draft } from "../../data/draft";
import { interpolate, t } from "../../texts";
import type { TeamForm } from "./form";

const defaultQuota: Rate = { limit: 10, window_seconds: 0, period: "day" };

/** A team's quota or rate limit. */
export function QuotaFields({ draft: { form, set, fieldErrors }, team }: { draft: Draft<TeamForm>; team: Team }) {
  const { fields, hints } = t.quotas;
  const browserZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const proposedZone = form.time_zone ?? (browserZone === "UTC" ? null : browserZone); // a team without a zone already uses UTC
  const zoneWithoutQuota = form.strategy === "fewest_given" ? form.time_zone : team.time_zone;
  return (
    <>
      <SettingRow name={fields.rate} hint={hints.rate}>
        <Switch
          checked={form.rate !== null}
          onChange={(on) =>
            set(on ? { rate: team.rate ?? defaultQuota, time_zone: proposedZone } : { rate: null, time_zone: zoneWithoutQuota })
          }
        />
      </SettingRow>
      {form.rate && <RateFields rate={form.rate} onChange={(rate) => set({ rate })} fieldErrors={fieldErrors} seats={team.seats} />}
    </>
  );
}

interface RateProps {
  rate: Rate;
  onChange: (rate: Rate) => void;
  fieldErrors: Record<string, string>;
  seats: string[];
}

function RateFields({ rate, onChange, fieldErrors, seats }: RateProps) {
  const { period, ...sliding } = rate;
  const setOwn = (agent: string, limit: number | null) => {
    const { [agent]: _, ...others } = rate.agents ?? {};
    onChange({ ...rate, agents: limit === null ? others : { ...others, [agent]: limit } });
  };
  const all = [...new Set([...seats, ...Object.keys(rate.agents ?? {})])].sort((a, b) => compareNames(agentName(a), agentName(b)));
  const { shown, kept, search, more } = useLongRoster(all, (agent) => [agentName(agent)], String, Object.keys(rate.agents ?? {}));
  return (
    <>
      <SettingRow name={t.quotas.limit} error={fieldErrors["/rate/limit"]}>
        <NumberField
          value={rate.limit || null}
          onChange={(n) => onChange({ ...rate, limit: n ?? 0 })}
          min={1}
          max={1000}
          placeholder={t.setup.noLimit}
        />
      </SettingRow>
      <SettingRow name={t.quotas.per}>
        <Select
          value={period ?? "window"}
          options={{ ...t.quotas.periods, window: t.quotas.window }}
          onSelect={(per) =>
            onChange(per === "window" ? { ...sliding, window_seconds: 3600 } : { ...rate, period: per, window_seconds: 0 })
          }
        />
      </SettingRow>
      {!period && (
        <SettingRow name={t.quotas.windowLength} error={fieldErrors["/rate/window_seconds"]}>
          <DurationField
            name={t.quotas.windowLength}
            seconds={rate.window_seconds}
            onChange={(window_seconds) => onChange({ ...rate, window_seconds })}
          />
        </SettingRow>
      )}
      <details>
        <summary>{t.quotas.individual}</summary>
        {search}
        {shown.map((agent) => (
          <SettingRow
            key={agent}
            name={interpolate(t.quotas.quotaOf, { agent: agentName(agent) })}
            error={fieldErrors[`/rate/agents/${agent}`]}
            onInput={() => kept.add(agent)}
          >
            <NumberField
              value={rate.agents?.[agent] ?? null}
              onChange={(limit) => setOwn(agent, limit)}
              min={1}
              max={1000}
              placeholder={String(rate.limit || t.setup.noLimit)}
            />
          </SettingRow>
        ))}
        {more}
      </details>
    </>
  );
}

/** Describes a quota in a few words. */
export const describeQuota = (rate: Rate | null) =>
  rate
    ? `${rate.limit || t.quotas.individual} / ${rate.period ? t.quotas.periods[rate.period] : formatExactDuration(rate.window_seconds)}`
    : t.setup.noLimit;

/** Describes a member's use of their quota, and their total. */
export const describeQuotaUsage = ({ rate, total }: Member) => [
  rate ? interpolate(t.quotas.used, { used: String(rate.used), limit: String(rate.limit) }) : "",
  total === null ? "" : interpolate(t.quotas.total, { total: String(total) }),
];
