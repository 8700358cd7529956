package ingest

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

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
