package fsm

import "github.com/rondohq/rondo/fsm/store"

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

// newLead returns a lead that is not stored yet. A requeue returns it to team, which may be 0.
func (tx *Tx) newLead(id store.ConversationID, contact store.Contact, team store.TeamHandle, keepOpen bool) store.Conversation {
	lead := tx.newConversation(id, store.Inbox{}, contact)
	lead.Lead, lead.KeepOpen, lead.RepliesTo = true, keepOpen, store.ReplyTarget{Team: team}
	if keepOpen {
		lead.Talk.SinceMs = tx.NowMs // the contact waits for a reply, so no_reply applies
	}
	return lead
}

// openLeadOf returns the contact's open lead.
func openLeadOf(s *store.State, contact store.ContactHandle) (store.Conversation, bool) {
	key, ok := s.Conversations.Live.Next(store.ContactInboxKey{Contact: contact})
	if !ok || key.Contact != contact || key.Inbox != 0 {
		return store.Conversation{}, false
	}
	return s.Conversations.Get(key.Handle)
}

// closeLead closes the lead c and stores it.
func (tx *Tx) closeLead(c *store.Conversation) {
	c.Status, c.ClosedMs, c.Revision = store.StatusClosed, tx.NowMs, tx.Seq
	tx.emit(store.Record{Event: store.ConversationIsClosed}, c)
	tx.Conversations.Put(*c)
}

// rejectIfLead rejects an operation that does not apply to leads, if c is one.
func rejectIfLead(c store.Conversation) error {
	switch {
	case c.KeepOpen:
		return store.Reject(store.NotForLeads, "%q is a lead, which cannot be snoozed, reopened, moved to an inbox or sent customer messages; use a conversation with its contact instead", c.ID)
	case c.Lead:
		return store.Reject(store.NotForLeads, "%q is a lead: it has no messages and closes when its contact gets an owner", c.ID)
	}
	return nil
}
