import type { Inbox } from "../../../client/rondo";
import { api } from "../../data/api";
import { change } from "../../data/change";
import { agents, nameOf, teamName, teams } from "../../data/directory";
import { type Draft, useDraft } from "../../data/draft";
import { administers } from "../../data/roles";
import { useSchedules } from "../../data/schedules";
import { byName, People, participantName, withPerson } from "../../parts/People";
import { Remove } from "../../parts/Remove";
import { SaveBar } from "../../parts/SaveBar";
import { exactSpan, ServiceLevelFields, targetText } from "../../parts/ServiceLevel";
import { NumberField, Select, Setting, SettingButton, Switch } from "../../parts/settings";
import { Title } from "../../parts/Title";
import { faultIn, WordsField } from "../../parts/WordsField";
import { at } from "../../shell/route";
import { screenAt } from "../../shell/screens";
import { fill, t } from "../../texts";
import { kindName } from "./channelName";
import { formOf, type InboxForm, merges, patchOf } from "./form";
import { IfSomebodyWrote } from "./IfSomebodyWrote";
import { TeamOfInbox } from "./TeamOfInbox";

/** The settings of an inbox. */
export function InboxSettings({ inbox }: { inbox: Inbox }) {
  const path = { id: inbox.id };
  const draft = useDraft({
    subject: `inboxes/${inbox.id}`,
    row: inbox,
    formOf,
    merges,
    read: async () => (await api.call("GET /v1/inboxes/{id}", { path })).data,
    change: (form, changed) => change("PATCH /v1/inboxes/{id}", { path, body: patchOf(form, changed) }),
  });
  const may = administers();
  return (
    <>
      <header class="head">
        <Title up={["inboxes", t.inboxes.title]} name={draft.form.name} set={may ? (name) => draft.set({ name }) : undefined} />
        {!may && <p class="soft">{t.inboxes.readOnly}</p>}
      </header>
      <div class="form">
        <fieldset disabled={!may}>
          <Mode draft={draft} />
          <Rules draft={draft} />
          <ServiceLevelFields
            value={draft.form.service_level}
            set={(service_level) => draft.set({ service_level })}
            faults={draft.faults}
            hint={t.sla.ofInbox}
          />
          <More draft={draft} />
          {may && (
            <p class="part">
              <Remove
                name={t.inboxes.remove}
                question={fill(t.inboxes.removing, { inbox: inbox.name })}
                call="DELETE /v1/inboxes/{id}"
                given={{ path }}
                done={fill(t.setup.removed, { name: inbox.name })}
                subject={`inboxes/${inbox.id}`}
                then={at("inboxes")}
              />
            </p>
          )}
          <SaveBar
            draft={draft}
            names={{ ...t.inboxes.fields, same_company: t.accounts.sameCompany }}
            lacks={lackOf(draft.form)}
            words={wordsOf}
          />
        </fieldset>
        <IfSomebodyWrote inbox={inbox} unsaved={draft.changed.length > 0} />
      </div>
    </>
  );
}

function lackOf({ mode, team, agent }: InboxForm): string {
  if (mode === "rotation" && !team) return t.inboxes.noTeam;
  return mode === "default_assignee" && !agent ? t.inboxes.choose : "";
}

const day = 86_400;
const reopenPeriods = [0, 900, 3600, 4 * 3600, day, 3 * day, 7 * day, 14 * day, 30 * day];

function reopenText(seconds: number): string {
  if (seconds === 0) return t.inboxes.neverReopen;
  return seconds % day === 0 ? t.span.days(seconds / day) : exactSpan(seconds);
}

function wordsOf(field: keyof InboxForm, value: unknown): string {
  if (typeof value === "boolean") return value ? t.setup.on : t.setup.off;
  if (field === "service_level") return targetText(value as InboxForm["service_level"]);
  if (field === "reopen_within_seconds") return reopenText(value as number);
  if (field === "same_company") return t.accounts.by[(value as InboxForm["same_company"])?.by ?? ""];
  if (field === "team") return teamName(value as string);
  if (field === "agent" || field === "bot") return nameOf(value as string) || t.setup.nobody;
  if (field === "mode") return t.inboxes.modes[value as InboxForm["mode"]].name;
  const options = (t.inboxes.options as Record<string, Record<string, string>>)[field];
  return options?.[String(value)] ?? String(value ?? "–");
}

interface Part {
  draft: Draft<InboxForm>;
}

function Mode({ draft }: Part) {
  const { form, set, faults } = draft;
  const choose = (mode: InboxForm["mode"]) => {
    const team = form.team ?? [...teams.value.values()].sort((one, other) => byName(one.name, other.name))[0]?.id ?? null;
    set({ mode, ...(mode === "rotation" && { team }), ...(mode !== "default_assignee" && { agent: null }) });
  };
  return (
    <section>
      <fieldset class="modes">
        <legend>{t.inboxes.assignment}</legend>
        {(["rotation", "default_assignee", "manual"] as const).map((mode) => (
          <label key={mode} class="mode">
            <input type="radio" name="mode" checked={form.mode === mode} onChange={() => choose(mode)} />
            <b>{t.inboxes.modes[mode].name}</b>
            <span class="soft">{t.inboxes.modes[mode].about}</span>
          </label>
        ))}
      </fieldset>
      {form.mode === "rotation" && <TeamOfInbox draft={draft} />}
      {form.mode === "default_assignee" && (
        <SettingButton name={t.inboxes.fields.agent} fault={faults["/assignment/agent"]}>
          <People
            name={t.inboxes.fields.agent}
            chosen={form.agent ? [{ agent: form.agent, group: null }] : []}
            choose={(one, on) => set({ agent: on ? one.agent : null })}
            agentsOnly
            single
            empty={t.inboxes.choose}
          />
        </SettingButton>
      )}
    </section>
  );
}

