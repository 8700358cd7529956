package fsm

import "github.com/rondohq/rondo/fsm/store"

// Refound turns s, read from a snapshot, into the initial state of a new cluster. Everything is
// preserved, including turns and idempotency keys, except the cluster id, the leader, the nodes
// and the join tokens. An old node that restarts cannot join, because nodes reject connections
// from a different cluster id.
//
// Refound runs offline, never from Apply. The caller must have exclusive access to s.
func Refound(s *store.State, clusterID string) {
	s.ClusterID, s.Leader = clusterID, ""
	s.Nodes, s.JoinTokens = store.NewNodes(), nil
}
