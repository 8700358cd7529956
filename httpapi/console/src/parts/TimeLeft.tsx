import type { Conversation } from "../../client/rondo";
import { now, second } from "../data/clock";
import { fill, t } from "../texts";
import { fullTime, span } from "../texts/times";

/** A deadline that is nearer than this is highlighted. */
const soonMs = 60_000;

/** Shows the time left for a reply, or the breach. Shows nothing if no target applies or the reply was in time. */
export function TimeLeft({ conversation }: { conversation: Pick<Conversation, "service_level"> }) {
  const level = conversation.service_level;
  if (!level || (level.ended_at && !level.breached)) return null;
  const title = fill(t.sla.deadline, { time: fullTime(level.deadline) });
  if (level.ended_at)
    return (
      <span class="timeleft missed" title={title}>
        {t.sla.missed}
      </span>
    );
  second.value;
  const left = Date.parse(level.deadline) - now();
  const late = level.breached || left < 0;
  return (
    <span class={`timeleft ${late ? "overdue" : left < soonMs ? "soon" : ""}`} title={title}>
      {late ? fill(t.sla.overdue, { time: span(-left) }) : fill(t.sla.left, { time: span(left + 999) })}
    </span>
  );
}
