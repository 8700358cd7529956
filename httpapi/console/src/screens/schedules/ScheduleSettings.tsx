import { useState } from "preact/hooks";
import type { Schedule } from "../../../client/rondo";
import { api } from "../../data/api";
import { change } from "../../data/change";
import { type Draft, useDraft } from "../../data/draft";
import { supervises } from "../../data/roles";
import { Icon } from "../../parts/Icon";
import { Remove } from "../../parts/Remove";
import { SaveBar } from "../../parts/SaveBar";
import { Select, Setting, Switch } from "../../parts/settings";
import { Title } from "../../parts/Title";
import { changesOf, TryButton } from "../../parts/whatif/TryButton";
import { zones } from "../../parts/zones";
import { at } from "../../shell/route";
import { fill, t } from "../../texts";
import { formOf, gapsOf, merges, patchOf, type ScheduleForm } from "./form";
import { OtherDays } from "./OtherDays";
import { Roster } from "./Roster";
import { ShiftFields } from "./ShiftFields";
import { Swap } from "./Swap";
import { WeekPlot } from "./WeekPlot";
import { lengthOf } from "./week";

/** The settings of a schedule: office hours and shifts on a weekly grid. */
export function ScheduleSettings({ schedule }: { schedule: Schedule }) {
  const path = { id: schedule.id };
  const draft = useDraft({
    subject: `schedules/${schedule.id}`,
    row: schedule,
    formOf,
    merges,
    read: async () => (await api.call("GET /v1/schedules/{id}", { path })).data,
    change: (form, changed) => change("PATCH /v1/schedules/{id}", { path, body: patchOf(form, changed) }),
  });
  const { form, set } = draft;
  const may = supervises();
  const [brush, setBrush] = useState<number>();
  const chosen = brush === undefined ? undefined : form.shifts[brush];
  const words = (field: keyof ScheduleForm, value: unknown) => (field === "presence" ? (value ? t.setup.on : t.setup.off) : String(value));
  return (
    <>
      <header class="head">
        <Title up={["schedules", t.schedules.title]} name={form.name} set={may ? (name) => set({ name }) : undefined} />
        <p class="soft">{[schedule.open ? t.schedules.openNow : t.schedules.closedNow, onNow(schedule)].filter(Boolean).join(" ")}</p>
        {!may && <p class="soft">{t.schedules.readOnly}</p>}
      </header>
      <fieldset disabled={!may}>
        <Sum form={form} />
        <Brushes draft={draft} chosen={brush} choose={setBrush} />
        {chosen && brush !== undefined && (
          <ShiftFields
            key={brush}
            shift={chosen}
            faults={draft.faults}
            at={brush}
            set={(change) => set({ shifts: form.shifts.map((one, k) => (k === brush ? { ...one, ...change } : one)) })}
            remove={() => {
              setBrush(undefined);
              set({ shifts: form.shifts.filter((_, k) => k !== brush) });
            }}
          />
        )}
        <WeekPlot draft={draft} brush={chosen ? brush : undefined} may={may} />
        <OtherDays draft={draft} schedule={schedule} />
        <Swap draft={draft} schedule={schedule} />
        <section class="part">
          <Setting name={t.schedules.fields.zone} fault={draft.faults["/zone"]}>
            <Select value={form.zone} options={zones(form.zone)} choose={(zone) => set({ zone })} />
          </Setting>
          <Setting name={t.schedules.fields.presence} hint={t.schedules.presenceHint}>
            <Switch on={form.presence} turn={(presence) => set({ presence })} />
          </Setting>
        </section>
        {may && (
          <p class="part">
            <Remove
              name={t.schedules.remove}
              question={fill(t.schedules.removing, { schedule: schedule.name })}
              call="DELETE /v1/schedules/{id}"
              given={{ path }}
              done={fill(t.setup.removed, { name: schedule.name })}
              subject={`schedules/${schedule.id}`}
              then={at("schedules")}
            />
          </p>
        )}
        <SaveBar draft={draft} names={t.schedules.fields} words={words} trial={<TryButton changes={() => changesOf(draft.change())} />} />
      </fieldset>
      {schedule.shifts.length > 0 && <Roster schedule={schedule} />}
    </>
  );
}

const onNow = (schedule: Schedule) => (schedule.on_shift.length ? fill(t.schedules.onNow, { shifts: t.list(schedule.on_shift) }) : "");

/** Shows the weekly office hours and how many have no shift coverage. */
function Sum({ form }: { form: ScheduleForm }) {
  const open = form.weekly.reduce((sum, spans) => sum + lengthOf(spans), 0);
  const gaps = form.shifts.length ? gapsOf(form).reduce((sum, spans) => sum + lengthOf(spans), 0) : 0;
  return (
    <p class="soft">
      {open ? fill(t.schedules.hours, { hours: hoursText(open) }) : form.shifts.length ? t.schedules.asShifts : t.schedules.neverOpen}{" "}
      {gaps > 0 && <span class="late">{fill(t.schedules.gaps, { hours: hoursText(gaps) })}</span>}
    </p>
  );
}

const hoursText = (minutes: number) => (minutes / 60).toLocaleString(t.language, { maximumFractionDigits: 2 });

interface BrushesProps {
  draft: Draft<ScheduleForm>;
  chosen: number | undefined;
  choose: (brush: number | undefined) => void;
}

/** Selects what the grid edits: the office hours or a shift. */
function Brushes({ draft: { form, set }, chosen, choose }: BrushesProps) {
  const add = () => {
    const names = new Set(form.shifts.map((shift) => shift.name));
    let n = form.shifts.length + 1;
    while (names.has(fill(t.schedules.newShift, { n: String(n) }))) n++;
    const name = fill(t.schedules.newShift, { n: String(n) });
    const usual = {
      days: ["mon", "tue", "wed", "thu", "fri"],
      from: "09:00",
      to: "17:00",
      agents: [],
      rotate: "none" as const,
      rotate_from: null,
    };
    set({ shifts: [...form.shifts, { name, ...usual }] });
    choose(form.shifts.length);
  };
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset would need a visible legend
    <div class="row wrap brushes" role="group" aria-label={t.schedules.paint}>
      <span class="dim">{t.schedules.paint}</span>
      <button type="button" class="button" aria-pressed={chosen === undefined} onClick={() => choose(undefined)}>
        {t.schedules.opening}
      </button>
      {form.shifts.map((shift, k) => (
        <button key={shift.name} type="button" class="button" aria-pressed={chosen === k} onClick={() => choose(k)}>
          {shift.name}
        </button>
      ))}
      <button type="button" class="button plain" onClick={add}>
        <Icon name="plus" />
        {t.schedules.addShift}
      </button>
    </div>
  );
}
