package config

import "github.com/rondohq/rondo/cmd/rondo/server"

// The leader contacts each follower after one to two times commit_ms or one to two tenths of
// heartbeat_ms, whichever comes first.
const (
	atMost         = 2
	beatsInTimeout = 10

	shortestHeartbeatMs = 100
)

func evenVoters(n node) (hits []hit) {
	if count := n.Cluster.BootstrapExpect; count > 0 && count%2 == 0 {
		hits = append(hits, hit{"cluster.bootstrap_expect", []any{count, count - 1}})
	}
	if count := len(n.Cluster.InitialVoters); count > 0 && count%2 == 0 {
		hits = append(hits, hit{"cluster.initial_voters", []any{count, count - 1}})
	}
	return hits
}

func quorumBootstrap(n node) []hit {
	if !n.Cluster.BootstrapWithQuorum {
		return nil
	}
	return []hit{{"cluster.bootstrap_with_quorum", nil}}
}

func startupWarnings(n node) (hits []hit) {
	for _, w := range server.Warnings(n.Config) {
		hits = append(hits, hit{w.Key, []any{w.Detail}})
	}
	return hits
}

func impatient(n node) []hit {
	if n.Raft.HeartbeatMs >= shortestHeartbeatMs {
		return nil
	}
	return found("raft.heartbeat_ms", n.Raft.HeartbeatMs)
}

func shortLease(n node) []hit {
	silence := atMost * min(n.Raft.CommitMs, n.Raft.HeartbeatMs/beatsInTimeout)
	if n.Raft.LeaseMs > silence {
		return nil
	}
	return found("raft.lease_ms", n.Raft.LeaseMs, silence)
}
