package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// revise saves a resource's current configuration as its newest revision. emit calls it for
// every change event, so commands must store the row before they emit.
func (tx *Tx) revise(thing store.Subject, event store.RecordID) {
	row, ok := store.PresentRevisionWith(tx.State, thing, tx.seating.listed)
	if !ok {
		return
	}
	row.Revision, row.TimeMs, row.Actor, row.Via = tx.Seq, tx.NowMs, tx.actor, tx.via
	if tx.Semantics >= store.CheckableSince && store.AffectsRouting(thing.Noun) {
		row.Event = event
		if thing.Noun == store.NounTeam {
			if ring := ringOrder(tx, store.TeamHandle(thing.Handle)); !slices.Equal(ring, row.Seats) {
				row.Ring = ring
			}
		}
	}
	tx.seating.moved = 0
	tx.Revisions.Put(row)
}

// keepFirst saves the initial revision of a resource that was created without a change event,
// such as a contact created by a message. Call it before changing the resource.
func keepFirst(tx *Tx, thing store.Subject, revision uint64) {
	if _, kept := store.First(tx.Revisions.Of(thing)); kept || revision == 0 {
		return
	}
	if row, ok := store.PresentRevision(tx.State, thing); ok {
		row.Revision = revision
		tx.Revisions.Put(row)
	}
}
