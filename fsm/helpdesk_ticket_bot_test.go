package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// ticketShowing returns a report about ticket 1 that shows an assignee. Snoozed stands for Chatwoot's pending.
func (h *ticketHarness) ticketShowing(agent store.AgentID, status string) Ticket {
	ticket := h.ticket("1", status)
	ticket.RemoteAgent = "desk-" + string(agent)
	ticket.Agent = agent
	ticket.MayBeWithBot = status == store.TicketSnoozed
	return ticket
}

func TestTicketReopenedForBot(t *testing.T) {
	cases := []struct {
		name        string
		annsStatus  string
		botResolves int
		shown, want store.AgentID
	}{
		{"the former assignee keeps it", "available", 0, "ann", "ann"},
		{"also after the bot has resolved it", "available", 2, "ann", "ann"},
		{"an absent one loses it", "away", 0, "ann", "bob"},
		{"a person's choice wins", "available", 0, "bob", "bob"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			h := newTicketHarness(t)
			h.receiveMessage(h.ticket("1", store.TicketOpen))
			h.followTicket(h.ticketShowing("ann", store.TicketSnoozed))
			h.wantConversation("1", store.StatusSnoozed, "ann")
			for range 1 + c.botResolves {
				h.followTicket(h.ticketShowing("ann", store.TicketClosed))
				h.receiveMessage(h.ticketShowing("ann", store.TicketSnoozed))
				h.followTicket(h.ticketShowing("ann", store.TicketSnoozed))
				h.wantConversation("1", store.StatusPending, "")
			}
			h.mustApply(PutPresence{Agent: "ann", Status: c.annsStatus})
			h.followTicket(h.ticketShowing(c.shown, store.TicketOpen))
			h.wantConversation("1", store.StatusOpen, c.want)
		})
	}
}
