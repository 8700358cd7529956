import { CommaListField, findListError } from "../../components/CommaListField";
import { NumberField, Select, SettingButtonRow, SettingRow, Switch } from "../../components/formControls";
import { compareNames, ParticipantPicker, participantName, toggleParticipant } from "../../components/ParticipantPicker";
import { formatExactDuration } from "../../components/ServiceLevel";
import { isUpgradedTo } from "../../data/api";
import { selectableAgents, teams } from "../../data/directory";
import type { Draft } from "../../data/draft";
import { useSchedules } from "../../data/schedules";
import { routeUrl } from "../../shell/route";
import { findScreen } from "../../shell/screens";
import { t } from "../../texts";
import { channelName } from "./channelName";
import { canAssignForms, canFormsIgnoreOwners } from "./FormRoutingNotice";
import type { InboxForm } from "./form";
import { InboxTeamFields, SharedTeamFields } from "./InboxTeamFields";
import { PhoneCountryField } from "./PhoneCountryField";
import type { InboxAndTeamForm } from "./useInboxDraft";
import { WorkedElsewhereField } from "./WorkedElsewhereField";

// The fields of the inbox form, by tab.

const day = 86_400;
const reopenPeriods = [0, 900, 3600, 4 * 3600, day, 3 * day, 7 * day, 14 * day, 30 * day];

export function formatReopenPeriod(seconds: number): string {
  if (seconds === 0) return t.inboxes.neverReopen;
  return seconds % day === 0 ? t.span.days(seconds / day) : formatExactDuration(seconds);
}

interface SectionProps {
  draft: Draft<InboxAndTeamForm>;
}

export function ChannelFields({ draft: { form, set, fieldErrors } }: SectionProps) {
  const { fields } = t.inboxes;
  const kinds: Record<string, string> = { "": "–", ...t.inboxes.kinds };
  if (form.kind) kinds[form.kind] = channelName(form.kind);
  return (
    <section>
      <SettingRow name={fields.kind} error={fieldErrors["/channel/kind"]}>
        <Select value={form.kind ?? ""} options={kinds} onSelect={(kind) => set({ kind: kind || null })} />
      </SettingRow>
      <SettingRow name={fields.address} error={fieldErrors["/channel/address"]}>
        <input type="text" value={form.address ?? ""} onInput={(event) => set({ address: event.currentTarget.value || null })} />
      </SettingRow>
    </section>
  );
}

export function ReplyFields({ draft: { form, set, fieldErrors } }: SectionProps) {
  const texts = t.requests;
  return (
    <section class="part">
      <h2>{texts.settings}</h2>
      <SettingRow name={texts.fields.previews} hint={texts.previewsHint} error={fieldErrors["/previews"]}>
        <Switch checked={form.previews} onChange={(previews) => set({ previews })} />
      </SettingRow>
      <SettingRow name={texts.fields.reply_url} hint={`${texts.replyUrlHint} ${texts.placeholders}`} error={fieldErrors["/reply_url"]}>
        <input
          type="text"
          inputMode="url"
          placeholder="https://crm.example.com/chat/{phone}"
          value={form.reply_url ?? ""}
          onInput={(event) => set({ reply_url: event.currentTarget.value.trim() || null })}
        />
      </SettingRow>
    </section>
  );
}

export function AssignmentModeFields({ draft }: SectionProps) {
  const { form, set, fieldErrors } = draft;
  const select = (mode: InboxForm["mode"]) => {
    const team = form.team ?? [...teams.value.values()].sort((a, b) => compareNames(a.name, b.name))[0]?.id ?? null;
    set({ mode, ...(mode === "rotation" && { team }), ...(mode !== "default_assignee" && { agent: null }) });
  };
  return (
    <section class="part">
      <fieldset class="modes">
        <legend>{t.inboxes.assignment}</legend>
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
    </section>
  );
}

export function AssignmentOptions({ draft }: SectionProps) {
  const { form, set, fieldErrors } = draft;
  const { fields, hints, options } = t.inboxes;
  const schedules = useSchedules() ?? [];
  const hours = { "": t.inboxes.always, ...Object.fromEntries(schedules.map((schedule) => [schedule.id, schedule.name])) };
  if (form.hours) hours[form.hours as ""] ??= form.hours;
  return (
    <section>
      <SharedTeamFields draft={draft} />
      <SettingButtonRow name={fields.access} hint={hints.access} error={fieldErrors["/access"]}>
        <ParticipantPicker
          name={fields.access}
          selected={form.access}
          onSelect={(participant, on) => set({ access: toggleParticipant(form.access, participant, on) })}
          empty={t.inboxes.everybody}
        />
      </SettingButtonRow>
      {form.mode === "rotation" && (
        <SettingRow name={fields.assign_unknown} hint={hints.assign_unknown}>
          <Switch checked={form.assign_unknown} onChange={(assign_unknown) => set({ assign_unknown })} />
        </SettingRow>
      )}
      <SettingRow name={fields.last_assignee}>
        <Switch checked={form.last_assignee} onChange={(last_assignee) => set({ last_assignee })} />
      </SettingRow>
      <SameCompanyFields draft={draft} />
      {(schedules.length > 0 || findScreen("schedules")) && (
        <SettingRow
          name={fields.hours}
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
      )}
      {form.hours && (
        <SettingRow name={fields.outside_hours}>
          <Select value={form.outside_hours} options={options.outside_hours} onSelect={(outside_hours) => set({ outside_hours })} />
        </SettingRow>
      )}
    </section>
  );
}

