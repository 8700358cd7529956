package main

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// exerciseTicketSync maps a help desk's inbox, and opens and closes one of its tickets.
func exerciseTicketSync(t *testing.T, servers []*testServer, status int) {
	t.Helper()
	n := servers[0]
	n.requestWithRetry(t, http.MethodPut, "/v1/inboxes/news", `{"name":"News"}`)
	created := n.requestWithRetry(t, http.MethodPut, "/v1/connectors/newstickets", `{"name":"News","kind":"zendesk","inbox":"news","settings":{"only_inboxes":"5"}}`)
	if status != http.StatusOK {
		created.want(t, status, upgradeUnfinishedProblem)
		return
	}
	created.want(t, http.StatusCreated, `{"id":"newstickets"}`)
	ticket := fsm.Ticket{
		Connector: "newstickets", Remote: "61", Inbox: "news", Customer: []store.Sender{{Address: "+15550161"}}, Status: fsm.TicketClosed,
		FirstID: "newstickets-61", MintedContact: "newstickets-61", MintedID: "newstickets-61b",
	}
	proposeAsNode(t, servers, fsm.ReceiveTicketMessage{Ticket: ticket, ID: "m61"}, fsm.FollowTicket{Ticket: ticket})
	n.requestWithRetry(t, http.MethodDelete, "/v1/connectors/newstickets", "").want(t, status, `{"id":"newstickets"}`)
}
