import type { ServiceLevel } from "../../client/rondo";
import { allLevels, namedLevels, priorityLabel } from "../screens/timeline/priority";
import { interpolate, t } from "../texts";
import { DurationField } from "./DurationField";
import { InlineLabel, SettingButtonRow } from "./formControls";
import { PrioritySelect } from "./PrioritySelect";

type Entry = NonNullable<ServiceLevel["by_priority"]>[number];

interface Props {
  level: Pick<ServiceLevel, "by_priority" | "within_seconds">;
  onChange: (entries: Entry[]) => void;
  fieldErrors: Record<string, string>;
}

/** The times of a service level target for higher priorities. */
export function PriorityTargets({ level, onChange, fieldErrors }: Props) {
  const entries = level.by_priority ?? [];
  const unused = [...namedLevels, ...allLevels].find((priority) => priority > 0 && !entries.some((entry) => entry.priority === priority));
  const change = (at: number, part: Partial<Entry>) =>
    onChange(entries.map((entry, index) => (index === at ? { ...entry, ...part } : entry)));
  const fieldError = Object.entries(fieldErrors).find(([pointer]) => pointer.startsWith("/service_level/by_priority"))?.[1];
  return (
    <>
      <SettingButtonRow name={t.sla.byPriority} hint={t.sla.byPriorityHint} error={fieldError}>
        <button
          type="button"
          class="button"
          disabled={!unused}
          onClick={() =>
            unused && onChange([...entries, { priority: unused, within_seconds: level.within_seconds, next_within_seconds: null }])
          }
        >
          {t.sla.addPriority}
        </button>
      </SettingButtonRow>
      {entries.map((entry, at) => (
        <div key={at} class="setting entry">
          <InlineLabel name={t.sla.fromPriority}>
            <PrioritySelect value={entry.priority} onChange={(priority) => change(at, { priority })} min={1} />
          </InlineLabel>
          <InlineLabel name={t.sla.firstReply}>
            <DurationField
              name={t.sla.firstReply}
              seconds={entry.within_seconds}
              onChange={(within_seconds) => change(at, { within_seconds })}
            />
          </InlineLabel>
          <InlineLabel name={t.sla.laterReplies}>
            <DurationField
              name={t.sla.laterReplies}
              seconds={entry.next_within_seconds ?? 0}
              onChange={(seconds) => change(at, { next_within_seconds: seconds || null })}
              placeholder={t.setup.off}
            />
          </InlineLabel>
          <button
            type="button"
            class="button"
            aria-label={interpolate(t.sla.removePriority, { priority: priorityLabel(entry.priority) })}
            onClick={() => onChange(entries.filter((_, index) => index !== at))}
          >
            {t.sla.remove}
          </button>
        </div>
      ))}
    </>
  );
}
