import { clusterNow, secondTick } from "../data/clock";
import { formatClockTime, formatDuration, formatFullTime } from "../texts/times";

/** Shows the elapsed time, updated every second. A live region around it does not announce the updates. */
export function ElapsedTime({ at }: { at: string }) {
  secondTick.value;
  return <bdi aria-live="off">{formatDuration(clusterNow() - Date.parse(at))}</bdi>;
}

/** Shows a countdown in seconds. */
export function SecondsLeft({ until }: { until: string | null }) {
  secondTick.value;
  return <bdi>{formatDuration(Date.parse(until ?? "") - clusterNow() + 999)}</bdi>;
}

export function Timestamp({ time, class: name }: { time: string; class?: string }) {
  return (
    <time class={name} dateTime={time} title={formatFullTime(time)}>
      {formatClockTime(time)}
    </time>
  );
}
