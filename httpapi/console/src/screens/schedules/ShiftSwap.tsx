import { useState } from "preact/hooks";
import type { Schedule, ScheduleException } from "../../../client/rondo";
import { focusBlocker } from "../../components/entry/blockers";
import { DateField } from "../../components/entry/DateField";
import { Select } from "../../components/formControls";
import { compareNames } from "../../components/ParticipantPicker";
import { api } from "../../data/api";
import { agentName, selectableAgents } from "../../data/directory";
import { type Draft, formatError } from "../../data/draft";
import { interpolate, t } from "../../texts";
import { setShiftCover, toInstant } from "./duties";
import type { ScheduleForm, ShiftRow } from "./form";

interface Duty {
  agent: string;
  date: string;
}

/** Swaps two agents' shifts on two dates by adding two exceptions to the draft. */
export function ShiftSwap({ draft: { form, set }, schedule }: { draft: Draft<ScheduleForm>; schedule: Schedule }) {
  const [duty, setFirst] = useState<Duty>({ agent: "", date: "" });
  const [other, setSecond] = useState<Duty>({ agent: "", date: "" });
  const [name, setName] = useState("");
  const [error, setError] = useState("");
  const shift = form.shifts.find((row) => row.name === name) ?? form.shifts[0];
  if (!shift) return null;
  const ready = duty.agent && duty.date && other.agent && other.date;
  const swap = async () => {
    if (!ready) return;
    try {
      const [first, second] = await Promise.all([fetchAgentsOnDuty(schedule, shift, duty), fetchAgentsOnDuty(schedule, shift, other)]);
      if (typeof first === "string" || typeof second === "string") {
        setError(typeof first === "string" ? first : String(second));
        return;
      }
      const there = setShiftCover(form.exceptions, shift, duty.date, replaceAgent(first, duty.agent, other.agent));
      set({ exceptions: setShiftCover(there, shift, other.date, replaceAgent(second, other.agent, duty.agent)) as ScheduleException[] });
      setError("");
    } catch (error) {
      setError(formatError(error));
    }
  };
  return (
    <details class="part">
      <summary>{t.schedules.swap}</summary>
      <div class="add">
        {form.shifts.length > 1 && (
          <Select
            name={t.schedules.ofShift}
            value={shift.name}
            options={Object.fromEntries(form.shifts.map((row) => [row.name, row.name]))}
            onSelect={setName}
          />
        )}
        <DutyFields duty={duty} onChange={setFirst} />
        <DutyFields duty={other} onChange={setSecond} />
        <button
          type="button"
          class="button"
          aria-disabled={!ready}
          onClick={(event) => void (focusBlocker(event.currentTarget.parentElement) || swap())}
        >
          {t.schedules.swapThem}
        </button>
        <p class="wrong" role="alert">
          {error}
        </p>
      </div>
    </details>
  );
}

const replaceAgent = (list: string[], from: string, to: string) => list.map((agent) => (agent === from ? to : agent));

/** Returns the agents on the shift on a date, or an error message if the given agent is not among them. */
async function fetchAgentsOnDuty(schedule: Schedule, shift: ShiftRow, { agent, date }: Duty): Promise<string[] | string> {
  const query = { at: toInstant(date, shift.from, schedule.zone) };
  const { data } = await api.call("GET /v1/schedules/{id}/state", { path: { id: schedule.id }, query });
  const active = data.shifts.find((row) => row.name === shift.name);
  const on = [...(active?.agents ?? []), ...(active?.suspended ?? [])]; // a suspended agent keeps their shifts
  return on.includes(agent) ? on : interpolate(t.schedules.notOnDuty, { agent: agentName(agent), shift: shift.name, date });
}

function DutyFields({ duty, onChange }: { duty: Duty; onChange: (duty: Duty) => void }) {
  const people = selectableAgents()
    .sort((a, b) => compareNames(a.name, b.name))
    .map(({ id, name }) => [id, name]);
  return (
    <span class="row">
      <Select
        name={t.schedules.whose}
        value={duty.agent}
        options={{ "": t.schedules.whose, ...Object.fromEntries(people) }}
        onSelect={(agent) => onChange({ ...duty, agent })}
      />
      <DateField name={t.schedules.date} value={duty.date} onChange={(date) => onChange({ ...duty, date })} />
    </span>
  );
}
