package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// serveReservations assigns an agent the conversations that wait for them by name, reserved or queued, in queue order. Each
// uses one of the entry's steps, and a timer continues if they run out.
func (tx *Tx) serveReservations(agent store.AgentHandle, trigger store.EventType) {
	if !tx.Has(feature.Settling) {
		tx.legacyServeReservations(agent, trigger)
		return
	}
	if tx.sharedInstantMs != 0 {
		plan := tx.planServing()
		plan.agents = append(plan.agents, servingTarget{agent: agent, trigger: trigger})
		return
	}
	wasServed, wasDeputy := false, false
	for hasNamedWaits(tx.State) {
		m := tx.firstNamedFor(claimant{agent: agent})
		if m.conversation == nil {
			break
		}
		c := *m.conversation
		if !tx.spendBudgetStep() {
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerOwner, Agent: agent, Ref: uint64(c.Handle)})
			return
		}
		wasServed = true
		wasDeputy = wasDeputy || c.Assignment.ReservedFor != agent
		if servesLongestWaiting(tx.State) {
			tx.serveInOrder(m, trigger)
		} else {
			tx.assignReservedInOrder(&c, agent, trigger)
		}
	}
	mayHaveFilledUp := wasDeputy || wasServed && tx.Has(feature.FullDeputiesYield)
	if !mayHaveFilledUp {
		return
	}
	// What the deputy had no room for can go to an absent agent whose inbox ignores their presence.
	for _, absent := range agentsRepresentedBy(tx.State, agent)[1:] {
		tx.serveReservations(absent, trigger)
	}
}

// settleReservationsOf follows a change of an agent's availability. It serves the agent and their deputies,
// and marks the reservations that rest on the agent's wrap-up time.
func (tx *Tx) settleReservationsOf(agent store.AgentHandle, trigger store.EventType) {
	if !hasNamedWaits(tx.State) {
		return
	}
	recipient := agent
	for depth := 0; recipient != 0 && depth <= maxDeputies; depth++ {
		tx.serveReservations(recipient, trigger)
		recipient = tx.Agents.Find(recipient).Presence.Deputy
	}
	for _, class := range reservationClassesBetween(tx.State, agent, agent) {
		if class.Cause == store.CauseOwnerWrapUp && !isBlockedOnlyByWrapUp(tx.State, class.Team, agent) {
			tx.markReservationClass(class)
		}
	}
}

// firstReservedFor returns the first reserved conversation that would go to the agent now, by name or as
// a deputy. Unless before is zero, the conversation must precede that position.
func (tx *Tx) firstReservedFor(agent store.AgentHandle, before store.QueueKey) (first store.Conversation, found bool) {
	for _, named := range agentsRepresentedBy(tx.State, agent) {
		for _, class := range reservationClassesBetween(tx.State, named, named) {
			if !mayTakeReservationClass(tx.State, agent, class) {
				continue
			}
			for key := range tx.Conversations.ReservedByPriority.From(store.ReservedQueueKey{Agent: named, Class: class.ReservationClass}) {
				if key.Agent != named || key.Class != class.ReservationClass || before.Handle != 0 && !key.Place.Precedes(before) {
					break
				}
				if c := tx.Conversations.Find(key.Place.Handle); c.Handle != tx.routing && reservationRecipient(tx.State, c) == agent {
					first, found = *c, true
					before = key.Place
					break
				}
			}
		}
	}
	return first, found
}

// agentsRepresentedBy returns the agent, and those whose chain of deputies leads to the agent.
func agentsRepresentedBy(s *store.State, agent store.AgentHandle) []store.AgentHandle {
	agents := []store.AgentHandle{agent}
	for i := 0; i < len(agents); i++ {
		for _, absent := range s.Agents.WithDeputy(agents[i]) {
			if absent != agent { // everyone has at most one deputy, so a cycle must include the agent
				agents = append(agents, absent)
			}
		}
	}
	return agents
}

