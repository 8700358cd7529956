package fsm

import "github.com/rondohq/rondo/fsm/store"

// ForgetNode records that a node was permanently removed from the cluster. Its id is kept so
// that no machine, including the same one with an empty disk, can rejoin under it: the node may
// have cast votes or acknowledged entries that it no longer remembers. The id need not have been
// announced.
type ForgetNode struct {
	// The id of the removed node.
	ID store.NodeID `json:"id" cbor:"1,keyasint"`
}

// MaxForgottenNodes limits the retained ids of removed nodes. Beyond it, the oldest id becomes
// reusable.
const MaxForgottenNodes = 1000

// Check implements Command.
func (c ForgetNode) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	return check.Err()
}

func (c ForgetNode) apply(tx *Tx) (store.Result, error) {
	if old, known := tx.Nodes.Get(c.ID); known && old.Forgotten {
		return store.Result{Subject: store.Subject{Noun: store.NounNode}}, nil
	}
	tx.Nodes.Put(store.Node{ID: c.ID, Forgotten: true, Revision: tx.Seq})
	tx.Nodes.DropOldest(MaxForgottenNodes)
	tx.emit(store.Record{Event: store.NodeForgotten, Node: c.ID}, nil)
	return store.Result{Subject: store.Subject{Noun: store.NounNode}}, nil
}
