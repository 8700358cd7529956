import type { Node } from "../../../client/rondo";
import { interpolate, t } from "../../texts";
import { formatBytes } from "../../texts/sizes";
import { formatDuration } from "../../texts/times";

/** Reports whether a node's replication lag exceeds a few seconds. */
export const isLagging = ({ pace }: Node) => pace === "catches_up" || pace === "stuck";

/** Describes why a node is unhealthy. */
export function describeUnhealthy(node: Node): string {
  const texts = t.cluster.replication;
  if (!node.reachable) return t.cluster.unreachable;
  if (!isLagging(node)) return node.reason;
  const lag = formatBytes(node.lag_bytes);
  if (node.pace === "stuck") return interpolate(texts.stuck, { behind: lag });
  return node.caught_up_in_ms
    ? interpolate(texts.until, { behind: lag, left: formatDuration(node.caught_up_in_ms) })
    : interpolate(texts.catchesUp, { behind: lag });
}

/** Formats the replication lag. For a node that keeps up, only the number of entries is shown. */
export function formatLag(node: Node): string {
  const entries = t.cluster.entries(node.lag_entries);
  return isLagging(node) ? `${entries}, ${formatBytes(node.lag_bytes)}, ${formatDuration(node.lag_ms)}` : entries;
}

const farMs = 10;

/** Reports whether the nodes are far enough apart to show round-trip times. */
export const areFarApart = (nodes: Node[]) =>
  nodes.some(({ region, round_trip_us }) => region !== nodes[0]?.region || round_trip_us >= farMs * 1000);

/** Formats the round-trip time from the connected node. */
export function formatRoundTrip({ reachable, round_trip_us }: Node): string | undefined {
  if (!reachable) return undefined;
  if (!round_trip_us) return t.cluster.connectedNode;
  const ms = round_trip_us / 1000;
  return `${ms.toLocaleString(t.language, { maximumFractionDigits: ms < farMs ? 1 : 0 })} ms`;
}
