import type { ClusterHealth, Node as Machine } from "../../../client/rondo";
import { t } from "../../texts";
import { NodeCard } from "./NodeCard";

interface Props {
  health: ClusterHealth;
  /** Called after a change. */
  onChanged: () => void;
}

/** Lists the nodes, grouped by region if there is more than one. */
export function NodesByRegion({ health, onChanged }: Props) {
  const regions = [...new Set(health.nodes.map((node) => node.region))];
  const list = (nodes: Machine[]) => (
    <ul class="nodes">
      {nodes.map((node) => (
        <NodeCard key={node.id} node={node} health={health} inRegion={regions.length > 1} onChanged={onChanged} />
      ))}
    </ul>
  );
  if (regions.length < 2) return list(health.nodes);
  return (
    <>
      {regions.map((region) => (
        <section key={region} class="region">
          <h2>{region || t.cluster.noRegion}</h2>
          {list(health.nodes.filter((node) => node.region === region))}
        </section>
      ))}
    </>
  );
}
