package fsm

import "slices"

// A SetOwner determines whether a conversation's assignee becomes the contact's owner.
type SetOwner uint8

const (
	NeverSetOwner     SetOwner = iota
	FirstAssigneeOwns          // the assignee becomes the owner if the contact has none
)

var setOwners = []string{"never", "first_assignee"}

func (o SetOwner) String() string { return nameOf(setOwners, int(o)) }

// assigneeOwns makes c's new assignee the contact's owner, if c is a lead or its inbox is set to
// do so. The inbox setting never makes a bot an owner. c must already be stored.
func assigneeOwns(tx *Tx, c *Conversation) {
	if inbox, _ := tx.Inboxes.Get(c.Inbox); !c.Lead && inbox.Rules.SetOwner == NeverSetOwner {
		return
	}
	agent, _ := tx.Agents.Get(c.Assignment.Assignee)
	contact := customerOf(tx.State, *c)
	switch {
	case closesOnAssignment(c):
		if contact.End == (End{}) && contact.Owner != agent.Handle {
			if c.OfForm {
				replaceOwner(tx, contact, agent.Handle)
			} else {
				own(tx, contact, agent.Handle)
				withinLimits(tx.State, handOver(contact.Handle, contact.Owner)).begin(tx)
			}
		}
		closeLead(tx, c)
	case (c.Lead || agent.Kind != Bot) && contact.End == (End{}) && (c.ReplacesOwner || ownerOf(tx.State, contact) == 0):
		if tx.Semantics >= leadsSince {
			c.MadeOwner, c.ReplacesOwner = true, false
			tx.Conversations.Put(*c)
		}
		if tx.Semantics < leadsSince || contact.Owner != agent.Handle { // earlier levels also rewrite an unchanged owner
			replaceOwner(tx, contact, agent.Handle)
		}
		endLeadOf(tx, contact.Handle)
	}
}

// endLeadOf ends a waiting lead that would replace the owner whom the contact has just got.
func endLeadOf(tx *Tx, contact ContactHandle) {
	if lead, asked := tx.Conversations.LatestOf(contact, 0); asked && lead.Status != StatusClosed && !lead.KeepOpen {
		endLeads(contact).begin(tx)
	}
}

// noteOwner adds the notes that say what d means for the ownership of c's contact. Ownership that
// came with an open lead always follows the lead. Ownership that came with a conversation follows
// it only through an escalation, and only if the owner has never responded to the contact.
func noteOwner(tx *Tx, d *Decision, c *Conversation) {
	if d.Before == d.Assignee || c.Status == StatusClosed {
		return
	}
	contact := customerOf(tx.State, *c)
	lost := c.MadeOwner && d.Before != 0 && contact.Owner == d.Before &&
		(c.Lead || escalates(tx, d) && !c.Talk.answered() && !hasResponded(tx.State, contact))
	if lost {
		d.Notes = append(d.Notes, OwnershipLost)
	}
	next, assigned := tx.Agents.Get(d.Assignee)
	vacant := lost || c.Lead && (c.ReplacesOwner || ownerOf(tx.State, contact) == 0)
	if assigned && vacant && (c.Lead || next.Kind != Bot) && contact.End == (End{}) {
		d.Notes = append(d.Notes, BecameOwner)
	}
}

// watchOwner carries out the note OwnershipLost. If c has no new assignee yet, the contact has no
// owner until assigneeOwns gives it one. The caller stores c.
func watchOwner(tx *Tx, rec *Record, c *Conversation) {
	d := rec.Decision
	if !c.MadeOwner || d == nil || d.Before == d.Assignee {
		return
	}
	if c.MadeOwner = false; slices.Contains(d.Notes, OwnershipLost) {
		var next AgentHandle
		if slices.Contains(d.Notes, BecameOwner) {
			next, c.MadeOwner = d.Assignee, true
		}
		replaceOwner(tx, customerOf(tx.State, *c), next)
	}
}

// escalates reports whether d was made by an escalation step or by a no_reply rule.
func escalates(tx *Tx, d *Decision) bool {
	co := tx.answers.course
	return d.Trigger == ConversationEscalated || co != nil && co.rule.Live != nil && co.rule.Live.On.On == OnNoReply
}

// hasResponded reports whether the contact's owner has a conversation in which the contact was
// written to. It reads at most 64 conversations, besides up to 960 leads that only record a form.
func hasResponded(s *State, contact Contact) bool {
	left, forms := 64, 960
	for c := range s.Conversations.OfContact(contact.Handle) {
		if recordsSubmission(&c) && forms > 0 {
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
func replaceOwner(tx *Tx, contact Contact, owner AgentHandle) {
	own(tx, contact, owner)
	if held, ok := tx.Conversations.reserved.next(reservation{agent: contact.Owner}); ok && held.agent == contact.Owner && tx.Semantics >= leadsSince {
		tx.Timers.Put(Timer{DueMs: tx.NowMs, Kind: TimerOwner, Agent: contact.Owner})
	}
}

// own sets a contact's owner as the result of an assignment.
func own(tx *Tx, contact Contact, owner AgentHandle) {
	keepFirst(tx, Subject{NounContact, uint64(contact.Handle)}, contact.Revision)
	contact.OwnedSeq = ownedSeqOf(tx.State, Contact{Owner: owner}, contact)
	contact.Owner, contact.Revision = owner, tx.Seq
	tx.Contacts.Put(contact)
	tx.emit(Record{Event: ContactChanged, Contact: contact.Handle}, nil)
	reviewReservationsOf(tx, contact.Handle)
}
