import type { Cluster, ClusterHealth } from "../../../client/rondo";
import { act } from "../../data/acts";
import { may } from "../../data/api";
import { site } from "../../data/site";
import { at } from "../../shell/route";
import { fill, t } from "../../texts";
import { clockTime } from "../../texts/times";
import { LimitWarnings } from "./Limits";
import { isBehind, reasonOf } from "./pace";
import { Troubled } from "./Troubled";

interface Props {
  health: ClusterHealth | undefined;
  cluster: Cluster | undefined;
  /** Whether the connection to the cluster is lost. */
  lost: boolean;
}

/** The cluster's status line, followed by recommended actions. */
export function Verdict({ health, cluster, lost }: Props) {
  const words = t.cluster.state;
  const says = lost ? words.unknown : health && words[health.state](health);
  return (
    <div class="verdict">
      <p class={lost || (health && health.state !== "well") ? "says late" : "says"} role="status">
        {says}
      </p>
      <ul>
        {!lost && health?.to_do.map((deed) => <li key={deed.do + deed.node + deed.says}>{deedText(deed, health)}</li>)}
        {health && health.state !== "well" && (
          <li>
            <a class="link" href={`${site}/manual/runbook`} target="_blank" rel="noopener">
              {t.cluster.runbook}
            </a>
          </li>
        )}
        {health?.limits && <LimitWarnings warnings={health.limits} />}
        {health?.outgoing?.paused && <Paused outgoing={health.outgoing} />}
        {health?.webhooks && <Troubled webhooks={health.webhooks} />}
        {cluster && !cluster.upgrade.finished && <Upgrade upgrade={cluster.upgrade} />}
        {cluster && health && isOpen(cluster, health) && (
          <li>
            {t.cluster.open}{" "}
            <a class="link" href={at("cluster", "access")}>
              {t.cluster.toAccess}
            </a>
          </li>
        )}
      </ul>
    </div>
  );
}

function deedText(deed: ClusterHealth["to_do"][number], health: ClusterHealth): string {
  const node = health.nodes.find((one) => one.id === deed.node);
  if (node?.reachable && isBehind(node)) return `${node.id}: ${reasonOf(node)}.${node.pace === "stuck" ? ` ${t.cluster.pace.look}` : ""}`;
  const advice = deed.do === "start_node" && health.state === "stopped" ? t.cluster.restoreQuorum : t.cluster.toDo[deed.do];
  return fill(advice, { node: deed.node ?? "", reason: node?.reason ?? "", says: deed.says });
}

/** Reports whether the cluster is reachable from other machines while access control is off. */
const isOpen = (cluster: Cluster, health: ClusterHealth) =>
  !cluster.access_controlled && !cluster.local_only && health.nodes.some((node) => node.http && !/^(127\.|\[::1\])/.test(node.http));

function Upgrade({ upgrade }: { upgrade: Cluster["upgrade"] }) {
  const finish = () => void act("POST /v1/cluster/finish-upgrade", {}, { done: t.cluster.upgrade.finished });
  if (upgrade.waits_for) return <li>{fill(t.cluster.upgrade.waits, { for: upgrade.waits_for })}</li>;
  const closes = upgrade.way_back_closes;
  return (
    <li>
      {closes ? fill(t.cluster.upgrade.closes, { time: clockTime(closes) }) : t.cluster.upgrade.byHand}{" "}
      {may("cluster.write") && (
        <button type="button" class="link" onClick={finish}>
          {t.cluster.upgrade.finish}
        </button>
      )}
    </li>
  );
}

/** Offers to resume paused webhooks. Deliveries from before a backup may already have been sent. */
function Paused({ outgoing }: { outgoing: ClusterHealth["outgoing"] }) {
  const words = t.cluster.paused;
  const resume = (drop_restored: boolean) => void act("POST /v1/cluster/resume", { body: { drop_restored } }, { done: words.resumed });
  return (
    <li>
      {fill(words.says, { n: String(outgoing.waiting) })}{" "}
      {may("cluster.write") && (
        <button type="button" class="link" onClick={() => resume(false)}>
          {words.resume}
        </button>
      )}{" "}
      {may("cluster.write") && outgoing.from_backup > 0 && (
        <button type="button" class="link" onClick={() => resume(true)}>
          {fill(words.drop, { n: String(outgoing.from_backup) })}
        </button>
      )}
    </li>
  );
}