function SameCompanyFields({ draft: { form, set, fieldErrors } }: SectionProps) {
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
          <CommaListField values={how.except} onChange={(except) => set({ same_company: { ...how, except } })} />
        </SettingRow>
      )}
    </>
  );
}

export function AdvancedSettings({ draft }: SectionProps) {
  const { form, set, fieldErrors } = draft;
  const { fields, options } = t.inboxes;
  const bots = selectableAgents(form.bot).filter((agent) => agent.kind === "bot");
  return (
    <section>
      {canAssignForms() && (
        <SettingRow name={fields.forms} hint={t.inboxes.hints.forms} error={fieldErrors["/assignment/forms"]}>
          <Select value={form.forms} options={options.forms} onSelect={(forms) => set({ forms })} />
        </SettingRow>
      )}
      {canFormsIgnoreOwners() && (
        <SettingRow name={fields.form_owners} hint={t.inboxes.hints.form_owners}>
          <Select value={form.form_owners} options={options.form_owners} onSelect={(form_owners) => set({ form_owners })} />
        </SettingRow>
      )}
      <SettingRow name={fields.known_without_owner}>
        <Select
          value={form.known_without_owner}
          options={options.known_without_owner}
          onSelect={(known_without_owner) => set({ known_without_owner })}
        />
      </SettingRow>
      <SettingRow name={fields.when_owner_absent}>
        <Select
          value={form.when_owner_absent}
          options={options.when_owner_absent}
          onSelect={(when_owner_absent) => set({ when_owner_absent })}
        />
      </SettingRow>
      <SettingRow
        name={fields.reopen_within_seconds}
        hint={t.inboxes.hints.reopen_within_seconds}
        error={fieldErrors["/assignment/reopen_within_seconds"]}
      >
        <Select
          value={String(form.reopen_within_seconds)}
          options={Object.fromEntries(
            [...reopenPeriods, form.reopen_within_seconds].map((seconds) => [seconds, formatReopenPeriod(seconds)]),
          )}
          onSelect={(seconds) => set({ reopen_within_seconds: Number(seconds) })}
        />
      </SettingRow>
      <SettingRow name={fields.answering_takes}>
        <Switch checked={form.answering_takes} onChange={(answering_takes) => set({ answering_takes })} />
      </SettingRow>
      <SettingRow name={fields.reply_goes_to}>
        <Switch checked={form.reply_goes_to === "writer"} onChange={(on) => set({ reply_goes_to: on ? "writer" : "inbox" })} />
      </SettingRow>
      <SettingRow name={fields.set_owner} hint={form.forms === "assign" && form.form_owners === "use" && t.leads.routing.alwaysOwner}>
        <Switch checked={form.set_owner === "first_assignee"} onChange={(on) => set({ set_owner: on ? "first_assignee" : "never" })} />
      </SettingRow>
      <PhoneCountryField
        value={form.phone_region}
        onSelect={(phone_region) => set({ phone_region })}
        error={fieldErrors["/phone_region"]}
      />
      <SettingRow name={fields.reassign}>
        <Select value={form.reassign} options={options.reassign} onSelect={(reassign) => set({ reassign })} />
      </SettingRow>
      <SettingRow name={fields.open} error={fieldErrors["/capacity/open"]}>
        <NumberField value={form.open} onChange={(open) => set({ open })} min={1} placeholder={t.setup.noLimit} />
      </SettingRow>
      {isUpgradedTo(13) &&
        (["unclaimed_waits", "excluded_waits", "unanswered_waits"] as const).map((field) => (
          <SettingRow key={field} name={fields[field]} hint={field === "unanswered_waits" && t.inboxes.hints.unanswered_waits}>
            <Select value={form[field]} options={options.waits} onSelect={(policy) => set({ [field]: policy })} />
          </SettingRow>
        ))}
      {(bots.length > 0 || form.bot) && (
        <SettingRow name={fields.bot} error={fieldErrors["/assignment/bot"]}>
          <Select
            value={form.bot ?? ""}
            options={{ "": t.setup.nobody, ...Object.fromEntries(bots.map((bot) => [bot.id, participantName({ agent: bot.id })])) }}
            onSelect={(bot) => set({ bot: bot || null })}
          />
        </SettingRow>
      )}
    </section>
  );
}

/** Where agents work on the inbox's conversations, and when quiet ones close. */
export function WorkFields({ draft: { form, set, fieldErrors } }: { draft: Draft<InboxAndTeamForm> }) {
  if (!isUpgradedTo(14)) return null;
  return (
    <section class="part">
      <WorkedElsewhereField value={form} onSelect={set} />
      <SettingRow
        name={t.inboxes.fields.close_inactive_days}
        hint={t.elsewhere.closingHint}
        error={fieldErrors["/assignment/close_inactive_days"]}
      >
        <NumberField
          value={form.close_inactive_days || null}
          onChange={(days) => set({ close_inactive_days: days ?? 0 })}
          min={1}
          max={365}
          placeholder={t.elsewhere.never}
          unit={t.elsewhere.days}
        />
      </SettingRow>
    </section>
  );
}
