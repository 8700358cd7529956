package fsm

import "github.com/rondohq/rondo/fsm/store"

// AnnounceNode publishes a node's addresses and version. A node proposes it on startup and
// whenever they change.
type AnnounceNode struct {
	// The id of the node.
	ID store.NodeID `json:"id" cbor:"1,keyasint"`
	// The host and port of the API.
	HTTP string `json:"http" cbor:"2,keyasint"`
	// The host and port for cluster traffic.
	Cluster string `json:"cluster" cbor:"3,keyasint"`
	// The node's availability zone.
	Zone string `json:"zone" cbor:"4,keyasint,omitempty"`
	// The node's region.
	Region string `json:"region" cbor:"5,keyasint,omitempty"`
	// The version of the binary.
	Version string `json:"version" cbor:"6,keyasint"`
	// The highest feature level that the node supports.
	Semantics uint32 `json:"semantics" cbor:"7,keyasint"`

	ReadReplica bool `json:"read_replica" cbor:"8,keyasint,omitempty" since:"5"` // a permanent non-voter
}

// Check implements Command.
func (c AnnounceNode) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	check.Address("/http", c.HTTP)
	check.Address("/cluster", c.Cluster)
	check.Text("/zone", c.Zone, store.MaxNameRunes)
	check.Text("/region", c.Region, store.MaxNameRunes)
	check.Text("/version", c.Version, store.MaxNameRunes)
	return check.Err()
}

func (c AnnounceNode) apply(tx *Tx) (store.Result, error) {
	old, known := tx.Nodes.Get(c.ID)
	if old.Forgotten {
		return store.Result{}, store.Reject(store.NodeRemoved, "node %s was removed from the cluster; start it with an empty data directory and a new node_id", c.ID)
	}
	row := store.Node{ID: c.ID, HTTP: c.HTTP, Cluster: c.Cluster, Zone: c.Zone, Region: c.Region,
		Version: c.Version, Semantics: c.Semantics, Revision: old.Revision, ReadReplica: c.ReadReplica}
	if known && row == old {
		return store.Result{Subject: store.Subject{Noun: store.NounNode}}, nil
	}
	row.Revision = tx.Seq
	tx.Nodes.Put(row)
	tx.emit(store.Record{Event: store.NodeAnnounced, Node: c.ID}, nil)
	return store.Result{Created: !known, Subject: store.Subject{Noun: store.NounNode}}, nil
}
