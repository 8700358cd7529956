import { useState } from "preact/hooks";
import type { Participant, Schedule, ScheduleException } from "../../../client/rondo";
import { api } from "../../data/api";
import { type Draft, wordsOf } from "../../data/draft";
import { Icon } from "../../parts/Icon";
import { People, participantName, withPerson } from "../../parts/People";
import { Select } from "../../parts/settings";
import { say } from "../../shell/toast";
import { fill, t } from "../../texts";
import { dateText } from "./dayName";
import { keptBeside } from "./duties";
import type { ScheduleForm } from "./form";
import { readSpans, timeOf } from "./week";

/** A schedule's holidays and exceptions. */
export function OtherDays({ draft: { form, set, faults }, schedule }: { draft: Draft<ScheduleForm>; schedule: Schedule }) {
  const today = new Date().toLocaleDateString("en-CA", { timeZone: form.zone });
  const coming = form.exceptions
    .filter((one) => (one.date ?? "") >= today)
    .sort((one, other) => `${one.date}${one.from}`.localeCompare(`${other.date}${other.from}`));
  const wrong = Object.entries(faults).filter(([pointer]) => pointer.startsWith("/exceptions"));
  return (
    <section class="part">
      <h2>{t.schedules.other}</h2>
      {!coming.length && <p class="soft">{t.schedules.noOther}</p>}
      <ul class="rows">
        {coming.map((one) => (
          <li key={JSON.stringify(one)}>
            <span class="grow">
              <bdi>{one.name}</bdi> <span class="dim">{dateText(one.date ?? "")}</span>
            </span>
            <span class="soft" dir={one.from ? "ltr" : undefined}>
              {one.closed ? t.schedules.closed : one.from ? `${one.from}–${one.to}` : !one.agents?.length && t.schedules.usual}
            </span>
            {!!one.agents?.length && <span class="soft">{coverText(one)}</span>}
            <button
              type="button"
              class="button plain icon-only"
              aria-label={fill(t.setup.takeOut, { agent: `${one.name ?? ""} ${dateText(one.date ?? "")}` })}
              onClick={() => set({ exceptions: form.exceptions.filter((other) => other !== one) })}
            >
              <Icon name="close" />
            </button>
          </li>
        ))}
      </ul>
      {wrong.map(([pointer, detail]) => (
        <p key={pointer} class="wrong">
          {detail}
        </p>
      ))}
      <AddDay
        shifts={form.shifts.map((shift) => shift.name)}
        add={(more) => set({ exceptions: [...more.reduce(keptBeside, form.exceptions), ...more] })}
      />
      <Calendar schedule={schedule} />
    </section>
  );
}

function coverText({ agents, shift }: ScheduleException) {
  const names = t.list((agents ?? []).map((one) => participantName(one as Participant)));
  return shift ? fill(t.schedules.coversShift, { agents: names, shift }) : fill(t.schedules.covers, { agents: names });
}

/** Adds an exception: closed, different hours, or shift cover. */
function AddDay({ shifts, add }: { shifts: string[]; add: (days: ScheduleException[]) => void }) {
  const [date, setDate] = useState("");
  const [name, setName] = useState("");
  const [hours, setHours] = useState("");
  const [instead, setInstead] = useState<Participant[]>([]);
  const [shift, setShift] = useState("");
  const spans = readSpans(hours);
  const submit = () => {
    if (!date || !spans) return;
    const covered = instead.length > 0 && { agents: instead, ...(shift && { shift }) };
    const more = { date, ...(name.trim() && { name: name.trim() }), ...covered };
    add(
      spans.length
        ? spans.map(([from, to]) => ({ ...more, closed: false, from: timeOf(from), to: timeOf(to) }))
        : [{ ...more, closed: !covered }],
    );
    setInstead([]);
    setShift("");
    setDate("");
    setName("");
    setHours("");
  };
  const enter = (event: KeyboardEvent) => event.key === "Enter" && submit();
  return (
    <div class="add">
      <label>
        {t.schedules.date}
        <input type="date" value={date} onInput={(event) => setDate(event.currentTarget.value)} onKeyDown={enter} />
      </label>
      <label>
        {t.schedules.why}
        <input type="text" maxLength={60} value={name} onInput={(event) => setName(event.currentTarget.value)} onKeyDown={enter} />
      </label>
      <label>
        {t.schedules.hoursThen}
        <input
          type="text"
          dir="ltr"
          placeholder={instead.length ? t.schedules.usual : t.schedules.closed}
          aria-invalid={!spans}
          value={hours}
          onInput={(event) => setHours(event.currentTarget.value)}
          onKeyDown={enter}
        />
      </label>
      {shifts.length > 0 && (
        <People
          name={t.schedules.instead}
          chosen={instead}
          choose={(one, on) => setInstead(withPerson(instead, one, on))}
          empty={t.schedules.nobodyElse}
        />
      )}
      {instead.length > 0 && shifts.length > 1 && (
        <Select
          name={t.schedules.eachShift}
          value={shift}
          options={{ "": t.schedules.eachShift, ...Object.fromEntries(shifts.map((one) => [one, one])) }}
          choose={setShift}
        />
      )}
      <button type="button" class="button" disabled={!date || !spans} onClick={submit}>
        <Icon name="plus" />
        {t.schedules.addDay}
      </button>
      {!spans && <p class="wrong">{t.schedules.unreadable}</p>}
    </div>
  );
}

/** Decodes a calendar file as UTF-8, UTF-16 or the Windows code page. */
function textOf(bytes: ArrayBuffer): string {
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
function Calendar({ schedule }: { schedule: Schedule }) {
  const read = async (input: HTMLInputElement) => {
    const file = input.files?.[0];
    input.value = "";
    if (!file) return;
    try {
      const { data } = await api.call("POST /v1/schedules/{id}/holidays", {
        path: { id: schedule.id },
        body: { ics: textOf(await file.arrayBuffer()) },
      });
      const left = data.skipped.map((event) => event.name ?? event.date ?? event.reason);
      say(`${t.schedules.imported(data.imported)} ${left.length ? fill(t.schedules.leftOut, { events: t.list(left.slice(0, 5)) }) : ""}`);
    } catch (error) {
      say(wordsOf(error));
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
