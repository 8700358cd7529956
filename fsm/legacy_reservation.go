package fsm

import (
	"math"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// How reservations were served and reviewed before feature.Settling, for replaying those entries. The functions
// that commands call do nothing at later levels.

// legacyServeReservations assigns an agent the reserved conversations that they can take, in serving order.
// Call it after any change that can make the agent available, free a slot or grant inbox access;
// it costs one lookup if nothing is reserved. Each conversation uses one of the entry's steps,
// and a timer continues if they run out.
func (tx *Tx) legacyServeReservations(agent store.AgentHandle, event store.EventType) {
	if tx.Has(feature.Settling) {
		return
	}
	done := map[store.ReservationClass]store.QueueKey(nil)
	for {
		c, ok := tx.nextReserved(agent, done)
		switch {
		case !ok, reservationsAwaitSuccessors(tx.State, agent):
			return
		case !tx.spendBudgetStep():
			tx.scheduleReservationReview(&c)
			return
		case done == nil:
			done = map[store.ReservationClass]store.QueueKey{}
		}
		class, key := c.ReservationClass(), c.QueueKey()
		if isReservationObsoleteFor(tx.State, &c, agent) {
			tx.rerouteReservation(&c)
		} else if !tx.assignReservedInOrder(&c, agent, event) {
			continue // c is still reserved
		}
		done[class] = key // never revisit it, whatever the result
	}
}

// legacyReleaseObsoleteReservations reroutes all of an agent's obsolete reservations, even if the agent
// cannot take conversations now. Call it after a change that can affect them all.
func (tx *Tx) legacyReleaseObsoleteReservations(agent store.AgentHandle) {
	if tx.Has(feature.Settling) {
		return
	}
	for at := (store.ReservationKey{Agent: agent}); ; at.Handle++ {
		next, ok := tx.Conversations.Reserved.Next(at)
		if !ok || next.Agent != agent {
			return
		}
		at = next
		c, _ := tx.Conversations.Get(at.Handle)
		if !isReservationObsoleteFor(tx.State, &c, agent) {
			tx.refreshCompanyHashes(c)
			continue
		}
		if !tx.spendBudgetStep() {
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerOwner, Agent: agent})
			return
		}
		tx.rerouteReservation(&c)
	}
}

// releaseObsoleteAmong is legacyReleaseObsoleteReservations for the reservations that affected returns.
// Other agents' are left alone.
func (tx *Tx) releaseObsoleteAmong(agent store.AgentHandle, affected func() []store.ConversationHandle) {
	if tx.Has(feature.Settling) {
		return
	}
	if !tx.Has(feature.NarrowReservationReview) {
		tx.legacyReleaseObsoleteReservations(agent)
		return
	}
	for _, handle := range affected() {
		switch c, _ := tx.Conversations.Get(handle); {
		case c.Assignment.ReservedFor != agent || !isReservationObsolete(tx.State, &c):
		case tx.spendBudgetStep():
			tx.rerouteReservation(&c)
		default:
			tx.scheduleReservationReview(&c)
		}
	}
}

// legacyReviewReservations lets timers reroute the reservations that have become obsolete. Call it after a
// change that can give every account another owner.
func (tx *Tx) legacyReviewReservations() {
	if tx.Has(feature.Settling) {
		return
	}
	for at := (store.ReservationKey{Agent: 1}); ; {
		next, ok := tx.Conversations.Reserved.Next(at)
		if !ok {
			return
		}
		if at = next; next.Cause == store.CauseAccountOwnerAbsent {
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerOwner, Agent: next.Agent})
			at = store.ReservationKey{Agent: next.Agent + 1}
		} else {
			at.Handle = math.MaxUint64 // the next class
		}
	}
}

