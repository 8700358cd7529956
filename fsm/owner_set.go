package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// makeAssigneeOwner makes c's new assignee the contact's owner, if c is a lead or its inbox is set to
// do so. The inbox setting never makes a bot an owner. c must already be stored.
func (tx *Tx) makeAssigneeOwner(c *store.Conversation) {
	if inbox, _ := tx.Inboxes.Get(c.Inbox); !c.Lead && inbox.Rules.SetOwner == store.NeverSetOwner {
		return
	}
	agent, _ := tx.Agents.Get(c.Assignment.Assignee)
	contact := store.CustomerOf(tx.State, *c)
	switch {
	case store.ClosesOnAssignment(c):
		if contact.End == (store.End{}) && contact.Owner != agent.Handle {
			if c.OfForm {
				tx.replaceOwner(contact, agent.Handle)
			} else {
				tx.setOwnerByAssignment(contact, agent.Handle)
				tx.startJob(jobWithinLimits(tx.State, ownerChangeJob(contact.Handle, contact.Owner)))
			}
		}
		tx.closeLead(c)
	case (c.Lead || agent.Kind != store.Bot) && contact.End == (store.End{}) && (c.ReplacesOwner || ownerOf(tx.State, contact) == 0):
		if tx.Semantics >= leadsSince {
			c.MadeOwner, c.ReplacesOwner = true, false
			tx.Conversations.Put(*c)
		}
		if tx.Semantics < leadsSince || contact.Owner != agent.Handle { // earlier levels also rewrite an unchanged owner
			tx.replaceOwner(contact, agent.Handle)
		}
		tx.closeWaitingLead(contact.Handle)
	}
}

// closeWaitingLead ends a waiting lead that would replace the owner whom the contact has just got.
func (tx *Tx) closeWaitingLead(contact store.ContactHandle) {
	if lead, asked := tx.Conversations.LatestOf(contact, 0); asked && lead.Status != store.StatusClosed && !lead.KeepOpen {
		tx.startJob(closeLeadsJob(contact))
	}
}

// addOwnershipNotes adds the notes that say what d means for the ownership of c's contact. Ownership that
// came with an open lead always follows the lead. Ownership that came with a conversation follows
// it only through an escalation, and only if the owner has never responded to the contact.
func (tx *Tx) addOwnershipNotes(d *store.Decision, c *store.Conversation) {
	if d.Before == d.Assignee || c.Status == store.StatusClosed {
		return
	}
	contact := store.CustomerOf(tx.State, *c)
	lost := c.MadeOwner && d.Before != 0 && contact.Owner == d.Before &&
		(c.Lead || tx.isEscalationDecision(d) && !c.Talk.Answered() && !hasResponded(tx.State, contact))
	if lost {
		d.Notes = append(d.Notes, store.OwnershipLost)
	}
	next, assigned := tx.Agents.Get(d.Assignee)
	vacant := lost || c.Lead && (c.ReplacesOwner || ownerOf(tx.State, contact) == 0)
	if assigned && vacant && (c.Lead || next.Kind != store.Bot) && contact.End == (store.End{}) {
		d.Notes = append(d.Notes, store.BecameOwner)
	}
}

// transferLostOwnership carries out the note OwnershipLost. If c has no new assignee yet, the contact has no
// owner until makeAssigneeOwner gives it one. The caller stores c.
func (tx *Tx) transferLostOwnership(rec *store.Record, c *store.Conversation) {
	d := rec.Decision
	if !c.MadeOwner || d == nil || d.Before == d.Assignee {
		return
	}
	if c.MadeOwner = false; slices.Contains(d.Notes, store.OwnershipLost) {
		var next store.AgentHandle
		if slices.Contains(d.Notes, store.BecameOwner) {
			next, c.MadeOwner = d.Assignee, true
		}
		tx.replaceOwner(store.CustomerOf(tx.State, *c), next)
	}
}

// isEscalationDecision reports whether d was made by an escalation step or by a no_reply rule.
func (tx *Tx) isEscalationDecision(d *store.Decision) bool {
	exec := tx.rules.current
	return d.Trigger == store.ConversationEscalated || exec != nil && exec.rule.Live != nil && exec.rule.Live.On.On == store.OnNoReply
}

// hasResponded reports whether the contact's owner has a conversation in which the contact was
// written to. It reads at most 64 conversations, besides up to 960 leads that only record a form.
func hasResponded(s *store.State, contact store.Contact) bool {
	left, forms := 64, 960
	for c := range s.Conversations.OfContact(contact.Handle) {
		if isSubmissionRecord(&c) && forms > 0 {
			forms--
			continue
		}
		if c.Assignment.Assignee == contact.Owner && c.Talk.OutboundMs != 0 {
			return true
		}
		if left--; left == 0 {
			break
		}
	}
	return false
}

// replaceOwner sets a contact's owner without moving its assigned conversations. It may be called
// while a conversation is being routed, so a timer reroutes those that wait for the previous owner.
func (tx *Tx) replaceOwner(contact store.Contact, owner store.AgentHandle) {
	tx.setOwnerByAssignment(contact, owner)
	tx.reviewFormerOwnerReservations(contact)
}

// setOwnerByAssignment sets a contact's owner as the result of an assignment.
func (tx *Tx) setOwnerByAssignment(contact store.Contact, owner store.AgentHandle) {
	tx.saveInitialRevision(store.Subject{Noun: store.NounContact, Handle: uint64(contact.Handle)}, contact.Revision)
	contact.OwnedSeq = ownedSeqOf(tx.State, store.Contact{Owner: owner}, contact)
	contact.OwnerByAgent = contact.OwnerByAgent && contact.Owner == owner
	contact.Owner, contact.Revision = owner, tx.Seq
	tx.Contacts.Put(contact)
	tx.emit(store.Record{Event: store.ContactChanged, Contact: contact.Handle}, nil)
	tx.reviewReservationsOf(contact.Handle)
}
