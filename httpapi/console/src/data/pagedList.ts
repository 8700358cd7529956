import type { Signal } from "@preact/signals";
import type { LiveData } from "./live";
import { type Row, replaceRows } from "./merge";

export interface PageResponse<T> {
  items: T[];
  next_page_token: string | null;
}

interface Page<T> {
  token: string | undefined;
  rows: T[];
  next: string | undefined;
  /** Whether the page is stale. */
  stale: boolean;
}

export interface PagedRows<T> {
  rows: T[];
  /** Whether more pages are available. */
  more: boolean;
}

/**
 * A paginated list of any length. Pages load on demand. After a change, only the visible pages and the first
 * page, where new rows appear, are reloaded.
 */
export class PagedList<T extends { id: string }> {
  private pages: Page<T>[] = [];
  private visibleRange: [number, number] = [0, 0];
  private last: Promise<unknown> = Promise.resolve();
  private looking = false;
  private stopped = false;

  constructor(
    private readonly readPage: (token: string | undefined) => Promise<PageResponse<T>>,
    readonly into: Signal<LiveData<PagedRows<T>>>,
  ) {}

  /** Marks the list as stale and reloads the visible pages. */
  refresh(): Promise<PagedRows<T>> {
    return this.enqueue(async () => {
      for (const page of this.pages) page.stale = true;
      if (this.pages.length) await this.renew();
      else this.pages.push(await this.read(undefined));
      return this.all();
    });
  }

  /** Sets the visible rows, and prefetches the next page near the end. */
  setVisibleRange(first: number, last: number): void {
    this.visibleRange = [first, last];
    if (this.looking) return;
    this.looking = true;
    this.enqueue(() => this.follow())
      .catch(() => setTimeout(() => this.stopped || this.setVisibleRange(...this.visibleRange), retryMs))
      .finally(() => {
        this.looking = false;
      });
  }

  /** Applies the response to a write, also to pages that are not reloaded. */
  replace(rows: Row[]): void {
    for (const page of this.pages) page.rows = replaceRows(page.rows, rows);
  }

  /** Ends retries. */
  stop(): void {
    this.stopped = true;
  }

  /** Serialises loads, because each modifies the pages. */
  private enqueue<R>(run: () => Promise<R>): Promise<R> {
    const queued = this.last.then(run, run);
    this.last = queued;
    return queued;
  }

  private async follow(): Promise<void> {
    for (;;) {
      let news = await this.renew();
      const next = this.pages.at(-1)?.next;
      const expected = next !== undefined && this.visibleRange[1] > this.count() - prefetchRows;
      if (expected) this.pages.push(await this.read(next));
      news ||= expected;
      if (!news) return;
      this.into.value = { value: this.all(), error: undefined };
    }
  }

  /** Reloads the first page and the stale visible pages. */
  private async renew(): Promise<boolean> {
    let renewed = false;
    for (let index = 0, from = 0; index < this.pages.length; index++) {
      const page = this.pages[index];
      if (!page) break;
      const to = from + page.rows.length;
      if (page.stale && (index === 0 || (to >= this.visibleRange[0] && from <= this.visibleRange[1]))) {
        this.put(index, await this.read(page.token));
        renewed = true;
      }
      from = to;
    }
    return renewed;
  }

  /** Updates the following page to start where this page ends. */
  private put(index: number, page: Page<T>): void {
    this.pages[index] = page;
    const nextPage = this.pages[index + 1];
    if (page.next === undefined) this.pages.length = index + 1;
    else if (nextPage && nextPage.token !== page.next) Object.assign(nextPage, { token: page.next, stale: true });
  }

  private async read(token: string | undefined): Promise<Page<T>> {
    const { items, next_page_token } = await this.readPage(token);
    return { token, rows: items, next: next_page_token ?? undefined, stale: false };
  }

  private count = () => this.pages.reduce((sum, page) => sum + page.rows.length, 0);

  /** Returns the rows without duplicates. A row that moved up may still be on a stale page. */
  private all(): PagedRows<T> {
    const rows = new Map<string, T>();
    for (const row of this.pages.flatMap((page) => page.rows)) if (!rows.has(row.id)) rows.set(row.id, row);
    return { rows: [...rows.values()], more: this.pages.at(-1)?.next !== undefined };
  }
}

/** The next page is prefetched this many rows before the end. */
const prefetchRows = 100;

const retryMs = 1000;
