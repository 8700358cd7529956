import { useState } from "preact/hooks";
import type { Calls, StaffingHour, StaffingResult } from "../../../client/rondo";
import { api } from "../../data/api";
import { useJob } from "../../data/job";
import { wait } from "../../parts/whatif/Comparison";
import { faultOf, JobStatus } from "../../parts/whatif/JobStatus";
import { fill, t } from "../../texts";

type Request = Calls["POST /v1/staffing"]["body"];

const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const clock = (hour: number) => `${String(hour).padStart(2, "0")}:00`;
const dayName = (day: string) => t.reports.days[days.indexOf(day)] ?? day;

/** Estimates the agents that a team needs in each hour of the week, and draws them over its shifts. */
export function Staffing({ team }: { team: string }) {
  const words = t.whatIf.staffing;
  const [request, setRequest] = useState<Request>();
  const job = useJob(request && ((signal) => api.call("POST /v1/staffing", { body: request }, { signal })), [request]);
  const estimate = (event: SubmitEvent) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const number = (name: string) => Number(form.get(name));
    const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    setRequest({ team, zone, percent: number("percent"), within_seconds: number("within"), work_seconds: Math.round(60 * number("work")) });
  };
  return (
    <section class="part staffing">
      <h2>{words.title}</h2>
      <p class="soft">{words.about}</p>
      <form class="add" onSubmit={estimate}>
        <label>
          {words.percent}
          <input type="number" name="percent" min={1} max={99} defaultValue="80" required />
        </label>
        <label>
          {words.within}
          <input type="number" name="within" min={0} max={86400} defaultValue="120" required />
        </label>
        <label>
          {words.work}
          <input type="number" name="work" min={0.1} max={1440} step={0.1} placeholder={words.measured} />
        </label>
        <button type="submit" class="button">
          {words.estimate}
        </button>
      </form>
      {request && job.result && <Week result={job.result} request={request} />}
      {request &&
        !job.result &&
        (words.faults[faultOf(job)] ? <p role="alert">{words.faults[faultOf(job)]}</p> : <JobStatus job={job} label={words.reading} />)}
    </section>
  );
}

/** The agents to compare the need with: those on a shift or, without shifts, those who were available. */
const coverOf = (hour: StaffingHour) => hour.scheduled ?? Math.round(hour.available ?? 0);

function Week({ result, request }: { result: StaffingResult; request: Request }) {
  const words = t.whatIf.staffing;
  const { hours, workload } = result;
  const most = Math.max(1, ...hours.flatMap((hour) => [hour.needed, coverOf(hour)]));
  const gaps = hours.filter((hour) => hour.needed > coverOf(hour));
  const cover = hours[0]?.scheduled === null ? words.available : words.scheduled;
  return (
    <>
      <p role="status">
        <b>{words.gaps(gaps.length)}</b> {hours.some((hour) => !hour.weeks) && words.unknown}
      </p>
      <p class="row wrap key small soft">
        {Object.entries({ need: words.needed, lack: words.missing, cover }).map(([look, name]) => (
          <span key={look}>
            <i class={look} />
            {name}
          </span>
        ))}
      </p>
      {days.map((day) => (
        <div key={day} class="staffed-day">
          <span>{dayName(day)}</span>
          {hours
            .filter((hour) => hour.day === day)
            .map((hour) => (
              <Hour key={hour.hour} hour={hour} most={most} cover={cover} />
            ))}
        </div>
      ))}
      <div class="staffed-day axis" aria-hidden="true">
        <span />
        {hours.slice(0, 24).map(({ hour }) => (
          <span key={hour}>{hour % 3 === 0 && String(hour).padStart(2, "0")}</span>
        ))}
      </div>
      <Confirm hours={hours.filter((hour) => hour.needed > 0)} request={request} />
      <p class="small soft">
        {fill(words.basis, {
          n: t.sla.number(workload.conversations),
          time: wait(workload.handling_seconds),
          slots: String(workload.slots),
        })}{" "}
        {workload.patience_seconds === null ? words.patient : fill(words.impatient, { time: wait(workload.patience_seconds) })}{" "}
        {fill(words.assumed, { zone: result.zone.replaceAll("_", " ") })}
      </p>
    </>
  );
}

function Hour({ hour, most, cover }: { hour: StaffingHour; most: number; cover: string }) {
  const { needed } = hour;
  const present = coverOf(hour);
  const share = (n: number) => `${(100 * n) / most}%`;
  const label = `${dayName(hour.day)} ${clock(hour.hour)}. ${t.whatIf.staffing.needed}: ${hour.weeks ? needed : "?"}. ${cover}: ${present}.`;
  return (
    <div class="staffed" role="img" aria-label={label} title={label}>
      <i class="cover" style={{ blockSize: share(present) }} />
      {needed > present && <i class="lack" style={{ blockSize: share(needed) }} />}
      <i class="need" style={{ blockSize: share(Math.min(needed, present)) }} />
      {needed > 0 && (
        <span class={needed > present ? "late" : ""} style={{ insetBlockEnd: share(needed) }}>
          {needed}
        </span>
      )}
    </div>
  );
}

/** Simulates one hour many times, to show how certain its estimate is. */
function Confirm({ hours, request }: { hours: StaffingHour[]; request: Request }) {
  const words = t.whatIf.staffing;
  const [body, setBody] = useState<Request>();
  const job = useJob(body && ((signal) => api.call("POST /v1/staffing", { body }, { signal })), [body]);
  const confirmation = job.result?.confirmation;
  const nameOf = (hour: StaffingHour) => `${hour.day} ${clock(hour.hour)}`;
  const peak = Math.max(...hours.map((hour) => hour.arrivals));
  const simulate = (event: SubmitEvent) => {
    event.preventDefault();
    setBody({ ...request, at: String(new FormData(event.currentTarget as HTMLFormElement).get("at")) });
  };
  if (!hours.length) return null;
  return (
    <>
      <form class="add" onSubmit={simulate}>
        <label>
          {words.hour}
          <select name="at">
            {hours.map((hour) => (
              <option key={nameOf(hour)} value={nameOf(hour)} selected={body ? body.at === nameOf(hour) : hour.arrivals === peak}>
                {dayName(hour.day)} {clock(hour.hour)}
              </option>
            ))}
          </select>
        </label>
        <button type="submit" class="button">
          {words.confirm}
        </button>
      </form>
      {body && !confirmation && <JobStatus job={job} label={words.simulating} />}
      <div class="trials" role="status">
        {confirmation?.trials.map((trial) => (
          <p key={trial.agents}>{words.trial(trial.agents, trial.met, confirmation.runs)}</p>
        ))}
      </div>
    </>
  );
}
