package desksync

import (
	"cmp"
	"context"
	"errors"

	"github.com/rondohq/rondo/fsm"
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

// excerptToKeep returns a ticket's title and text if its inbox keeps previews. Otherwise they must stay out of
// the log. An empty mapped means the connector's own inbox.
func excerptToKeep(view *store.State, c store.Connector, mapped store.InboxID, deskTicket helpdesk.Conversation) store.Excerpt {
	inbox, _ := view.Inboxes.ByID(mapped)
	if !view.KeepsPreviews(cmp.Or(inbox.Handle, c.Inbox)) {
		return store.Excerpt{}
	}
	return deskTicket.Excerpt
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

// applyTicketChanges applies what has changed at the help desk, in one command. It reports whether the
// sync may go on to write to the ticket. If not, note is complete.
func (v *conversationSync) applyTicketChanges(ctx context.Context, note *fsm.NoteMirror, deskTicket helpdesk.Conversation) (proceed bool) {
	link, _, _ := fsm.FindTicket(v.view, v.Connector, v.Remote)
	ticket := ingest.TicketFromListing(v.view, v.Normalize, v.connector, v.eventFor(deskTicket))
	if ticket.Status == "" {
		ticket.Status = link.Status
	}
	if deskTicket.Status == store.TicketDeleted {
		ticket.Attributes = nil
	}
	closed := ticket.Status == store.TicketClosed
	_, moved := fsm.MergeAttributes(v.conversation.Attributes, ticket.Attributes)
	assigns := ticket.RemoteAgent == deskTicket.Assignee && deskTicket.Status != store.TicketDeleted && v.deskAssigneeWins(deskTicket.Assignee, closed)
	status := ticket.StatusAfter(link)
	showsFormerAssignee := status == store.TicketPending && ticket.RemoteAgent != ""
	assigns = assigns && !showsFormerAssignee
	if assigns || moved && !closed || status != link.Status {
		rejection, done := v.propose(ctx, fsm.FollowTicket{Ticket: ticket, FromAPI: true, Assigns: assigns}, v.actor())
		if !done || !v.load() {
			if note.Retryable = true; rejection != nil {
				note.Reason, note.Detail = ChangeRejected, rejection.Detail
			}
			return false
		}
	}
	if v.connector.AssignmentSyncMode() == store.AssignmentsCompare {
		return deskTicket.Status != store.TicketDeleted
	}
	if showsFormerAssignee && v.conversation.Status == store.StatusPending {
		return false // the handoff decides whether they keep it
	}
	return !closed && (v.conversation.Status != store.StatusClosed || v.agent.Handle != 0)
}

// deskAssigneeWins reports whether the ticket's assignee must replace the conversation's. Rondo
// writes over an assignee only if it has seen them and has made a decision since.
func (v conversationSync) deskAssigneeWins(deskAssignee string, closed bool) bool {
	wanted, hasAccount := v.assigneeDeskAccount()
	switch {
	case v.connector.AssignmentSyncMode() != store.AssignmentsWrite, hasAccount && deskAssignee == wanted.ID:
		return false
	case closed && v.conversation.Status == store.StatusClosed:
		return false // a reassignment is followed when the ticket is reopened
	case !v.RemoteKnown:
		return deskAssignee != ""
	case v.wasChangedAtDesk(deskAssignee):
		return true
	case deskAssignee == "" || deskAssignee != v.RemoteAssignee || !hasAccount:
		return false
	}
	if last, _ := v.view.Agents.Get(v.Agent); last.Removed && v.Reason != NoDeskAccount {
		return false // the ticket is with a deleted agent, whose account no longer matches anyone
	}
	_, known := v.agentFor(deskAssignee) // they differed before, in compare mode or for lack of an agent
	if !known && v.agent.Handle != 0 && !v.conversation.Assignment.Individual {
		return v.conversation.Status != store.StatusClosed // routing never takes a ticket from someone it does not know
	}
	return (closed || v.Agent == v.agent.Handle) && (known || v.agent.Handle != 0) && v.conversation.Status != store.StatusClosed
}
