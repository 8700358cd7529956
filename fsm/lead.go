package fsm

// A lead is a conversation without an inbox or messages, whose assignee becomes the contact's
// owner. By default it closes as soon as it is assigned. With KeepOpen it stays open until it is
// worked, and until then it takes a slot, is escalated and has a deadline like any conversation.
//
// Invariant: a contact has at most one open lead.
//
// Invariant: a form, and every rule that it sets off, changes no conversation other than a lead.

// leadsSince is the feature level from which leads can stay open, forms leave conversations alone,
// and ownership follows an escalation.
const leadsSince = 8

// closesOnAssignment reports whether c is a lead that is never both open and assigned, and
// therefore needs no slot.
func closesOnAssignment(c *Conversation) bool { return c.Lead && !c.KeepOpen }

// newLead returns a lead that is not stored yet. A requeue returns it to team, which may be 0.
func newLead(tx *Tx, id ConversationID, contact Contact, team TeamHandle, keepOpen bool) Conversation {
	lead := openOne(tx, id, Inbox{}, contact)
	lead.Lead, lead.KeepOpen, lead.RepliesTo = true, keepOpen, ReplyTarget{Team: team}
	if keepOpen {
		lead.Talk.SinceMs = tx.NowMs // the contact waits for a reply, so no_reply applies
	}
	return lead
}

// openLeadOf returns the contact's open lead.
func openLeadOf(s *State, contact ContactHandle) (Conversation, bool) {
	key, ok := s.Conversations.live.next(thread{contact: contact})
	if !ok || key.contact != contact || key.inbox != 0 {
		return Conversation{}, false
	}
	return s.Conversations.Get(key.handle)
}

// closeLead closes the lead c and stores it.
func closeLead(tx *Tx, c *Conversation) {
	c.Status, c.ClosedMs, c.Revision = StatusClosed, tx.NowMs, tx.Seq
	tx.emit(Record{Event: ConversationIsClosed}, c)
	tx.Conversations.Put(*c)
}

// refuseLead rejects an operation that does not apply to leads, if c is one.
func refuseLead(c Conversation) error {
	switch {
	case c.KeepOpen:
		return reject(NotForLeads, "%q is a lead, which cannot be snoozed, reopened, moved to an inbox or sent customer messages; use a conversation with its contact instead", c.ID)
	case c.Lead:
		return reject(NotForLeads, "%q is a lead: it has no messages and closes when its contact gets an owner", c.ID)
	}
	return nil
}
