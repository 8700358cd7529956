package clusterhealth

import (
	"slices"
	"strings"
)

func isInOtherCluster(n Node) bool {
	return n.ReasonCode == ReasonOtherCluster
}

// IsHeldByRecovery reports whether a recovery keeps the node from serving.
func (n Node) IsHeldByRecovery() bool {
	return n.ReasonCode == ReasonRecoveryInProgress || n.ReasonCode == ReasonRecoveryNeedsOperator
}

// describeOtherCluster defers to the other node, because only that one knows whether its recovery is final.
func describeOtherCluster(node string, nodes []Node) string {
	text := "A node of another cluster responds at the address of " + node + "."
	if slices.ContainsFunc(nodes, func(n Node) bool { return n.IsLeader && n.SeesOtherCluster }) { // that problem has the next step
		return text
	}
	if hasLeader(nodes) {
		return text + " If a failover was begun there, run rondo recover --abandon on " + node + "."
	}
	return text + " If the cluster was recovered or restored there, keep that cluster, and rejoin this node to it " +
		"(/manual/backup-and-restore#rejoin-the-other-nodes), unless the status of " + node + " says that the old cluster has continued."
}

// warnOfBegunFailover returns a further sentence for standby nodes that are down, or "". The cluster cannot see
// whether a node was recovered meanwhile, in which case starting it completes the failover.
func warnOfBegunFailover(nodes []Node, ids ...string) string {
	hasPrimarySite := slices.ContainsFunc(nodes, func(n Node) bool { return n.InPrimarySite })
	arePrimary := slices.ContainsFunc(nodes, func(n Node) bool { return slices.Contains(ids, n.ID) && n.InPrimarySite })
	if !hasPrimarySite || arePrimary || len(ids) == 0 {
		return ""
	}
	return " If you began a failover on " + strings.Join(ids, " or ") +
		", run rondo recover --abandon there first, because starting it could stop this cluster."
}

// findRecoveryAdvice returns the reason of a node that a recovery keeps from serving, or "". Package cluster
// names the next step in it.
func findRecoveryAdvice(nodes []Node) string {
	for _, n := range nodes {
		if n.CannotVote && n.IsHeldByRecovery() {
			return asSentence(n.Reason)
		}
	}
	return ""
}

func describeQuorumRecovery(nodes []Node) string {
	if isPrimarySiteUnreachable(nodes) {
		return "If the primary site is lost, make sure that it is off, and use rondo recover on one standby node (/manual/two-sites#failover)."
	}
	return "If machines or their data are permanently lost, use rondo recover (/manual/backup-and-restore#recover-from-quorum-loss)."
}
