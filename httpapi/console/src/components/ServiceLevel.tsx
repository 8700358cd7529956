import type { LevelFigure, ServiceLevel } from "../../client/rondo";
import { useSchedules } from "../data/schedules";
import { priorityLabel } from "../screens/timeline/priority";
import { interpolate, t } from "../texts";
import { formatExactDuration } from "../texts/times";
import { describeChange } from "./changeLines";
import { DurationField } from "./DurationField";
import { NumberField, Select, SettingRow, Switch } from "./formControls";
import { PriorityTargets } from "./PriorityTargets";

export { formatExactDuration };

/** A service level as a form edits it. Null removes the target for later replies in a merge patch. */
export type ServiceLevelForm = Omit<ServiceLevel, "next_within_seconds"> & { next_within_seconds?: number | null };

const defaultTarget: ServiceLevelForm = { percent: 80, within_seconds: 120, hours: "always" };

interface Props {
  value: ServiceLevelForm | null;
  onChange: (value: ServiceLevelForm | null) => void;
  fieldErrors: Record<string, string>;
  hint: string;
}

/** The service level target in the form of a team or inbox. */
export function ServiceLevelFields({ value, onChange, fieldErrors, hint }: Props) {
  const hours = useClockOptions(value?.hours);
  return (
    <section>
      <SettingRow name={t.sla.target} hint={hint}>
        <Switch checked={value !== null} onChange={(on) => onChange(on ? defaultTarget : null)} />
      </SettingRow>
      {value && (
        <>
          <SettingRow name={t.sla.share} error={fieldErrors["/service_level/percent"]}>
            <NumberField value={value.percent} onChange={(n) => onChange({ ...value, percent: n ?? 0 })} min={1} max={100} unit="%" />
          </SettingRow>
          <SettingRow name={t.sla.within} error={fieldErrors["/service_level/within_seconds"]}>
            <DurationField
              name={t.sla.within}
              seconds={value.within_seconds}
              onChange={(within_seconds) => onChange({ ...value, within_seconds })}
            />
          </SettingRow>
          <SettingRow name={t.sla.next} error={fieldErrors["/service_level/next_within_seconds"]}>
            <DurationField
              name={t.sla.next}
              seconds={value.next_within_seconds ?? 0}
              onChange={(seconds) => onChange({ ...value, next_within_seconds: seconds || null })}
              placeholder={t.setup.off}
            />
          </SettingRow>
          <SettingRow name={t.sla.hours} error={fieldErrors["/service_level/hours"]}>
            <Select value={value.hours} options={hours} onSelect={(selected) => onChange({ ...value, hours: selected })} />
          </SettingRow>
          <PriorityTargets level={value} onChange={(by_priority) => onChange({ ...value, by_priority })} fieldErrors={fieldErrors} />
        </>
      )}
    </section>
  );
}

/** Returns the names of the clocks that a duration can be measured with, including the chosen one. */
export function useClockOptions(selected = "always"): Record<string, string> {
  const clocks: Record<string, string> = {
    ...t.sla.clocks,
    ...Object.fromEntries((useSchedules() ?? []).map((schedule) => [schedule.id, schedule.name])),
  };
  clocks[selected] ??= selected;
  return clocks;
}

/** Describes a target, such as "80% within 2 min". */
export function formatTarget(target: ServiceLevelForm | null): string {
  if (!target) return t.sla.none;
  const later = ({ next_within_seconds: seconds }: Pick<ServiceLevelForm, "next_within_seconds">) =>
    seconds ? `, ${interpolate(t.sla.laterSentence, { time: formatExactDuration(seconds) })}` : "";
  const first = interpolate(t.sla.sentence, { percent: t.sla.percent(target.percent), time: formatExactDuration(target.within_seconds) });
  const others = (target.by_priority ?? []).map(
    (entry) =>
      interpolate(t.sla.prioritySentence, { priority: priorityLabel(entry.priority), time: formatExactDuration(entry.within_seconds) }) +
      later(entry),
  );
  return [first + later(target), ...others].join("; ");
}

/** Describes how a target changed, including the clock that it is measured with. */
export function describeTargetChanges(from: ServiceLevelForm | null, to: ServiceLevelForm | null): string[] {
  const clocks: Record<string, string> = t.sla.clocks;
  const [oldClock = "", newClock = ""] = [from, to].map((target) => target?.hours ?? "always").map((hours) => clocks[hours] ?? hours);
  const clock = to && oldClock !== newClock ? [describeChange(t.sla.hours, oldClock, newClock)] : [];
  const [was, is] = [formatTarget(from), formatTarget(to)];
  return was === is && clock.length ? clock : [describeChange(t.sla.target, was, is), ...clock];
}

export const isBelowTarget = ({ percent, target_percent }: LevelFigure) => percent !== null && percent < (target_percent ?? 0);

/** Shows a service level, highlighted if it is below its target. */
export function ServiceLevelValue({ level }: { level: LevelFigure }) {
  if (level.percent === null) return <span class="dim">{level.not_measured ? t.elsewhere.notMeasured : "–"}</span>;
  return (
    <span class={isBelowTarget(level) ? "late" : undefined} title={t.sla.counts(level.met, level.met + level.breached)}>
      {t.sla.percent(level.percent)}
    </span>
  );
}

/** Returns the line that goes below a service level. */
export const formatGoal = ({ target_percent }: LevelFigure) =>
  target_percent === null ? t.sla.none : interpolate(t.sla.goal, { percent: t.sla.percent(target_percent) });
