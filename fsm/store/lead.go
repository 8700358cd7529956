package store

import "math"

// IsInboxLead reports whether c is a lead that belongs to an inbox, and is handled like its conversations.
func (c *Conversation) IsInboxLead() bool { return c.Lead && c.Inbox != 0 }

// IsStandaloneLead reports whether c is a lead without an inbox or messages.
func (c *Conversation) IsStandaloneLead() bool { return c.Lead && c.Inbox == 0 }

// RestrictingFormInbox returns the inbox whose access list limits who gets a standalone lead, or 0.
func (s *State) RestrictingFormInbox(c *Conversation) InboxHandle {
	if c.Inbox != 0 {
		return 0
	}
	return s.AccessInboxOf(c)
}

// UnclosedInboxLead returns the contact's unclosed lead in an inbox.
func (t Conversations) UnclosedInboxLead(contact ContactHandle, inbox InboxHandle) (Conversation, bool) {
	key, ok := t.inboxLeads.Next(ContactInboxKey{Contact: contact, Inbox: inbox})
	if !ok || key.Contact != contact || key.Inbox != inbox {
		return Conversation{}, false
	}
	return t.Get(key.Handle)
}

// UnclosedInboxLeads returns the contact's unclosed leads in all inboxes.
func (t Conversations) UnclosedInboxLeads(contact ContactHandle) (leads []ConversationHandle) {
	key, ok := t.inboxLeads.Next(ContactInboxKey{Contact: contact})
	for ok && key.Contact == contact {
		leads = append(leads, key.Handle)
		key.Handle++
		key, ok = t.inboxLeads.Next(key)
	}
	return leads
}

// LatestInboxLead returns the contact's unclosed lead in an inbox, or else the newest one.
func (t Conversations) LatestInboxLead(contact ContactHandle, inbox InboxHandle) (Conversation, bool) {
	if lead, ok := t.UnclosedInboxLead(contact, inbox); ok {
		return lead, true
	}
	return t.NewestMatching(contact, inbox, (*Conversation).IsInboxLead)
}

// maxLeadSearch is how many of a contact's conversations the search for a lead reads.
const maxLeadSearch = 64

// NewestMatching returns the newest of a contact's recent conversations in an inbox that matches.
func (t Conversations) NewestMatching(contact ContactHandle, inbox InboxHandle, matches func(*Conversation) bool) (Conversation, bool) {
	read := 0
	for key := range t.ByContact.Descend(ContactInboxKey{contact, inbox, math.MaxUint64}) {
		if key.Contact != contact || key.Inbox != inbox || read == maxLeadSearch {
			break
		}
		if row := t.Find(key.Handle); matches(row) {
			return *row, true
		}
		read++
	}
	return Conversation{}, false
}

// preferConversation returns the handle in key or, if that is an unclosed inbox lead, of the unclosed conversation before it.
func (t Conversations) preferConversation(key ContactInboxKey) ConversationHandle {
	if !t.inboxLeads.Has(key) {
		return key.Handle
	}
	older, ok := First(t.Live.Descend(ContactInboxKey{key.Contact, key.Inbox, key.Handle - 1}))
	if ok && older.Contact == key.Contact && older.Inbox == key.Inbox {
		return older.Handle
	}
	return key.Handle
}
