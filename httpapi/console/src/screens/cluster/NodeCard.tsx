import { useState } from "preact/hooks";
import type { ClusterHealth, Node as Machine } from "../../../client/rondo";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { runAction } from "../../data/actions";
import { hasPermission } from "../../data/api";
import { interpolate, t } from "../../texts";
import { NodeMetrics } from "./NodeMetrics";
import { areFarApart, describeUnhealthy } from "./nodeHealth";

interface Props {
  node: Machine;
  health: ClusterHealth;
  /** Whether the node is listed under a region heading. */
  inRegion: boolean;
  /** Called after a change. */
  onChanged: () => void;
}

/** Shows a node's health, the impact of its failure, and its actions. */
export function NodeCard({ node, health, inRegion, onChanged }: Props) {
  const { id, leader, role, healthy, reachable } = node;
  const Name = inRegion ? "h3" : "h2";
  return (
    <li aria-label={id}>
      <div class="row wrap">
        <Name class={leader && reachable ? "leads" : undefined}>{id}</Name>
        <span class={healthy ? "soft" : "late"}>{healthy ? roleLabel(node) : describeUnhealthy(node)}</span>
        <span class="dim small">{[!inRegion && node.region, node.zone, node.http].filter(Boolean).join(" · ")}</span>
        {hasPermission("cluster.write") && (
          <span class="end row">
            {healthy && role === "voter" && !leader && <TransferLeadershipButton id={id} onChanged={onChanged} />}
            <RemoveNode node={node} onChanged={onChanged} />
          </span>
        )}
      </div>
      <p>{describeFailureImpact(node, health)}</p>
      {node.failing.map(({ name, detail }) => (
        <p key={name} class="late">
          {name}: {detail}
        </p>
      ))}
      {reachable && <NodeMetrics node={node} spread={areFarApart(health.nodes)} />}
    </li>
  );
}

/** Returns the label of a node's role. */
function roleLabel({ leader, role }: Machine): string {
  if (leader) return t.cluster.isLeader;
  return role === "voter" ? t.cluster.follows : t.cluster.noVote;
}

/** Describes the impact if this node failed. */
function describeFailureImpact({ id, role, if_lost }: Machine, { may_fail }: ClusterHealth): string {
  const texts = t.cluster.ifLost;
  if (if_lost === "nothing") return interpolate(role === "voter" ? texts.missing : texts.noVote, { node: id });
  const after = if_lost !== "standstill" && may_fail <= 1 ? ` ${texts.thenNone}` : "";
  return interpolate(texts[if_lost], { node: id }) + after;
}

function TransferLeadershipButton({ id, onChanged }: { id: string; onChanged: () => void }) {
  const [busy, setBusy] = useState(false);
  const transfer = async () => {
    if (busy) return;
    setBusy(true);
    await runAction("POST /v1/cluster/transfer", { body: { to: id } }, { successMessage: interpolate(t.cluster.leads, { node: id }) });
    setBusy(false);
    onChanged();
  };
  return (
    <button type="button" class="button" aria-disabled={busy} onClick={transfer}>
      {busy ? t.cluster.transferring : t.cluster.transferLeadership}
    </button>
  );
}

/** Asks for confirmation, because a removed node's id cannot be reused. */
function RemoveNode({ node, onChanged }: { node: Machine; onChanged: () => void }) {
  const { id, if_removed } = node;
  const name = interpolate(t.cluster.remove, { node: id });
  const remove = async (close: () => void) => {
    close();
    await runAction("DELETE /v1/cluster/nodes/{id}", { path: { id } }, { successMessage: interpolate(t.cluster.removed, { node: id }) });
    onChanged();
  };
  return (
    <Menu name={name} button={t.cluster.removeIt}>
      {(close) => (
        <>
          <p>{interpolate(t.cluster.ifRemoved[if_removed], { node: id })}</p>
          {if_removed !== "refused" && (
            <button type="button" onClick={() => void remove(close)}>
              <Icon name="close" />
              {name}
            </button>
          )}
        </>
      )}
    </Menu>
  );
}