// mayTakeReservationClass rules out a whole class by the agent's presence and limits, without reading its
// conversations.
func mayTakeReservationClass(s *store.State, agent store.AgentHandle, class store.ReservationKey) bool {
	direct := directAssignment{route: routeOwner, conversation: &store.Conversation{Inbox: class.Inbox}, team: class.Team, agent: agent}
	if agent == class.Agent {
		inbox := s.Inboxes.Find(class.Inbox)
		direct.waiveOptional = class.Cause == store.CauseMode || inbox == nil || inbox.Rules.WhenOwnerAbsent == store.OwnerKeep
	}
	return direct.failedChecks(s)&^(checkAccessList|checkServes) == 0
}

// reservationRecipient returns who would get the reserved conversation c now: the agent for whom it waits,
// or their deputy. It returns 0 if c must keep waiting, or if the reservation is obsolete.
func reservationRecipient(s *store.State, c *store.Conversation) store.AgentHandle {
	direct := reservedRoute(s, c)
	var recipient store.AgentHandle
	if isForDefaultAssignee(c.Assignment.Cause) || !isAvailableIn(s, direct.team, direct.agent) {
		inbox := *direct.inbox
		inbox.Team = direct.team
		recipient = deputyOf(s, direct.conversation, inbox, direct.agent)
	}
	if recipient == 0 && direct.failedChecks(s) == 0 {
		recipient = direct.agent
	}
	if recipient == 0 || isReservationObsolete(s, c) {
		return 0
	}
	return recipient
}

// reservedRoute returns the assignment for which c is reserved, under the present settings of its inbox.
func reservedRoute(s *store.State, c *store.Conversation) directAssignment {
	at := &c.Assignment
	if c.PolicyOverride() != (store.PolicyOverride{}) { // an override is for a turn, and a class has none
		c = new(*c)
		c.Constraints = &store.RuleConstraints{Team: c.Constraints.Team, Requires: c.Constraints.Requires}
	}
	direct := directAssignment{route: routeOwner, conversation: c, inbox: s.Inboxes.Find(c.Inbox), team: at.Team, agent: at.ReservedFor}
	switch {
	case isForDefaultAssignee(at.Cause):
		direct.route = routeDefaultAssignee
		direct.inbox = new(servingInbox(s, *c))
	case direct.inbox == nil:
		direct.inbox = new(inboxSettingsForLead(s, at.Team, s.Conversations.OriginInboxOf(c)))
		if account := s.Inboxes.Find(c.AwaitsAccount); account != nil && at.Cause == store.CauseAccountOwnerAbsent {
			direct.inbox.Rules.WhenOwnerAbsent = account.Rules.WhenOwnerAbsent
		}
	}
	direct.waiveOptional = direct.inbox.Rules.WhenOwnerAbsent == store.OwnerKeep
	return direct
}

// isWaitStillRequired reports whether the settings still make c wait for its agent, provided that the agent
// is still the owner or default assignee.
func isWaitStillRequired(s *store.State, c *store.Conversation) bool {
	direct := reservedRoute(s, c)
	switch failed := direct.failedChecks(s); {
	case failed&^(checkPresence|checkLimits|checkNotSuspended) != 0: // waiting would not help
		return false
	case c.Assignment.Cause == store.CauseOwnerWrapUp:
		return failed == 0 || isBlockedOnlyByWrapUp(s, direct.team, direct.agent)
	case direct.inbox.Team != direct.team && (direct.team == 0 || !isInTeamOfRule(c) || !c.Constraints.BacksUpOwner):
		return false
	default:
		return isForDefaultAssignee(c.Assignment.Cause) || direct.inbox.Rules.WhenOwnerAbsent != store.OwnerReassign
	}
}

