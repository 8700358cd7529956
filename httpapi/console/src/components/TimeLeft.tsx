import type { Conversation } from "../../client/rondo";
import { clusterNow, secondTick } from "../data/clock";
import { interpolate, t } from "../texts";
import { formatDuration, formatFullTime } from "../texts/times";

/** A deadline that is nearer than this is highlighted. */
const soonMs = 60_000;

/** Shows the time left for a reply, or the breach. Without a deadline, it shows that the customer is unanswered. */
export function TimeLeft({ conversation }: { conversation: Pick<Conversation, "service_level" | "unanswered"> }) {
  const level = conversation.service_level;
  const hasDeadline = level && !level.ended_at;
  if (conversation.unanswered && !hasDeadline) return <span class="timeleft unanswered">{t.lists.unanswered}</span>;
  if (!level || (level.ended_at && !level.breached)) return null;
  const title = interpolate(t.sla.deadline, { time: formatFullTime(level.deadline) });
  if (level.ended_at)
    return (
      <span class="timeleft missed" title={title}>
        {t.sla.missed}
      </span>
    );
  secondTick.value;
  const left = Date.parse(level.deadline) - clusterNow();
  const isBreached = level.breached || left < 0;
  return (
    <span class={`timeleft ${isBreached ? "overdue" : left < soonMs ? "soon" : ""}`} title={title}>
      {isBreached
        ? interpolate(t.sla.overdue, { time: formatDuration(-left) })
        : interpolate(t.sla.left, { time: formatDuration(left + 999) })}
    </span>
  );
}
