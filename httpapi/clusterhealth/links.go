package clusterhealth

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/cluster/quorum"
)

// hearsUnreachableLeader reports whether the reporting node gets heartbeats from a leader that it cannot
// reach. Only a leader with a quorum keeps sending them.
func hearsUnreachableLeader(nodes []Node) bool {
	return slices.ContainsFunc(nodes, func(n Node) bool { return n.IsLeader && n.MayBeRunning })
}

// isCommitting reports whether the leader has a quorum, although too few nodes may be known as healthy.
func isCommitting(nodes []Node) bool {
	voters, _ := countVoters(nodes)
	replicating := slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return !n.Voter || !n.Healthy && !n.RejectsRequests })
	hasHealthyLeader := slices.ContainsFunc(nodes, func(n Node) bool { return n.IsLeader && n.Healthy })
	return hasHealthyLeader && len(replicating) >= quorum.Size(voters) || hearsUnreachableLeader(nodes)
}

// mayHaveQuorumElsewhere reports whether the voters that do not respond could be a working quorum.
// Advice to recover the cluster would then cause split brain.
func mayHaveQuorumElsewhere(nodes []Node) bool {
	voters, _ := countVoters(nodes)
	unknown := slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return !n.Voter || !n.MayBeRunning })
	return len(unknown) >= quorum.Size(voters)
}

// describeCutOff describes a cluster of which the reporting node sees too little.
func describeCutOff(nodes []Node) string {
	var reached, silent []string
	certificates := ""
	for _, n := range nodes {
		if n.Reachable {
			reached = append(reached, n.ID)
		} else {
			silent = append(silent, n.ID)
		}
		if n.HasCertificateProblem {
			certificates += " " + Action{Kind: ActionRepairNode, Node: n.ID}.Describe(nodes)
		}
	}
	text := strings.Join(reached, ", ") + " cannot reach " + strings.Join(silent, ", ") + "." + certificates
	switch {
	case hearsUnreachableLeader(nodes):
		return text + " The leader's heartbeats still arrive, so the cluster has a quorum. Run rondo cluster status on another node."
	case certificates != "":
		return text + " The other nodes may still have a quorum: run rondo cluster status on one of them."
	}
	text += " Writes through this node fail. The other nodes may still have a quorum: run rondo cluster status on one of them." +
		" If they are down, start them, or see /manual/runbook#no-leader-or-quorum-lost."
	if isPrimarySiteUnreachable(nodes) {
		text += " " + describeQuorumRecovery(nodes)
	}
	return text
}

// linkActions returns one action for all failed links, or none.
func linkActions(nodes []Node) []Action {
	var links []string
	for _, n := range nodes {
		links = append(links, n.FailedLinks...)
	}
	if len(links) == 0 {
		return nil
	}
	return []Action{{Kind: ActionResolve, Detail: "check the connections between the cluster ports: " + strings.Join(links, "; ")}}
}
