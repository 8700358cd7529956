package ingest

import (
	"context"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// linkThread is linkConversation for a message or a reply. In a colleague's thread, it also links a follow-up's own id, because some
// mail programs refer only to the email that they answer. An outsider's email needs no link to join their open conversation.
// In an outbound conversation, that link tells an agent's reminder from their answer to the customer's private email.
func (t Ingester) linkThread(ctx context.Context, v *store.State, c store.Connector, e connectors.Event, row store.Conversation) error {
	if err := t.linkConversation(ctx, v, c, e, row); err != nil || e.Mail == nil {
		return err
	}
	own := e
	own.Conversation.ID = e.Mail.MessageID
	hasOwnID := own.Conversation.ID != "" && own.Conversation.ID != e.Conversation.ID
	needsLink := awaitsFirstAnswer(row) || e.Mail.IsFollowUp && e.Traits.Has(store.TraitOwnThread)
	if _, isTaken := linkedConversation(v, c, own); isTaken || !hasOwnID || !needsLink {
		return nil // some senders reuse an id
	}
	links := slices.Collect(v.Links.OfConversation(row.Handle))
	isShared := slices.ContainsFunc(links, func(link store.ConversationLink) bool { return link.Connector != c.Handle })
	if len(links)+1 >= fsm.MaxLinksOfConversation && (isShared || !awaitsFirstAnswer(row)) {
		return nil // it would displace a ticket's link, or that of the thread's first email, to which most programs refer
	}
	if err := t.linkConversation(ctx, v, c, own, row); err != nil {
		return err
	}
	return t.linkConversation(ctx, t.View(0), c, e, row) // a reminder displaces the oldest link, which can be the thread's
}

// withThreadBranch gives an email its own branch of the thread, unless the thread's customer is one of
// its senders or recipients. Otherwise all replies to one mailing would join the conversation of
// the first customer who replied.
func (t Ingester) withThreadBranch(c store.Connector, e connectors.Event) connectors.Event {
	if len(e.Parties) == 0 {
		return e
	}
	v := t.View(0)
	row, linked := linkedConversation(v, c, e)
	if !linked {
		return e
	}
	if _, known := t.findContact(v, c, e); e.Automatic && !known {
		return e // a bounce names no customer
	}
	isCustomer := func(address string) bool {
		contact, known := t.findContact(v, c, connectors.Event{Customer: connectors.Person{Email: address}})
		return known && contact.Handle == row.Contact
	}
	if !isCustomer(e.Customer.Email) && !slices.ContainsFunc(e.Parties, isCustomer) {
		e.Branch = e.Customer.Email
	}
	return e
}
