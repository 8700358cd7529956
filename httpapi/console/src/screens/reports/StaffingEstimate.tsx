import { useState } from "preact/hooks";
import type { Calls, StaffingHour, StaffingResult } from "../../../client/rondo";
import { DurationField } from "../../components/DurationField";
import { InlineLabel, NumberField, Select } from "../../components/formControls";
import { compareNames } from "../../components/ParticipantPicker";
import { JobStatus, jobErrorCode } from "../../components/whatif/JobStatus";
import { formatWait } from "../../components/whatif/SimulationComparison";
import { api } from "../../data/api";
import { teams } from "../../data/directory";
import { useJob } from "../../data/job";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";

type StaffingRequest = Calls["POST /v1/staffing"]["body"];

const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const formatHour = (hour: number) => `${String(hour).padStart(2, "0")}:00`;
const dayName = (day: string) => t.reports.days[days.indexOf(day)] ?? day;

/** Estimates the agents that a team needs in each hour of the week, and draws them over its shifts. */
export function StaffingEstimate({ team: requested }: { team: string | undefined }) {
  const all = [...teams.value.values()].sort((a, b) => compareNames(a.name, b.name));
  const team = all.find(({ id }) => id === requested) ?? all[0];
  if (!team) return <p class="soft">{t.forms.noTeams}</p>;
  return (
    <>
      <p class="add">
        <InlineLabel name={t.inboxes.fields.team}>
          <Select
            value={team.id}
            options={Object.fromEntries(all.map(({ id, name }) => [id, name]))}
            onSelect={(id) => location.replace(routeUrl("reports", "staffing", id))}
          />
        </InlineLabel>
      </p>
      <TeamEstimate key={team.id} team={team.id} />
    </>
  );
}

function TeamEstimate({ team }: { team: string }) {
  const texts = t.whatIf.staffing;
  const [percent, setPercent] = useState(80);
  const [within, setWithin] = useState(120);
  const [work, setWork] = useState(0);
  const [request, setRequest] = useState<StaffingRequest>();
  const job = useJob(request && ((signal) => api.call("POST /v1/staffing", { body: request }, { signal })), [request]);
  const estimate = (event: SubmitEvent) => {
    event.preventDefault();
    const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    setRequest({ team, zone, percent, within_seconds: within, work_seconds: work });
  };
  return (
    <section class="staffing">
      <p class="soft">{texts.description}</p>
      <form class="add" onSubmit={estimate}>
        <InlineLabel name={texts.percent}>
          <NumberField value={percent} onChange={(n) => setPercent(n ?? percent)} min={1} max={99} />
        </InlineLabel>
        <InlineLabel name={texts.within}>
          <DurationField name={texts.within} seconds={within} onChange={setWithin} />
        </InlineLabel>
        <InlineLabel name={texts.work}>
          <DurationField name={texts.work} seconds={work} onChange={setWork} placeholder={texts.measured} />
        </InlineLabel>
        <button type="submit" class="button">
          {texts.estimate}
        </button>
      </form>
      {request && job.result && <StaffingWeek result={job.result} request={request} />}
      {request &&
        !job.result &&
        (texts.faults[jobErrorCode(job)] ? (
          <p role="alert">{texts.faults[jobErrorCode(job)]}</p>
        ) : (
          <JobStatus job={job} label={texts.reading} />
        ))}
    </section>
  );
}

/** The agents to compare the need with: those on a shift or, without shifts, those who were available. */
const staffedAgents = (hour: StaffingHour) => hour.scheduled ?? Math.round(hour.available ?? 0);

function StaffingWeek({ result, request }: { result: StaffingResult; request: StaffingRequest }) {
  const texts = t.whatIf.staffing;
  const { hours, workload } = result;
  const max = Math.max(1, ...hours.flatMap((hour) => [hour.needed, staffedAgents(hour)]));
  const gaps = hours.filter((hour) => hour.needed > staffedAgents(hour));
  const cover = hours[0]?.scheduled === null ? texts.available : texts.scheduled;
  return (
    <>
      <p role="status">
        <b>{texts.gaps(gaps.length)}</b> {hours.some((hour) => !hour.weeks) && texts.unknown}
      </p>
      <p class="row wrap key small soft">
        {Object.entries({ need: texts.needed, lack: texts.missing, cover }).map(([className, name]) => (
          <span key={className}>
            <i class={className} />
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
              <StaffingHourCell key={hour.hour} hour={hour} max={max} cover={cover} />
            ))}
        </div>
      ))}
      <div class="staffed-day axis" aria-hidden="true">
        <span />
        {hours.slice(0, 24).map(({ hour }) => (
          <span key={hour}>{hour % 3 === 0 && String(hour).padStart(2, "0")}</span>
        ))}
      </div>
      <HourSimulation hours={hours.filter((hour) => hour.needed > 0)} request={request} />
      <p class="small soft">
        {interpolate(texts.basis, {
          n: t.sla.number(workload.conversations),
          time: formatWait(workload.handling_seconds),
          slots: String(workload.slots),
        })}{" "}
        {workload.patience_seconds === null ? texts.patient : interpolate(texts.impatient, { time: formatWait(workload.patience_seconds) })}{" "}
        {interpolate(texts.assumed, { zone: result.zone.replaceAll("_", " ") })}
      </p>
    </>
  );
}

function StaffingHourCell({ hour, max, cover }: { hour: StaffingHour; max: number; cover: string }) {
  const { needed } = hour;
  const present = staffedAgents(hour);
  const share = (n: number) => `${(100 * n) / max}%`;
  const label = `${dayName(hour.day)} ${formatHour(hour.hour)}. ${t.whatIf.staffing.needed}: ${hour.weeks ? needed : "?"}. ${cover}: ${present}.`;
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
function HourSimulation({ hours, request }: { hours: StaffingHour[]; request: StaffingRequest }) {
  const texts = t.whatIf.staffing;
  const [body, setBody] = useState<StaffingRequest>();
  const job = useJob(body && ((signal) => api.call("POST /v1/staffing", { body }, { signal })), [body]);
  const confirmation = job.result?.confirmation;
  const nameOf = (hour: StaffingHour) => `${hour.day} ${formatHour(hour.hour)}`;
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
          {texts.hour}
          <select name="at">
            {hours.map((hour) => (
              <option key={nameOf(hour)} value={nameOf(hour)} selected={body ? body.at === nameOf(hour) : hour.arrivals === peak}>
                {dayName(hour.day)} {formatHour(hour.hour)}
              </option>
            ))}
          </select>
        </label>
        <button type="submit" class="button">
          {texts.confirm}
        </button>
      </form>
      {body && !confirmation && <JobStatus job={job} label={texts.simulating} />}
      <div class="trials" role="status">
        {confirmation?.trials.map((trial) => (
          <p key={trial.agents}>{texts.trial(trial.agents, trial.met, confirmation.runs)}</p>
        ))}
      </div>
    </>
  );
}