// legacyReviewReservationsOf is legacyReviewReservations for one contact, whose owner or account may have changed.
func (tx *Tx) legacyReviewReservationsOf(contact store.ContactHandle) {
	if tx.Has(feature.Settling) {
		return
	}
	if !tx.Has(feature.NarrowReservationReview) && tx.Inboxes.ByCompany.Len() == 0 {
		return
	}
	if tx.Conversations.Reserved.Len() == 0 {
		return
	}
	for key := range tx.Conversations.Live.From(store.ContactInboxKey{Contact: contact}) {
		if key.Contact != contact {
			return
		}
		c, _ := tx.Conversations.Get(key.Handle)
		if tx.refreshCompanyHashes(c); c.Assignment.Cause == store.CauseAccountOwnerAbsent && c.Assignment.ReservedFor != 0 {
			tx.scheduleReservationReview(&c)
		}
	}
}

// legacyReviewFormerOwnerReservations reviews, by timers, what was reserved for the owner of a contact
// whose row old has been replaced.
func (tx *Tx) legacyReviewFormerOwnerReservations(old store.Contact) {
	if tx.Has(feature.Settling) {
		return
	}
	switch held, ok := tx.Conversations.Reserved.Next(store.ReservationKey{Agent: old.Owner}); {
	case !ok || held.Agent != old.Owner:
	case !tx.Has(feature.NarrowReservationReview):
		tx.legacyReviewAllOfFormerOwner(old)
	default:
		tx.legacyScheduleObsoleteReviews(reservationsDependingOn(tx.State, &old))
	}
}

// legacyReviewAccountReservations reviews, by timers, the reservations in the accounts that a contact
// joins or leaves as row replaces old, because the contact's owner may own them.
func (tx *Tx) legacyReviewAccountReservations(row, old store.Contact) {
	if tx.Has(feature.Settling) {
		return
	}
	if !tx.Has(feature.NarrowReservationReview) {
		return
	}
	if row.Owner == 0 && old.Owner == 0 || tx.Conversations.Reserved.Len() == 0 {
		return
	}
	if row.Owner != old.Owner || row.Blocked != old.Blocked || tx.State.ContactCompanyHashes(&row) != tx.State.ContactCompanyHashes(&old) {
		tx.legacyScheduleObsoleteReviews(append(reservationsDependingOn(tx.State, &old), reservationsDependingOn(tx.State, &row)...))
	}
}

// nextReserved returns the first reserved conversation in queue order that the agent can take now.
// done holds the last position processed in each class.
func (tx *Tx) nextReserved(agent store.AgentHandle, done map[store.ReservationClass]store.QueueKey) (store.Conversation, bool) {
	if !tx.Has(feature.QueueOrderAcrossTeams) {
		return tx.legacyNextReserved(agent, done)
	}
	var next store.QueueKey
	for at := (store.ReservedQueueKey{Agent: agent}); ; at.Place = store.LastInQueue {
		head, ok := tx.Conversations.ReservedByPriority.Next(at)
		if !ok || head.Agent != agent {
			return tx.Conversations.Get(next.Handle)
		}
		at = head
		if last, some := done[at.Class]; some {
			at.Place = last
			at.Place.Handle++
			head, ok = tx.Conversations.ReservedByPriority.Next(at)
		}
		if ok && head.Agent == agent && head.Class == at.Class && (next.Handle == 0 || head.Place.Precedes(next)) &&
			tx.canTakeReservationClass(agent, at.Class) {
			next = head.Place
		}
	}
}

// canTakeReservationClass reports whether an agent can take the reserved conversations of a class.
// It is also true for a removed or suspended agent, so that their reservations are released.
func (tx *Tx) canTakeReservationClass(agent store.AgentHandle, b store.ReservationClass) bool {
	direct := directAssignment{route: routeOwner, conversation: &store.Conversation{Inbox: b.Inbox}, team: b.Team, agent: agent}
	if b.Cause == store.CauseMode {
		direct.route = routeDefaultAssignee
	}
	return !isActiveAgent(tx.State, agent) || direct.failedChecks(tx.State) == 0
}

