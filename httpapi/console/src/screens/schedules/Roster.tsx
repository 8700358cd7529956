import { useState } from "preact/hooks";
import type { Schedule } from "../../../client/rondo";
import { api } from "../../data/api";
import { now } from "../../data/clock";
import { nameOf } from "../../data/directory";
import { type Fresh, useLive } from "../../data/live";
import { t } from "../../texts";
import { dateText } from "./dayName";
import { instantOf } from "./duties";

/** A period within one date in which the same agents work a shift. */
interface Stint {
  date: string;
  shift: string;
  agents: string[];
  from: number;
  to: number;
}

/** Lists who works on each date of a week, with the covers and rotations of the saved schedule. */
export function Roster({ schedule }: { schedule: Schedule }) {
  const [week, setWeek] = useState(0);
  const today = new Date(now()).toLocaleDateString("en-CA", { timeZone: schedule.zone });
  const first = daysAfter(today, 7 * week);
  const stints = useLive(
    `roster/${schedule.id}/${schedule.revision}/${first}`,
    (fresh) => stintsOf(schedule, first, fresh),
    (event) => event.type.startsWith("group") || event.type === "agent.changed",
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
      {stints?.length === 0 && <p class="soft">{t.schedules.noShifts}</p>}
      <ul class="rows">
        {stints?.map(({ date, shift, agents, from, to }) => (
          <li key={`${shift} ${from}`}>
            <span class="grow">
              <span class="dim">{dateText(date)}</span> <bdi>{shift}</bdi>
            </span>
            <span class="soft" dir="ltr">
              {clock.format(from)}–{clock.format(to).replace("00:00", "24:00")}
            </span>
            <span class={agents.length ? undefined : "late"}>{agents.length ? t.list(agents.map(nameOf)) : t.schedules.unstaffed}</span>
          </li>
        ))}
      </ul>
    </section>
  );
}

const daysAfter = (date: string, days: number) => new Date(Date.parse(date) + days * 86_400_000).toISOString().slice(0, 10);

/** Fetches the stints of the seven dates from first on. The node applies covers and rotations. */
async function stintsOf(schedule: Schedule, first: string, fresh: Fresh): Promise<Stint[]> {
  const dates = [0, 1, 2, 3, 4, 5, 6].map((day) => daysAfter(first, day));
  return (await Promise.all(dates.map((date) => stintsOn(schedule, date, fresh)))).flat();
}

async function stintsOn({ id, zone }: Schedule, date: string, fresh: Fresh): Promise<Stint[]> {
  const end = Date.parse(instantOf(daysAfter(date, 1), "00:00", zone));
  const stints: Stint[] = [];
  let from = Date.parse(instantOf(date, "00:00", zone));
  while (from < end) {
    const { data } = await api.call("GET /v1/schedules/{id}/state", {
      path: { id },
      query: { ...fresh, at: new Date(from).toISOString() },
    });
    let on = data.shifts;
    for (const next of data.transitions.length ? data.transitions : [{ at: null, people: [] }]) {
      const to = next.at ? Math.min(Date.parse(next.at), end) : end;
      for (const { name, agents } of from < to ? on : []) {
        const same = stints.find((one) => one.shift === name && one.to === from && one.agents.join() === agents.join());
        if (same) same.to = to;
        else stints.push({ date, shift: name, agents, from, to });
      }
      [from, on] = [to, next.people];
    }
  }
  return stints;
}
