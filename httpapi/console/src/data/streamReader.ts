import { readEventStream, type StreamItem } from "../../client/events";
import { Refusal } from "../../client/rondo";
import { sleep } from "../../client/wait";
import { api } from "./api";
import { includesTopics, noTopics, type TopicSet } from "./subscriptions";
import { guessTouchedTopics } from "./topics";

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
  /** Whether the node has rejected the topics, as one up to 0.17.0 does. It then sends all events. */
  private isUnfiltered = false;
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
    if (this.isUnfiltered) this.report({ kind: "coverage", topics: wanted });
    else if (!includesTopics(this.requested, wanted)) this.connection.abort();
    else if (!includesTopics(wanted, this.requested)) this.lingerTimer = setTimeout(() => this.connection.abort(), lingerMs);
  }

  /** Moves to another node. */
  leave(node: string): void {
    this.isUnfiltered = false;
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
        if (this.isUnfiltered || [401, 403].includes(error.problem.status)) return;
        this.isUnfiltered = true;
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
    const only = this.isUnfiltered ? {} : { topics: this.requested.events.join(), changes: this.requested.changes.join() };
    let wasLost = false;
    for await (const item of readEventStream(api, { after: this.getPosition(), only, signal }, spreadMs)) {
      if (signal.aborted) return;
      wasLost ||= item.kind === "lost";
      if (this.isUnfiltered && wasLost && item.kind === "open") {
        this.isUnfiltered = false; // the node may have been upgraded
        return;
      }
      if (this.isUnfiltered && item.kind === "event") {
        const { id, time } = item.event;
        const topics = Object.fromEntries(guessTouchedTopics(item.event).map((topic) => [topic, Number.parseInt(id, 10)]));
        this.report({ kind: "changes", changes: { topics, time } });
      }
      this.report(item);
    }
  }
}
