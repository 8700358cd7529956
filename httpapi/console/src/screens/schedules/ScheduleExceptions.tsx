import { useRef, useState } from "preact/hooks";
import type { Participant, Schedule, ScheduleException } from "../../../client/rondo";
import { focusBlocker, useBlocker } from "../../components/entry/blockers";
import { DateField } from "../../components/entry/DateField";
import { InlineLabel, Select } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { ParticipantPicker, participantName, toggleParticipant } from "../../components/ParticipantPicker";
import { api } from "../../data/api";
import { type Draft, formatError } from "../../data/draft";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import { addDays } from "../../texts/times";
import { formatDate } from "./dayName";
import { exceptionsNotReplacedBy } from "./duties";
import type { ScheduleForm } from "./form";
import { HoursField } from "./HoursField";
import { formatMinutes, type TimeRange } from "./week";

/** A schedule's holidays and exceptions. */
export function ScheduleExceptions({ draft: { form, set, fieldErrors }, schedule }: { draft: Draft<ScheduleForm>; schedule: Schedule }) {
  const today = new Date().toLocaleDateString("en-CA", { timeZone: form.zone });
  const coming = form.exceptions
    .filter((scheduleException) => (scheduleException.date ?? "") >= today)
    .sort((a, b) => `${a.date}${a.from}`.localeCompare(`${b.date}${b.from}`));
  const error = Object.entries(fieldErrors).filter(([pointer]) => pointer.startsWith("/exceptions"));
  return (
    <section class="part">
      <h2>{t.schedules.exceptions}</h2>
      {!coming.length && <p class="soft">{t.schedules.noOther}</p>}
      <ul class="rows">
        {coming.map((scheduleException) => (
          <li key={JSON.stringify(scheduleException)}>
            <span class="grow">
              <bdi>{scheduleException.name}</bdi> <span class="dim">{formatDate(scheduleException.date ?? "")}</span>
            </span>
            <span class="soft" dir={scheduleException.from ? "ltr" : undefined}>
              {scheduleException.closed
                ? t.schedules.closed
                : scheduleException.from
                  ? `${scheduleException.from}–${scheduleException.to}`
                  : !scheduleException.agents?.length && t.schedules.regularHours}
            </span>
            {!!scheduleException.agents?.length && <span class="soft">{describeCover(scheduleException)}</span>}
            <button
              type="button"
              class="button plain icon-only"
              aria-label={interpolate(t.setup.removeAgent, {
                agent: `${scheduleException.name ?? ""} ${formatDate(scheduleException.date ?? "")}`,
              })}
              onClick={() => set({ exceptions: form.exceptions.filter((other) => other !== scheduleException) })}
            >
              <Icon name="close" />
            </button>
          </li>
        ))}
      </ul>
      {error.map(([pointer, detail]) => (
        <p key={pointer} class="wrong">
          {detail}
        </p>
      ))}
      <AddException
        shifts={form.shifts.map((shift) => shift.name)}
        add={(more) => set({ exceptions: [...more.reduce(exceptionsNotReplacedBy, form.exceptions), ...more] })}
      />
      <CalendarImport schedule={schedule} />
    </section>
  );
}

function describeCover({ agents, shift }: ScheduleException) {
  const names = t.list((agents ?? []).map((participantInput) => participantName(participantInput as Participant)));
  return shift ? interpolate(t.schedules.coversShift, { agents: names, shift }) : interpolate(t.schedules.covers, { agents: names });
}

