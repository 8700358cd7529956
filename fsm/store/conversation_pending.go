package store

import (
	"cmp"
	"iter"
	"math"
)

// A pendingKey is the position of a pending conversation among those of its assignee.
type pendingKey struct {
	agent   AgentHandle
	urgency uint8 // as in QueueKey
	seq     uint64
	handle  ConversationHandle
}

var pendingKeys = newNumberPacking(
	func(p pendingKey) NumberKey {
		return NumberKey{packPair(uint32(p.agent), uint32(p.urgency)), p.seq, uint64(p.handle)}
	},
	func(n NumberKey) pendingKey {
		return pendingKey{highHalf[AgentHandle](n.a), lowHalf[uint8](n.a), n.b, ConversationHandle(n.c)}
	})

func pendingKeyOf(c *Conversation) (pendingKey, bool) {
	if !c.IsPendingWithAssignee() {
		return pendingKey{}, false
	}
	place := c.QueueKey()
	seq := cmp.Or(place.seq, math.MaxUint64) // one that was never queued joins at the end
	return pendingKey{c.Assignment.Assignee, place.urgency, seq, c.Handle}, true
}

// PendingWith yields an agent's pending conversations, in queue order.
func (t Conversations) PendingWith(agent AgentHandle) iter.Seq[ConversationHandle] {
	return func(yield func(ConversationHandle) bool) {
		for key := range t.pending.From(pendingKey{agent: agent}) {
			if key.agent != agent || !yield(key.handle) {
				return
			}
		}
	}
}
