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
	isFollowUp := e.Mail != nil && e.Mail.IsFollowUp && e.Mail.MessageID != ""
	isColleaguesFollowUp := isFollowUp && (e.Traits.Has(store.TraitOwnThread) || awaitsFirstAnswer(row))
	if err := t.linkConversation(ctx, v, c, e, row); err != nil || !isColleaguesFollowUp {
		return err
	}
	e.Conversation.ID = e.Mail.MessageID
	if _, isTaken := linkedConversation(v, c, e); isTaken {
		return nil // some senders reuse an id
	}
	if len(slices.Collect(v.Links.OfConversation(row.Handle)))+1 >= fsm.MaxLinksOfConversation {
		return nil // it would displace the link of the thread's first email, to which most programs refer
	}
	return t.linkConversation(ctx, v, c, e, row)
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
