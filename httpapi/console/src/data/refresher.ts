/** How long data may lag behind an event before the user is told. */
export const staleAfterMs = 2000;

/** How often data is reloaded whose changes the stream does not report. */
export const pollIntervalMs = 10_000;

/** Bounds of the time between the starts of two loads. Within them, loading takes at most a tenth of the time. */
const minIntervalMs = 200;
const maxIntervalMs = 1000;

const firstRetryMs = 500;
const maxRetryMs = 5000;

export type Throttle = number | (() => number);

interface RefresherOptions {
  /** Loads the data. A rejection is retried. */
  load: () => Promise<void>;
  /** The minimum time between the starts of two loads. */
  throttleMs?: Throttle;
  /** Whether loads must wait. Call `resume` when that may have changed. */
  isPaused?: () => boolean;
  /** Called when a requested load becomes overdue, and when the data has caught up. */
  onStale: (stale: boolean) => void;
}

/** Schedules the loads of one piece of data. Invariant: at most one load runs, and every request is followed by a load. */
export class Refresher {
  /** When the oldest request was made that no load has started for, and the oldest that no load has completed for. */
  private dueSince: number | undefined;
  private staleSince: number | undefined;
  private urgent = false;
  private loading = false;
  private stopped = false;
  private failures = 0;
  private nextLoadAt = 0;
  private loadTimer: ReturnType<typeof setTimeout> | undefined;
  private staleTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly options: RefresherOptions) {}

  /** Requests a load. An urgent one skips the pause after the previous load. */
  request(urgent = false): void {
    if (this.stopped) return;
    this.dueSince ??= Date.now();
    this.urgent ||= urgent;
    if (this.staleSince === undefined) this.setStaleSince(this.dueSince);
    this.schedule();
  }

  /** Makes a requested load urgent, if there is one. */
  hurry(): void {
    if (this.dueSince !== undefined) this.request(true);
  }

  /** Starts a load that has waited during a pause. The wait does not make it overdue. */
  resume(): void {
    if (this.stopped || this.dueSince === undefined) return;
    this.dueSince = Date.now();
    this.setStaleSince(this.dueSince);
    this.schedule();
  }

  stop(): void {
    this.stopped = true;
    clearTimeout(this.loadTimer);
    this.setStaleSince(undefined);
  }

  private get throttleMs(): number {
    const { throttleMs = 0 } = this.options;
    return typeof throttleMs === "number" ? throttleMs : throttleMs();
  }

  private schedule(): void {
    if (this.loading || this.dueSince === undefined) return;
    clearTimeout(this.loadTimer);
    const pause = this.urgent ? 0 : Math.min(this.nextLoadAt - Date.now(), Math.max(maxRetryMs, this.throttleMs));
    if (pause > 0) this.loadTimer = setTimeout(() => void this.load(), pause);
    else void this.load();
  }

  private async load(): Promise<void> {
    if (this.options.isPaused?.()) return;
    const started = Date.now();
    this.loading = true;
    this.urgent = false;
    this.dueSince = undefined;
    const loaded = await this.options.load().then(
      () => true,
      () => false,
    );
    this.loading = false;
    if (this.stopped) return;
    if (loaded) {
      const interval = Math.min(maxIntervalMs, Math.max(minIntervalMs, 10 * (Date.now() - started)));
      this.failures = 0;
      this.nextLoadAt = started + Math.max(interval, this.throttleMs);
      this.setStaleSince(this.dueSince);
    } else {
      this.nextLoadAt = Date.now() + Math.min(maxRetryMs, firstRetryMs * 2 ** this.failures++);
      this.dueSince = started;
    }
    this.schedule();
  }

  private setStaleSince(since: number | undefined): void {
    this.staleSince = since;
    clearTimeout(this.staleTimer);
    // A longer throttle marks data that is not live, such as a report. It is overdue only after its own interval.
    const limit = staleAfterMs + Math.max(0, this.throttleMs - maxIntervalMs);
    const left = since === undefined ? undefined : since + limit - Date.now();
    this.options.onStale(left !== undefined && left <= 0);
    if (left !== undefined && left > 0) this.staleTimer = setTimeout(() => this.options.onStale(true), left);
  }
}
