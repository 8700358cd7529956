import { findListError } from "../../components/CommaListField";
import { DurationField } from "../../components/DurationField";
import { NumberField, Select, SettingButtonRow, SettingRow, Switch } from "../../components/formControls";
import { ParticipantPicker, participantName, toggleParticipant } from "../../components/ParticipantPicker";
import { ServiceLevelFields } from "../../components/ServiceLevel";
import { isUpgradedTo } from "../../data/api";
import { selectableAgents } from "../../data/directory";
import type { Draft } from "../../data/draft";
import { inboxLabels } from "../../data/settingsLayout";
import { t } from "../../texts";
import { channelName } from "./channelName";
import { canAssignForms, canFormsIgnoreOwners } from "./FormRoutingNotice";
import type { InboxForm } from "./form";
import { AssignmentModeFields, OfficeHoursField, SameCompanyFields } from "./InboxFields";
import { PhoneCountryField } from "./PhoneCountryField";
import { WorkedElsewhereField } from "./WorkedElsewhereField";

type FieldOf<V> = { [K in keyof InboxForm]: InboxForm[K] extends V ? K : never }[keyof InboxForm];

/** Returns the control of each setting of an inbox, or false for one that has no effect. */
export function inboxControls(draft: Draft<InboxForm>) {
  const { form, set, fieldErrors } = draft;
  const labels = inboxLabels();
  const { options } = t.inboxes;
  const hints: Record<string, string | false> = {
    ...t.inboxes.hints,
    previews: t.requests.previewsHint,
    reply_url: `${t.requests.replyUrlHint} ${t.requests.placeholders}`,
    close_inactive_days: t.elsewhere.closingHint,
    set_owner: form.forms === "assign" && form.form_owners === "use" && t.leads.routing.alwaysOwner,
  };
  const row = (field: keyof InboxForm) => ({
    name: labels[field],
    hint: hints[field],
    error: ["", "/assignment", "/channel", "/capacity"].map((parent) => findListError(fieldErrors, `${parent}/${field}`)).find(Boolean),
  });
  const toggle = <K extends FieldOf<boolean | string>>(field: K, on: InboxForm[K], off: InboxForm[K]) => (
    <SettingRow {...row(field)}>
      <Switch checked={form[field] === on} onChange={(checked) => set({ [field]: checked ? on : off })} />
    </SettingRow>
  );
  const choice = <K extends FieldOf<string>>(field: K, choices: Record<InboxForm[K], string>) => (
    <SettingRow {...row(field)}>
      <Select value={form[field]} options={choices} onSelect={(value) => set({ [field]: value })} />
    </SettingRow>
  );
  const kinds: Record<string, string> = { "": "–", ...t.inboxes.kinds, ...(form.kind && { [form.kind]: channelName(form.kind) }) };
  const bots = selectableAgents(form.bot).filter((agent) => agent.kind === "bot");
  const rotates = form.mode === "rotation";
  const hasWaitPolicies = isUpgradedTo(13);
  return {
    kind: (
      <SettingRow {...row("kind")}>
        <Select value={form.kind ?? ""} options={kinds} onSelect={(kind) => set({ kind: kind || null })} />
      </SettingRow>
    ),
    address: (
      <SettingRow {...row("address")}>
        <input type="text" value={form.address ?? ""} onInput={(event) => set({ address: event.currentTarget.value || null })} />
      </SettingRow>
    ),
    previews: toggle("previews", true, false),
    reply_url: (
      <SettingRow {...row("reply_url")}>
        <input
          type="text"
          inputMode="url"
          placeholder="https://crm.example.com/chat/{phone}"
          value={form.reply_url ?? ""}
          onInput={(event) => set({ reply_url: event.currentTarget.value.trim() || null })}
        />
      </SettingRow>
    ),
    phone_region: (
      <PhoneCountryField
        value={form.phone_region}
        onSelect={(phone_region) => set({ phone_region })}
        error={fieldErrors["/phone_region"]}
      />
    ),

    mode: <AssignmentModeFields draft={draft} />,
    hours: <OfficeHoursField draft={draft} />,
    outside_hours: form.hours !== null && choice("outside_hours", options.outside_hours),
    assign_unknown: rotates && toggle("assign_unknown", true, false),
    forms: canAssignForms() && choice("forms", options.forms),
    allow_unassigned_forms: form.forms === "rules" && isUpgradedTo(17) && toggle("allow_unassigned_forms", true, false),
    form_owners: canFormsIgnoreOwners() && choice("form_owners", options.form_owners),
    bot: (bots.length > 0 || form.bot !== null) && (
      <SettingRow {...row("bot")}>
        <Select
          value={form.bot ?? ""}
          options={{ "": t.setup.nobody, ...Object.fromEntries(bots.map((bot) => [bot.id, participantName({ agent: bot.id })])) }}
          onSelect={(bot) => set({ bot: bot || null })}
        />
      </SettingRow>
    ),
    hand_off_unanswered: form.bot !== null && isUpgradedTo(17) && toggle("hand_off_unanswered", true, false),
    open: (
      <SettingRow {...row("open")}>
        <NumberField value={form.open} onChange={(open) => set({ open })} min={1} placeholder={t.setup.noLimit} />
      </SettingRow>
    ),
    unclaimed_waits: hasWaitPolicies && choice("unclaimed_waits", options.waits),
    excluded_waits: hasWaitPolicies && choice("excluded_waits", options.waits),

    when_owner_absent: choice("when_owner_absent", options.when_owner_absent),
    last_assignee: toggle("last_assignee", true, false),
    set_owner: toggle("set_owner", "first_assignee", "never"),
    same_company: <SameCompanyFields draft={draft} />,
    known_without_owner: rotates && choice("known_without_owner", options.known_without_owner),
    reply_goes_to: toggle("reply_goes_to", "writer", "inbox"),

    worked_elsewhere: isUpgradedTo(14) && <WorkedElsewhereField value={form} onSelect={set} />,
    service_level: (
      <ServiceLevelFields
        value={form.service_level}
        onChange={(service_level) => set({ service_level })}
        fieldErrors={fieldErrors}
        hint={t.sla.ofInbox}
      />
    ),
    reopen_within_seconds: (
      <SettingRow {...row("reopen_within_seconds")}>
        <DurationField
          name={labels.reopen_within_seconds}
          seconds={form.reopen_within_seconds}
          onChange={(reopen_within_seconds) => set({ reopen_within_seconds })}
          placeholder={t.elsewhere.never}
        />
      </SettingRow>
    ),
    close_inactive_days: isUpgradedTo(14) && (
      <SettingRow {...row("close_inactive_days")}>
        <NumberField
          value={form.close_inactive_days || null}
          onChange={(days) => set({ close_inactive_days: days ?? 0 })}
          min={1}
          max={365}
          placeholder={t.elsewhere.never}
          unit={t.elsewhere.days}
        />
      </SettingRow>
    ),
    unanswered_waits: hasWaitPolicies && choice("unanswered_waits", options.waits),
    answering_takes: toggle("answering_takes", true, false),

    access: (
      <SettingButtonRow {...row("access")}>
        <ParticipantPicker
          name={labels.access}
          selected={form.access}
          onSelect={(participant, on) => set({ access: toggleParticipant(form.access, participant, on) })}
          empty={t.inboxes.everybody}
        />
      </SettingButtonRow>
    ),
    reassign: choice("reassign", options.reassign),
  };
}
