// A browser can freeze a background tab, which then keeps its locks but reads nothing. A waiting tab that hears nothing
// therefore asks the holder for a sign of life, and takes the lock if none comes. Silence alone is not enough: while a
// node hangs, two tabs would keep interrupting each other's failover.

const checkIntervalMs = 1500;

interface LockHolder {
  /** Runs while this tab has the lock. */
  read: () => Promise<void>;
  /** Called when another tab has taken the lock. */
  onLost: () => void;
  /** Asks the tab with the lock for a sign of life. */
  ping: () => void;
}

/** Decides which of a user's tabs reads the event stream. */
export class ReaderLock {
  /** Set while this tab waits for the lock. */
  private waiting: AbortController | undefined;
  private silentChecks = 0;

  constructor(
    private readonly name: string,
    private readonly holder: LockHolder,
  ) {
    setInterval(() => this.checkHolder(), checkIntervalMs);
  }

  noteSignOfLife(): void {
    this.silentChecks = 0;
  }

  request(steal = false): void {
    this.waiting?.abort();
    this.waiting = new AbortController();
    this.silentChecks = 0;
    let wasGranted = false;
    const read = () => {
      wasGranted = true;
      this.waiting = undefined;
      return this.holder.read();
    };
    navigator.locks.request(this.name, steal ? { steal } : { signal: this.waiting.signal }, read).catch((error: unknown) => {
      if (!(error instanceof DOMException && error.name === "AbortError")) throw error;
      if (!wasGranted) return;
      this.holder.onLost();
      this.request();
    });
  }

  private checkHolder(): void {
    if (!this.waiting) return;
    this.silentChecks++;
    if (this.silentChecks === 2) this.holder.ping();
    if (this.silentChecks > 2) this.request(true);
  }
}
