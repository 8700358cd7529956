import { api, may } from "../../data/api";
import { usePolled } from "../../data/poll";
import { AddNode } from "./AddNode";
import { HistoryRetention } from "./HistoryRetention";
import { LeaderRing } from "./LeaderRing";
import { Limits } from "./Limits";
import { Regions } from "./Regions";
import { Retention } from "./Retention";
import { Snapshot } from "./Snapshot";
import { Verdict } from "./Verdict";

const everyMs = 2_000;

/** The Nodes tab: cluster health, fault tolerance and recommended actions. */
export function Nodes() {
  const { value, wrong, again } = usePolled(async () => {
    const [health, cluster] = await Promise.all([api.call("GET /v1/cluster/health", {}), api.call("GET /v1/cluster", {})]);
    return { health: health.data, cluster: cluster.data };
  }, everyMs);
  const health = value?.health;
  return (
    <div class="cluster">
      <div class="top">
        <Verdict health={health} cluster={value?.cluster} lost={wrong !== undefined} />
        {health && <LeaderRing nodes={health.nodes} />}
      </div>
      {health && <Regions health={health} changed={again} />}
      {health && may("cluster.snapshot") && <Snapshot nodes={health.nodes} />}
      {health && <Retention nodes={health.nodes} />}
      {health && <HistoryRetention />}
      {health?.limits && <Limits />}
      {health && may("cluster.write") && <AddNode nodes={health.nodes} changed={again} />}
    </div>
  );
}
