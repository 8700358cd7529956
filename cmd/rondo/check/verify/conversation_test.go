package verify

import (
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// historyOfReopenedTicket returns a history in which a message takes a reopened ticket from ana, who is
// away. The ticket then waits until ana and ben can both take it, and ana is next.
func historyOfReopenedTicket(t *testing.T, messageDelayMs int64) history {
	c := newTestCluster(t, store.MaxFeatureLevel)
	team := fsm.PutTeam{ID: "desk", WhenAway: "next_message"}
	c.createStaffedTeam(team, "ana", "ben")
	c.mustApply(fsm.PutContact{ID: "p", Name: "P"}, fsm.PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "desk"})
	ticket := fsm.Ticket{
		Connector: "cw", Remote: "1", Inbox: "desk", Status: store.TicketOpen, AtMs: c.nowMs,
		Customer: []store.Sender{{Address: "+15550111"}}, FirstID: "t1", MintedContact: "kim", MintedID: "c1",
	}
	c.mustApply(fsm.FollowTicket{Ticket: ticket})
	c.openConversations(0, "desk1")

	closed := ticket
	closed.Status = store.TicketClosed
	c.mustApply(fsm.FollowTicket{Ticket: closed}, fsm.PutPresence{Agent: "ana", Status: "away"}, fsm.FollowTicket{Ticket: ticket})

	withDwell := team
	withDwell.DwellSeconds = new(uint32(60))
	c.createStaffedTeam(withDwell, "ana", "ben")
	c.mustApply(fsm.PutPresence{Agent: "ben", Status: "away"}, fsm.PutPresence{Agent: "ben", Status: "available"})
	ticket.AtMs += messageDelayMs
	c.mustApply(fsm.ReceiveTicketMessage{Ticket: ticket, ID: "m1"}, fsm.PutPresence{Agent: "ana", Status: "available"})
	c.createStaffedTeam(team, "ana", "ben")
	return c.events()
}

func TestMessageOnReopenedTicketAllowsBothPicks(t *testing.T) {
	for _, c := range []struct {
		name           string
		messageDelayMs int64
		want           string
	}{
		{"the message reopened the ticket", 0, "ana"},
		{"when_away requeued the ticket", 60_000, "ben"},
	} {
		h := historyOfReopenedTicket(t, c.messageDelayMs)
		if got := h.lastDecision("t1").Data.Decision.Assignee; got != c.want {
			t.Errorf("%s: assigned to %q, want %q", c.name, got, c.want)
		}
		if r := verifyEvents(h); !r.OK || r.NotCheckable != 0 {
			t.Errorf("%s: violation %+v, and %d decisions are not checkable", c.name, r.First, r.NotCheckable)
		}
	}
}
