import { useState } from "preact/hooks";
import type { Agent, PresencePlan } from "../../../client/rondo";
import { setPresence } from "../../components/AwaySetting";
import { DateField } from "../../components/entry/DateField";
import { FormDialog } from "../../components/FormDialog";
import { InlineLabel } from "../../components/formControls";
import { compareNames } from "../../components/ParticipantPicker";
import { indefiniteField, replacingField, statusReason } from "../../components/presence";
import { listTimeZones } from "../../components/timeZones";
import { useRouteParam } from "../../components/useRouteParam";
import { runAction } from "../../data/actions";
import { api, isUpgradedTo } from "../../data/api";
import { clusterNow } from "../../data/clock";
import { agentName, agents } from "../../data/directory";
import { userTimeZone } from "../../data/overview";
import { usePolled } from "../../data/poll";
import { storedDraft } from "../../data/textDraft";
import { writeRequest } from "../../data/writeRequest";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import { addDays, formatClockTime, formatShortDate } from "../../texts/times";
import { toInstant } from "../schedules/duties";

type Absence = Pick<PresencePlan, "status" | "from" | "until" | "deputy" | "reason">;

const pollIntervalMs = 10_000;

/** Days off are days in the agent's time zone, if Rondo knows it. */
const zoneOf = ({ presence }: Agent) => presence.zone ?? userTimeZone;

const dayOf = (time: string | number, timeZone: string) => new Date(time).toLocaleDateString("sv-SE", { timeZone });

function startOfDay(day: string, zone: string): string {
  const midnight = toInstant(day, "00:00", zone);
  return dayOf(midnight, zone) === day ? midnight : toInstant(day, "01:00", zone); // some zones skip midnight in spring
}

/** The last day of an absence that ends at `until`. */
const lastDayOf = (until: string, zone: string) => dayOf(Date.parse(until) - 1, zone);

const overlaps = ({ status, from, until }: Absence, days: { first: string; last: string }, zone: string) =>
  status !== "available" && (!days.last || dayOf(from, zone) <= days.last) && (!until || lastDayOf(until, zone) >= days.first);

const planArgs = ({ id }: Agent, from: string) => ({ path: { id }, ...(isUpgradedTo(11) && { query: { from } }) });

function describeAbsence({ status, from, until, deputy, reason }: Absence, zone: string): string {
  const texts = t.timeOff;
  const isMidnight = (time: string) => lastDayOf(time, zone) !== dayOf(time, zone);
  const isOneDay = until && isMidnight(from) && isMidnight(until) && dayOf(from, zone) === lastDayOf(until, zone);
  const period = interpolate(isOneDay ? texts.oneDay : until ? texts.period : texts.openPeriod, {
    status: t.status[status] ?? status,
    from: isMidnight(from) ? formatShortDate(dayOf(from, zone)) : formatClockTime(from),
    until: !until ? "" : isMidnight(until) ? formatShortDate(lastDayOf(until, zone)) : formatClockTime(until),
  });
  return [period, statusReason(reason), deputy && interpolate(texts.coveredBy, { agent: agentName(deputy) })].filter(Boolean).join(" · ");
}

/** The colleagues who can be an agent's deputy, and the one who is. */
export const listDeputies = (agent: string, chosen: string | null) =>
  [...agents.value.values()]
    .filter((other) => other.id === chosen || (other.id !== agent && other.kind !== "bot" && !other.suspended))
    .sort((a, b) => compareNames(a.name, b.name));

const isFromCalendar = ({ by }: Agent["presence"]) => by === "system:calendar";

/** Describes the absences from calendars, apart from one that is the agent's status. They are changed in their calendar. */
function describeCalendarAbsences(agent: Agent, absences: Array<{ from: string; until: string }>): string[] {
  const { presence, standing_deputy = null } = agent;
  return absences.flatMap(({ from, until }) => {
    const hasBegun = Date.parse(from) <= clusterNow();
    if (hasBegun && isFromCalendar(presence)) return [];
    const hasReturned = hasBegun && presence.status === "available";
    const isPlannedToo = presence.plans.some((plan) => plan.deputy && plan.from < until && (!plan.until || plan.until > from));
    const deputy = hasBegun || isPlannedToo ? null : standing_deputy;
    const period = describeAbsence({ status: "away", from, until, deputy, reason: null }, zoneOf(agent));
    return [hasReturned ? `${period} · ${t.leave.endedEarly}` : period];
  });
}

