import { Select, SettingRow } from "../../components/formControls";
import { listTimeZones } from "../../components/timeZones";
import { isUpgradedTo } from "../../data/api";
import { userTimeZone } from "../../data/overview";
import { t } from "../../texts";
import { HoursField } from "../schedules/HoursField";
import { formatMinutes, toTimeRange } from "../schedules/week";

const weekdays = ["mon", "tue", "wed", "thu", "fri"];

export const workingDays = {
  weekdays,
  withSaturday: [...weekdays, "sat"],
  daily: [...weekdays, "sat", "sun"],
};

export interface WorkingHours {
  days: keyof typeof workingDays;
  from: string;
  to: string;
  zone: string;
}

interface Props {
  value: WorkingHours | undefined;
  onChange: (hours: WorkingHours | undefined) => void;
}

/** Asks when a team works, so that Rondo knows which requests an agent cannot have seen before their time off. */
export function WorkingHoursFields({ value, onChange }: Props) {
  if (!isUpgradedTo(15)) return null;
  const texts = t.elsewhere.hours;
  const selectDays = (days: WorkingHours["days"] | "unknown") =>
    onChange(days === "unknown" ? undefined : { from: "09:00", to: "17:00", zone: userTimeZone, ...value, days });
  return (
    <>
      <SettingRow name={texts.question} hint={texts.hint}>
        <Select value={value?.days ?? "unknown"} options={texts.days} onSelect={selectDays} />
      </SettingRow>
      {value && (
        <>
          <SettingRow name={texts.range}>
            <HoursField
              single
              name={texts.range}
              ranges={[toTimeRange(value)]}
              onChange={([range]) => range && onChange({ ...value, from: formatMinutes(range[0]), to: formatMinutes(range[1]) })}
            />
          </SettingRow>
          <SettingRow name={texts.zone}>
            <Select value={value.zone} options={listTimeZones(value.zone)} onSelect={(zone) => onChange({ ...value, zone })} />
          </SettingRow>
        </>
      )}
    </>
  );
}
