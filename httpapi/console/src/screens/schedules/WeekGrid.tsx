import { useRef, useState } from "preact/hooks";
import { participantName } from "../../components/ParticipantPicker";
import { clusterNow, secondTick } from "../../data/clock";
import type { Draft } from "../../data/draft";
import { interpolate, t } from "../../texts";
import { dayName } from "./dayName";
import { assignLanes, findCoverageGaps, type ScheduleForm, type ShiftRow } from "./form";
import { HoursField } from "./HoursField";
import {
  containsMinute,
  dayMinutes,
  days,
  formatMinutes,
  mergeRanges,
  rangesOnDay,
  subtractRange,
  type TimeRange,
  toTimeRange,
  toWeek,
} from "./week";

const cellMinutes = 30; // minutes
const lastCell = dayMinutes / cellMinutes - 1;

interface Cell {
  day: number;
  at: number;
}

/** A drag selection: a rectangle of days and times. */
interface DragSelection {
  from: Cell;
  to: Cell;
  /** Whether the selection removes hours. */
  erases: boolean;
}

interface Props {
  draft: Draft<ScheduleForm>;
  /** The index of the shift being edited, or undefined for the office hours. */
  brush: number | undefined;
  editable: boolean;
}

/** The weekly grid. Edit it by dragging, with the arrow keys and Space, or by typing a day's hours. */
export function WeekGrid({ draft, brush, editable }: Props) {
  const { form, set } = draft;
  const plot = useRef<HTMLDivElement>(null);
  const [stroke, setStroke] = useState<DragSelection>();
  const [at, setAt] = useState<Cell>({ day: 0, at: 18 });
  const shift = brush === undefined ? undefined : form.shifts[brush];
  const isPainted = ({ day, at }: Cell) =>
    containsMinute(shift ? (toWeek([shift])[day] ?? []) : (form.weekly[day] ?? []), at * cellMinutes);

  const cellAt = (event: PointerEvent): Cell => {
    const rows = Array.from(plot.current?.querySelectorAll(".hours") ?? []);
    const box = rows[0]?.getBoundingClientRect();
    const found = rows.findIndex((row) => event.clientY < row.getBoundingClientRect().bottom);
    if (!box) return { day: 0, at: 0 };
    const x = getComputedStyle(rows[0] as Element).direction === "rtl" ? box.right - event.clientX : event.clientX - box.left;
    return { day: found < 0 ? 6 : found, at: Math.max(0, Math.min(lastCell, Math.floor((x / box.width) * (lastCell + 1)))) };
  };
  const paint = (done: DragSelection) => set(applySelection(form, brush, done));
  const start = (event: PointerEvent) => {
    if (!editable || event.button !== 0) return;
    const from = cellAt(event);
    let now: DragSelection = { from, to: from, erases: isPainted(from) };
    setStroke(now);
    setAt(from);
    const drag = (moved: PointerEvent) => {
      now = { ...now, to: cellAt(moved) };
      setStroke(now);
    };
    const end = (ended: PointerEvent) => {
      removeEventListener("pointermove", drag);
      removeEventListener("pointerup", end);
      removeEventListener("pointercancel", end);
      setStroke(undefined);
      if (ended.type === "pointerup") paint(now);
    };
    addEventListener("pointermove", drag);
    addEventListener("pointerup", end);
    addEventListener("pointercancel", end);
  };
  const press = (event: KeyboardEvent) => {
    const rtl = plot.current && getComputedStyle(plot.current).direction === "rtl" ? -1 : 1;
    const steps: Record<string, [number, number]> = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -rtl], ArrowRight: [0, rtl] };
    const step = steps[event.key];
    if (!editable || (!step && event.key !== " ")) return;
    event.preventDefault();
    if (!step) return paint({ from: at, to: at, erases: isPainted(at) });
    const next = { day: (at.day + step[0] + 7) % 7, at: Math.max(0, Math.min(lastCell, at.at + step[1])) };
    if (event.shiftKey) paint({ from: at, to: next, erases: !isPainted(at) });
    setAt(next);
  };
  const state = isPainted(at) ? (shift?.name ?? t.schedules.open) : shift ? t.schedules.notOn : t.schedules.closed;
  secondTick.value;
  const moment = currentTimeIn(form.zone);
  const lanes = assignLanes(form.shifts);
  const gaps = form.shifts.length ? findCoverageGaps(form) : [];
  return (
    <div class="week" style={{ "--day": `${Math.max(56, 23 * (Math.max(...lanes, 0) + 1) + 12)}px` }}>
      <div class="scale" aria-hidden="true">
        {[0, 3, 6, 9, 12, 15, 18, 21, 24].map((hour) => (
          <span key={hour} style={{ insetInlineStart: `${(hour / 24) * 100}%` }}>
            {hour}
          </span>
        ))}
      </div>
      <div
        ref={plot}
        class="plot"
        role="application"
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the grid handles keyboard input
        tabIndex={0}
        aria-label={interpolate(t.schedules.keys, { brush: shift?.name ?? t.schedules.opening })}
        aria-describedby="cell"
        onPointerDown={start}
        onKeyDown={press}
      >
        {days.map((day, index) => (
          <div key={day} class="hours">
            {rangesOnDay(form.weekly, index).map((span) => (
              <TimeBand key={`open${span[0]}`} span={span} look="open" />
            ))}
            {form.shifts.map((item, lane) =>
              rangesOnDay(toWeek([item]), index).map((span) => (
                <ShiftBand
                  key={`${item.name}${span[0]}`}
                  shift={item}
                  span={span}
                  lane={lanes[lane] ?? 0}
                  selected={item === shift}
                  on={moment.day === index && containsMinute([span], moment.minute)}
                />
              )),
            )}
            {gaps[index]?.map((span) => (
              <TimeBand key={`gap${span[0]}`} span={span} look="gap" />
            ))}
            {stroke && isBetween(index, stroke.from.day, stroke.to.day) && (
              <TimeBand span={selectionTimeRange(stroke)} look={stroke.erases ? "stroke wipes" : "stroke"} />
            )}
            {at.day === index && <TimeBand span={[at.at * cellMinutes, (at.at + 1) * cellMinutes]} look="cursor" />}
            {moment.day === index && <span class="now-line" style={{ insetInlineStart: `${(moment.minute / dayMinutes) * 100}%` }} />}
          </div>
        ))}
      </div>
      <div class="names">
        {days.map((day, index) => (
          <b key={day}>{dayName(index)}</b>
        ))}
      </div>
      <div class="typed">
        {days.map((day, index) => (
          <DayHours
            key={day}
            day={index}
            spans={form.weekly[index] ?? []}
            onChange={(spans) => set({ weekly: form.weekly.map((old, d) => (d === index ? spans : old)) })}
          />
        ))}
      </div>
      <p id="cell" class="unseen" aria-live="polite">
        {dayName(at.day, "long")} {formatMinutes(at.at * cellMinutes)}, {state}
      </p>
      <p class="small dim hint">{shift ? t.schedules.paintShift : t.schedules.paintOpen}</p>
    </div>
  );
}

