import type { Team } from "../../../client/rondo";
import { DeleteButton } from "../../components/DeleteButton";
import { EditableTitle } from "../../components/EditableTitle";
import { FallbackSelect, fallbackText } from "../../components/FallbackSelect";
import { NumberField, Select, SettingButtonRow, SettingRow, Switch } from "../../components/formControls";
import { ParticipantPicker, toggleParticipant } from "../../components/ParticipantPicker";
import { PlainSettings, plainSettingNames } from "../../components/PlainSettings";
import { Ring } from "../../components/Ring";
import { SaveBar } from "../../components/SaveBar";
import { formatTarget, ServiceLevelFields } from "../../components/ServiceLevel";
import { TeamRing } from "../../components/TeamRing";
import { SimulateButton, toSimulatedChanges } from "../../components/whatif/SimulateButton";
import { api, hasPermission as permitted } from "../../data/api";
import { agentName, rings } from "../../data/directory";
import { type Draft, useDraft } from "../../data/draft";
import { useOffers } from "../../data/offers";
import { canAdminister, canSuperviseTeam } from "../../data/roles";
import { writeRequest } from "../../data/writeRequest";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { ApplyPreset } from "./ApplyPreset";
import { fieldMergers, type TeamForm, toForm, toPatch } from "./form";
import { Members } from "./Members";
import { describeQuota, QuotaFields, TotalsFields } from "./Quota";
import { StaffingEstimate } from "./StaffingEstimate";
import { TurnAdjustments } from "./TurnAdjustments";

/** The settings of a team: members and assignment. */
export function TeamSettings({ team }: { team: Team }) {
  const path = { id: team.id };
  const draft = useDraft({
    subject: `teams/${team.id}`,
    row: team,
    toForm,
    fieldMergers,
    read: async () => (await api.call("GET /v1/teams/{id}", { path })).data,
    change: (form, changed) => writeRequest("PATCH /v1/teams/{id}", { path, body: toPatch(form, changed, team) }),
  });
  const canEdit = canSuperviseTeam(team);
  return (
    <>
      <header class="head">
        <EditableTitle
          backLink={["teams", t.teams.title]}
          name={draft.form.name}
          onChange={canEdit ? (name) => draft.set({ name }) : undefined}
        />
        {!canEdit && <p class="soft">{t.teams.readOnly}</p>}
      </header>
      <div class="form">
        <fieldset disabled={!canEdit}>
          <Members team={team} draft={draft} />
          <AssignmentSettings draft={draft} team={team} />
          <QuotaFields draft={draft} team={team} />
          <ServiceLevelFields
            value={draft.form.service_level}
            onChange={(service_level) => draft.set({ service_level })}
            fieldErrors={draft.fieldErrors}
            hint={t.sla.ofTeam}
          />
          {permitted("reports.read") && <StaffingEstimate key={team.id} team={team.id} />}
          <AdvancedSettings draft={draft} />
          <TurnAdjustments team={team} />
          {canAdminister() && <ApplyPreset team={team} />}
          {canAdminister() && (
            <p class="part">
              <DeleteButton
                name={t.teams.remove}
                question={interpolate(t.teams.confirmDelete, { team: team.name })}
                operation="DELETE /v1/teams/{id}"
                args={{ path }}
                successMessage={interpolate(t.setup.removed, { name: team.name })}
                subject={`teams/${team.id}`}
                redirectTo={routeUrl("teams")}
              />
            </p>
          )}
          <SaveBar
            draft={draft}
            names={{ ...t.teams.fields, ...t.quotas.fields, ...plainSettingNames() }}
            formatValue={formatFieldValue}
            simulateButton={<SimulateButton changes={() => toSimulatedChanges(draft.change())} team={team.id} />}
          />
        </fieldset>
        <RotationPreview team={team} unsaved={draft.changed.length > 0} />
      </div>
    </>
  );
}

function formatFieldValue(field: keyof TeamForm, value: unknown): string {
  const options = (t.teams.options as Record<string, Record<string, string>>)[field];
  if (field === "service_level") return formatTarget(value as TeamForm["service_level"]);
  if (field === "rate") return describeQuota(value as TeamForm["rate"]);
  if (field === "period") return t.quotas.periods[value as TeamForm["period"]];
  if (field === "time_zone") return String(value ?? "UTC");
  if (field === "fallback") return fallbackText(value as TeamForm["fallback"]);
  if (typeof value === "boolean") return value ? t.setup.on : t.setup.off;
  return options?.[String(value)] ?? String(value ?? t.setup.noLimit);
}

