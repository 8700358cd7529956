package fsm

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// How queues and reservations were served below feature level 10, for replaying those entries.

// legacyServeQueueForAgent is serveQueueForAgent. It decides at the start which lines the agent can
// take.
func (tx *Tx) legacyServeQueueForAgent(team store.Team, agent store.AgentHandle, trigger store.EventType) {
	q, waiting := tx.Queues.Get(team.Handle)
	if !waiting {
		return
	}
	if agent == 0 {
		tx.serveQueueLines(team, trigger, map[store.QueueLine]bool{})
		return
	}
	if team.Rotation.OfferMs > 0 && !q.Unserved && !hasQueuedOverrides(tx.State, team.Handle) && tx.serveOfferQueueFast(team, agent, trigger) {
		return
	}
	stuck, hers := map[store.QueueLine]bool{}, q.Unserved
	for head := range store.QueueLineHeads(tx.Conversations.Lines, team.Handle) {
		c, _ := tx.Conversations.Get(head.Handle)
		if isEligibleFor(tx.State, team, &c, agent) {
			hers = true
		} else if !q.Unserved {
			stuck[head.QueueLine] = true
		}
	}
	if hers {
		tx.serveQueueLines(team, trigger, stuck)
	}
}

// serveQueueLines serves all lines except those in stuck, which have no eligible member. Taking a
// turn never makes a member eligible, so a stuck line stays stuck.
func (tx *Tx) serveQueueLines(team store.Team, trigger store.EventType, stuck map[store.QueueLine]bool) {
	for {
		c, ch, ok := tx.nextInServableLine(team, stuck)
		if more := ok && !tx.spendBudgetStep(); !ok || more {
			tx.setQueueNeedsServing(team.Handle, more)
			return
		}
		fired := tx.firedEarly
		if tx.serveEarliest(team, c, ch, trigger); tx.firedEarly != fired {
			clear(stuck) // unlike a turn, a timer can make a member eligible
		}
	}
}

// nextInServableLine returns the first conversation in serving order that has an eligible member,
// and that choice.
func (tx *Tx) nextInServableLine(team store.Team, stuck map[store.QueueLine]bool) (store.Conversation, turnPick, bool) {
	if !tx.Members.HasEligible(team.Handle) && !hasQueuedOverrides(tx.State, team.Handle) {
		return store.Conversation{}, turnPick{}, false
	}
	heads := slices.SortedFunc(store.QueueLineHeads(tx.Conversations.Lines, team.Handle), func(a, b store.QueueLineKey) int { return a.QueueKey.Compare(b.QueueKey) })
	for _, head := range heads {
		if stuck[head.QueueLine] {
			continue
		}
		c, _ := tx.Conversations.Get(head.Handle)
		if ch := pickIfAnyEligible(tx.State, team, &c); ch.Found {
			return c, ch, true
		}
		stuck[head.QueueLine] = true
	}
	return store.Conversation{}, turnPick{}, false
}

// maxFastPathScans is how many queued conversations serveOfferQueueFast examines.
const maxFastPathScans = 32

// serveOfferQueueFast is a fast path of serveQueueForAgent for teams that use offers, where each
// conversation may be in its own line because different agents declined it. The agent gets only one
// offer, usually from the front of the queue, so there is no need to scan all lines. It reports
// whether it served the agent and the agent is now ineligible.
func (tx *Tx) serveOfferQueueFast(team store.Team, agent store.AgentHandle, trigger store.EventType) bool {
	looks := maxFastPathScans
	for at := range tx.Conversations.Queues.From(store.QueueKey{Team: team.Handle}) {
		if looks--; at.Team != team.Handle || looks < 0 {
			return false
		}
		c, _ := tx.Conversations.Get(at.Handle)
		if !isEligibleFor(tx.State, team, &c, agent) {
			continue
		}
		ch := pickNext(tx.State, team, &c)
		if !ch.Found || store.AgentHandle(ch.Next.Agent) != agent || team.Rotation.ExcludesByTag(c) || !tx.spendBudgetStep() {
			return false
		}
		tx.serveEarliest(team, c, ch, trigger)
		m, _ := tx.Members.Lookup(team.Handle, agent)
		return m.Verdict != rotation.Eligible
	}
	return false
}

// legacyIsServedBefore is isServedBefore. A reserved conversation had no position, and was
// compared by the start of its wait.
func legacyIsServedBefore(a, b *store.Conversation) bool {
	if a.Assignment.State == store.StateWaiting && b.Assignment.ReservedFor == 0 {
		return a.QueueKey().Precedes(queueKeyOf(b))
	}
	return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.Assignment.SinceMs, b.Assignment.SinceMs), cmp.Compare(a.Handle, b.Handle)) < 0
}

// legacyNextReserved is nextReserved, which ignored priorities.
func (tx *Tx) legacyNextReserved(agent store.AgentHandle, done map[store.ReservationClass]store.QueueKey) (store.Conversation, bool) {
	var next store.ConversationHandle
	for at := (store.ReservationKey{Agent: agent}); ; at.Handle = math.MaxUint64 {
		var ok bool
		if at, ok = tx.Conversations.Reserved.Next(at); !ok || at.Agent != agent {
			return tx.Conversations.Get(next)
		}
		at.Handle = done[at.ReservationClass].Handle + 1
		head, ok := tx.Conversations.Reserved.Next(at)
		if ok && head.Agent == agent && head.ReservationClass == at.ReservationClass &&
			(next == 0 || head.Handle < next) && tx.canTakeReservationClass(agent, head.ReservationClass) {
			next = head.Handle
		}
	}
}

// migrateReservationOrder runs when feature.StrictQueueOrder becomes active. It gives each reserved
// conversation the position of the decision that reserved it. If that event has been deleted, the
// conversation is older than any that has one.
func (tx *Tx) migrateReservationOrder() {
	for _, key := range slices.Collect(tx.Conversations.Reserved.From(store.ReservationKey{})) {
		c, _ := tx.Conversations.Get(key.Handle)
		decided, _ := tx.Records.At(c.LastDecision)
		c.Assignment.QueueSeq = max(decided.Seq, 1)
		c.Assignment = tx.reservedAssignment(&c, c.Assignment)
		tx.Conversations.Put(c)
	}
}

// legacyReviewAllOfFormerOwner is legacyReviewFormerOwnerReservations, which covered all of the
// agent's reservations.
func (tx *Tx) legacyReviewAllOfFormerOwner(old store.Contact) {
	if tx.Has(feature.OwnerChangeReviewsReservations) {
		tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerOwner, Agent: old.Owner})
	}
}
