import { useRef } from "preact/hooks";
import { InlineLabel, Select } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { ParticipantPicker, toggleParticipant } from "../../components/ParticipantPicker";
import type { Draft } from "../../data/draft";
import { interpolate, t } from "../../texts";
import { dayName } from "./dayName";
import type { ScheduleForm, ShiftRow } from "./form";
import { HoursField } from "./HoursField";
import { days, formatMinutes, toTimeRange } from "./week";

interface Props {
  shift: ShiftRow;
  /** The index of the shift. */
  at: number;
  draft: Draft<ScheduleForm>;
  onRemove: () => void;
}

/** The form fields of a shift. A shift has the same hours on all its days. Its covers follow its name, and go with it. */
export function ShiftFields({ shift, at, draft: { form, set, fieldErrors }, onRemove }: Props) {
  const others = form.shifts.filter((_, index) => index !== at);
  const identifiesShift = (name: string) => name !== "" && !others.some((other) => other.name === name);
  // While it is typed, the name can be empty or that of another shift. The covers then keep the last one that was neither.
  const nameInCovers = useRef(shift.name);
  if (identifiesShift(shift.name)) nameInCovers.current = shift.name;
  const onChange = (change: Partial<ShiftRow>) => {
    const changed = { ...shift, ...change };
    const follows = (name: unknown) => name === nameInCovers.current && identifiesShift(changed.name);
    const exceptions = form.exceptions.map((row) => (follows(row.shift) ? { ...row, shift: changed.name } : row));
    set({ shifts: form.shifts.with(at, changed), exceptions });
  };
  const remove = () => {
    const isOwnCover = (row: ScheduleForm["exceptions"][number]) =>
      others.length ? row.shift === nameInCovers.current : row.agents?.length;
    onRemove();
    set({ shifts: others, exceptions: form.exceptions.filter((row) => !isOwnCover(row)) });
  };
  const error = Object.entries(fieldErrors).filter(([pointer]) => pointer.startsWith(`/shifts/${at}`));
  return (
    <div class="shift">
      <label>
        {t.setup.name}
        <input type="text" maxLength={60} value={shift.name} onInput={(event) => onChange({ name: event.currentTarget.value })} />
      </label>
      <InlineLabel name={t.entry.shiftHours}>
        <HoursField
          single
          name={t.entry.shiftHours}
          ranges={[toTimeRange(shift)]}
          onChange={([range]) => range && onChange({ from: formatMinutes(range[0]), to: formatMinutes(range[1]) })}
        />
      </InlineLabel>
      <fieldset class="row">
        <legend class="unseen">{t.schedules.days}</legend>
        {days.map((day, index) => (
          <label key={day} class="day-tick">
            <input
              type="checkbox"
              checked={shift.days.includes(day)}
              onChange={(event) => {
                const { checked } = event.currentTarget;
                onChange({ days: days.filter((item) => (item === day ? checked : shift.days.includes(item))) });
              }}
            />
            {dayName(index)}
          </label>
        ))}
      </fieldset>
      <ParticipantPicker
        name={interpolate(t.schedules.who, { shift: shift.name })}
        selected={shift.agents}
        onSelect={(participant, on) => onChange({ agents: toggleParticipant(shift.agents, participant, on) })}
        empty={t.schedules.chooseWho}
      />
      {shift.agents.length > 0 && (
        <Select
          name={t.schedules.rotate}
          value={shift.rotate}
          options={t.schedules.rotates}
          onSelect={(rotate) => onChange({ rotate, ...(rotate === "none" && { rotate_from: null }) })}
        />
      )}
      <button type="button" class="button plain" onClick={remove}>
        <Icon name="close" />
        {t.schedules.removeShift}
      </button>
      {error.map(([pointer, detail]) => (
        <p key={pointer} class="wrong">
          {detail}
        </p>
      ))}
    </div>
  );
}