/** An agent's current and planned absences. `?timeOff=new` opens the form, so that other screens can link to it. */
export function TimeOff({ agent }: { agent: Agent }) {
  const texts = t.timeOff;
  const [editing, setEditing] = useRouteParam("timeOff");
  const { presence } = agent;
  const plans = presence.plans;
  const current = presence.status === "away" || presence.indefinite ? { ...presence, from: presence.since } : undefined;
  // No event says that a calendar has a new absence.
  const { value: polled } = usePolled(async () => (await api.call("GET /v1/agents/{id}", { path: { id: agent.id } })).data, pollIntervalMs);
  const { calendar_absences = [] } = (polled?.id === agent.id ? polled : agent).presence;
  const fromCalendars = describeCalendarAbsences(agent, calendar_absences);
  const cancel = ({ from }: Absence) =>
    runAction("DELETE /v1/agents/{id}/presence/plan", planArgs(agent, from), { successMessage: texts.canceled });
  const row = (absence: Absence, key: string, endLabel: string, end: () => unknown) => (
    <li key={key} class="wrap">
      <span class="grow">{describeAbsence(absence, zoneOf(agent))}</span>
      {key === "current" && isFromCalendar(presence) && <span class="tag">{t.leave.fromCalendar}</span>}
      <button type="button" class="button plain" onClick={() => setEditing(key)}>
        {texts.edit}
      </button>
      <button type="button" class="button" onClick={end}>
        {endLabel}
      </button>
    </li>
  );
  const asTyped = current && presence.deputy_is_standing ? { ...current, deputy: null } : current;
  const edited = editing === "current" ? asTyped : plans.find((plan) => plan.from === editing);
  return (
    <section class="time-off" aria-label={texts.title}>
      <div class="row wrap">
        <h2>{texts.title}</h2>
        <span class="soft grow">{!current && !plans.length && !fromCalendars.length && texts.none}</span>
        <button type="button" class="button" onClick={() => setEditing("new")}>
          {texts.add}
        </button>
      </div>
      <ul class="rows">
        {current && row(current, "current", texts.end, () => setPresence(agent, "available"))}
        {plans.map((plan) => row(plan, plan.from, texts.cancel, () => cancel(plan)))}
        {fromCalendars.map((text) => (
          <li key={text} class="wrap">
            <span class="grow">{text}</span>
            <span class="tag">{t.leave.fromCalendar}</span>
          </li>
        ))}
      </ul>
      {editing && <TimeOffDialog agent={agent} absence={edited} onClose={() => setEditing(undefined)} />}
    </section>
  );
}

/** Whether one of an agent's absences covers all days of a period. */
function isAwayThroughout(agent: Agent | undefined, { first, last, zone }: { first: string; last: string; zone: string }): boolean {
  if (!agent) return false;
  const { presence } = agent;
  const current = presence.status === "away" || presence.indefinite ? [{ from: presence.since, until: presence.until }] : [];
  const planned = presence.plans.filter(({ status }) => status !== "available");
  return [...current, ...planned, ...(presence.calendar_absences ?? [])].some(
    ({ from, until }) => dayOf(Date.parse(from), zone) <= first && (!until || (last !== "" && lastDayOf(until, zone) >= last)),
  );
}

