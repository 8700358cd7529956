package config

import "github.com/rondohq/rondo/cmd/rondo/server"

// The leader contacts each follower after one to two times commit_ms or one to two tenths of
// heartbeat_ms, whichever comes first.
const (
	maxJitterFactor      = 2
	heartbeatsPerTimeout = 10

	minHeartbeatMs = 100
)

func checkEvenVoterCount(n nodeConfig) (findings []finding) {
	if count := n.Cluster.BootstrapExpect; count > 0 && count%2 == 0 {
		findings = append(findings, finding{"cluster.bootstrap_expect", []any{count, count - 1}})
	}
	if count := len(n.Cluster.InitialVoters); count > 0 && count%2 == 0 {
		findings = append(findings, finding{"cluster.initial_voters", []any{count, count - 1}})
	}
	return findings
}

func checkBootstrapQuorum(n nodeConfig) []finding {
	if !n.Cluster.BootstrapWithQuorum {
		return nil
	}
	return []finding{{"cluster.bootstrap_with_quorum", nil}}
}

func checkStartupWarnings(n nodeConfig) (findings []finding) {
	for _, w := range server.ConfigWarnings(n.Config) {
		findings = append(findings, finding{w.Key, []any{w.Detail}})
	}
	return findings
}

func checkShortHeartbeat(n nodeConfig) []finding {
	if n.Raft.HeartbeatMs >= minHeartbeatMs {
		return nil
	}
	return newFinding("raft.heartbeat_ms", n.Raft.HeartbeatMs)
}

func checkShortLeaderLease(n nodeConfig) []finding {
	silence := maxJitterFactor * min(n.Raft.CommitMs, n.Raft.HeartbeatMs/heartbeatsPerTimeout)
	if n.Raft.LeaseMs > silence {
		return nil
	}
	return newFinding("raft.lease_ms", n.Raft.LeaseMs, silence)
}
