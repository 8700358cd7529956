import { type AuditEntry, Rondo } from "../../../client/rondo";
import { api } from "../../data/api";

export interface AuditFilters {
  /** The actor, such as agent:ana, or "" for all. */
  actor: string;
  outcome: "any" | AuditEntry["outcome"];
}

export interface AuditPage {
  /** Newest first. */
  lines: AuditEntry[];
  /** Entries before this time have not been loaded. "" if all have. */
  before: string;
  /** The nodes whose entries could not be loaded. */
  silent: string[];
}

const pageSize = 50;
const max = 200;
const minute = 60_000;
const year = 365 * 24 * 60 * minute;

// Each node has its own log and returns a time range oldest first. To page backwards, shrink the range until it
// fits in one page, and widen it while it has few entries.
export async function fetchAuditPage(filters: AuditFilters, before: string): Promise<AuditPage> {
  const nodes = api.settings.nodes.map((origin) => new Rondo({ ...api.settings, nodes: [origin], onTrouble: () => undefined }));
  const silent = new Set<string>();
  const lines: AuditEntry[] = [];
  let until = before ? Date.parse(before) : Date.now() + minute;
  const first = Date.now() - year;
  for (let length = 10 * minute; until > first && lines.length < pageSize;) {
    const since = until - length;
    const query = {
      since: new Date(since).toISOString(),
      until: new Date(until).toISOString(),
      limit: max,
      ...(filters.actor && { actor: filters.actor }),
      ...(filters.outcome !== "any" && { outcome: filters.outcome }),
    };
    const pages = await Promise.all(
      nodes
        .filter((node) => !silent.has(node.node))
        .map(async (node) => {
          try {
            return (await node.call("GET /v1/audit", { query }, { timeout: 0 })).data;
          } catch {
            silent.add(node.node);
            return { items: [], next_page_token: null };
          }
        }),
    );
    if (length > 1_000 && pages.some((page) => page.next_page_token)) {
      length /= 8;
      continue;
    }
    const found = pages.flatMap((page) => page.items).sort((a, b) => (a.time < b.time ? 1 : -1));
    lines.push(...found);
    until = since;
    if (found.length < pageSize / 2) length *= 8;
  }
  return { lines, before: until > first ? new Date(until).toISOString() : "", silent: [...silent] };
}
