package fsm

import "github.com/rondohq/rondo/fsm/store"

// nextRelaxStep returns the wait after which c's next step is due, or 0 if none is left.
func nextRelaxStep(c *store.Conversation) (seconds uint32) {
	for _, need := range store.StatedRequirement(c).Skills {
		for _, step := range need.Relax {
			if step.AfterSeconds > c.Relaxed.Value().Seconds && (seconds == 0 || step.AfterSeconds < seconds) {
				seconds = step.AfterSeconds
			}
		}
	}
	return seconds
}

// setRelaxed sets the wait up to which c's steps apply. The caller stores c.
func setRelaxed(c *store.Conversation, seconds uint32) {
	if c.Relaxed != nil {
		c.Relaxed = &store.Relaxation{Seconds: seconds, DueMs: c.Relaxed.DueMs}
	}
}

// updateRelaxTimer sets or stops c's timer. The timer does not run during an offer; a step that became
// due meanwhile applies as soon as c waits again. consequences calls it for each record, before the
// caller stores c.
func (tx *Tx) updateRelaxTimer(c *store.Conversation) {
	if c.Relaxed == nil && c.Assignment.State != store.StateWaiting {
		return
	}
	was := c.Relaxed.Value()
	next := store.Relaxation{Seconds: was.Seconds}
	if c.Status == store.StatusClosed {
		next.Seconds = 0
	} else if seconds := nextRelaxStep(c); seconds != 0 && c.Assignment.State == store.StateWaiting {
		next.DueMs = c.Assignment.SinceMs + int64(seconds)*1000
	}
	if was.DueMs != 0 && was.DueMs != next.DueMs {
		tx.Timers.Delete(store.Timer{DueMs: was.DueMs, Kind: store.TimerRelax, Ref: uint64(c.Handle)})
	}
	if c.Relaxed = nil; next != (store.Relaxation{}) {
		c.Relaxed = new(next)
	}
	if next.DueMs != 0 {
		tx.Timers.Put(store.Timer{DueMs: next.DueMs, Kind: store.TimerRelax, Ref: uint64(c.Handle)})
	}
}

// relaxRequirements applies a conversation's next step and serves its queue.
func (tx *Tx) relaxRequirements(t store.Timer) {
	c, _ := tx.Conversations.Get(store.ConversationHandle(t.Ref))
	if c.Assignment.State != store.StateWaiting || c.Relaxed.Value().DueMs != t.DueMs {
		return
	}
	setRelaxed(&c, nextRelaxStep(&c))
	c.Revision = tx.Seq
	tx.emit(store.Record{Event: store.RequirementRelaxed}, &c)
	tx.Conversations.Put(c)
	// Steps that are due together all apply before any is served, so that priority decides.
	if next, ok := tx.Timers.Earliest(); ok && next.Kind == store.TimerRelax && next.DueMs == t.DueMs {
		tx.serveQueueLater(c.Assignment.Team)
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	tx.serveQueue(team, store.RequirementRelaxed)
}
