package desksync

import (
	"cmp"
	"context"
	"errors"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// actor is the actor of changes that follow the help desk.
func (a *account) actor() string { return "connector:" + string(a.connector.ID) }

// eventFor returns the event that a webhook about a ticket would produce.
func (a *account) eventFor(deskTicket helpdesk.Conversation) connectors.Event {
	a.mu.Lock()
	deskTicket.Account = cmp.Or(deskTicket.Account, a.zendeskAccountID)
	a.mu.Unlock()
	return ingest.EventFromListing(a.connector, deskTicket)
}

// learnZendeskAccountID finds a Zendesk account's id in its customers' addresses, because only webhooks
// name it. A contact from an earlier release has no address without it, so one search suffices.
func (a *account) learnZendeskAccountID(view *store.State) {
	a.mu.Lock()
	searched := a.adopted
	a.mu.Unlock()
	if searched || a.connector.Kind != "zendesk" {
		return
	}
	for link := range view.Links.OfConnector(a.connector.Handle) {
		row, _ := view.Conversations.Get(link.Conversation)
		contact, _ := view.Contacts.Get(row.Contact)
		for _, address := range contact.Addresses {
			if number := connectors.AccountIDFromAddress(string(a.connector.ID), address); number != "" {
				a.mu.Lock()
				a.zendeskAccountID = number
				a.mu.Unlock()
				return
			}
		}
	}
}

// fetchTicket reads a ticket.
//
// Invariant: a ticket counts as deleted only if the help desk itself says so twice, and responds
// to another request in between. A wrong account or a restarting server cannot do that.
func (a *account) fetchTicket(ctx context.Context, remote string) (helpdesk.Conversation, error) {
	deskTicket, err := a.desk.Conversation(ctx, remote)
	if isTicketGone(err) {
		if err := a.desk.Ping(ctx); err != nil {
			return deskTicket, err //nolint:wrapcheck // a Failure says all
		}
		if deskTicket, err = a.desk.Conversation(ctx, remote); isTicketGone(err) {
			return helpdesk.Conversation{ID: remote, Status: store.TicketDeleted}, nil
		}
	}
	if err == nil && deskTicket.ID == "" { // it would read as unassigned
		return deskTicket, &provider.Failure{Reason: provider.Unreadable, Detail: "the response contains no ticket; check the API's URL"}
	}
	deskTicket.ID = remote
	return deskTicket, err //nolint:wrapcheck // a Failure says all
}

func isTicketGone(err error) bool {
	f, failed := errors.AsType[*provider.Failure](err)
	return failed && f.Reason == provider.NotFound && f.Recovery == provider.Final
}
