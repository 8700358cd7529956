package fsm

import "github.com/rondohq/rondo/fsm/store"

// RaiseSemantics raises the cluster's feature level irreversibly. Later entries can use the new
// features, and an older binary stops before this entry.
type RaiseSemantics struct {
	// The new feature level.
	To uint32 `json:"to" cbor:"1,keyasint"`

	// True if the cluster is new rather than upgraded. No event is emitted then.
	Founding bool `json:"founding" cbor:"2,keyasint,omitempty"`
}

const foundedAtSince = 6 // Meta.FoundedAt

// Check implements Command.
func (c RaiseSemantics) Check() error {
	var check store.Checker
	if c.To < store.FirstSemantics || c.To > store.Semantics {
		check.Add("/to", "out_of_range", "%d is out of range; it must be from %d to %d", c.To, store.FirstSemantics, store.Semantics)
	}
	return check.Err()
}

func (c RaiseSemantics) apply(tx *Tx) (store.Result, error) {
	result := store.Result{Subject: store.Subject{Noun: store.NounNode}}
	if c.To <= tx.Semantics {
		return result, nil
	}
	if behind := tx.Nodes.Behind(c.To); len(behind) > 0 {
		var nodes store.SentenceList
		for _, n := range behind {
			nodes = append(nodes, store.Say("%s runs %s", n.ID, n.Version))
		}
		return store.Result{}, store.Reject(store.UpgradeUnfinished, "%s: upgrade each listed node first, or remove it if it is permanently gone", nodes)
	}
	if tx.Semantics < store.AccessSemantics && c.To >= store.AccessSemantics {
		tx.Settings.RestrictSupervisors = true // earlier levels hid closed inboxes from supervisors too
		tx.revokeOrphanedTokens()
	}
	if tx.Semantics < textsSince && c.To >= textsSince {
		tx.startRepeatErasure()
	}
	if tx.Semantics < 7 && c.To >= 7 && (!c.Founding || tx.actor == restorePrincipal) {
		tx.startBaseline()
	}
	places := tx.Semantics < queueOrderSince && c.To >= queueOrderSince
	if tx.Semantics = c.To; places {
		tx.migrateReservationOrder()
	}
	if c.Founding && c.To >= foundedAtSince && tx.actor != restorePrincipal {
		tx.FoundedAt = c.To
	}
	if !c.Founding {
		tx.emit(store.Record{Event: store.ClusterUpgraded}, nil)
	}
	result.Created = true
	return result, nil
}
