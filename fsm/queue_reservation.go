package fsm

import (
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// serveReservations assigns an agent the reserved conversations that they can take, in serving order.
// Call it after any change that can make the agent available, free a slot or grant inbox access;
// it costs one lookup if nothing is reserved. Each conversation uses one of the entry's steps,
// and a timer continues if they run out.
func (tx *Tx) serveReservations(agent store.AgentHandle, event store.EventType) {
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
		} else if !tx.assignReservedInOrder(&c, event) {
			continue // c is still reserved
		}
		done[class] = key // never revisit it, whatever the result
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
		if ok && head.Agent == agent && head.Class == at.Class && (next.Handle == 0 || head.Place.Precedes(next)) && tx.canTakeReservationClass(agent, at.Class) {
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

// isReservationObsoleteFor reports whether the reservation of c is obsolete, because the agent is
// suspended, or is no longer the owner of the contact or account or the inbox's default assignee.
func isReservationObsoleteFor(s *store.State, c *store.Conversation, agent store.AgentHandle) bool {
	if row, _ := s.Agents.Get(agent); row.Suspended || c.IsStandaloneLead() && !s.AgentHasAccess(formAccessOf(s, c), agent) {
		return true
	}
	if c.Assignment.Cause == store.CauseMode {
		serving := servingInbox(s, *c)
		_, exists := s.Agents.GetUnlessRemoved(agent)
		return !exists || serving.Mode != store.ModeDefaultAssignee || serving.Rules.DefaultAssignee != agent
	}
	if c.Assignment.Cause == store.CauseOwnerWrapUp {
		return !awaitsWrapUp(s, c, agent)
	}
	contact, _ := s.Contacts.Get(c.Contact)
	return ownerOf(s, contact) != agent && (c.Assignment.Cause != store.CauseAccountOwnerAbsent || !awaitsAccountOwner(s, c, agent))
}

// rerouteReservation routes a conversation whose reservation is obsolete.
func (tx *Tx) rerouteReservation(c *store.Conversation) {
	if c.IsStandaloneLead() && tx.Has(feature.LeadsGoToOwners) {
		if tx.subject = c.Handle; tx.tryOwnersForLead(c, c.Assignment.Team, c.AwaitsAccount, store.ConversationRequeued) {
			return
		}
	}
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	tx.route(c, inbox, store.ConversationRequeued)
}

// serveAllReservations calls serveReservations for every agent with a reservation.
func (tx *Tx) serveAllReservations(event store.EventType) {
	for agent := store.AgentHandle(0); ; {
		next, ok := tx.Conversations.Reserved.Next(store.ReservationKey{Agent: agent + 1})
		if !ok {
			return
		}
		agent = next.Agent
		tx.serveReservations(agent, event)
	}
}

// nextUnclosedOfAgent returns the agent's first conversation with a handle >= from that is not
// closed.
func nextUnclosedOfAgent(t store.Conversations, agent store.AgentHandle, from store.ConversationHandle) (store.Conversation, bool) {
	next := store.ConversationHandle(0)
	for _, index := range []store.Index[store.AssigneeKey, store.Conversation]{t.OpenByAssignee, t.PendingOrSnoozed} {
		key, ok := index.Next(store.AssigneeKey{Agent: agent, Handle: from})
		if ok && key.Agent == agent && (next == 0 || key.Handle < next) {
			next = key.Handle
		}
	}
	return t.Get(next)
}

// A reservation becomes obsolete when its agent is no longer the owner; see
// isReservationObsoleteFor. A change reviews only the reservations that it can affect, so its cost
// does not depend on how many others there are.

// releaseObsoleteReservations reroutes all of an agent's obsolete reservations, even if the agent
// cannot take conversations now. Call it after a change that can affect them all.
func (tx *Tx) releaseObsoleteReservations(agent store.AgentHandle) {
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

// releaseObsoleteAmong is releaseObsoleteReservations for the reservations that affected returns.
// Other agents' are left alone.
func (tx *Tx) releaseObsoleteAmong(agent store.AgentHandle, affected func() []store.ConversationHandle) {
	if !tx.Has(feature.NarrowReservationReview) {
		tx.releaseObsoleteReservations(agent)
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

// releaseContactReservations is releaseObsoleteReservations for the owner of a contact, whose row
// old has been replaced.
func (tx *Tx) releaseContactReservations(old store.Contact) {
	tx.releaseObsoleteAmong(old.Owner, func() []store.ConversationHandle { return reservationsDependingOn(tx.State, &old) })
}

// releaseWrapUpReservations is releaseObsoleteReservations for an agent whose wrap-up has ended.
func (tx *Tx) releaseWrapUpReservations(agent store.AgentHandle) {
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

func isReservationObsolete(s *store.State, c *store.Conversation) bool {
	return c.IsReserved() && isReservationObsoleteFor(s, c, c.Assignment.ReservedFor)
}

// reservationsDependingOn returns the conversations whose reservation can depend on who owns a
// contact: their own, and those of colleagues unless a saved account names the owner.
func reservationsDependingOn(s *store.State, contact *store.Contact) []store.ConversationHandle {
	if s.Conversations.Reserved.Len() == 0 {
		return nil
	}
	derived := slices.DeleteFunc(s.AccountMemberships(contact, nil), func(m store.AccountMembership) bool {
		_, named := s.Agents.GetUnlessRemoved(m.Saved.Owner)
		return named
	})
	handles := s.ReservationsOfAccounts(derived)
	for key := range s.Conversations.Live.From(store.ContactInboxKey{Contact: contact.Handle}) {
		if key.Contact != contact.Handle {
			break
		}
		handles = append(handles, key.Handle)
	}
	slices.Sort(handles)
	return slices.Compact(handles)
}

// scheduleReservationReview sets a timer that reroutes c if its reservation is obsolete, and then
// assigns the agent what they can take.
func (tx *Tx) scheduleReservationReview(c *store.Conversation) {
	timer := store.Timer{DueMs: tx.NowMs, Kind: store.TimerOwner, Agent: c.Assignment.ReservedFor}
	if tx.Has(feature.NarrowReservationReview) {
		timer.Ref = uint64(c.Handle)
	}
	tx.Timers.Put(timer)
}

// scheduleObsoleteReviews calls scheduleReservationReview for the obsolete reservations among some
// conversations.
func (tx *Tx) scheduleObsoleteReviews(handles []store.ConversationHandle) {
	for _, handle := range handles {
		if c := tx.Conversations.Find(handle); isReservationObsolete(tx.State, c) {
			tx.scheduleReservationReview(c)
		}
	}
}

// runReservationReview handles a TimerOwner. The timer's own step pays for one conversation.
func (tx *Tx) runReservationReview(t store.Timer) {
	if t.Ref == 0 {
		tx.releaseObsoleteReservations(t.Agent)
	} else if c, _ := tx.Conversations.Get(store.ConversationHandle(t.Ref)); isReservationObsolete(tx.State, &c) {
		tx.rerouteReservation(&c)
	}
	tx.serveReservations(t.Agent, store.QueueResumed)
}

// reviewReservations lets timers reroute the reservations that have become obsolete. Call it after a
// change that can give every account another owner.
func (tx *Tx) reviewReservations() {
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

// reviewReservationsOf is reviewReservations for one contact, whose owner or account may have changed.
func (tx *Tx) reviewReservationsOf(contact store.ContactHandle) {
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

// reviewFormerOwnerReservations reviews, by timers, what was reserved for the owner of a contact
// whose row old has been replaced.
func (tx *Tx) reviewFormerOwnerReservations(old store.Contact) {
	switch held, ok := tx.Conversations.Reserved.Next(store.ReservationKey{Agent: old.Owner}); {
	case !ok || held.Agent != old.Owner:
	case !tx.Has(feature.NarrowReservationReview):
		tx.legacyReviewFormerOwnerReservations(old)
	default:
		tx.scheduleObsoleteReviews(reservationsDependingOn(tx.State, &old))
	}
}

// reviewAccountReservations reviews, by timers, the reservations in the accounts that a contact
// joins or leaves as row replaces old, because the contact's owner may own them.
func (tx *Tx) reviewAccountReservations(row, old store.Contact) {
	if !tx.Has(feature.NarrowReservationReview) {
		return
	}
	if row.Owner == 0 && old.Owner == 0 || tx.Conversations.Reserved.Len() == 0 {
		return
	}
	if row.Owner != old.Owner || row.Blocked != old.Blocked || tx.State.ContactCompanyHashes(&row) != tx.State.ContactCompanyHashes(&old) {
		tx.scheduleObsoleteReviews(append(reservationsDependingOn(tx.State, &old), reservationsDependingOn(tx.State, &row)...))
	}
}

// ReservationCompanyHashes returns Assignment.Company for c, which is reserved for a cause.
func ReservationCompanyHashes(s *store.State, c *store.Conversation, cause store.AssignmentCause) string {
	if cause != store.CauseAccountOwnerAbsent && (cause != store.CauseOwnerWrapUp || s.Inboxes.ByCompany.Len() == 0) {
		return ""
	}
	return s.ContactCompanyHashes(new(s.ContactOf(*c)))
}

// refreshCompanyHashes updates Assignment.Company after the contact or the company field has changed.
func (tx *Tx) refreshCompanyHashes(c store.Conversation) {
	if !tx.Has(feature.NarrowReservationReview) || !c.IsReserved() {
		return
	}
	if company := ReservationCompanyHashes(tx.State, &c, c.Assignment.Cause); company != c.Assignment.Company {
		c.Assignment.Company = company
		tx.Conversations.Put(c)
	}
}
