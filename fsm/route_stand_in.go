package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A stand-in has a conversation only because the owner of its contact or account was absent. Assignment.ReturnsToOwner remembers
// that, through queues and further stand-ins, until a new request finds the owner back.
//
// Invariant: a conversation that a person or a rule has deliberately placed does not return.

// maxDuplicateLeads is how many older conversations reopensDuplicateLead reads.
const maxDuplicateLeads = 8

// updateReturnToOwner carries the mark over the decision of rec, or sets it. The caller stores c.
func (tx *Tx) updateReturnToOwner(rec *store.Record, c *store.Conversation) {
	d := rec.Decision
	if d == nil {
		return
	}
	wasMarked := d.PreviousState != nil && tx.Conversations.Find(c.Handle).Assignment.ReturnsToOwner
	isMoved := d.PreviousAssignee != 0 && d.PreviousAssignee != d.Assignee
	c.Assignment.ReturnsToOwner = false
	mayBeStandIn := wasMarked || isMoved || skipsOwner(d)
	if !mayBeStandIn || tx.isPlacedDeliberately(d, c) {
		return
	}
	owner := returnRouteOf(tx.State, c).agent
	if owner == 0 || owner == d.Assignee || slices.Contains(d.Notes, store.OwnershipLost) {
		return
	}
	isAbsent := !tx.IsAtWork(tx.Agents.Find(owner), c.Assignment.Team)
	leavesOwner := isAbsent && (d.PreviousAssignee == owner || skipsOwner(d))
	c.Assignment.ReturnsToOwner = wasMarked || leavesOwner && tx.Has(feature.StandInsReturn)
}

// skipsOwner reports whether d says that it would have gone to someone else, if they had been able to take it.
func skipsOwner(d *store.Decision) bool {
	isSkip := func(note store.DecisionNote) bool {
		isOwnersDeputy := note == store.DeputyInstead && d.Kind == store.DecidedOwner
		return note == store.OwnerAbsent || note == store.AccountOwnerSkipped || isOwnersDeputy
	}
	return d.Kind == store.DecidedDeputy || slices.ContainsFunc(d.Notes, isSkip)
}

// isPlacedDeliberately reports whether a person has made d, or a rule that is about neither an absence nor a missing reply.
func (tx *Tx) isPlacedDeliberately(d *store.Decision, c *store.Conversation) bool {
	if c.Assignment.Individual || tx.isHandover(d, c) {
		return true
	}
	if tx.rule == nil || skipsOwner(d) || tx.isEscalationDecision(d) {
		return false
	}
	return !isAbsenceTrigger(d.Trigger)
}

// isAbsenceTrigger reports whether a rule that runs on an event moves conversations because their agents leave.
func isAbsenceTrigger(event store.EventType) bool {
	return event == store.PresenceChanged || event == store.ShiftEnded || event == store.ScheduleClosed
}

// returnRouteOf returns the route to the owner of c's contact or else of its account. Its agent is 0 if there is neither.
func returnRouteOf(s *store.State, c *store.Conversation) directAssignment {
	direct := directAssignment{route: routeOwner, conversation: c, team: c.Assignment.Team, agent: ownerFor(s, c)}
	if team, isNamed := explicitTeam(s, *c); isNamed {
		direct.team = team.Handle
	} else if !c.IsStandaloneLead() {
		direct.team = servingInbox(s, *c).Team // the stand-in may be in a fallback team
	}
	if direct.agent == 0 && s.Inboxes.ByCompany.Len() > 0 {
		account, _ := accountOwnerOf(s, c, accountSettingsOf(s, c))
		direct.route, direct.agent = routeAccountOwner, account.agent
	}
	return direct
}

// tryReturnToOwner gives c back to its owner, if the current message begins a request that the owner can take. A ticket stays,
// because people at the help desk rely on its assignee.
func (tx *Tx) tryReturnToOwner(c *store.Conversation, event store.EventType) bool {
	if !tx.message.beginsRequest || c.CurrentAssignee() == 0 || isTicket(tx.State, c) {
		return false
	}
	leavesStandIn := c.Assignment.ReturnsToOwner && !tx.continuesDialogueWithStandIn(c)
	if !leavesStandIn && !reopensDuplicateLead(tx.State, c, event) {
		return false
	}
	direct := returnRouteOf(tx.State, c)
	if direct.agent == 0 || direct.agent == c.Assignment.Assignee || !tx.IsAtWork(tx.Agents.Find(direct.agent), direct.team) {
		return false
	}
	tx.subject = c.Handle
	if tx.yieldAndCheck(direct) != 0 || returnRouteOf(tx.State, c).agent != direct.agent { // serving a queue can change an owner
		return false
	}
	if direct.route == routeOwner {
		tx.assignRoutedToOwner(c, direct.team, direct.agent, event)
		return true
	}
	account, _ := accountOwnerOf(tx.State, c, accountSettingsOf(tx.State, c))
	next := store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: direct.team, Assignee: direct.agent}
	tx.setAssignment(c, next, account.decision(tx.State, event, c.Assignment.Assignee), event)
	return true
}

// continuesDialogueWithStandIn reports whether the current message is for the stand-in who has c. Only reported replies show that.
func (tx *Tx) continuesDialogueWithStandIn(c *store.Conversation) bool {
	isAtWork := tx.IsAtWork(tx.Agents.Find(c.Assignment.Assignee), c.Assignment.Team)
	return tx.message.continuesDialogue && isAtWork && tx.SeesReplies(c) && tx.Has(feature.DialoguesStay)
}

// reopensDuplicateLead reports whether c is a lead that was closed while an older one of its contact stayed open, as by a merge. A new
// request reopens the newest lead, but its assignee had the customer only by mistake.
func reopensDuplicateLead(s *store.State, c *store.Conversation, event store.EventType) bool {
	if event != store.ConversationReopened || !c.Lead || c.Assignment.Individual {
		return false
	}
	closedMs := s.Conversations.Find(c.Handle).ClosedMs
	left := maxDuplicateLeads
	for key := range s.Conversations.ByContact.Descend(store.ContactInboxKey{Contact: c.Contact, Inbox: c.Inbox, Handle: c.Handle - 1}) {
		if closedMs == 0 || key.Contact != c.Contact || key.Inbox != c.Inbox || left == 0 {
			break
		}
		if older := s.Conversations.Find(key.Handle); older.Lead && older.ClosedMs > closedMs {
			return s.Has(feature.StandInsReturn)
		}
		left--
	}
	return false
}

// staysForAbsentOwner reports whether c, whose contact has got an owner through a merge or a lead, stays where it is. That is so if
// a new request would not wait for that owner either.
func staysForAbsentOwner(s *store.State, c store.Conversation, owner store.AgentHandle) bool {
	if owner == 0 || owner == c.Assignment.Assignee || c.Assignment.ReservedFor != 0 {
		return false
	}
	c.Assignment.Assignee = owner
	hasStandIn := c.Assignment.ReturnsToOwner && !s.IsAtWork(s.Agents.Find(owner), c.Assignment.Team)
	return hasStandIn || needsStandIn(s, &c) && s.Has(feature.StandInsReturn)
}
