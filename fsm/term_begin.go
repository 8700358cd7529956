package fsm

import "github.com/rondohq/rondo/fsm/store"

// BeginTerm is a leader's first command. It acts as a fence, and records the new leader in the
// state. The first BeginTerm of a cluster also sets the cluster id and the collation version.
type BeginTerm struct {
	// The id of the new leader.
	Node store.NodeID `json:"node" cbor:"1,keyasint"`
	// The Raft term.
	Term uint64 `json:"term" cbor:"2,keyasint"`
	// The release that the node runs.
	Version string `json:"version" cbor:"3,keyasint"`
	// The highest feature level that the node supports.
	Semantics uint32 `json:"semantics" cbor:"4,keyasint"`
	// The version of the node's sort keys.
	Collation uint32 `json:"collation" cbor:"5,keyasint"`
	// The id of the cluster that the node belongs to.
	ClusterID string `json:"cluster_id" cbor:"6,keyasint"`
}

// Check implements Command.
func (c BeginTerm) Check() error {
	var check store.Checker
	check.ID("/node", string(c.Node))
	check.ID("/cluster_id", c.ClusterID)
	return check.Err()
}

func (c BeginTerm) apply(tx *Tx) (store.Result, error) {
	if tx.ClusterID != "" && tx.ClusterID != c.ClusterID {
		return store.Result{}, store.Reject(store.OtherCluster, "this is cluster %s, but node %s belongs to cluster %s", tx.ClusterID, c.Node, c.ClusterID)
	}
	if tx.ClusterID == "" {
		tx.ClusterID, tx.Collation = c.ClusterID, c.Collation
	}
	tx.Term, tx.Leader = c.Term, c.Node
	tx.LeaseGraceMs = tx.NowMs
	tx.emit(store.Record{Event: store.TermBegun, Node: c.Node}, nil)
	return store.Result{Created: true, Subject: store.Subject{Noun: store.NounNode}}, nil
}
