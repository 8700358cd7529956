import { CommaListField, findListError } from "../../components/CommaListField";
import { Select, SettingButtonRow, SettingRow } from "../../components/formControls";
import { compareNames, ParticipantPicker } from "../../components/ParticipantPicker";
import { teams } from "../../data/directory";
import type { Draft } from "../../data/draft";
import { useSchedules } from "../../data/schedules";
import { routeUrl } from "../../shell/route";
import { findScreen } from "../../shell/screens";
import { t } from "../../texts";
import type { InboxForm } from "./form";
import { InboxTeamFields } from "./InboxTeamFields";

// The settings of an inbox that need more than one row or data of their own.

interface SectionProps {
  draft: Draft<InboxForm>;
}

export function AssignmentModeFields({ draft }: SectionProps) {
  const { form, set, fieldErrors } = draft;
  const select = (mode: InboxForm["mode"]) => {
    const team = form.team ?? [...teams.value.values()].sort((a, b) => compareNames(a.name, b.name))[0]?.id ?? null;
    set({ mode, ...(mode === "rotation" && { team }), ...(mode !== "default_assignee" && { agent: null }) });
  };
  return (
    <>
      <fieldset class="modes">
        <legend class="unseen">{t.inboxes.assignment}</legend>
        {(["rotation", "default_assignee", "manual"] as const).map((mode) => (
          <label key={mode} class="mode">
            <input type="radio" name="mode" checked={form.mode === mode} onChange={() => select(mode)} />
            <b>{t.inboxes.modes[mode].name}</b>
            <span class="soft">{t.inboxes.modes[mode].description}</span>
          </label>
        ))}
      </fieldset>
      {form.mode === "rotation" && <InboxTeamFields draft={draft} />}
      {form.mode === "default_assignee" && (
        <SettingButtonRow name={t.inboxes.fields.agent} error={fieldErrors["/assignment/agent"]}>
          <ParticipantPicker
            name={t.inboxes.fields.agent}
            selected={form.agent ? [{ agent: form.agent, group: null }] : []}
            onSelect={(participant, on) => set({ agent: on ? participant.agent : null })}
            agentsOnly
            single
            empty={t.inboxes.choose}
          />
        </SettingButtonRow>
      )}
    </>
  );
}

export function OfficeHoursField({ draft: { form, set, fieldErrors } }: SectionProps) {
  const schedules = useSchedules() ?? [];
  const hours = { "": t.inboxes.always, ...Object.fromEntries(schedules.map((schedule) => [schedule.id, schedule.name])) };
  if (form.hours) hours[form.hours as ""] ??= form.hours;
  return (
    <SettingRow
      name={t.inboxes.fields.hours}
      error={fieldErrors["/assignment/hours"]}
      hint={
        findScreen("schedules") && (
          <a class="link" href={form.hours ? routeUrl("schedules", form.hours) : routeUrl("schedules")}>
            {t.inboxes.toHours}
          </a>
        )
      }
    >
      <Select value={form.hours ?? ""} options={hours} onSelect={(id) => set({ hours: id || null })} />
    </SettingRow>
  );
}

export function SameCompanyFields({ draft: { form, set, fieldErrors } }: SectionProps) {
  const texts = t.accounts;
  const how = form.same_company;
  return (
    <>
      <SettingRow name={texts.sameCompany} hint={how && form.set_owner === "never" ? texts.sameCompanyHint : texts.sameCompanyAbout}>
        <Select
          value={how?.by ?? ""}
          options={texts.by}
          onSelect={(by) => set({ same_company: by ? { by, except: how?.except ?? [] } : null })}
        />
      </SettingRow>
      {how && how.by !== "field" && (
        <SettingRow name={texts.except} error={findListError(fieldErrors, "/assignment/same_company")}>
          <CommaListField name={texts.except} values={how.except} onChange={(except) => set({ same_company: { ...how, except } })} />
        </SettingRow>
      )}
    </>
  );
}
