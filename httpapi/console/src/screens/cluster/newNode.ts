import type { Node } from "../../../client/rondo";
import { shellQuote } from "../../data/command";

export interface NewNode {
  id: string;
  http: string;
  cluster: string;
}

const parsePort = (address: string, fallback: number) => Number(/:(\d+)$/.exec(address)?.[1] ?? fallback);
const parseHost = (address: string) => address.replace(/:\d+$/, "");

/** Returns the next id in sequence. The ids of removed nodes cannot be reused. */
function nextNodeId(nodes: Node[]): string {
  const last = nodes.map(({ id }) => /^(.*?)(\d+)$/.exec(id)).sort((a, b) => Number(b?.[2] ?? 0) - Number(a?.[2] ?? 0))[0];
  return last ? `${last[1]}${Number(last[2]) + 1}` : `n${nodes.length + 1}`;
}

/** Proposes a new node. It uses the same ports as the other nodes, or different ones if it shares a host. */
export function proposeNode(nodes: Node[], host: string): NewNode | undefined {
  if (!host) return undefined;
  const shown = host.includes(":") && !host.startsWith("[") ? `[${host}]` : host;
  const nodesOnHost = nodes.filter((node) => parseHost(node.cluster) === shown);
  const among = nodesOnHost.length ? nodesOnHost : nodes;
  const [http, cluster] = [among.map((node) => parsePort(node.http, 4600)), among.map((node) => parsePort(node.cluster, 4601))];
  const port = (ports: number[]) => (nodesOnHost.length ? Math.max(...ports) + 10 : Math.min(...ports));
  return { id: nextNodeId(nodes), http: `${shown}:${port(http)}`, cluster: `${shown}:${port(cluster)}` };
}

/** Returns the command that starts the node. The node then waits to be added. */
export function startCommand({ id, http, cluster }: NewNode): string {
  const words = [
    "rondo",
    "server",
    "--node-id",
    id,
    "--data-dir",
    `/var/lib/rondo-${id}`,
    "--http-listen",
    http,
    "--cluster-listen",
    cluster,
  ];
  const isLoopback = /^(127\.|\[::1\]|localhost)/.test(http);
  return [...words.map(shellQuote), ...(isLoopback ? [] : ["--insecure-listen"])].join(" ");
}
