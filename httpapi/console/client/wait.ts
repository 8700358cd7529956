/** The backoff before each retry, in milliseconds. */
const backoffMs = [0, 50, 150, 400, 1_000];

/** Varies by a quarter either way, so that clients that failed together do not retry together. */
export const retryDelayMs = (attempts: number) => (backoffMs[attempts] ?? 1_000) * (0.75 + Math.random() / 2);

/** Returns a response's Retry-After plus up to a half, or 0 if it has none. */
export const retryAfterMs = (headers: Headers | undefined) => (Number(headers?.get("Retry-After")) || 0) * (1_000 + Math.random() * 500);

const unitMs: Record<string, number> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** Returns how long a request asks the node to wait for a change, such as 30,000 for `?wait=30s`. */
export function longPollWaitMs(address: string): number {
  const wait = new URLSearchParams(address.split("?")[1]).get("wait") ?? "";
  let total = 0;
  for (const [, amount, unit = ""] of wait.matchAll(/(\d*\.?\d+)(ms|s|m|h)/g)) total += Number(amount) * (unitMs[unit] ?? 0);
  return total;
}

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
