package fsm

import "github.com/rondohq/rondo/fsm/store"

// By default, changing a contact's owner also moves the contact's conversations to the new
// owner.

// Request values for what happens to a contact's conversations when its owner changes.
const (
	moveAllConversations = "all"
	moveNoConversations  = "none"
)

// cascadeOwnerChange moves the conversations of the stored contact row to its owner, if the owner has
// changed. A command must call it last, because its decisions get their own sequence numbers.
func (tx *Tx) cascadeOwnerChange(row, old store.Contact) {
	if row.Owner != old.Owner && old.Handle != 0 {
		tx.runJobNow(ownerChangeJob(row.Handle, old.Owner))
	}
}

// closeLeadsOfOwnedContact closes the leads of a contact that now has an owner, and leaves its conversations
// alone. An open lead would later replace the owner.
func (tx *Tx) closeLeadsOfOwnedContact(row, old store.Contact) {
	if row.Owner != old.Owner && row.Owner != 0 && old.Handle != 0 {
		tx.runJobNow(closeLeadsJob(row.Handle))
	}
}

func closeLeadsJob(contact store.ContactHandle) store.Chore {
	return store.Chore{Kind: store.ChoreLeads, Because: store.ContactChanged, OfContact: store.OfContact{Contact: contact}}
}

// ownerChangeJob returns the chore that moves a contact's conversations. before is the previous owner,
// whose conversations are requeued if there is no new owner.
func ownerChangeJob(contact store.ContactHandle, before store.AgentHandle) store.Chore {
	return store.Chore{Kind: store.ChoreOwner, Agent: before, Because: store.ContactChanged, OfContact: store.OfContact{Contact: contact}}
}

// jobWithinLimits returns the chore for an owner who results from a lead or a merge. Unlike setting
// the owner, that is not a manual assignment.
func jobWithinLimits(s *store.State, c store.Chore) store.Chore {
	c.WithinLimits = s.Semantics >= 6
	return c
}

// moveToOwnerForJob moves one conversation after its contact's owner has changed. It leaves alone
// conversations that a person assigned or unassigned individually, those decided since the change,
// and those that the caller may not reassign. An outbound conversation goes to the owner when the customer replies.
// It reports whether it first served queued conversations that row must not displace.
func (tx *Tx) moveToOwnerForJob(c store.Chore, row store.Conversation) (served bool) {
	at := row.Assignment
	contact, _ := tx.Contacts.Get(c.Contact)
	owner := ownerOf(tx.State, contact)
	inbox, _ := tx.Inboxes.Get(row.Inbox)
	direct := directAssignment{route: routeNewOwner, conversation: &row, inbox: &inbox, team: at.Team, agent: owner, waiveOptional: !c.WithinLimits}
	switch failed := direct.failedChecks(tx.State); {
	case failed&checkNotSuspended != 0:
		if isReservationObsolete(tx.State, &row) {
			tx.rerouteReservation(&row)
		}
	case store.ClosesOnAssignment(&row) && owner != 0:
		tx.reassignToOwner(&row, owner)
	case row.KeepOpen && c.Kind == store.ChoreLeads: // it will not replace the owner
	case at.Individual, at.State == store.StateHeld, at.State == store.StateOutbound, at.SinceMs > c.BegunMs:
	case failed&checkNotExcluded != 0:
		if at.For != 0 && isReservationObsoleteFor(tx.State, &row, at.For) {
			tx.rerouteReservation(&row)
		}
	case c.WithinLimits && servedSinceChange(tx.State, &row, contact):
	case (at.Assignee != 0 || !c.WithinLimits) && tx.isReassignmentBarred(row, owner):
	case owner == 0:
		if at.State == store.StateAssigned && at.Assignee == c.Agent && row.Status == store.StatusOpen {
			tx.requeue(&row, store.ConversationRequeued)
		}
	case failed&checkCapacity != 0:
		if at.For != 0 && isReservationObsoleteFor(tx.State, &row, at.For) {
			tx.rerouteReservation(&row)
		}
	case at.Assignee != owner && at.For != owner && failed == 0:
		if served = c.WithinLimits && row.Status == store.StatusOpen && tx.yieldToHeldBackSince7(at.Team, &row, owner); served {
			row, _ = tx.Conversations.Get(row.Handle)
			tx.moveToOwnerForJob(c, row) // the owner may now be at a limit
		} else {
			tx.reassignToOwner(&row, owner)
		}
	}
	return served
}

// servedSinceChange reports whether c took a turn from a queue after the latest change to its
// contact. applyPendingContactJobs then found that c could not go to the owner. That result stands even if the
// owner has since freed a slot, because moving c would waste the turn. Events are compared instead
// of times, which are equal throughout an entry.
func servedSinceChange(s *store.State, c *store.Conversation, contact store.Contact) bool {
	turn, ok := s.Records.At(c.Decided)
	d := turn.Decision
	if !ok || d == nil || turn.Seq < contact.Revision || d.Former == nil || d.Former.State != store.StateWaiting ||
		!d.Turn && turn.Event != store.OfferMade || d.Rule != "" || d.FallbackStep != nil {
		return false
	}
	for rec := range s.Records.From(turn.ID) {
		if rec.Seq != turn.Seq {
			break
		}
		if rec.Contact == contact.Handle && (rec.Event == store.ContactChanged || rec.Event == store.ContactMerged) {
			return false // the same command changed the contact after the turn
		}
	}
	return true
}

func (tx *Tx) reassignToOwner(c *store.Conversation, owner store.AgentHandle) {
	tx.subject = c.Handle
	team, _ := tx.Teams.Get(c.Assignment.Team)
	before := c.Assignment.Assignee
	tx.removeFromQueue(c, team)
	tx.setAssignment(c,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: team.Handle, Assignee: owner},
		store.Decision{Kind: store.DecidedOwner, Trigger: store.ContactChanged, Before: before}, store.ConversationAssigned)
}
