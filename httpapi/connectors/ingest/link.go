package ingest

import (
	"context"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// linkedConversation returns the conversation linked to the event's conversation id.
func linkedConversation(v *store.State, c store.Connector, e connectors.Event) (store.Conversation, bool) {
	if e.Conversation.ID == "" {
		return store.Conversation{}, false
	}
	link, ok := v.Links.ByRemoteID(c.Handle, e.RemoteID())
	if !ok {
		return store.Conversation{}, false
	}
	return v.Conversations.Get(link.Conversation)
}

// findConversation returns the event's conversation: the linked one or, if that is closed or
// missing, an open conversation of the customer, preferably in the connector's inbox.
func (t Ingester) findConversation(v *store.State, c store.Connector, e connectors.Event) (store.Conversation, bool) {
	row, linked := linkedConversation(v, c, e)
	if linked && (row.Status != store.StatusClosed || e.Traits.Has(store.TraitOwnThread)) {
		return row, true
	}
	contact, known := t.findContact(v, c, e)
	if linked && !known {
		contact.Handle, known = row.Contact, true
	}
	if !known {
		return row, linked
	}
	if open, found := v.Conversations.NewestUnclosed(contact.Handle, c.Inbox); found {
		return open, true
	}
	return row, linked
}

// findContact returns the contact that has one of the event's addresses.
func (t Ingester) findContact(v *store.State, c store.Connector, e connectors.Event) (store.Contact, bool) {
	for _, sender := range t.normalizedAddresses(v, c, e) {
		if contact, found := v.Contacts.BySender(sender); found {
			return contact, true
		}
	}
	return store.Contact{}, false
}

// normalizedAddresses returns the customer's addresses with their normal forms.
func (t Ingester) normalizedAddresses(v *store.State, c store.Connector, e connectors.Event) []store.Sender {
	list := senderAddresses(c, e)
	if len(list) == 0 {
		return nil
	}
	inbox, _ := v.Inboxes.Get(c.Inbox)
	m, _ := t.Normalize(v, fsm.ReceiveMessage{Inbox: inbox.ID, From: list[0], OtherAddresses: list[1:]}).(fsm.ReceiveMessage)
	return append([]store.Sender{m.From}, m.OtherAddresses...)
}

// linkConversation records the provider's id for a conversation, unless it is already linked.
func (t Ingester) linkConversation(ctx context.Context, v *store.State, c store.Connector, e connectors.Event, row store.Conversation) error {
	if e.Conversation.ID == "" && e.Conversation.URL == "" || row.Handle == 0 {
		return nil
	}
	known, _ := v.Links.ByRemoteID(c.Handle, e.RemoteID())
	if contact, _ := v.Contacts.Get(row.Contact); known.Conversation == row.Handle || contact.ErasedMs != 0 {
		return nil // for an erased contact this is a repeated delivery
	}
	_, _, err := t.proposeAs(ctx, connectorActor(c), newIdempotencyKey(), fsm.LinkConversation{Connector: c.ID, Remote: e.RemoteID(), URL: e.Conversation.URL, Conversation: row.ID})
	return err
}

// linkOpenOrNext links a help desk conversation to the customer's open conversation or, if the
// channel's message has not arrived yet, to the one it will open.
func (t Ingester) linkOpenOrNext(ctx context.Context, c store.Connector, e connectors.Event) error {
	if e.Conversation == (connectors.Conversation{}) {
		t.countSetAside(c, store.AsideNoConversation)
		return nil
	}
	v := t.View(0)
	if row, found := t.findConversation(v, c, e); found && row.Status != store.StatusClosed {
		return t.linkConversation(ctx, v, c, e, row)
	}
	_, _, err := t.proposeAs(ctx, connectorActor(c), newIdempotencyKey(), fsm.AwaitConversation{Connector: c.ID, Remote: e.RemoteID(), URL: e.Conversation.URL, Customer: t.normalizedAddresses(v, c, e)})
	return err
}
