package store

import (
	"cmp"
	"iter"
	"math"
)

// A pendingKey is the position of a pending conversation among those of its assignee.
type pendingKey struct {
	agent AgentHandle
	place QueueKey // without a team
}

var pendingKeys = newNumberPacking(
	func(p pendingKey) NumberKey {
		return NumberKey{packPair(uint32(p.agent), uint32(p.place.urgency)), p.place.seq, uint64(p.place.Handle)}
	},
	func(n NumberKey) pendingKey {
		return pendingKey{highHalf[AgentHandle](n.a), QueueKey{0, lowHalf[uint8](n.a), n.b, ConversationHandle(n.c)}}
	})

func pendingKeyOf(c *Conversation) (pendingKey, bool) {
	if !c.IsPendingWithAssignee() {
		return pendingKey{}, false
	}
	place := c.QueueKey()
	place.Team = 0
	place.seq = cmp.Or(place.seq, math.MaxUint64) // one that was never queued joins at the end
	return pendingKey{c.Assignment.Assignee, place}, true
}

// PendingWith yields an agent's pending conversations, in queue order.
func (t Conversations) PendingWith(agent AgentHandle) iter.Seq[ConversationHandle] {
	return func(yield func(ConversationHandle) bool) {
		for key := range t.pending.From(pendingKey{agent: agent}) {
			if key.agent != agent || !yield(key.place.Handle) {
				return
			}
		}
	}
}
