package fsm

import (
	"cmp"
	"math"

	"github.com/rondohq/rondo/fsm/store"
)

// Queue order is by priority, then by QueueSeq; see store.QueueKey.Precedes. A conversation gets a
// QueueSeq when it begins to wait, in a queue or for one agent, and keeps it through transfers,
// fallbacks and changes of owner. An escalated conversation gets that of its opening. Times never
// decide the order.

// queueOrderSince is the feature level from which reserved conversations have a QueueSeq, and no
// automatic assignment takes a slot that an earlier conversation is about to get.
const queueOrderSince = 10

// queueKeyOf returns the position of c in queue order. One that is not waiting yet is the last of its
// priority.
func queueKeyOf(c *store.Conversation) store.QueueKey {
	arrival := store.Conversation{Handle: c.Handle, Priority: c.Priority}
	arrival.Assignment.QueueSeq = cmp.Or(c.Assignment.QueueSeq, math.MaxUint64)
	return arrival.Place()
}

// isServedBefore reports whether the queued or reserved conversation a is served before b.
func isServedBefore(s *store.State, a, b *store.Conversation) bool {
	if s.Semantics < queueOrderSince {
		return isServedBeforeUpToLevel9(a, b)
	}
	return a.Place().Precedes(queueKeyOf(b))
}

// queueSeqOnJoin returns the QueueSeq of a conversation that joins a queue and was not in one.
func (tx *Tx) queueSeqOnJoin(was store.Assignment) uint64 {
	if was.For != 0 && was.QueueSeq != 0 {
		return was.QueueSeq
	}
	return tx.Seq
}

// assignmentAfterTransfer returns the assignment with which a conversation joins the queue of another team.
func (tx *Tx) assignmentAfterTransfer(was store.Assignment, team store.TeamHandle) store.Assignment {
	at := store.Assignment{SinceMs: tx.NowMs, Team: team, Assignee: was.Assignee, QueueSeq: tx.queueSeqOnJoin(was),
		Progress: store.Progress{Chain: team, StepMs: tx.NowMs}}
	if was.Queued() {
		at.SinceMs, at.QueueSeq = was.SinceMs, was.QueueSeq
	}
	return at
}

// reservedAssignment completes next, which reserves c for an agent.
func (tx *Tx) reservedAssignment(c *store.Conversation, next store.Assignment) store.Assignment {
	if tx.Semantics >= queueOrderSince && c.Status == store.StatusOpen {
		next.QueueSeq = cmp.Or(next.QueueSeq, c.Assignment.QueueSeq, tx.Seq)
		next.Company = companyFor(tx.State, c, next.Cause)
	}
	return next
}
