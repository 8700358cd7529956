package ingest

import (
	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// EventFromListing returns the event that a webhook would produce for a conversation from a help
// desk's API.
func EventFromListing(c store.Connector, listed helpdesk.Conversation) connectors.Event {
	channel, _ := ChannelOf(c) // never fails for a help desk
	e, _ := connectors.EventFromListing(channel, connectors.Location{
		Account: listed.Account, Inbox: listed.Inbox, Group: listed.Group, Brand: listed.Brand, Team: listed.Team,
		Conversation: connectors.Conversation{ID: listed.ID, URL: listed.URL},
	}, connectors.Person(listed.Customer), listed.Status, listed.Assignee)
	e.At = listed.Updated
	e.Groups = listed.Details().Groups
	return e
}

// TicketFromListing returns what a listed conversation says about its ticket. read has the same role as
// Taker.Read.
func TicketFromListing(v *store.State, normalize func(*store.State, fsm.Command) fsm.Command, c store.Connector, e connectors.Event) fsm.Ticket {
	ticket, _ := Ingester{Normalize: normalize}.ticketOf(v, c, e)
	if ticket.Status == store.TicketDeleted {
		ticket.Status = store.TicketClosed
	}
	return ticket
}

// ImportCommand returns the command that imports a listed conversation. ok is false if the help desk
// does not identify the customer.
func ImportCommand(v *store.State, normalize func(*store.State, fsm.Command) fsm.Command, c store.Connector, e connectors.Event) (command fsm.ImportConversation, ok bool) {
	c, _ = withMappedInbox(v, c, e)
	from := Ingester{Normalize: normalize}.normalizedAddresses(v, c, e)
	if len(from) == 0 {
		return command, false
	}
	command = fsm.ImportConversation{
		Connector: c.ID, Remote: e.RemoteID(), URL: e.Conversation.URL, From: from[0], OtherAddresses: from[1:], RemoteAgent: e.Ticket.Assignee.ID,
		Attributes: commandAttributes(v, c, e), MintedContact: store.ContactID(uuid.NewString()), MintedID: firstConversationID(c, e.RemoteID()),
	}
	if _, taken := fsm.ConversationOrTombstoneByID(v, command.MintedID); taken || !v.Has(feature.HelpDeskTickets) {
		command.MintedID = store.ConversationID(uuid.NewString())
	}
	if inbox, _ := v.Inboxes.Get(c.Inbox); len(c.MappedInboxes) > 0 {
		command.Inbox = inbox.ID
	}
	return command, true
}
