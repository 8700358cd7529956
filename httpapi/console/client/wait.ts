/** The backoff before each retry, in milliseconds. */
const backoffMs = [0, 50, 150, 400, 1_000];

export const retryDelayMs = (attempts: number) => backoffMs[attempts] ?? 1_000;

/** Sleeps for the given time, or until the signal aborts. */
export function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((done) => {
    if (signal?.aborted) return done();
    const end = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      done();
    };
    const timer = setTimeout(end, ms);
    signal?.addEventListener("abort", end);
  });
}