// serveAllReservations calls legacyServeReservations for every agent with a reservation.
func (tx *Tx) serveAllReservations(event store.EventType) {
	for agent := store.AgentHandle(0); ; {
		next, ok := tx.Conversations.Reserved.Next(store.ReservationKey{Agent: agent + 1})
		if !ok {
			return
		}
		agent = next.Agent
		tx.legacyServeReservations(agent, event)
	}
}

// legacyReleaseContactReservations is legacyReleaseObsoleteReservations for the owner of a contact, whose row
// old has been replaced.
func (tx *Tx) legacyReleaseContactReservations(old store.Contact) {
	tx.releaseObsoleteAmong(old.Owner, func() []store.ConversationHandle { return reservationsDependingOn(tx.State, &old) })
}

// legacyReleaseWrapUpReservations is legacyReleaseObsoleteReservations for an agent whose wrap-up has ended.
func (tx *Tx) legacyReleaseWrapUpReservations(agent store.AgentHandle) {
	tx.releaseObsoleteAmong(agent, func() (held []store.ConversationHandle) {
		for at := (store.ReservationKey{Agent: agent}); ; at.Handle++ {
			var ok bool
			switch at, ok = tx.Conversations.Reserved.Next(at); {
			case !ok || at.Agent != agent:
				return held
			case at.Cause == store.CauseOwnerWrapUp:
				held = append(held, at.Handle)
			default:
				at.Handle = math.MaxUint64 - 1 // the next class
			}
		}
	})
}

// legacyScheduleObsoleteReviews calls scheduleReservationReview for the obsolete reservations among some
// conversations.
func (tx *Tx) legacyScheduleObsoleteReviews(handles []store.ConversationHandle) {
	for _, handle := range handles {
		if c := tx.Conversations.Find(handle); isReservationObsolete(tx.State, c) {
			tx.scheduleReservationReview(c)
		}
	}
}

// legacyRunReservationReview handles a TimerOwner. The timer's own step pays for one conversation.
func (tx *Tx) legacyRunReservationReview(t store.Timer) {
	if t.Ref == 0 {
		tx.legacyReleaseObsoleteReservations(t.Agent)
	} else if c, _ := tx.Conversations.Get(store.ConversationHandle(t.Ref)); isReservationObsolete(tx.State, &c) {
		tx.rerouteReservation(&c)
	}
	tx.legacyServeReservations(t.Agent, store.QueueResumed)
}

// legacyRerouteReservedForAgent reroutes the conversations that are held for the agent as owner. The
// contacts keep the agent as their owner, so that recreating the agent restores ownership.
func (tx *Tx) legacyRerouteReservedForAgent(agent store.Agent) {
	if !reservationsAwaitSuccessors(tx.State, agent.Handle) {
		tx.legacyReleaseObsoleteReservations(agent.Handle)
	}
}

// legacyFirstReservedAhead is firstReservedAhead, which ignored deputies.
func (tx *Tx) legacyFirstReservedAhead(c *store.Conversation, agent store.AgentHandle) (store.Conversation, bool) {
	for passed := (map[store.ReservationClass]store.QueueKey{}); ; {
		r, found := tx.nextReserved(agent, passed)
		if !found || !isServedBefore(tx.State, &r, c) {
			return r, false
		}
		stands := r.Handle != tx.routing && !isReservationObsoleteFor(tx.State, &r, agent)
		if stands || !tx.Has(feature.StrictQueueOrder) {
			return r, stands
		}
		passed[r.ReservationClass()] = r.QueueKey()
	}
}

func (tx *Tx) legacyRerouteIfObsolete(c *store.Conversation) {
	if agent := c.Assignment.ReservedFor; agent != 0 && !tx.Has(feature.Settling) && isReservationObsoleteFor(tx.State, c, agent) {
		tx.rerouteReservation(c)
	}
}
