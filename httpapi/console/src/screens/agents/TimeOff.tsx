import { useState } from "preact/hooks";
import type { Agent, PresencePlan } from "../../../client/rondo";
import { setPresence } from "../../components/AwaySetting";
import { FormDialog } from "../../components/FormDialog";
import { compareNames } from "../../components/ParticipantPicker";
import { indefiniteField, plansOf, statusReason } from "../../components/presence";
import { useRouteParam } from "../../components/useRouteParam";
import { runAction } from "../../data/actions";
import { isUpgradedTo } from "../../data/api";
import { clusterNow } from "../../data/clock";
import { agentName, agents } from "../../data/directory";
import { storedDraft } from "../../data/textDraft";
import { writeRequest } from "../../data/writeRequest";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import { formatClockTime, formatDayOrTime, formatShortDate, isMidnight } from "../../texts/times";
import { formatIsoDate } from "../reports/period";

type Absence = Pick<PresencePlan, "status" | "from" | "until" | "deputy" | "reason">;

/** Returns the local midnight at which a day begins, `offset` days later. */
function startOfDay(day: string, offset = 0): Date {
  const date = new Date(`${day}T00:00`);
  date.setDate(date.getDate() + offset);
  return date;
}

const dayOf = (time: string | number) => formatIsoDate(new Date(time));

/** The last day of an absence that ends at `until`. */
const lastDayOf = (until: string) => dayOf(Date.parse(until) - 1);

const overlaps = ({ status, from, until }: Absence, days: { first: string; last: string }) =>
  status !== "available" && (!days.last || dayOf(from) <= days.last) && (!until || lastDayOf(until) >= days.first);

const planArgs = ({ id }: Agent, from: string) => ({ path: { id }, ...(isUpgradedTo(11) && { query: { from } }) });

function describeAbsence({ status, from, until, deputy, reason }: Absence): string {
  const texts = t.timeOff;
  const isOneDay = until && isMidnight(from) && isMidnight(until) && dayOf(from) === lastDayOf(until);
  const period = interpolate(isOneDay ? texts.oneDay : until ? texts.period : texts.openPeriod, {
    status: t.status[status] ?? status,
    from: formatDayOrTime(from),
    until: !until ? "" : isMidnight(until) ? formatShortDate(lastDayOf(until)) : formatClockTime(until),
  });
  return [period, statusReason(reason), deputy && interpolate(texts.coveredBy, { agent: agentName(deputy) })].filter(Boolean).join(" · ");
}

/** An agent's current and planned absences. `?timeOff=new` opens the form, so that other screens can link to it. */
export function TimeOff({ agent }: { agent: Agent }) {
  const texts = t.timeOff;
  const [editing, setEditing] = useRouteParam("timeOff");
  const { presence } = agent;
  const plans = plansOf(presence);
  const current = presence.status === "away" || presence.indefinite ? { ...presence, from: presence.since } : undefined;
  const cancel = ({ from }: Absence) =>
    runAction("DELETE /v1/agents/{id}/presence/plan", planArgs(agent, from), { successMessage: texts.canceled });
  const row = (absence: Absence, key: string, endLabel: string, end: () => unknown) => (
    <li key={key} class="wrap">
      <span class="grow">{describeAbsence(absence)}</span>
      <button type="button" class="button plain" onClick={() => setEditing(key)}>
        {texts.edit}
      </button>
      <button type="button" class="button" onClick={end}>
        {endLabel}
      </button>
    </li>
  );
  const edited = editing === "current" ? current : plans.find((plan) => plan.from === editing);
  return (
    <section class="time-off" aria-label={texts.title}>
      <div class="row wrap">
        <h2>{texts.title}</h2>
        <span class="soft grow">{!current && !plans.length && texts.none}</span>
        <button type="button" class="button" onClick={() => setEditing("new")}>
          {texts.add}
        </button>
      </div>
      <ul class="rows">
        {current && row(current, "current", texts.end, () => setPresence(agent, "available"))}
        {plans.map((plan) => row(plan, plan.from, texts.cancel, () => cancel(plan)))}
      </ul>
      {editing && <TimeOffDialog agent={agent} absence={edited} onClose={() => setEditing(undefined)} />}
    </section>
  );
}

