import type { Team } from "../../../client/rondo";
import { api, may as permitted } from "../../data/api";
import { change } from "../../data/change";
import { nameOf, rings } from "../../data/directory";
import { type Draft, useDraft } from "../../data/draft";
import { useOffers } from "../../data/offers";
import { administers, looksAfter } from "../../data/roles";
import { Fallback, fallbackText } from "../../parts/Fallback";
import { OwnRing } from "../../parts/OwnRing";
import { People, withPerson } from "../../parts/People";
import { Remove } from "../../parts/Remove";
import { Ring } from "../../parts/Ring";
import { SaveBar } from "../../parts/SaveBar";
import { ServiceLevelFields, targetText } from "../../parts/ServiceLevel";
import { NumberField, Select, Setting, SettingButton, Switch } from "../../parts/settings";
import { Title } from "../../parts/Title";
import { changesOf, TryButton } from "../../parts/whatif/TryButton";
import { at } from "../../shell/route";
import { fill, t } from "../../texts";
import { Adjust } from "./Adjust";
import { formOf, merges, patchOf, type TeamForm } from "./form";
import { Members } from "./Members";
import { QuotaFields, rateText, TotalsFields } from "./Quota";
import { SetUpLike } from "./SetUpLike";
import { Staffing } from "./Staffing";

/** The settings of a team: members and assignment. */
export function TeamSettings({ team }: { team: Team }) {
  const path = { id: team.id };
  const draft = useDraft({
    subject: `teams/${team.id}`,
    row: team,
    formOf,
    merges,
    read: async () => (await api.call("GET /v1/teams/{id}", { path })).data,
    change: (form, changed) => change("PATCH /v1/teams/{id}", { path, body: patchOf(form, changed, team) }),
  });
  const may = looksAfter(team);
  return (
    <>
      <header class="head">
        <Title up={["teams", t.teams.title]} name={draft.form.name} set={may ? (name) => draft.set({ name }) : undefined} />
        {!may && <p class="soft">{t.teams.readOnly}</p>}
      </header>
      <div class="form">
        <fieldset disabled={!may}>
          <Members team={team} draft={draft} />
          <Turns draft={draft} team={team} />
          <QuotaFields draft={draft} team={team} />
          <ServiceLevelFields
            value={draft.form.service_level}
            set={(service_level) => draft.set({ service_level })}
            faults={draft.faults}
            hint={t.sla.ofTeam}
          />
          {permitted("reports.read") && <Staffing key={team.id} team={team.id} />}
          <More draft={draft} />
          <Adjust team={team} />
          {administers() && <SetUpLike team={team} />}
          {administers() && (
            <p class="part">
              <Remove
                name={t.teams.remove}
                question={fill(t.teams.removing, { team: team.name })}
                call="DELETE /v1/teams/{id}"
                given={{ path }}
                done={fill(t.setup.removed, { name: team.name })}
                subject={`teams/${team.id}`}
                then={at("teams")}
              />
            </p>
          )}
          <SaveBar
            draft={draft}
            names={{ ...t.teams.fields, ...t.quotas.fields }}
            words={wordsOf}
            trial={<TryButton changes={() => changesOf(draft.change())} team={team.id} />}
          />
        </fieldset>
        <TheRing team={team} unsaved={draft.changed.length > 0} />
      </div>
    </>
  );
}

function wordsOf(field: keyof TeamForm, value: unknown): string {
  const options = (t.teams.options as Record<string, Record<string, string>>)[field];
  if (field === "service_level") return targetText(value as TeamForm["service_level"]);
  if (field === "rate") return rateText(value as TeamForm["rate"]);
  if (field === "period") return t.quotas.periods[value as TeamForm["period"]];
  if (field === "time_zone") return String(value ?? "UTC");
  if (field === "fallback") return fallbackText(value as TeamForm["fallback"]);
  if (typeof value === "boolean") return value ? t.setup.on : t.setup.off;
  return options?.[String(value)] ?? String(value ?? t.setup.noLimit);
}

function TheRing({ team, unsaved }: { team: Team; unsaved: boolean }) {
  const ring = rings.value.get(team.id);
  const offers = useOffers().filter((offer) => offer.team === team.id);
  return (
    <aside class="side">
      <h2>{t.teams.ring}</h2>
      {ring?.members.length ? (
        <OwnRing ring={ring}>
          {(own) => (
            <>
              <Ring ring={own} offers={offers} />
              <p class="unseen">{own.next[0] && fill(t.now.nextIs, { agent: nameOf(own.next[0]) })}</p>
            </>
          )}
        </OwnRing>
      ) : (
        <p class="soft">{t.teams.empty}</p>
      )}
      <p class="soft">{unsaved ? t.teams.notYet : t.teams.joining}</p>
    </aside>
  );
}

