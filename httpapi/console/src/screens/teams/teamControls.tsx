import type { Team } from "../../../client/rondo";
import { CommaListField, findListError } from "../../components/CommaListField";
import { DurationField } from "../../components/DurationField";
import { FallbackSelect } from "../../components/FallbackSelect";
import { NumberField, Select, SettingButtonRow, SettingRow, Switch } from "../../components/formControls";
import { ParticipantPicker, toggleParticipant } from "../../components/ParticipantPicker";
import { plainSettingControls } from "../../components/PlainSettings";
import { ServiceLevelFields } from "../../components/ServiceLevel";
import { listTimeZones } from "../../components/timeZones";
import type { Draft } from "../../data/draft";
import { teamLabels } from "../../data/settingsLayout";
import { t } from "../../texts";
import { Escalations } from "./Escalations";
import type { TeamForm } from "./form";
import { Members } from "./Members";
import { QuotaFields } from "./Quota";

type FieldOf<V> = { [K in keyof TeamForm]: TeamForm[K] extends V ? K : never }[keyof TeamForm];

/** Returns the control of each setting of a team, or false for one that has no effect. */
export function teamControls(draft: Draft<TeamForm>, team: Team) {
  const { form, set, fieldErrors } = draft;
  const labels: Record<string, string> = teamLabels();
  const hints: Record<string, string> = { ...t.teams.hints, ...t.quotas.hints, ...t.settingsPage.team.hints };
  const { options } = t.teams;
  const row = (field: keyof TeamForm) => ({
    name: labels[field],
    hint: hints[field],
    error: ["", "/rotation", "/capacity"].map((parent) => findListError(fieldErrors, `${parent}/${field}`)).find(Boolean),
  });
  const toggle = (field: FieldOf<boolean>) => (
    <SettingRow {...row(field)}>
      <Switch checked={form[field]} onChange={(on) => set({ [field]: on })} />
    </SettingRow>
  );
  const choice = <K extends FieldOf<string>>(field: K, choices: Record<TeamForm[K], string>) => (
    <SettingRow {...row(field)}>
      <Select value={form[field]} options={choices} onSelect={(value) => set({ [field]: value })} />
    </SettingRow>
  );
  const duration = (field: FieldOf<number>, placeholder?: string) => (
    <SettingRow {...row(field)}>
      <DurationField
        name={labels[field] ?? field}
        seconds={form[field]}
        onChange={(seconds) => set({ [field]: seconds })}
        {...(placeholder && { placeholder })}
      />
    </SettingRow>
  );
  const evensTotals = form.strategy === "fewest_given";
  const hasOffers = form.offer_seconds > 0;
  const heedsStatus = form.assign_to !== "anyone";
  const zone = form.time_zone ?? "UTC";
  const supervisors = form.supervisors.map(({ agent }) => ({ agent, group: null }));
  return {
    members: <Members team={team} draft={draft} />,
    supervisors: (
      <SettingButtonRow {...row("supervisors")}>
        <ParticipantPicker
          name={t.teams.fields.supervisors}
          selected={supervisors}
          onSelect={(participant, on) =>
            set({ supervisors: toggleParticipant(supervisors, participant, on).map(({ agent }) => ({ agent: agent ?? "" })) })
          }
          agentsOnly
          empty={t.setup.nobody}
        />
      </SettingButtonRow>
    ),
    self_join: toggle("self_join"),
    show_turns: toggle("show_turns"),

    strategy: choice("strategy", options.strategy),
    least_open_by: form.strategy === "least_open" && choice("least_open_by", options.least_open_by),
    period: evensTotals && choice("period", t.quotas.periods),
    count_manual: evensTotals && toggle("count_manual"),
    count_owned: evensTotals && toggle("count_owned"),
    max_catch_up: evensTotals && (
      <SettingRow {...row("max_catch_up")}>
        <NumberField value={form.max_catch_up} onChange={(n) => set({ max_catch_up: n ?? 0 })} min={1} max={1000} />
      </SettingRow>
    ),
    assign_to: choice("assign_to", options.assign_to),
    fallback: (
      <SettingRow {...row("fallback")}>
        <FallbackSelect team={team.id} value={form.fallback} onSelect={(fallback) => set({ fallback })} />
      </SettingRow>
    ),
    offer_seconds: duration("offer_seconds", t.setup.off),
    pause_after_missed: hasOffers && (
      <SettingRow {...row("pause_after_missed")}>
        <NumberField value={form.pause_after_missed} onChange={(n) => set({ pause_after_missed: n ?? 0 })} max={100} />
      </SettingRow>
    ),
    offer_pause_seconds: hasOffers && duration("offer_pause_seconds"),
    when_away: heedsStatus && choice("when_away", options.when_away),
    on_return: form.auto_assign && choice("on_return", options.on_return),
    dwell_seconds: heedsStatus && duration("dwell_seconds", t.setup.off),
    ...plainSettingControls(draft),
    per: form.auto_assign && choice("per", options.per),
    auto_assign: toggle("auto_assign"),
    exclude_tags: form.auto_assign && (
      <SettingRow {...row("exclude_tags")}>
        <CommaListField
          name={t.effects.settings["rotation.exclude_tags"]}
          values={form.exclude_tags}
          onChange={(exclude_tags) => set({ exclude_tags })}
        />
      </SettingRow>
    ),
    unassign_on_close: toggle("unassign_on_close"),
    assignment_message: (
      <SettingRow {...row("assignment_message")}>
        <textarea
          value={form.assignment_message ?? ""}
          maxLength={1000}
          placeholder={t.teams.noMessage}
          onInput={(event) => set({ assignment_message: event.currentTarget.value || null })}
        />
      </SettingRow>
    ),

    open: (
      <SettingRow {...row("open")}>
        <NumberField value={form.open} onChange={(open) => set({ open })} min={1} placeholder={t.setup.noLimit} />
      </SettingRow>
    ),
    rate: <QuotaFields draft={draft} team={team} />,
    time_zone: (Boolean(form.rate?.period) || evensTotals) && (
      <SettingRow {...row("time_zone")}>
        <Select value={zone} options={listTimeZones(zone)} onSelect={(time_zone) => set({ time_zone })} />
      </SettingRow>
    ),
    wrap_up_seconds: duration("wrap_up_seconds", t.setup.off),
    respect_capacity: toggle("respect_capacity"),
    drain_burst: form.auto_assign && (
      <SettingRow {...row("drain_burst")}>
        <NumberField value={form.drain_burst || null} onChange={(n) => set({ drain_burst: n ?? 0 })} placeholder={t.setup.noLimit} />
      </SettingRow>
    ),
    drain_interval_seconds: form.auto_assign && form.drain_burst > 0 && duration("drain_interval_seconds"),

    service_level: (
      <ServiceLevelFields
        value={form.service_level}
        onChange={(service_level) => set({ service_level })}
        fieldErrors={fieldErrors}
        hint={t.sla.ofTeam}
      />
    ),
    escalations: <Escalations draft={draft} />,
    alert_after_seconds: duration("alert_after_seconds", t.setup.off),
    held_alert_seconds: duration("held_alert_seconds", t.setup.off),
  };
}