function TimeOffDialog({ agent, absence, onClose }: { agent: Agent; absence: Absence | undefined; onClose: () => void }) {
  const texts = t.timeOff;
  const today = dayOf(clusterNow());
  const [initial] = useState({
    first: absence && dayOf(absence.from) > today ? dayOf(absence.from) : today,
    last: absence?.until ? lastDayOf(absence.until) : "",
    deputy: absence?.deputy ?? "",
    reason: absence?.reason ?? "",
  });
  const [draft, setForm] = storedDraft<typeof initial>(`time off ${agent.id} ${absence?.from ?? "new"}`);
  const form = draft.value ?? initial;
  const close = () => {
    setForm(undefined);
    onClose();
  };
  const update = (field: keyof typeof form) => (event: { currentTarget: { value: string } }) =>
    setForm({ ...form, [field]: event.currentTarget.value });
  const { lease_seconds } = agent.presence;
  const editsPlan = absence !== undefined && Date.parse(absence.from) > clusterNow();
  // A day that was not edited keeps its time of day, which the API or a calendar may have set.
  const from = editsPlan && form.first === initial.first ? absence.from : form.first > today ? startOfDay(form.first).toISOString() : null;
  const replaced = from && plansOf(agent.presence).find((plan) => plan.from !== absence?.from && (plan.from === from || !isUpgradedTo(11)));
  const running = from && agent.presence.status === "away" ? [{ ...agent.presence, from: agent.presence.since }] : [];
  const overlapped = [...running, ...plansOf(agent.presence)].find((other) => other.from !== absence?.from && overlaps(other, form));
  const submit = async () => {
    const path = { id: agent.id };
    const until = form.last === initial.last ? (absence?.until ?? null) : form.last ? startOfDay(form.last, 1).toISOString() : null;
    const body = { status: "away" as const, from, until, deputy: form.deputy || null, reason: form.reason.trim() || null, lease_seconds };
    await writeRequest("PUT /v1/agents/{id}/presence", {
      path,
      body: { ...body, ...indefiniteField(!until), ...(from && isUpgradedTo(11) && { keep_plans: true }) },
    }).send();
    const leavesOldPlan = editsPlan && from !== absence.from && (!from || isUpgradedTo(11));
    if (leavesOldPlan) await writeRequest("DELETE /v1/agents/{id}/presence/plan", planArgs(agent, absence.from)).send();
    showToast(interpolate(texts.saved, { agent: agent.name }));
    close();
  };
  const deputies = [...agents.value.values()]
    .filter((other) => other.id === form.deputy || (other.id !== agent.id && other.kind !== "bot" && !other.suspended))
    .sort((a, b) => compareNames(a.name, b.name));
  const latest = formatIsoDate(startOfDay(today, 363)); // the API plans at most a year ahead
  return (
    <FormDialog title={interpolate(texts.titleFor, { agent: agent.name })} submitLabel={t.setup.save} onSubmit={submit} onClose={close}>
      <div class="field-pair">
        <label>
          {texts.first}
          <input type="date" required min={today} max={latest} value={form.first} onInput={update("first")} />
        </label>
        <label>
          {texts.last}
          <input type="date" min={form.first} max={latest} value={form.last} onInput={update("last")} />
        </label>
      </div>
      <label>
        {texts.deputy}
        <select value={form.deputy} onChange={update("deputy")}>
          <option value="">{texts.noDeputy}</option>
          {deputies.map((other) => (
            <option key={other.id} value={other.id}>
              {other.name}
            </option>
          ))}
        </select>
        <span class="small dim">{texts.deputyHint}</span>
      </label>
      <label>
        {texts.reason}
        <input maxLength={200} value={form.reason} onInput={update("reason")} />
        <span class="small dim">{texts.reasonHint}</span>
      </label>
      <p class="small soft">{[!from && texts.startsNow, form.last ? texts.endsItself : texts.noEnd].filter(Boolean).join(" ")}</p>
      {agent.open > 0 && <p class="small soft">{texts.keepsOpen}</p>}
      {replaced && <p class="late">{interpolate(texts.replaces, { absence: describeAbsence(replaced) })}</p>}
      {!replaced && overlapped && <p class="late">{interpolate(texts.overlaps, { absence: describeAbsence(overlapped) })}</p>}
    </FormDialog>
  );
}