/** Adds an exception: closed, different hours, or shift cover. */
function AddException({ shifts, add }: { shifts: string[]; add: (days: ScheduleException[]) => void }) {
  const [date, setDate] = useState("");
  const [lastDate, setLastDate] = useState("");
  const [name, setName] = useState("");
  const [spans, setSpans] = useState<TimeRange[]>([]);
  const [instead, setInstead] = useState<Participant[]>([]);
  const [shift, setShift] = useState("");
  const nameField = useRef<HTMLInputElement>(null);
  const clear = () => {
    setInstead([]);
    setShift("");
    setDate("");
    setLastDate("");
    setName("");
    setSpans([]);
  };
  useBlocker(nameField, date && interpolate(t.entry.dayNotAdded, { button: t.schedules.addDay }), clear);
  const submit = () => {
    const fields = [...(nameField.current?.closest(".add")?.querySelectorAll(".entry-field") ?? [])];
    if (fields.some(focusBlocker) || !date) return;
    const covered = instead.length > 0 && { agents: instead, ...(shift && { shift }) };
    const more = { ...(name.trim() && { name: name.trim() }), ...covered };
    const eachDay = spans.length
      ? spans.map(([from, to]) => ({ ...more, closed: false, from: formatMinutes(from), to: formatMinutes(to) }))
      : [{ ...more, closed: !covered }];
    const dates = [date];
    while ((dates.at(-1) ?? "") < lastDate) dates.push(addDays(date, dates.length));
    add(dates.flatMap((day) => eachDay.map((row) => ({ date: day, ...row }))));
    clear();
  };
  const enter = (event: KeyboardEvent) => event.key === "Enter" && (event.target as Element).matches("input:not(dialog *)") && submit();
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: it handles Enter for its fields
    <div class="add" onKeyDown={enter}>
      <InlineLabel name={t.schedules.date}>
        <DateField value={date} onChange={setDate} />
      </InlineLabel>
      {date && (
        <InlineLabel name={t.timeOff.last}>
          <DateField min={date} max={addDays(date, 365)} value={lastDate} onChange={setLastDate} />
        </InlineLabel>
      )}
      <label>
        {t.schedules.why}
        <input ref={nameField} type="text" maxLength={60} value={name} onInput={(event) => setName(event.currentTarget.value)} />
      </label>
      <InlineLabel name={t.schedules.hoursThen}>
        <HoursField placeholder={instead.length ? t.schedules.regularHours : t.schedules.closed} ranges={spans} onChange={setSpans} />
      </InlineLabel>
      {shifts.length > 0 && (
        <ParticipantPicker
          name={t.schedules.coveredBy}
          selected={instead}
          onSelect={(participant, on) => setInstead(toggleParticipant(instead, participant, on))}
          empty={t.schedules.nobodyElse}
        />
      )}
      {instead.length > 0 && shifts.length > 1 && (
        <Select
          name={t.schedules.eachShift}
          value={shift}
          options={{ "": t.schedules.eachShift, ...Object.fromEntries(shifts.map((shift) => [shift, shift])) }}
          onSelect={setShift}
        />
      )}
      <button type="button" class="button" disabled={!date} onClick={submit}>
        <Icon name="plus" />
        {t.schedules.addDay}
      </button>
    </div>
  );
}

/** Decodes a calendar file as UTF-8, UTF-16 or the Windows code page. */
function decodeCalendarFile(bytes: ArrayBuffer): string {
  const [first, second] = new Uint8Array(bytes);
  if ((first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff))
    return new TextDecoder(first === 0xff ? "utf-16le" : "utf-16be").decode(bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}

/** Imports holidays from a calendar file. The server parses the file, so this is saved immediately. */
function CalendarImport({ schedule }: { schedule: Schedule }) {
  const read = async (input: HTMLInputElement) => {
    const file = input.files?.[0];
    input.value = "";
    if (!file) return;
    try {
      const { data } = await api.call("POST /v1/schedules/{id}/holidays", {
        path: { id: schedule.id },
        body: { ics: decodeCalendarFile(await file.arrayBuffer()) },
      });
      const left = data.skipped.map((event) => event.name ?? event.date ?? event.reason);
      showToast(
        `${t.schedules.imported(data.imported)} ${left.length ? interpolate(t.schedules.skipped, { events: t.list(left.slice(0, 5)) }) : ""}`,
      );
    } catch (error) {
      showToast(formatError(error));
    }
  };
  return (
    <label class="button file">
      <Icon name="plus" />
      {t.schedules.calendar}
      <input type="file" accept=".ics,text/calendar" class="unseen" onChange={(event) => void read(event.currentTarget)} />
    </label>
  );
}