const isBetween = (day: number, a: number, b: number) => day >= Math.min(a, b) && day <= Math.max(a, b);

const selectionTimeRange = ({ from, to }: DragSelection): TimeRange => [
  Math.min(from.at, to.at) * cellMinutes,
  (Math.max(from.at, to.at) + 1) * cellMinutes,
];

/** Applies a selection. A shift takes the selected hours on all its days. */
function applySelection(form: ScheduleForm, brush: number | undefined, stroke: DragSelection): Partial<ScheduleForm> {
  const span = selectionTimeRange(stroke);
  const hit = (day: number) => isBetween(day, stroke.from.day, stroke.to.day);
  if (brush === undefined)
    return {
      weekly: form.weekly.map((spans, day) => {
        if (!hit(day)) return spans;
        return stroke.erases ? subtractRange(spans, span) : mergeRanges([...spans, span]);
      }),
    };
  const change = (shift: ShiftRow): ShiftRow => ({
    ...shift,
    days: days.filter((day, index) => (hit(index) ? !stroke.erases : shift.days.includes(day))),
    ...(!stroke.erases && shiftHoursAfterDrag(shift, span)),
  });
  return { shifts: form.shifts.map((shift, index) => (index === brush ? change(shift) : shift)) };
}

/** A click adds a day with the shift's current hours. A drag sets new hours. */
function shiftHoursAfterDrag(shift: ShiftRow, [from, to]: TimeRange): Partial<ShiftRow> {
  const [begin, end] = toTimeRange(shift);
  const click = to - from === cellMinutes && from >= begin && to <= end;
  return click ? {} : { from: formatMinutes(from), to: formatMinutes(to) };
}

function TimeBand({ span: [from, to], look }: { span: TimeRange; look: string }) {
  return <span class={`band ${look}`} style={bandPosition(from, to)} />;
}

const bandPosition = (from: number, to: number) => ({
  insetInlineStart: `${(from / dayMinutes) * 100}%`,
  inlineSize: `${((to - from) / dayMinutes) * 100}%`,
});

interface ShiftBandProps {
  shift: ShiftRow;
  span: TimeRange;
  lane: number;
  selected: boolean;
  on: boolean;
}

function ShiftBand({ shift, span, lane, selected, on }: ShiftBandProps) {
  const names = t.list(shift.agents.map(participantName));
  const who =
    shift.rotate === "none" || shift.agents.length < 2 ? names : `${names} (${t.schedules.rotates[shift.rotate as "daily" | "weekly"]})`;
  return (
    <span
      class={["band shift-band", selected && "chosen", on && "on"].filter(Boolean).join(" ")}
      style={{ ...bandPosition(...span), insetBlockStart: `${lane * 23 + 4}px` }}
      title={`${shift.name}: ${who}`}
    >
      <b>{shift.name}</b> {who}
    </span>
  );
}

/** Returns the current weekday and minute in a time zone. */
function currentTimeIn(zone: string): { day: number; minute: number } {
  const clock = new Intl.DateTimeFormat("en", { timeZone: zone, weekday: "short", hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
  const parts = Object.fromEntries(clock.formatToParts(clusterNow()).map(({ type, value }) => [type, value.toLowerCase()]));
  return { day: (days as readonly string[]).indexOf(parts.weekday ?? ""), minute: Number(parts.hour) * 60 + Number(parts.minute) };
}

interface DayHoursProps {
  day: number;
  spans: TimeRange[];
  onChange: (spans: TimeRange[]) => void;
}

/** The text field for a day's hours, such as 9-12, 13:30-16. */
function DayHours({ day, spans, onChange }: DayHoursProps) {
  return (
    <div class="day-hours">
      <span class="narrow-only" aria-hidden="true">
        {dayName(day)}
      </span>
      <HoursField
        name={interpolate(t.schedules.hoursOn, { day: dayName(day, "long") })}
        placeholder={t.schedules.closed}
        ranges={spans}
        onChange={onChange}
      />
    </div>
  );
}
