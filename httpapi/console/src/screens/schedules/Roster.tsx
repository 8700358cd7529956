import { useState } from "preact/hooks";
import type { Schedule } from "../../../client/rondo";
import { api } from "../../data/api";
import { clusterNow } from "../../data/clock";
import { agentName } from "../../data/directory";
import { type ReadFreshness, useLive } from "../../data/live";
import { t } from "../../texts";
import { addDays } from "../../texts/times";
import { formatDate } from "./dayName";
import { toInstant } from "./duties";

/** A period within one date in which the same agents work a shift. */
interface ShiftPeriod {
  date: string;
  shift: string;
  agents: string[];
  from: number;
  to: number;
}

/** Lists who works on each date of a week, with the covers and rotations of the saved schedule. */
export function Roster({ schedule }: { schedule: Schedule }) {
  const [week, setWeek] = useState(0);
  const today = new Date(clusterNow()).toLocaleDateString("en-CA", { timeZone: schedule.zone });
  const first = addDays(today, 7 * week);
  const periods = useLive(
    `roster/${schedule.id}/${schedule.revision}/${first}`,
    (freshness) => fetchWeekPeriods(schedule, first, freshness),
    ["group.*", "agent.changed"],
  ).value;
  const clock = new Intl.DateTimeFormat("en-GB", { timeZone: schedule.zone, timeStyle: "short" });
  return (
    <section class="part" aria-label={t.schedules.roster}>
      <div class="row wrap">
        <h2 class="grow">{t.schedules.roster}</h2>
        <button type="button" class="button" disabled={week === 0} onClick={() => setWeek(week - 1)}>
          {t.schedules.previousWeek}
        </button>
        <button type="button" class="button" onClick={() => setWeek(week + 1)}>
          {t.schedules.nextWeek}
        </button>
      </div>
      {periods?.length === 0 && <p class="soft">{t.schedules.noShifts}</p>}
      <ul class="rows">
        {periods?.map(({ date, shift, agents, from, to }) => (
          <li key={`${shift} ${from}`}>
            <span class="grow">
              <span class="dim">{formatDate(date)}</span> <bdi>{shift}</bdi>
            </span>
            <span class="soft" dir="ltr">
              {clock.format(from)}–{clock.format(to).replace("00:00", "24:00")}
            </span>
            <span class={agents.length ? undefined : "late"}>{agents.length ? t.list(agents.map(agentName)) : t.schedules.unstaffed}</span>
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Fetches the stints of the seven dates from first on. The node applies covers and rotations. */
async function fetchWeekPeriods(schedule: Schedule, first: string, freshness: ReadFreshness): Promise<ShiftPeriod[]> {
  const dates = [0, 1, 2, 3, 4, 5, 6].map((day) => addDays(first, day));
  return (await Promise.all(dates.map((date) => fetchDayPeriods(schedule, date, freshness)))).flat();
}

async function fetchDayPeriods({ id, zone }: Schedule, date: string, freshness: ReadFreshness): Promise<ShiftPeriod[]> {
  const end = Date.parse(toInstant(addDays(date, 1), "00:00", zone));
  const periods: ShiftPeriod[] = [];
  let from = Date.parse(toInstant(date, "00:00", zone));
  while (from < end) {
    const { data } = await api.call("GET /v1/schedules/{id}/state", {
      path: { id },
      query: { ...freshness, at: new Date(from).toISOString() },
    });
    let on = data.shifts;
    for (const next of data.transitions.length ? data.transitions : [{ at: null, people: [] }]) {
      const to = next.at ? Math.min(Date.parse(next.at), end) : end;
      for (const { name, agents } of from < to ? on : []) {
        const same = periods.find(
          (shiftPeriod) => shiftPeriod.shift === name && shiftPeriod.to === from && shiftPeriod.agents.join() === agents.join(),
        );
        if (same) same.to = to;
        else periods.push({ date, shift: name, agents, from, to });
      }
      [from, on] = [to, next.people];
    }
  }
  return periods;
}
