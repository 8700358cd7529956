import { useState } from "preact/hooks";
import type { Schedule } from "../../../client/rondo";
import { DeleteButton } from "../../components/DeleteButton";
import { EditableTitle } from "../../components/EditableTitle";
import { Select, SettingRow, Switch } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { SaveBar } from "../../components/SaveBar";
import { listTimeZones } from "../../components/timeZones";
import { SimulateButton, toSimulatedChanges } from "../../components/whatif/SimulateButton";
import { api } from "../../data/api";
import { type Draft, useDraft } from "../../data/draft";
import { canSupervise } from "../../data/roles";
import { writeRequest } from "../../data/writeRequest";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { describeScheduleChanges } from "./changes";
import { fieldMergers, findCoverageGaps, type ScheduleForm, toForm, toPatch } from "./form";
import { Roster } from "./Roster";
import { ScheduleExceptions } from "./ScheduleExceptions";
import { ShiftFields } from "./ShiftFields";
import { ShiftSwap } from "./ShiftSwap";
import { WeekGrid } from "./WeekGrid";
import { totalMinutes } from "./week";

/** The settings of a schedule: office hours and shifts on a weekly grid. */
export function ScheduleSettings({ schedule }: { schedule: Schedule }) {
  const path = { id: schedule.id };
  const draft = useDraft({
    subject: `schedules/${schedule.id}`,
    row: schedule,
    toForm,
    fieldMergers,
    read: async () => (await api.call("GET /v1/schedules/{id}", { path })).data,
    change: (form, changed) => writeRequest("PATCH /v1/schedules/{id}", { path, body: toPatch(form, changed) }),
  });
  const { form, set } = draft;
  const canEdit = canSupervise();
  const [brush, setBrush] = useState<number>();
  const selected = brush === undefined ? undefined : form.shifts[brush];
  return (
    <>
      <header class="head">
        <EditableTitle
          backLink={["schedules", t.schedules.title]}
          name={form.name}
          onChange={canEdit ? (name) => set({ name }) : undefined}
        />
        <p class="soft">
          {[schedule.open ? t.schedules.openNow : t.schedules.closedNow, describeCurrentShifts(schedule)].filter(Boolean).join(" ")}
        </p>
        {!canEdit && <p class="soft">{t.schedules.readOnly}</p>}
      </header>
      <fieldset disabled={!canEdit}>
        <WeeklyHoursSummary form={form} />
        <BrushPicker draft={draft} selected={brush} onSelect={setBrush} />
        {selected && brush !== undefined && (
          <ShiftFields key={brush} draft={draft} shift={selected} at={brush} onRemove={() => setBrush(undefined)} />
        )}
        <WeekGrid draft={draft} brush={selected ? brush : undefined} editable={canEdit} />
        <ScheduleExceptions draft={draft} schedule={schedule} />
        <ShiftSwap draft={draft} schedule={schedule} />
        <section class="part">
          <SettingRow name={t.schedules.fields.zone} error={draft.fieldErrors["/zone"]}>
            <Select value={form.zone} options={listTimeZones(form.zone)} onSelect={(zone) => set({ zone })} />
          </SettingRow>
          <SettingRow name={t.schedules.fields.presence} hint={t.schedules.presenceHint}>
            <Switch checked={form.presence} onChange={(presence) => set({ presence })} />
          </SettingRow>
        </section>
        {canEdit && (
          <p class="part">
            <DeleteButton
              name={t.schedules.remove}
              question={interpolate(t.schedules.confirmDelete, { schedule: schedule.name })}
              operation="DELETE /v1/schedules/{id}"
              args={{ path }}
              successMessage={interpolate(t.setup.removed, { name: schedule.name })}
              subject={`schedules/${schedule.id}`}
              redirectTo={routeUrl("schedules")}
            />
          </p>
        )}
        <SaveBar
          draft={draft}
          names={t.schedules.fields}
          describeChanges={describeScheduleChanges}
          simulateButton={<SimulateButton changes={() => toSimulatedChanges(draft.change())} />}
        />
      </fieldset>
      {schedule.shifts.length > 0 && <Roster schedule={schedule} />}
    </>
  );
}

const describeCurrentShifts = (schedule: Schedule) =>
  schedule.on_shift.length ? interpolate(t.schedules.onNow, { shifts: t.list(schedule.on_shift) }) : "";

/** Shows the weekly office hours and how many have no shift coverage. */
function WeeklyHoursSummary({ form }: { form: ScheduleForm }) {
  const open = form.weekly.reduce((sum, spans) => sum + totalMinutes(spans), 0);
  const gaps = form.shifts.length ? findCoverageGaps(form).reduce((sum, spans) => sum + totalMinutes(spans), 0) : 0;
  return (
    <p class="soft">
      {open
        ? interpolate(t.schedules.hours, { hours: formatHours(open) })
        : form.shifts.length
          ? t.schedules.asShifts
          : t.schedules.neverOpen}{" "}
      {gaps > 0 && <span class="late">{interpolate(t.schedules.gaps, { hours: formatHours(gaps) })}</span>}
    </p>
  );
}

const formatHours = (minutes: number) => (minutes / 60).toLocaleString(t.language, { maximumFractionDigits: 2 });

interface BrushPickerProps {
  draft: Draft<ScheduleForm>;
  selected: number | undefined;
  onSelect: (brush: number | undefined) => void;
}

/** Selects what the grid edits: the office hours or a shift. */
function BrushPicker({ draft: { form, set }, selected, onSelect }: BrushPickerProps) {
  const add = () => {
    const names = new Set(form.shifts.map((shift) => shift.name));
    let n = form.shifts.length + 1;
    while (names.has(interpolate(t.schedules.newShift, { n: String(n) }))) n++;
    const name = interpolate(t.schedules.newShift, { n: String(n) });
    const defaults = {
      days: ["mon", "tue", "wed", "thu", "fri"],
      from: "09:00",
      to: "17:00",
      agents: [],
      rotate: "none" as const,
      rotate_from: null,
    };
    set({ shifts: [...form.shifts, { name, ...defaults }] });
    onSelect(form.shifts.length);
  };
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset would need a visible legend
    <div class="row wrap brushes" role="group" aria-label={t.schedules.paint}>
      <span class="dim">{t.schedules.paint}</span>
      <button type="button" class="button" aria-pressed={selected === undefined} onClick={() => onSelect(undefined)}>
        {t.schedules.opening}
      </button>
      {form.shifts.map((shift, index) => (
        <button key={shift.name} type="button" class="button" aria-pressed={selected === index} onClick={() => onSelect(index)}>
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
