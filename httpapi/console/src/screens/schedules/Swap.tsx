import { useState } from "preact/hooks";
import type { Schedule, ScheduleException } from "../../../client/rondo";
import { api } from "../../data/api";
import { agents, nameOf } from "../../data/directory";
import { type Draft, wordsOf } from "../../data/draft";
import { byName } from "../../parts/People";
import { Select } from "../../parts/settings";
import { fill, t } from "../../texts";
import { cover, instantOf } from "./duties";
import type { ScheduleForm, ShiftRow } from "./form";

interface Duty {
  agent: string;
  date: string;
}

/** Swaps two agents' shifts on two dates by adding two exceptions to the draft. */
export function Swap({ draft: { form, set }, schedule }: { draft: Draft<ScheduleForm>; schedule: Schedule }) {
  const [one, setOne] = useState<Duty>({ agent: "", date: "" });
  const [other, setOther] = useState<Duty>({ agent: "", date: "" });
  const [name, setName] = useState("");
  const [wrong, setWrong] = useState("");
  const shift = form.shifts.find((row) => row.name === name) ?? form.shifts[0];
  if (!shift) return null;
  const ready = one.agent && one.date && other.agent && other.date;
  const swap = async () => {
    if (!ready) return;
    try {
      const [first, second] = await Promise.all([onDuty(schedule, shift, one), onDuty(schedule, shift, other)]);
      if (typeof first === "string" || typeof second === "string") {
        setWrong(typeof first === "string" ? first : String(second));
        return;
      }
      const there = cover(form.exceptions, shift, one.date, replaced(first, one.agent, other.agent));
      set({ exceptions: cover(there, shift, other.date, replaced(second, other.agent, one.agent)) as ScheduleException[] });
      setWrong("");
    } catch (error) {
      setWrong(wordsOf(error));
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
            choose={setName}
          />
        )}
        <DutyFields duty={one} set={setOne} />
        <DutyFields duty={other} set={setOther} />
        <button type="button" class="button" aria-disabled={!ready} onClick={() => void swap()}>
          {t.schedules.swapThem}
        </button>
        <p class="wrong" role="alert">
          {wrong}
        </p>
      </div>
    </details>
  );
}

const replaced = (list: string[], from: string, to: string) => list.map((agent) => (agent === from ? to : agent));

/** Returns the agents on the shift on a date, or an error message if the given agent is not among them. */
async function onDuty(schedule: Schedule, shift: ShiftRow, { agent, date }: Duty): Promise<string[] | string> {
  const query = { at: instantOf(date, shift.from, schedule.zone) };
  const { data } = await api.call("GET /v1/schedules/{id}/state", { path: { id: schedule.id }, query });
  const active = data.shifts.find((row) => row.name === shift.name);
  const on = [...(active?.agents ?? []), ...(active?.suspended ?? [])]; // a suspended agent keeps their shifts
  return on.includes(agent) ? on : fill(t.schedules.notOnDuty, { agent: nameOf(agent), shift: shift.name, date });
}

function DutyFields({ duty, set }: { duty: Duty; set: (duty: Duty) => void }) {
  const people = [...agents.value.values()].sort((one, other) => byName(one.name, other.name)).map(({ id, name }) => [id, name]);
  return (
    <span class="row">
      <Select
        name={t.schedules.whose}
        value={duty.agent}
        options={{ "": t.schedules.whose, ...Object.fromEntries(people) }}
        choose={(agent) => set({ ...duty, agent })}
      />
      <input
        type="date"
        aria-label={t.schedules.date}
        value={duty.date}
        onInput={(event) => set({ ...duty, date: event.currentTarget.value })}
      />
    </span>
  );
}
