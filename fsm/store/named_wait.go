package store

import (
	"encoding/binary"
	"iter"
)

// A queued conversation can also go to an agent without a turn: to the owner of its contact or account, to the agent of its
// fallback, or to a deputy of either. A blocked escalation waits for an agent too. These indexes let a free agent find all
// of them in queue order, whichever team they are in.

// namedWaitIndexes holds the conversations that an agent does not find through their own teams' queues.
type namedWaitIndexes struct {
	ForOwner    Index[NamedWaitKey, Conversation] // queued, by Conversation.QueuedOwner
	ForFallback Index[NamedWaitKey, Conversation] // queued, by the team whose fallback agent could not take them
	Escalated   Index[QueueKey, Conversation]     // blocked escalations, by team

	EscalatedOverrides Counter[TeamHandle, Conversation] // those with a policy override, for which stored verdicts do not count
}

// A NamedWaitKey is the position of a queued conversation in its class.
type NamedWaitKey struct {
	NamedWaitClass
	Place QueueKey
}

// A NamedWaitClass holds what decides an agent's access and limits, so that one check can rule out all its conversations.
type NamedWaitClass struct {
	Source            uint32 // the handle of the owner, or of the fallback's team
	Team              TeamHandle
	Inbox, ReplyInbox InboxHandle
}

var namedWaitKeys = newTextPacking(
	func(k NamedWaitKey) TextKey {
		text := binary.BigEndian.AppendUint64(make([]byte, 0, 24), packPair(uint32(k.Inbox), uint32(k.ReplyInbox)))
		text = binary.BigEndian.AppendUint64(append(text, k.Place.urgency), k.Place.seq)
		return TextKey{packPair(k.Source, uint32(k.Team)), string(text), uint64(k.Place.Handle)}
	},
	func(t TextKey) NamedWaitKey {
		class := NamedWaitClass{Source: highHalf[uint32](t.head), Team: lowHalf[TeamHandle](t.head)}
		class.Inbox, class.ReplyInbox = InboxHandle(unpackUint32(t.text)), InboxHandle(unpackUint32(t.text[4:]))
		return NamedWaitKey{class, QueueKey{class.Team, t.text[8], unpackUint64(t.text[9:]), ConversationHandle(t.tail)}}
	})

func newNamedWaitIndexes() namedWaitIndexes {
	keyOf := func(c *Conversation, source uint32) (NamedWaitKey, bool) {
		if source == 0 || c.Assignment.State != StateWaiting {
			return NamedWaitKey{}, false
		}
		return NamedWaitKey{NamedWaitClass{source, c.Assignment.Team, c.Inbox, c.RepliesTo.Inbox}, c.QueueKey()}, true
	}
	return namedWaitIndexes{
		newIndex(namedWaitKeys, func(c *Conversation) (NamedWaitKey, bool) { return keyOf(c, uint32(c.QueuedOwner)) }),
		newIndex(namedWaitKeys, func(c *Conversation) (NamedWaitKey, bool) { return keyOf(c, uint32(c.awaitedChain())) }),
		newIndex(queueKeys, func(c *Conversation) (QueueKey, bool) {
			if !c.HasBlockedEscalation() {
				return QueueKey{}, false
			}
			return c.QueueKeyAt(c.Priority, c.Escalation.Seq), true
		}),
		newCounter(func(c *Conversation) (TeamHandle, bool) {
			return c.Assignment.Team, c.HasBlockedEscalation() && c.PolicyOverride() != PolicyOverride{}
		}),
	}
}

func (w namedWaitIndexes) clone() namedWaitIndexes {
	return namedWaitIndexes{cloneIndex(w.ForOwner), cloneIndex(w.ForFallback), cloneIndex(w.Escalated), cloneCounter(w.EscalatedOverrides)}
}

func (w namedWaitIndexes) reindex(old, row *Conversation) {
	w.ForOwner.reindex(old, row)
	w.ForFallback.reindex(old, row)
	w.Escalated.reindex(old, row)
	w.EscalatedOverrides.reindex(old, row)
}

// NamedWaitClasses yields the classes of the sources from first to last, inclusive, at one lookup each.
func NamedWaitClasses(index Index[NamedWaitKey, Conversation], first, last uint32) iter.Seq[NamedWaitClass] {
	return func(yield func(NamedWaitClass) bool) {
		from := NamedWaitClass{Source: first}
		for index.Len() > 0 {
			key, found := index.Next(NamedWaitKey{NamedWaitClass: from})
			if !found || key.Source > last || !yield(key.NamedWaitClass) {
				return
			}
			from = key.NamedWaitClass
			from.ReplyInbox++
		}
	}
}

func (c *Conversation) awaitedChain() TeamHandle {
	if c.Assignment.Step != AwaitingFallbackAgent {
		return 0
	}
	return c.Assignment.Chain
}

// IsQueuedForNamedAgent reports whether c is queued, and also waits for its owner or a fallback agent.
func (c *Conversation) IsQueuedForNamedAgent() bool {
	return c.Assignment.State == StateWaiting && (c.QueuedOwner != 0 || c.awaitedChain() != 0)
}

// IsPassedOverBy reports whether c was put back in its place after the agent had it, so that the agent serves others first.
func (c *Conversation) IsPassedOverBy(agent AgentHandle) bool {
	return c.IsPutBackInPlace && c.TakenFrom == agent
}