function TimeOffDialog({ agent, absence, onClose }: { agent: Agent; absence: Absence | undefined; onClose: () => void }) {
  const texts = t.timeOff;
  const [initial] = useState({
    first: dayOf(Math.max(absence ? Date.parse(absence.from) : 0, clusterNow()), zoneOf(agent)),
    last: absence?.until ? lastDayOf(absence.until, zoneOf(agent)) : "",
    zone: zoneOf(agent),
    deputy: absence?.deputy ?? "",
    reason: absence?.reason ?? "",
  });
  const [draft, setForm] = storedDraft<typeof initial>(`time off ${agent.id} ${absence?.from ?? "new"}`);
  const form = { ...initial, ...draft.value };
  const { zone } = form;
  const today = dayOf(clusterNow(), zone);
  const isUnchanged = (day: "first" | "last") => form[day] === initial[day] && zone === initial.zone;
  const close = () => {
    setForm(undefined);
    onClose();
  };
  const update = (field: keyof typeof form) => (event: { currentTarget: { value: string } }) =>
    setForm({ ...form, [field]: event.currentTarget.value });
  const { lease_seconds } = agent.presence;
  const editsPlan = absence !== undefined && Date.parse(absence.from) > clusterNow();
  // A day that was not edited keeps its time of day, which the API or a calendar may have set.
  const from = editsPlan && isUnchanged("first") ? absence.from : form.first > today ? startOfDay(form.first, zone) : null;
  const replaced = from && agent.presence.plans.find((plan) => plan.from !== absence?.from && (plan.from === from || !isUpgradedTo(11)));
  const running = from && agent.presence.status === "away" ? [{ ...agent.presence, from: agent.presence.since }] : [];
  const overlapped = [...running, ...agent.presence.plans].find((other) => other.from !== absence?.from && overlaps(other, form, zone));
  const submit = async () => {
    const path = { id: agent.id };
    const until = isUnchanged("last") ? (absence?.until ?? null) : form.last ? startOfDay(addDays(form.last, 1), zone) : null;
    const body = { status: "away" as const, from, until, deputy: form.deputy || null, reason: form.reason.trim() || null, lease_seconds };
    const editsCurrent = absence !== undefined && !editsPlan;
    const otherTimeOff = from && isUpgradedTo(11) ? { keep_plans: true } : replacingField(editsCurrent);
    await writeRequest("PUT /v1/agents/{id}/presence", {
      path,
      body: { ...body, ...indefiniteField(!until), ...otherTimeOff },
    }).send();
    const leavesOldPlan = editsPlan && from !== absence.from && (!from || isUpgradedTo(11));
    if (leavesOldPlan) await writeRequest("DELETE /v1/agents/{id}/presence/plan", planArgs(agent, absence.from)).send();
    showToast(interpolate(texts.saved, { agent: agent.name }));
    close();
  };
  const latest = addDays(today, 363); // the API plans at most a year ahead
  return (
    <FormDialog title={interpolate(texts.titleFor, { agent: agent.name })} submitLabel={t.setup.save} onSubmit={submit} onClose={close}>
      <div class="field-pair">
        <InlineLabel class="stacked" name={texts.first}>
          <DateField required min={today} max={latest} value={form.first} onChange={(first) => setForm({ ...form, first })} />
        </InlineLabel>
        <InlineLabel class="stacked" name={texts.last}>
          <DateField min={form.first} max={latest} value={form.last} onChange={(last) => setForm({ ...form, last })} />
        </InlineLabel>
      </div>
      <label>
        {texts.zone}
        <select value={zone} onChange={update("zone")}>
          {Object.entries(listTimeZones(zone)).map(([id, name]) => (
            <option key={id} value={id}>
              {name}
            </option>
          ))}
        </select>
      </label>
      <label>
        {texts.deputy}
        <select value={form.deputy} onChange={update("deputy")}>
          <option value="">
            {agent.standing_deputy && form.last
              ? interpolate(t.leave.standingDeputy, { agent: agentName(agent.standing_deputy) })
              : texts.noDeputy}
          </option>
          {listDeputies(agent.id, form.deputy).map((other) => (
            <option key={other.id} value={other.id}>
              {other.name}
            </option>
          ))}
        </select>
        <span class="small dim">{texts.deputyHint}</span>
        {isAwayThroughout(agents.value.get(form.deputy), form) && (
          <span class="small late">{interpolate(texts.deputyAway, { agent: agentName(form.deputy) })}</span>
        )}
      </label>
      <label>
        {texts.reason}
        <input maxLength={200} value={form.reason} onInput={update("reason")} />
        <span class="small dim">{texts.reasonHint}</span>
      </label>
      <p class="small soft">{[!from && texts.startsNow, form.last ? texts.endsItself : texts.noEnd].filter(Boolean).join(" ")}</p>
      {agent.open > 0 && <p class="small soft">{texts.keepsOpen}</p>}
      {replaced && <p class="late">{interpolate(texts.replaces, { absence: describeAbsence(replaced, zone) })}</p>}
      {!replaced && overlapped && <p class="late">{interpolate(texts.overlaps, { absence: describeAbsence(overlapped, zone) })}</p>}
    </FormDialog>
  );
}
