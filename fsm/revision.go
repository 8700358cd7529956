package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// saveRevision saves a resource's current configuration as its newest revision. emit calls it for
// every change event, so commands must store the row before they emit.
func (tx *Tx) saveRevision(resource store.Subject, event store.RecordID) {
	row, ok := store.PresentRevisionWith(tx.State, resource, tx.seatBudget.listed)
	if !ok {
		return
	}
	row.Revision, row.TimeMs, row.Actor, row.Via = tx.Seq, tx.NowMs, tx.actor, tx.via
	if tx.Semantics >= store.CheckableSince && store.AffectsRouting(resource.Noun) {
		row.Event = event
		if resource.Noun == store.NounTeam {
			if ring := tx.ringOrder(store.TeamHandle(resource.Handle)); !slices.Equal(ring, row.Seats) {
				row.Ring = ring
			}
		}
	}
	tx.seatBudget.moved = 0
	tx.Revisions.Put(row)
}

// saveInitialRevision saves the initial revision of a resource that was created without a change event,
// such as a contact created by a message. Call it before changing the resource.
func (tx *Tx) saveInitialRevision(resource store.Subject, revision uint64) {
	if _, kept := store.First(tx.Revisions.Of(resource)); kept || revision == 0 {
		return
	}
	if row, ok := store.PresentRevision(tx.State, resource); ok {
		row.Revision = revision
		tx.Revisions.Put(row)
	}
}