function RotationPreview({ team, unsaved }: { team: Team; unsaved: boolean }) {
  const ring = rings.value.get(team.id);
  const offers = useOffers().filter((offer) => offer.team === team.id);
  return (
    <aside class="side">
      <h2>{t.teams.ring}</h2>
      {ring?.members.length ? (
        <TeamRing ring={ring}>
          {(own) => (
            <>
              <Ring ring={own} offers={offers} />
              <p class="unseen">{own.next[0] && interpolate(t.overview.nextIs, { agent: agentName(own.next[0]) })}</p>
            </>
          )}
        </TeamRing>
      ) : (
        <p class="soft">{t.teams.empty}</p>
      )}
      <p class="soft">{unsaved ? t.teams.notYet : t.teams.joining}</p>
    </aside>
  );
}

function AssignmentSettings({ draft, team }: { draft: Draft<TeamForm>; team: Team }) {
  const { form, set, fieldErrors } = draft;
  const { fields, hints, options } = t.teams;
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
      <SettingRow name={fields.offer_seconds} hint={hints.offer_seconds} error={fieldErrors["/rotation/offer_seconds"]}>
        <NumberField
          value={form.offer_seconds}
          onChange={(seconds) => set({ offer_seconds: seconds ?? 0 })}
          max={3600}
          unit={t.setup.seconds}
        />
      </SettingRow>
      {form.offer_seconds > 0 && (
        <SettingRow name={fields.pause_after_missed} hint={hints.pause_after_missed} error={fieldErrors["/rotation/pause_after_missed"]}>
          <NumberField value={form.pause_after_missed} onChange={(n) => set({ pause_after_missed: n ?? 0 })} max={100} />
        </SettingRow>
      )}
      <SettingRow name={fields.fallback} error={fieldErrors["/rotation/fallback"]}>
        <FallbackSelect team={team.id} value={form.fallback} onSelect={(fallback) => set({ fallback })} />
      </SettingRow>
      <SettingRow name={fields.when_away}>
        <Select value={form.when_away} options={options.when_away} onSelect={(when_away) => set({ when_away })} />
      </SettingRow>
      <SettingRow name={fields.open} error={fieldErrors["/capacity/open"]}>
        <NumberField value={form.open} onChange={(open) => set({ open })} min={1} placeholder={t.setup.noLimit} />
      </SettingRow>
    </section>
  );
}

function AdvancedSettings({ draft }: { draft: Draft<TeamForm> }) {
  const { form, set, fieldErrors } = draft;
  const { fields, hints, options } = t.teams;
  return (
    <details class="part">
      <summary>{t.setup.advanced}</summary>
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
      <SettingRow name={fields.auto_assign} hint={hints.auto_assign}>
        <Switch checked={form.auto_assign} onChange={(auto_assign) => set({ auto_assign })} />
      </SettingRow>
      <SettingRow name={fields.self_join}>
        <Switch checked={form.self_join} onChange={(self_join) => set({ self_join })} />
      </SettingRow>
      <SettingRow name={fields.on_return}>
        <Select value={form.on_return} options={options.on_return} onSelect={(on_return) => set({ on_return })} />
      </SettingRow>
      <SettingRow name={fields.per}>
        <Select value={form.per} options={options.per} onSelect={(per) => set({ per })} />
      </SettingRow>
      <SettingRow name={t.quotas.fields.wrap_up_seconds} hint={t.quotas.hints.wrap_up_seconds} error={fieldErrors["/wrap_up_seconds"]}>
        <NumberField
          value={form.wrap_up_seconds}
          onChange={(seconds) => set({ wrap_up_seconds: seconds ?? 0 })}
          max={3600}
          unit={t.setup.seconds}
        />
      </SettingRow>
      <PlainSettings draft={draft} />
      <SettingRow name={fields.unassign_on_close}>
        <Switch checked={form.unassign_on_close} onChange={(unassign_on_close) => set({ unassign_on_close })} />
      </SettingRow>
      <SettingRow name={fields.alert_after_seconds} hint={hints.alert_after_seconds} error={fieldErrors["/rotation/alert_after_seconds"]}>
        <NumberField
          value={form.alert_after_seconds}
          onChange={(seconds) => set({ alert_after_seconds: seconds ?? 0 })}
          unit={t.setup.seconds}
        />
      </SettingRow>
      <SettingRow name={fields.assignment_message} hint={hints.assignment_message} error={fieldErrors["/assignment_message"]}>
        <textarea
          value={form.assignment_message ?? ""}
          maxLength={1000}
          placeholder={t.teams.noMessage}
          onInput={(event) => set({ assignment_message: event.currentTarget.value || null })}
        />
      </SettingRow>
    </details>
  );
}