function Rules({ draft }: Part) {
  const { form, set, faults } = draft;
  const { fields, hints, options } = t.inboxes;
  const schedules = useSchedules() ?? [];
  const hours = { "": t.inboxes.always, ...Object.fromEntries(schedules.map((one) => [one.id, one.name])) };
  if (form.hours) hours[form.hours as ""] ??= form.hours;
  return (
    <section class="part">
      <SettingButton name={fields.access} hint={hints.access} fault={faults["/access"]}>
        <People
          name={fields.access}
          chosen={form.access}
          choose={(one, on) => set({ access: withPerson(form.access, one, on) })}
          empty={t.inboxes.everybody}
        />
      </SettingButton>
      {form.mode === "rotation" && (
        <Setting name={fields.assign_unknown} hint={hints.assign_unknown}>
          <Switch on={form.assign_unknown} turn={(assign_unknown) => set({ assign_unknown })} />
        </Setting>
      )}
      <Setting name={fields.last_assignee}>
        <Switch on={form.last_assignee} turn={(last_assignee) => set({ last_assignee })} />
      </Setting>
      <SameCompany draft={draft} />
      {(schedules.length > 0 || screenAt("schedules")) && (
        <Setting
          name={fields.hours}
          fault={faults["/assignment/hours"]}
          hint={
            screenAt("schedules") && (
              <a class="link" href={form.hours ? at("schedules", form.hours) : at("schedules")}>
                {t.inboxes.toHours}
              </a>
            )
          }
        >
          <Select value={form.hours ?? ""} options={hours} choose={(id) => set({ hours: id || null })} />
        </Setting>
      )}
      {form.hours && (
        <Setting name={fields.outside_hours}>
          <Select value={form.outside_hours} options={options.outside_hours} choose={(outside_hours) => set({ outside_hours })} />
        </Setting>
      )}
    </section>
  );
}

function SameCompany({ draft: { form, set, faults } }: Part) {
  const words = t.accounts;
  const how = form.same_company;
  return (
    <>
      <Setting name={words.sameCompany} hint={how && form.set_owner === "never" && words.sameCompanyHint}>
        <Select
          value={how?.by ?? ""}
          options={words.by}
          choose={(by) => set({ same_company: by ? { by, except: how?.except ?? [] } : null })}
        />
      </Setting>
      {how && how.by !== "field" && (
        <Setting name={words.except} fault={faultIn(faults, "/assignment/same_company")}>
          <WordsField words={how.except} set={(except) => set({ same_company: { ...how, except } })} />
        </Setting>
      )}
    </>
  );
}

function More({ draft }: Part) {
  const { form, set, faults } = draft;
  const { fields, options } = t.inboxes;
  const kinds: Record<string, string> = { "": "–", ...t.inboxes.kinds };
  if (form.kind) kinds[form.kind] = kindName(form.kind);
  const bots = [...agents.value.values()].filter((agent) => agent.kind === "bot");
  return (
    <details class="part">
      <summary>{t.setup.more}</summary>
      <Setting name={fields.kind} fault={faults["/channel/kind"]}>
        <Select value={form.kind ?? ""} options={kinds} choose={(kind) => set({ kind: kind || null })} />
      </Setting>
      <Setting name={fields.address} fault={faults["/channel/address"]}>
        <input type="text" value={form.address ?? ""} onInput={(event) => set({ address: event.currentTarget.value || null })} />
      </Setting>
      <Setting name={fields.known_without_owner}>
        <Select
          value={form.known_without_owner}
          options={options.known_without_owner}
          choose={(known_without_owner) => set({ known_without_owner })}
        />
      </Setting>
      <Setting name={fields.when_owner_absent}>
        <Select
          value={form.when_owner_absent}
          options={options.when_owner_absent}
          choose={(when_owner_absent) => set({ when_owner_absent })}
        />
      </Setting>
      <Setting
        name={fields.reopen_within_seconds}
        hint={t.inboxes.hints.reopen_within_seconds}
        fault={faults["/assignment/reopen_within_seconds"]}
      >
        <Select
          value={String(form.reopen_within_seconds)}
          options={Object.fromEntries([...reopenPeriods, form.reopen_within_seconds].map((seconds) => [seconds, reopenText(seconds)]))}
          choose={(seconds) => set({ reopen_within_seconds: Number(seconds) })}
        />
      </Setting>
      <Setting name={fields.answering_takes}>
        <Switch on={form.answering_takes} turn={(answering_takes) => set({ answering_takes })} />
      </Setting>
      <Setting name={fields.reply_goes_to}>
        <Switch on={form.reply_goes_to === "writer"} turn={(on) => set({ reply_goes_to: on ? "writer" : "inbox" })} />
      </Setting>
      <Setting name={fields.set_owner}>
        <Switch on={form.set_owner === "first_assignee"} turn={(on) => set({ set_owner: on ? "first_assignee" : "never" })} />
      </Setting>
      <Setting name={fields.reassign}>
        <Select value={form.reassign} options={options.reassign} choose={(reassign) => set({ reassign })} />
      </Setting>
      <Setting name={fields.open} fault={faults["/capacity/open"]}>
        <NumberField value={form.open} set={(open) => set({ open })} least={1} empty={t.setup.noLimit} />
      </Setting>
      {(bots.length > 0 || form.bot) && (
        <Setting name={fields.bot} fault={faults["/assignment/bot"]}>
          <Select
            value={form.bot ?? ""}
            options={{ "": t.setup.nobody, ...Object.fromEntries(bots.map((bot) => [bot.id, participantName({ agent: bot.id })])) }}
            choose={(bot) => set({ bot: bot || null })}
          />
        </Setting>
      )}
    </details>
  );
}
