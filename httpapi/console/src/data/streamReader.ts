import { readEventStream, type StreamItem } from "../../client/events";
import { Refusal } from "../../client/rondo";
import { sleep } from "../../client/wait";
import { api } from "./api";
import { includesTopics, noTopics, type TopicSet } from "./subscriptions";

export type ReaderMessage = StreamItem | { kind: "coverage"; topics: TopicSet } | { kind: "signedOut" };

/** After a failover, the consoles of a site reconnect within this time, and not all at once. */
const spreadMs = 800;
/** The components of a screen subscribe one after another, and share one new connection. */
const gatherMs = 30;
/** Topics that are no longer shown stay this long, because the user often returns. */
const lingerMs = 10_000;

/** Reads the event stream. To change its topics, it reconnects and resumes at the same position. */
export class StreamReader {
  private connection = new AbortController();
  private requested = noTopics;
  private isStopped = false;
  private lingerTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly listWanted: () => TopicSet,
    private readonly getPosition: () => string | undefined,
    private readonly report: (message: ReaderMessage) => void,
  ) {}

  /** Follows a change of the wanted topics. */
  updateTopics(): void {
    if (!this.getPosition()) return; // this is called again after the first position
    const wanted = this.listWanted();
    clearTimeout(this.lingerTimer);
    if (!includesTopics(this.requested, wanted)) this.connection.abort();
    else if (!includesTopics(wanted, this.requested)) this.lingerTimer = setTimeout(() => this.connection.abort(), lingerMs);
  }

  /** Moves to another node. */
  leave(node: string): void {
    this.connection.abort();
    this.report({ kind: "lost", node });
  }

  stop(): void {
    this.isStopped = true;
    this.connection.abort();
  }

  /** Reads until it is stopped, or a node rejects the user. */
  async run(): Promise<void> {
    while (!this.isStopped) {
      try {
        await this.readUntilAborted();
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        if (error.problem.status === 401) this.report({ kind: "signedOut" });
        return;
      }
      await sleep(gatherMs);
    }
  }

  private async readUntilAborted(): Promise<void> {
    clearTimeout(this.lingerTimer);
    this.connection = new AbortController();
    this.requested = this.listWanted();
    this.report({ kind: "coverage", topics: this.requested });
    const { signal } = this.connection;
    const only = { topics: this.requested.events.join(), changes: this.requested.changes.join() };
    for await (const item of readEventStream(api, { after: this.getPosition(), only, signal }, spreadMs)) {
      if (signal.aborted) return;
      this.report(item);
    }
  }
}