// isReservationObsoleteFor reports whether the reservation of c is obsolete, because routing would
// no longer make c wait for the agent.
func isReservationObsoleteFor(s *store.State, c *store.Conversation, agent store.AgentHandle) bool {
	if row, _ := s.Agents.Get(agent); row.IsLockedOut() != (c.Assignment.Cause == store.CauseAgentSuspended) {
		return true
	}
	if s.Has(feature.Settling) && !isWaitStillRequired(s, c) {
		return true
	}
	if isForDefaultAssignee(c.Assignment.Cause) {
		serving := servingInbox(s, *c)
		_, exists := s.Agents.GetUnlessRemoved(agent)
		return !exists || serving.Mode != store.ModeDefaultAssignee || serving.Rules.DefaultAssignee != agent
	}
	if ignoresOwners(s, c) {
		return true
	}
	if c.Assignment.Cause == store.CauseOwnerWrapUp {
		return !awaitsWrapUp(s, c, agent)
	}
	contact, _ := s.Contacts.Get(c.Contact)
	return ownerOf(s, contact) != agent && (c.Assignment.Cause != store.CauseAccountOwnerAbsent || !awaitsAccountOwner(s, c, agent))
}

// leaveForSuspendedAssignee leaves c to be claimed. Unless someone does, it is routed again when the suspension ends
// or the inbox changes its default assignee.
func (tx *Tx) leaveForSuspendedAssignee(c *store.Conversation, inbox store.Inbox, event store.EventType) {
	next := store.Assignment{State: store.StateManual, Cause: store.CauseAgentSuspended, SinceMs: tx.NowMs, Team: inbox.Team}
	if tx.Has(feature.Settling) {
		next.ReservedFor = inbox.Rules.DefaultAssignee
	}
	decision := store.Decision{Kind: store.DecidedWaiting, Trigger: event, PreviousAssignee: c.Assignment.Assignee, Cause: next.Cause}
	tx.setAssignment(c, next, decision, event)
}

func isForDefaultAssignee(cause store.AssignmentCause) bool {
	return cause == store.CauseMode || cause == store.CauseAgentSuspended
}

// rerouteReservation routes a conversation whose reservation is obsolete.
func (tx *Tx) rerouteReservation(c *store.Conversation) {
	if c.IsStandaloneLead() && tx.Has(feature.LeadsGoToOwners) {
		form := c.AwaitsAccount
		if tx.Has(feature.Settling) {
			form = tx.Conversations.OriginInboxOf(c)
		}
		tx.subject = c.Handle
		if tx.tryOwnersForLead(c, c.Assignment.Team, form, store.ConversationRequeued) {
			return
		}
	}
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	tx.route(c, inbox, store.ConversationRequeued)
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

func isReservationObsolete(s *store.State, c *store.Conversation) bool {
	return c.IsReserved() && isReservationObsoleteFor(s, c, c.Assignment.ReservedFor)
}

// reservationsDependingOn returns the conversations whose reservation can depend on who owns a
// contact: their own, and those of colleagues unless a saved account names the owner.
func reservationsDependingOn(s *store.State, contact *store.Contact) []store.ConversationHandle {
	if s.Conversations.Reserved.Len() == 0 && !s.Conversations.HasWaitsByCompany() {
		return nil
	}
	derived := slices.DeleteFunc(s.AccountMemberships(contact, nil), func(m store.AccountMembership) bool {
		_, named := s.Agents.GetUnlessRemoved(m.Saved.Owner)
		return named
	})
	handles := append(s.ReservationsOfAccounts(derived), liveConversationsOf(s, contact.Handle)...)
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

// reservationCompanyHashes returns Assignment.Company for c, which is reserved for a cause.
func reservationCompanyHashes(s *store.State, c *store.Conversation, cause store.AssignmentCause) *string {
	if cause != store.CauseAccountOwnerAbsent && (cause != store.CauseOwnerWrapUp || s.Inboxes.ByCompany.Len() == 0) {
		return nil
	}
	return companyHashesOf(s, c)
}

func companyHashesOf(s *store.State, c *store.Conversation) *string {
	if hashes := s.ContactCompanyHashes(new(s.ContactOf(*c))); hashes != "" {
		return &hashes
	}
	return nil
}

// refreshCompanyHashes stores the result of UpdateAwaitedOwner, after the contact or an account has changed.
func (tx *Tx) refreshCompanyHashes(c store.Conversation) {
	if tx.Has(feature.NarrowReservationReview) && UpdateAwaitedOwner(tx.State, &c) {
		tx.Conversations.Put(c)
	}
}
