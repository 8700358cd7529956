import { computed, signal } from "@preact/signals";

// All times are cluster times. An event always arrives after its timestamp, so the event with the smallest delay
// gives the best estimate of the local clock's offset.
let clockOffsetMs: number | undefined;

/** Updates the clock offset from the timestamp of an event that just arrived. */
export function syncClock(time: string): void {
  const seen = Date.parse(time) - Date.now();
  if (clockOffsetMs === undefined || seen > clockOffsetMs) clockOffsetMs = seen;
}

/** The current cluster time, in milliseconds. */
export const clusterNow = () => Date.now() + (clockOffsetMs ?? 0);

/** Updates every second, for components that show elapsed time. */
export const secondTick = signal(0);

setInterval(() => {
  if (!document.hidden) secondTick.value++;
}, 1000);

/** Changes once a minute, for data that ages without an event. */
export const minuteTick = computed(() => Math.floor(secondTick.value / 60));
