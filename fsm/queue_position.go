package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// recordServeRate records the time if rec assigns a conversation out of a queue that is still not
// empty.
func (tx *Tx) recordServeRate(rec *store.Record) {
	d := rec.Decision
	if d == nil || d.Assignee == 0 || d.Former == nil || d.Former.State != store.StateWaiting || tx.Semantics < serviceLevelsSince {
		return
	}
	if q, ok := tx.Queues.Get(d.Former.Team); ok {
		q.Served = append(slices.Clip(q.Served[max(0, len(q.Served)-store.MaxServed):]), tx.NowMs)
		tx.Queues.Put(q)
	}
}
