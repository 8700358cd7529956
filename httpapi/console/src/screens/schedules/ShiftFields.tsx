import { InlineLabel, Select } from "../../components/formControls";
import { Icon } from "../../components/Icon";
import { ParticipantPicker, toggleParticipant } from "../../components/ParticipantPicker";
import { interpolate, t } from "../../texts";
import { dayName } from "./dayName";
import type { ShiftRow } from "./form";
import { HoursField } from "./HoursField";
import { days, formatMinutes, toTimeRange } from "./week";

interface Props {
  shift: ShiftRow;
  /** The index of the shift. */
  at: number;
  fieldErrors: Record<string, string>;
  onChange: (change: Partial<ShiftRow>) => void;
  remove: () => void;
}

/** The form fields of a shift. A shift has the same hours on all its days. */
export function ShiftFields({ shift, at, fieldErrors, onChange, remove }: Props) {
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
