package fsm

import "github.com/rondohq/rondo/fsm/store"

// RequestPurge asks every node to remove deleted data from its disk.
//
// It replaces the PurgeRequest, which package cluster carries out.
type RequestPurge struct{}

// Check implements Command.
func (RequestPurge) Check() error { return nil }

func (RequestPurge) isAllowed(*Tx, store.Agent) bool { return false }

func (RequestPurge) apply(tx *Tx) (store.Result, error) {
	tx.Purge = store.PurgeRequest{Index: tx.Index, AtMs: tx.NowMs}
	return store.Result{}, nil
}
