import type { Node } from "../../../client/rondo";
import { topAngle } from "../../components/circle";
import { interpolate, t } from "../../texts";

const radius = 62;

const truncate = (text: string, max: number) => (text.length > max ? `${text.slice(0, max - 1)}…` : text);

/** Draws the nodes as a ring with the leader at the top. The ring rotates when the leader changes. */
export function LeaderRing({ nodes }: { nodes: Node[] }) {
  const lead = nodes.findIndex((node) => node.leader && node.reachable);
  const leader = nodes[lead];
  const label = leader ? interpolate(t.cluster.leads, { node: leader.id }) : t.cluster.nobodyLeads;
  return (
    <svg class="ring leader" viewBox="-120 -100 240 200" role="img" aria-label={label}>
      <circle class="track" r={radius} />
      {nodes.map((node, index) => {
        const angle = topAngle + (360 / nodes.length) * (index - Math.max(lead, 0));
        const kind = index === lead ? "seat next" : node.healthy ? "seat" : "seat off";
        return (
          <g key={node.id} class={kind} style={{ transform: `rotate(${angle}deg) translate(${radius}px) rotate(${-angle}deg)` }}>
            <circle class="disc" r={index === lead ? 22 : 18} />
            <text class="letters" y="4">
              {truncate(node.id, 5)}
            </text>
          </g>
        );
      })}
      <text class="centre">
        <tspan x="0" y="-4">
          {leader ? t.cluster.now : ""}
        </tspan>
        <tspan class="lead" x="0" y="16">
          {leader ? truncate(leader.id, 10) : t.cluster.nobody}
        </tspan>
      </text>
    </svg>
  );
}
