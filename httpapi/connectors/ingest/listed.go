package ingest

import (
	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// Listed returns the event that a webhook would produce for a conversation from a help desk's API.
func Listed(c store.Connector, there helpdesk.Conversation) connectors.Event {
	channel, _ := ChannelOf(c) // never fails for a help desk
	e, _ := connectors.Listed(channel, connectors.Place{
		Account: there.Account, Inbox: there.Inbox, Group: there.Group, Brand: there.Brand, Team: there.Team, Conversation: connectors.Conversation{ID: there.ID},
	}, connectors.Person(there.Customer), there.Status, there.Assignee)
	e.At = there.Updated
	return e
}

// Report returns what a listed conversation says about its ticket. read has the same role as
// Taker.Read.
func Report(v *store.State, read func(*store.State, fsm.Command) fsm.Command, c store.Connector, e connectors.Event) fsm.Ticket {
	ticket, _ := ticketOf(Taker{Read: read}, v, c, e)
	if ticket.Status == fsm.TicketDeleted {
		ticket.Status = fsm.TicketClosed
	}
	return ticket
}

// Import returns the command that imports a listed conversation. ok is false if the help desk
// does not identify the customer.
func Import(v *store.State, read func(*store.State, fsm.Command) fsm.Command, c store.Connector, e connectors.Event) (command fsm.ImportConversation, ok bool) {
	c, _ = mapped(v, c, e)
	from := addressesOf(Taker{Read: read}, v, c, e)
	if len(from) == 0 {
		return command, false
	}
	command = fsm.ImportConversation{
		Connector: c.ID, Remote: e.Remote(), URL: e.Conversation.URL, From: from[0], Also: from[1:], There: e.Ticket.Assignee.ID,
		Attributes: sourceOf(v, c, e), MintedContact: store.ContactID(uuid.NewString()), MintedID: firstID(c, e.Remote()),
	}
	if _, taken := fsm.EverConversationByID(v, command.MintedID); taken || v.Semantics < fsm.TicketLevel {
		command.MintedID = store.ConversationID(uuid.NewString())
	}
	if inbox, _ := v.Inboxes.Get(c.Inbox); len(c.Mapped) > 0 {
		command.Inbox = inbox.ID
	}
	return command, true
}
