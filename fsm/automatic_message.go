package fsm

import "github.com/rondohq/rondo/fsm/store"

// An automatic message is machine-generated, such as an out-of-office reply, a receipt or a
// bounce. It is recorded and has no other effect: it never opens, wakes or reopens a
// conversation, does not count as a reply, and needs none.

// addAutomaticMessage records an automatic message in c, whatever c's status.
func (tx *Tx) addAutomaticMessage(c *store.Conversation, inbound bool) {
	event := store.MessageSent
	if inbound {
		event = store.MessageReceived
	}
	tx.subject = c.Handle
	c.Revision = tx.Seq
	tx.emit(store.Record{Event: event, Telling: store.Telling{Automatic: true}}, c)
	tx.Conversations.Put(*c)
}

// applyAutomatic records an automatic message in the contact's latest conversation in the inbox. If there
// is none, the message is dropped with a warning.
func (c ReceiveMessage) applyAutomatic(tx *Tx, inbox store.Inbox) store.Result {
	party := c.From
	if c.To != nil {
		party = *c.To
	}
	contact, _ := tx.Contacts.Writer(party)
	row, found := tx.Conversations.LatestOf(contact.Handle, inbox.Handle)
	if contact.Handle == 0 || !found {
		return store.Result{Subject: store.Subject{Noun: store.NounContact, Handle: uint64(contact.Handle)}, Warnings: store.WarnAutomatic}
	}
	tx.addAutomaticMessage(&row, c.To == nil)
	return tx.conversationResult(false)
}
