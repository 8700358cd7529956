package store

import (
	"iter"
	"math"

	"github.com/rondohq/rondo/fsm/btree"
)

// A WaitIndex counts the possible waits, so that no reader visits their conversations.
type WaitIndex struct {
	starts   keyCounts // by team, inbox, agent, reason and start
	classes  keyCounts // by agent, reason, team and inbox; see also unseenTicketsKey
	withBots keyCounts // by team, inbox, start and conversation; see WithBots
}

// keyCounts is a btree.Map. It is an interface for the same reason as Index.
type keyCounts interface {
	Get(key NumberKey) (uint64, bool)
	Set(key NumberKey, count uint64) (old uint64, replaced bool)
	Delete(key NumberKey) (old uint64, removed bool)
	Next(from NumberKey) (NumberKey, uint64, bool)
	Ascend(from NumberKey, bounded bool, each func(NumberKey, uint64) bool)
}

func newWaitIndex() WaitIndex {
	return WaitIndex{
		starts:   new(btree.NewMap[NumberKey, uint64](numbersOrder, nil)),
		classes:  new(btree.NewMap[NumberKey, uint64](numbersOrder, nil)),
		withBots: new(btree.NewMap[NumberKey, uint64](numbersOrder, nil)),
	}
}

func (x *WaitIndex) clone() WaitIndex {
	starts, _ := x.starts.(*btree.Map[NumberKey, uint64])
	classes, _ := x.classes.(*btree.Map[NumberKey, uint64])
	withBots, _ := x.withBots.(*btree.Map[NumberKey, uint64])
	return WaitIndex{starts: new(starts.Copy()), classes: new(classes.Copy()), withBots: new(withBots.Copy())}
}

func (at TeamInbox) pack() uint64 { return packPair(uint32(at.Team), uint32(at.Inbox)) }

func (c WaitClass) classKey() NumberKey {
	return NumberKey{a: packPair(uint32(c.Agent), uint32(c.Reason)), b: c.pack()}
}

// unseenTicketsKey counts the tickets of a class whose replies are not seen. It directly follows classKey.
func (c WaitClass) unseenTicketsKey() NumberKey {
	key := c.classKey()
	key.c = 1
	return key
}

func (x *WaitIndex) hasUnseenTickets(class WaitClass) bool {
	_, found := x.classes.Get(class.unseenTicketsKey())
	return found
}

func (c WaitClass) startKey(sinceMs int64) NumberKey {
	return NumberKey{a: c.pack(), b: packPair(uint32(c.Agent), uint32(c.Reason)), c: packMs(sinceMs)}
}

// botKey leaves out the part of the wait that passed before the bot had c.
func (w Wait) botKey(c *Conversation) NumberKey {
	return NumberKey{a: w.pack(), b: packMs(max(w.SinceMs, c.Assignment.SinceMs)), c: uint64(c.Handle)}
}

func unpackWaitClass(teamAndInbox, agentAndReason uint64) WaitClass {
	return WaitClass{
		TeamInbox: TeamInbox{highHalf[TeamHandle](teamAndInbox), lowHalf[InboxHandle](teamAndInbox)},
		Agent:     highHalf[AgentHandle](agentAndReason),
		Reason:    lowHalf[WaitReason](agentAndReason),
	}
}

func (x *WaitIndex) reindex(lists *ListIndexes, old, row *Conversation) {
	before, had := lists.PossibleWait(old)
	after, has := lists.PossibleWait(row)
	if had && old.HasUnseenTicketReplies() {
		decrementCount(x.classes, before.unseenTicketsKey())
	}
	if has && row.HasUnseenTicketReplies() {
		incrementCount(x.classes, after.unseenTicketsKey())
	}
	if had && before.Reason == WaitBot && old.IsPendingWithAssignee() {
		decrementCount(x.withBots, before.botKey(old))
	}
	if has && after.Reason == WaitBot && row.IsPendingWithAssignee() {
		incrementCount(x.withBots, after.botKey(row))
	}
	if had && has && before == after {
		return
	}
	if had {
		decrementCount(x.starts, before.startKey(before.SinceMs))
		decrementCount(x.classes, before.classKey())
	}
	if has {
		incrementCount(x.starts, after.startKey(after.SinceMs))
		incrementCount(x.classes, after.classKey())
	}
}

func incrementCount(counts keyCounts, key NumberKey) {
	if n, existed := counts.Set(key, 1); existed {
		counts.Set(key, n+1)
	}
}

func decrementCount(counts keyCounts, key NumberKey) {
	if n, _ := counts.Get(key); n > 1 {
		counts.Set(key, n-1)
	} else {
		counts.Delete(key)
	}
}

// Count returns the number of conversations in a class.
func (x *WaitIndex) Count(class WaitClass) int {
	n, _ := x.classes.Get(class.classKey())
	return int(n)
}

// FirstStart returns the earliest start in a class that is not before fromMs.
func (x *WaitIndex) FirstStart(class WaitClass, fromMs int64) (sinceMs int64, found bool) {
	from := class.startKey(fromMs)
	key, _, found := x.starts.Next(from)
	return unpackMs(key.c), found && key.a == from.a && key.b == from.b
}

// TeamInboxes returns the teams and inboxes that have possible waits, in order.
func (x *WaitIndex) TeamInboxes() (list []TeamInbox) {
	key, _, found := x.starts.Next(NumberKey{})
	for found {
		list = append(list, unpackWaitClass(key.a, key.b).TeamInbox)
		key, _, found = x.starts.Next(NumberKey{a: key.a, b: math.MaxUint64})
	}
	return list
}

// OldestIn returns the oldest wait of each class in a team and inbox.
func (x *WaitIndex) OldestIn(at TeamInbox) (waits []Wait) {
	key, _, found := x.starts.Next(NumberKey{a: at.pack()})
	for found && key.a == at.pack() {
		waits = append(waits, Wait{unpackWaitClass(key.a, key.b), unpackMs(key.c)})
		key, _, found = x.starts.Next(NumberKey{a: key.a, b: key.b + 1})
	}
	return waits
}

// OldestOfAgent returns the oldest wait of each class that depends on an agent.
func (x *WaitIndex) OldestOfAgent(agent AgentHandle) (waits []Wait) {
	key, _, found := x.classes.Next(WaitClass{Agent: agent}.classKey())
	for found && highHalf[AgentHandle](key.a) == agent {
		class := unpackWaitClass(key.b, key.a)
		sinceMs, _ := x.FirstStart(class, math.MinInt64)
		waits = append(waits, Wait{class, sinceMs})
		key, _, found = x.classes.Next(NumberKey{a: key.a, b: key.b, c: math.MaxUint64})
	}
	return waits
}

// WithBots yields the pending conversations in which a bot has owed an answer since fromMs or later, with that time, oldest first.
func (x *WaitIndex) WithBots(at TeamInbox, fromMs int64) iter.Seq2[ConversationHandle, int64] {
	return func(yield func(ConversationHandle, int64) bool) {
		x.withBots.Ascend(NumberKey{a: at.pack(), b: packMs(fromMs)}, true, func(key NumberKey, _ uint64) bool {
			return key.a == at.pack() && yield(ConversationHandle(key.c), unpackMs(key.b))
		})
	}
}
