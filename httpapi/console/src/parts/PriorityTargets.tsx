import type { ServiceLevel } from "../../client/rondo";
import { fill, t } from "../texts";
import { Named, NumberField, SettingButton } from "./settings";

type Entry = NonNullable<ServiceLevel["by_priority"]>[number];

interface Props {
  level: Pick<ServiceLevel, "by_priority" | "within_seconds">;
  set: (entries: Entry[]) => void;
  faults: Record<string, string>;
}

/** The times of a service level target for higher priorities. */
export function PriorityTargets({ level, set, faults }: Props) {
  // During a rolling upgrade, an older node may respond without the list.
  const entries = level.by_priority ?? [];
  const unused = [9, 8, 7, 6, 5, 4, 3, 2, 1].find((priority) => !entries.some((entry) => entry.priority === priority));
  const change = (at: number, part: Partial<Entry>) => set(entries.map((entry, k) => (k === at ? { ...entry, ...part } : entry)));
  const fault = Object.entries(faults).find(([pointer]) => pointer.startsWith("/service_level/by_priority"))?.[1];
  return (
    <>
      <SettingButton name={t.sla.byPriority} hint={t.sla.byPriorityHint} fault={fault}>
        <button
          type="button"
          class="button"
          disabled={!unused}
          onClick={() => unused && set([...entries, { priority: unused, within_seconds: level.within_seconds, next_within_seconds: null }])}
        >
          {t.sla.addPriority}
        </button>
      </SettingButton>
      {entries.map((entry, at) => (
        <div key={at} class="setting entry">
          <Named name={t.sla.fromPriority}>
            <NumberField value={entry.priority} set={(n) => change(at, { priority: n ?? 0 })} least={1} most={9} />
          </Named>
          <Named name={t.sla.firstReply}>
            <NumberField
              value={entry.within_seconds}
              set={(n) => change(at, { within_seconds: n ?? 0 })}
              least={1}
              unit={t.setup.seconds}
            />
          </Named>
          <Named name={t.sla.laterReplies}>
            <NumberField
              value={entry.next_within_seconds}
              set={(next_within_seconds) => change(at, { next_within_seconds })}
              least={1}
              empty="–"
              unit={t.setup.seconds}
            />
          </Named>
          <button
            type="button"
            class="button"
            aria-label={fill(t.sla.removePriority, { priority: String(entry.priority) })}
            onClick={() => set(entries.filter((_, k) => k !== at))}
          >
            {t.sla.remove}
          </button>
        </div>
      ))}
    </>
  );
}