function Turns({ draft, team }: { draft: Draft<TeamForm>; team: Team }) {
  const { form, set, faults } = draft;
  const { fields, hints, options } = t.teams;
  return (
    <section class="part">
      <h2>{t.teams.turns}</h2>
      <Setting name={fields.strategy}>
        <Select value={form.strategy} options={options.strategy} choose={(strategy) => set({ strategy })} />
      </Setting>
      {form.strategy === "least_open" && (
        <Setting name={fields.least_open_by}>
          <Select value={form.least_open_by} options={options.least_open_by} choose={(least_open_by) => set({ least_open_by })} />
        </Setting>
      )}
      {form.strategy === "fewest_given" && <TotalsFields draft={draft} />}
      <Setting name={fields.assign_to}>
        <Select value={form.assign_to} options={options.assign_to} choose={(assign_to) => set({ assign_to })} />
      </Setting>
      <Setting name={fields.offer_seconds} hint={hints.offer_seconds} fault={faults["/rotation/offer_seconds"]}>
        <NumberField
          value={form.offer_seconds}
          set={(seconds) => set({ offer_seconds: seconds ?? 0 })}
          most={3600}
          unit={t.setup.seconds}
        />
      </Setting>
      {form.offer_seconds > 0 && (
        <Setting name={fields.pause_after_missed} hint={hints.pause_after_missed} fault={faults["/rotation/pause_after_missed"]}>
          <NumberField value={form.pause_after_missed} set={(n) => set({ pause_after_missed: n ?? 0 })} most={100} />
        </Setting>
      )}
      <Setting name={fields.fallback} fault={faults["/rotation/fallback"]}>
        <Fallback team={team.id} value={form.fallback} choose={(fallback) => set({ fallback })} />
      </Setting>
      <Setting name={fields.when_away}>
        <Select value={form.when_away} options={options.when_away} choose={(when_away) => set({ when_away })} />
      </Setting>
      <Setting name={fields.open} fault={faults["/capacity/open"]}>
        <NumberField value={form.open} set={(open) => set({ open })} least={1} empty={t.setup.noLimit} />
      </Setting>
    </section>
  );
}

function More({ draft }: { draft: Draft<TeamForm> }) {
  const { form, set, faults } = draft;
  const { fields, hints, options } = t.teams;
  return (
    <details class="part">
      <summary>{t.setup.more}</summary>
      <SettingButton name={fields.supervisors} hint={hints.supervisors} fault={faults["/supervisors"]}>
        <People
          name={fields.supervisors}
          chosen={form.supervisors.map(({ agent }) => ({ agent, group: null }))}
          choose={(one, on) =>
            set({
              supervisors: withPerson(
                form.supervisors.map(({ agent }) => ({ agent, group: null })),
                one,
                on,
              ).map(({ agent }) => ({ agent: agent ?? "" })),
            })
          }
          agentsOnly
          empty={t.setup.nobody}
        />
      </SettingButton>
      <Setting name={fields.auto_assign} hint={hints.auto_assign}>
        <Switch on={form.auto_assign} turn={(auto_assign) => set({ auto_assign })} />
      </Setting>
      <Setting name={fields.self_join}>
        <Switch on={form.self_join} turn={(self_join) => set({ self_join })} />
      </Setting>
      <Setting name={fields.on_return}>
        <Select value={form.on_return} options={options.on_return} choose={(on_return) => set({ on_return })} />
      </Setting>
      <Setting name={fields.per}>
        <Select value={form.per} options={options.per} choose={(per) => set({ per })} />
      </Setting>
      <Setting name={t.quotas.fields.wrap_up_seconds} hint={t.quotas.hints.wrap_up_seconds} fault={faults["/wrap_up_seconds"]}>
        <NumberField
          value={form.wrap_up_seconds}
          set={(seconds) => set({ wrap_up_seconds: seconds ?? 0 })}
          most={3600}
          unit={t.setup.seconds}
        />
      </Setting>
      <Setting name={fields.unassign_on_close}>
        <Switch on={form.unassign_on_close} turn={(unassign_on_close) => set({ unassign_on_close })} />
      </Setting>
      <Setting name={fields.alert_after_seconds} hint={hints.alert_after_seconds} fault={faults["/rotation/alert_after_seconds"]}>
        <NumberField
          value={form.alert_after_seconds}
          set={(seconds) => set({ alert_after_seconds: seconds ?? 0 })}
          unit={t.setup.seconds}
        />
      </Setting>
      <Setting name={fields.assignment_message} hint={hints.assignment_message} fault={faults["/assignment_message"]}>
        <textarea
          value={form.assignment_message ?? ""}
          maxLength={1000}
          placeholder={t.teams.noMessage}
          onInput={(event) => set({ assignment_message: event.currentTarget.value || null })}
        />
      </Setting>
    </details>
  );
}
