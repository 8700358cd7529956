package main

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// followATicket maps a help desk's inbox, and opens and closes one of its tickets.
func followATicket(t *testing.T, hosts []*host, status int) {
	t.Helper()
	n := hosts[0]
	n.do(t, http.MethodPut, "/v1/inboxes/news", `{"name":"News"}`)
	made := n.do(t, http.MethodPut, "/v1/connectors/newstickets", `{"name":"News","kind":"zendesk","inbox":"news","settings":{"only_inboxes":"5"}}`)
	if status != http.StatusOK {
		made.want(t, status, tooEarly)
		return
	}
	made.want(t, http.StatusCreated, `{"id":"newstickets"}`)
	ticket := fsm.Ticket{
		Connector: "newstickets", Remote: "61", Inbox: "news", Customer: []store.Sender{{Address: "+15550161"}}, Status: fsm.TicketClosed,
		FirstID: "newstickets-61", MintedContact: "newstickets-61", MintedID: "newstickets-61b",
	}
	proposeAsNode(t, hosts, fsm.ReceiveTicketMessage{Ticket: ticket, ID: "m61"}, fsm.FollowTicket{Ticket: ticket})
	n.do(t, http.MethodDelete, "/v1/connectors/newstickets", "").want(t, status, `{"id":"newstickets"}`)
}
