import type { Cluster, ClusterHealth } from "../../../client/rondo";
import { ManualLinks } from "../../components/ManualLinks";
import { runAction } from "../../data/actions";
import { hasPermission, liveNode } from "../../data/api";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { formatClockTime } from "../../texts/times";
import { LimitWarnings } from "./Limits";
import { describeUnhealthy, isLagging } from "./nodeHealth";
import { UnhealthyConnectors } from "./UnhealthyConnectors";
import { UnhealthyWebhooks } from "./UnhealthyWebhooks";

interface Props {
  health: ClusterHealth | undefined;
  cluster: Cluster | undefined;
  /** Whether the connection to the cluster is lost. */
  lost: boolean;
}

/** The cluster's status line, followed by recommended actions. */
export function HealthSummary({ health, cluster, lost }: Props) {
  const texts = t.cluster.state;
  const cutOff = health !== undefined && mayBeCutOff(health);
  const summary = lost ? texts.unknown : health && (cutOff ? health.says : texts[health.state](health));
  return (
    <div class="verdict">
      <p class={lost || (health && health.state !== "well") ? "says late" : "says"} role="status">
        {summary}
      </p>
      <ul>
        {!lost &&
          !cutOff &&
          health?.to_do.map((action) => (
            <li key={action.do + action.node + action.says}>
              <ManualLinks text={describeRecommendedAction(action, health)} />
            </li>
          ))}
        {!lost && !cutOff && health?.quorum_site && <li>{interpolate(t.cluster.quorumSite, { site: health.quorum_site })}</li>}
        {!lost &&
          health?.notices?.map((notice) => (
            <li key={notice}>
              <ManualLinks text={notice} />
            </li>
          ))}
        {health && health.state !== "well" && (
          <li>
            <a class="link" href={`${liveNode.value}/manual/runbook`} target="_blank" rel="noopener">
              {t.cluster.runbook}
            </a>
          </li>
        )}
        {health?.limits && <LimitWarnings warnings={health.limits} />}
        {health?.outgoing?.paused && <PausedWebhooksNotice outgoing={health.outgoing} />}
        {health?.webhooks && <UnhealthyWebhooks webhooks={health.webhooks} />}
        {health?.connectors && <UnhealthyConnectors connectors={health.connectors} />}
        {cluster && !cluster.upgrade.finished && <UpgradeNotice upgrade={cluster.upgrade} />}
        {cluster && health && isUnprotected(cluster, health) && (
          <li>
            {t.cluster.open}{" "}
            <a class="link" href={routeUrl("cluster", "access")}>
              {t.cluster.toAccess}
            </a>
          </li>
        )}
      </ul>
    </div>
  );
}

/** Reports whether the voters that this node cannot reach may be a working quorum. */
function mayBeCutOff({ nodes, voters }: ClusterHealth): boolean {
  const mayBeRunning = nodes.filter(
    (node) => node.role === "voter" && node.failing?.some(({ name }) => name === "response" || name === "certificate"),
  );
  return mayBeRunning.length > voters / 2;
}

function describeRecommendedAction(action: ClusterHealth["to_do"][number], health: ClusterHealth): string {
  const node = health.nodes.find((node) => node.id === action.node);
  if (node?.reachable && isLagging(node))
    return `${node.id}: ${describeUnhealthy(node)}.${node.pace === "stuck" ? ` ${t.cluster.replication.look}` : ""}`;
  const advice = action.do === "start_node" && health.state === "stopped" ? t.cluster.restoreQuorum : t.cluster.toDo[action.do];
  return interpolate(advice, { node: action.node ?? "", reason: node?.reason ?? "", says: action.says });
}

/** Reports whether the cluster is reachable from other machines while access control is off. */
const isUnprotected = (cluster: Cluster, health: ClusterHealth) =>
  !cluster.access_controlled && !cluster.local_only && health.nodes.some((node) => node.http && !/^(127\.|\[::1\])/.test(node.http));

function UpgradeNotice({ upgrade }: { upgrade: Cluster["upgrade"] }) {
  const finish = () => void runAction("POST /v1/cluster/finish-upgrade", {}, { successMessage: t.cluster.upgrade.finished });
  if (upgrade.waits_for) return <li>{interpolate(t.cluster.upgrade.waits, { for: upgrade.waits_for })}</li>;
  const closes = upgrade.way_back_closes;
  return (
    <li>
      {closes ? interpolate(t.cluster.upgrade.closes, { time: formatClockTime(closes) }) : t.cluster.upgrade.byHand}{" "}
      {hasPermission("cluster.write") && (
        <button type="button" class="link" onClick={finish}>
          {t.cluster.upgrade.finish}
        </button>
      )}
    </li>
  );
}

/** Offers to resume paused webhooks. Deliveries from before a backup may already have been sent. */
function PausedWebhooksNotice({ outgoing }: { outgoing: ClusterHealth["outgoing"] }) {
  const texts = t.cluster.paused;
  const resume = (drop_restored: boolean) =>
    void runAction("POST /v1/cluster/resume", { body: { drop_restored } }, { successMessage: texts.resumed });
  return (
    <li>
      {interpolate(texts.message, { n: String(outgoing.waiting) })}{" "}
      {hasPermission("cluster.write") && (
        <button type="button" class="link" onClick={() => resume(false)}>
          {texts.resume}
        </button>
      )}{" "}
      {hasPermission("cluster.write") && outgoing.from_backup > 0 && (
        <button type="button" class="link" onClick={() => resume(true)}>
          {interpolate(texts.drop, { n: String(outgoing.from_backup) })}
        </button>
      )}
    </li>
  );
}
