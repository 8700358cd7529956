package fsm

import (
	"iter"

	"github.com/rondohq/rondo/fsm/store"
)

// Closed conversations are kept for the period in Settings.Retention and deleted in order of
// last activity. If they are archived, the leader writes the archive and then proposes the
// deletion; see retention_forget.go. Otherwise Apply deletes them in rounds. A round covers all
// expired conversations, a few per entry. The next round starts when more have expired, at least
// an hour later.
//
// A deleted conversation leaves a tombstone (tombstone.go) and its last assignee
// (last_assignee.go).

const (
	// retentionBatchSize is how many conversations one entry examines, so that it takes no longer than
	// other entries. retentionPauseMs is the pause before the next batch, which leaves room for
	// commands. This work does not use the entry's steps, because that would delay queues.
	retentionBatchSize = 64
	retentionPauseMs   = 20

	// Bounds on the time between rounds.
	minRoundMs = 3600 * 1000
	maxRoundMs = store.DayMs
)

// deleteExpiredConversations runs the next batch of a round, if it is due.
func (tx *Tx) deleteExpiredConversations() {
	if due, ok := store.LeavingDue(tx.State); !ok || due > tx.NowMs {
		return
	}
	lifeMs := tx.Settings.Retention.LifeMs()
	for range retentionBatchSize {
		next, ok := tx.Conversations.Pulses.Next(store.ActivityKey{Ms: tx.Leaving.Ms, Handle: tx.Leaving.Handle + 1})
		ok = ok && next.Team == 0 && !next.Assigned
		if !ok || next.Ms+lifeMs > tx.NowMs {
			due := tx.NowMs + maxRoundMs
			if ok {
				due = min(due, next.Ms+lifeMs)
			}
			tx.Leaving = store.Leaving{NextMs: max(due, tx.NowMs+minRoundMs), Left: tx.Leaving.Left}
			return
		}
		tx.Leaving.Ms, tx.Leaving.Handle = next.Ms, next.Handle
		if row, _ := tx.Conversations.Get(next.Handle); isDeletable(tx.State, row) {
			tx.deleteConversation(row)
		}
	}
	tx.Leaving.NextMs = tx.NowMs + retentionPauseMs
}

// Leavers yields the conversations that can be deleted now, least recently active first.
func Leavers(s *store.State) iter.Seq[store.Conversation] {
	return func(yield func(store.Conversation) bool) {
		if s.Settings.Retention.ClosedDays == 0 {
			return
		}
		for at := range s.Conversations.Pulses.From(store.ActivityKey{}) {
			if at.Team != 0 || at.Assigned || at.Ms+s.Settings.Retention.LifeMs() > s.NowMs {
				return
			}
			if row, _ := s.Conversations.Get(at.Handle); isDeletable(s, row) && !yield(row) {
				return
			}
		}
	}
}

// isDeletable reports whether c is closed and no run refers to it.
func isDeletable(s *store.State, c store.Conversation) bool {
	run, ok := s.Runs.ByConversation.Next(store.SubjectRunKey{Conversation: c.Handle})
	return c.Status == store.StatusClosed && !(ok && run.Conversation == c.Handle)
}

// deleteConversation deletes a closed conversation and its dependent rows. Notifications about
// it expire separately.
func (tx *Tx) deleteConversation(c store.Conversation) {
	tx.deleteEndedOffersOf(c.Handle)
	tx.unlinkConversation(c.Handle)
	tx.saveLastAssignee(c)
	tx.storeTombstone(c)
	tx.Conversations.Drop(c)
	tx.Leaving.Left++
}
