import type { LevelFigure, ServiceLevel } from "../../client/rondo";
import { useSchedules } from "../data/schedules";
import { fill, t } from "../texts";
import { PriorityTargets } from "./PriorityTargets";
import { NumberField, Select, Setting, Switch } from "./settings";

/** A service level as a form edits it. Null removes the target for later replies in a merge patch. */
export type ServiceLevelForm = Omit<ServiceLevel, "next_within_seconds"> & { next_within_seconds?: number | null };

const usual: ServiceLevelForm = { percent: 80, within_seconds: 120, hours: "always" };

interface Props {
  value: ServiceLevelForm | null;
  set: (value: ServiceLevelForm | null) => void;
  faults: Record<string, string>;
  hint: string;
}

/** The service level target in the form of a team or inbox. */
export function ServiceLevelFields({ value, set, faults, hint }: Props) {
  const hours = useClocks(value?.hours);
  return (
    <section class="part">
      <Setting name={t.sla.target} hint={hint}>
        <Switch on={value !== null} turn={(on) => set(on ? usual : null)} />
      </Setting>
      {value && (
        <>
          <Setting name={t.sla.share} fault={faults["/service_level/percent"]}>
            <NumberField value={value.percent} set={(n) => set({ ...value, percent: n ?? 0 })} least={1} most={100} unit="%" />
          </Setting>
          <Setting name={t.sla.within} hint={exactSpan(value.within_seconds)} fault={faults["/service_level/within_seconds"]}>
            <NumberField
              value={value.within_seconds}
              set={(n) => set({ ...value, within_seconds: n ?? 0 })}
              least={1}
              unit={t.setup.seconds}
            />
          </Setting>
          <Setting name={t.sla.next} hint={exactSpan(value.next_within_seconds ?? 0)} fault={faults["/service_level/next_within_seconds"]}>
            <NumberField
              value={value.next_within_seconds ?? null}
              set={(next_within_seconds) => set({ ...value, next_within_seconds })}
              least={1}
              empty="–"
              unit={t.setup.seconds}
            />
          </Setting>
          <Setting name={t.sla.hours} fault={faults["/service_level/hours"]}>
            <Select value={value.hours} options={hours} choose={(chosen) => set({ ...value, hours: chosen })} />
          </Setting>
          <PriorityTargets level={value} set={(by_priority) => set({ ...value, by_priority })} faults={faults} />
        </>
      )}
    </section>
  );
}

/** Returns the names of the clocks that a duration can be measured with, including the chosen one. */
export function useClocks(chosen = "always"): Record<string, string> {
  const clocks: Record<string, string> = {
    ...t.sla.clocks,
    ...Object.fromEntries((useSchedules() ?? []).map((one) => [one.id, one.name])),
  };
  clocks[chosen] ??= chosen;
  return clocks;
}

/** Formats a duration without rounding it. */
export function exactSpan(seconds: number): string {
  const [s, min, h] = t.reports.units;
  const parts = [
    [Math.floor(seconds / 3600), h],
    [Math.floor(seconds / 60) % 60, min],
    [seconds % 60, s],
  ];
  return parts.flatMap(([n, unit]) => (n ? `${n}\u00a0${unit}` : [])).join(" ");
}

/** Describes a target, such as "80% within 2 min". */
export function targetText(target: ServiceLevelForm | null): string {
  if (!target) return t.sla.none;
  const later = ({ next_within_seconds: seconds }: Pick<ServiceLevelForm, "next_within_seconds">) =>
    seconds ? `, ${fill(t.sla.laterSentence, { time: exactSpan(seconds) })}` : "";
  const first = fill(t.sla.sentence, { percent: t.sla.percent(target.percent), time: exactSpan(target.within_seconds) });
  const others = (target.by_priority ?? []).map(
    (entry) => fill(t.sla.prioritySentence, { priority: String(entry.priority), time: exactSpan(entry.within_seconds) }) + later(entry),
  );
  return [first + later(target), ...others].join("; ");
}

export const belowTarget = ({ percent, target_percent }: LevelFigure) => percent !== null && percent < (target_percent ?? 0);

/** Shows a service level, highlighted if it is below its target. */
export function Level({ level }: { level: LevelFigure }) {
  if (level.percent === null) return <span class="dim">–</span>;
  return (
    <span class={belowTarget(level) ? "late" : undefined} title={t.sla.counts(level.met, level.met + level.breached)}>
      {t.sla.percent(level.percent)}
    </span>
  );
}

/** Returns the line that goes below a service level. */
export const goalText = ({ target_percent }: LevelFigure) =>
  target_percent === null ? t.sla.none : fill(t.sla.goal, { percent: t.sla.percent(target_percent) });
