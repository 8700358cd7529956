import type { Team } from "../../../client/rondo";
import { DurationField } from "../../components/DurationField";
import { FallbackSelect } from "../../components/FallbackSelect";
import { NumberField, Select, SettingButtonRow, SettingRow, Switch } from "../../components/formControls";
import { ParticipantPicker, toggleParticipant } from "../../components/ParticipantPicker";
import { PlainSettings } from "../../components/PlainSettings";
import { ServiceLevelFields } from "../../components/ServiceLevel";
import type { Draft } from "../../data/draft";
import { t } from "../../texts";
import type { TeamForm } from "./form";
import { QuotaFields, TotalsFields } from "./Quota";

// The fields of the team form, by tab.

interface Props {
  draft: Draft<TeamForm>;
  team: Team;
}

export function MethodFields({ draft, team }: Props) {
  const { form, set, fieldErrors } = draft;
  const { fields, options } = t.teams;
  return (
    <section class="part">
      <h2>{t.teams.turns}</h2>
      <SettingRow name={fields.strategy}>
        <Select value={form.strategy} options={options.strategy} onSelect={(strategy) => set({ strategy })} />
      </SettingRow>
      {form.strategy === "least_open" && (
        <SettingRow name={fields.least_open_by}>
          <Select value={form.least_open_by} options={options.least_open_by} onSelect={(least_open_by) => set({ least_open_by })} />
        </SettingRow>
      )}
      {form.strategy === "fewest_given" && <TotalsFields draft={draft} />}
      <SettingRow name={fields.assign_to}>
        <Select value={form.assign_to} options={options.assign_to} onSelect={(assign_to) => set({ assign_to })} />
      </SettingRow>
      <SettingRow name={fields.fallback} error={fieldErrors["/rotation/fallback"]}>
        <FallbackSelect team={team.id} value={form.fallback} onSelect={(fallback) => set({ fallback })} />
      </SettingRow>
    </section>
  );
}

export function LimitFields({ draft, team }: Props) {
  const { form, set, fieldErrors } = draft;
  const { fields } = t.teams;
  return (
    <>
      <SettingRow name={fields.open} hint={t.teams.hints.open} error={fieldErrors["/capacity/open"]}>
        <NumberField value={form.open} onChange={(open) => set({ open })} min={1} placeholder={t.setup.noLimit} />
      </SettingRow>
      <SettingRow name={t.quotas.fields.wrap_up_seconds} hint={t.quotas.hints.wrap_up_seconds} error={fieldErrors["/wrap_up_seconds"]}>
        <DurationField
          name={t.quotas.fields.wrap_up_seconds}
          seconds={form.wrap_up_seconds}
          onChange={(wrap_up_seconds) => set({ wrap_up_seconds })}
          placeholder={t.setup.off}
          defaultUnit="seconds"
        />
      </SettingRow>
      <QuotaFields draft={draft} team={team} />
    </>
  );
}

export function TargetFields({ draft: { form, set, fieldErrors } }: Pick<Props, "draft">) {
  const { fields, hints } = t.teams;
  return (
    <>
      <SettingRow name={fields.alert_after_seconds} hint={hints.alert_after_seconds} error={fieldErrors["/rotation/alert_after_seconds"]}>
        <DurationField
          name={fields.alert_after_seconds}
          seconds={form.alert_after_seconds}
          onChange={(alert_after_seconds) => set({ alert_after_seconds })}
          placeholder={t.setup.off}
        />
      </SettingRow>
      <ServiceLevelFields
        value={form.service_level}
        onChange={(service_level) => set({ service_level })}
        fieldErrors={fieldErrors}
        hint={t.sla.ofTeam}
      />
    </>
  );
}

export function AdvancedFields({ draft }: Pick<Props, "draft">) {
  const { form, set, fieldErrors } = draft;
  const { fields, hints, options } = t.teams;
  return (
    <section>
      <SettingRow name={fields.offer_seconds} hint={hints.offer_seconds} error={fieldErrors["/rotation/offer_seconds"]}>
        <DurationField
          name={fields.offer_seconds}
          seconds={form.offer_seconds}
          onChange={(offer_seconds) => set({ offer_seconds })}
          placeholder={t.setup.off}
          defaultUnit="seconds"
        />
      </SettingRow>
      {form.offer_seconds > 0 && (
        <SettingRow name={fields.pause_after_missed} hint={hints.pause_after_missed} error={fieldErrors["/rotation/pause_after_missed"]}>
          <NumberField value={form.pause_after_missed} onChange={(n) => set({ pause_after_missed: n ?? 0 })} max={100} />
        </SettingRow>
      )}
      <SettingRow name={fields.when_away}>
        <Select value={form.when_away} options={options.when_away} onSelect={(when_away) => set({ when_away })} />
      </SettingRow>
      <SettingRow name={fields.on_return}>
        <Select value={form.on_return} options={options.on_return} onSelect={(on_return) => set({ on_return })} />
      </SettingRow>
      <SettingRow name={fields.per}>
        <Select value={form.per} options={options.per} onSelect={(per) => set({ per })} />
      </SettingRow>
      <SettingRow name={fields.auto_assign} hint={hints.auto_assign}>
        <Switch checked={form.auto_assign} onChange={(auto_assign) => set({ auto_assign })} />
      </SettingRow>
      <PlainSettings draft={draft} />
      <SettingRow name={fields.unassign_on_close}>
        <Switch checked={form.unassign_on_close} onChange={(unassign_on_close) => set({ unassign_on_close })} />
      </SettingRow>
      <SettingRow name={fields.self_join}>
        <Switch checked={form.self_join} onChange={(self_join) => set({ self_join })} />
      </SettingRow>
      <SettingRow name={fields.show_turns}>
        <Switch checked={form.show_turns} onChange={(show_turns) => set({ show_turns })} />
      </SettingRow>
      <SettingButtonRow name={fields.supervisors} hint={hints.supervisors} error={fieldErrors["/supervisors"]}>
        <ParticipantPicker
          name={fields.supervisors}
          selected={form.supervisors.map(({ agent }) => ({ agent, group: null }))}
          onSelect={(participant, on) =>
            set({
              supervisors: toggleParticipant(
                form.supervisors.map(({ agent }) => ({ agent, group: null })),
                participant,
                on,
              ).map(({ agent }) => ({ agent: agent ?? "" })),
            })
          }
          agentsOnly
          empty={t.setup.nobody}
        />
      </SettingButtonRow>
      <SettingRow name={fields.assignment_message} hint={hints.assignment_message} error={fieldErrors["/assignment_message"]}>
        <textarea
          value={form.assignment_message ?? ""}
          maxLength={1000}
          placeholder={t.teams.noMessage}
          onInput={(event) => set({ assignment_message: event.currentTarget.value || null })}
        />
      </SettingRow>
    </section>
  );
}
