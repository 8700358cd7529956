package desksync

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// wasClosed reports whether the conversation has ever been closed.
func (s *simulation) wasClosed(row store.Conversation) bool {
	view := s.Latest()
	for rec, ok := view.Records.At(row.Latest); ok; rec, ok = view.Records.At(rec.Previous) {
		if rec.Event == store.ConversationIsClosed {
			return true
		}
	}
	return false
}

// TestHandoffOfReopenedTicket checks who has a Chatwoot ticket, on both sides, after its bot hands a returning
// customer over. Chris, who had the ticket before, has the account 7.
func TestHandoffOfReopenedTicket(t *testing.T) {
	for want, away := range map[string][]store.AgentID{"7": nil, "8": {"chris"}, "": {"chris", "dana"}} {
		synctest.Test(t, func(t *testing.T) {
			s := newSimulation(t, "chatwoot", 0)
			setStatus := func(status string) {
				s.desk.WithLock(func() { s.desk.SetStatus(s.desk.Ticket(1), status) })
				s.deliverAllWebhooks()
			}
			s.desk.WithLock(func() { s.desk.create(70, 1, "") })
			s.deliverAllWebhooks()
			setStatus("resolved")
			setStatus("pending")
			time.Sleep(2 * reconcileInterval) //nolint:forbidigo // virtual time
			s.wantFirstTicket(store.StatusPending, "", "7")
			for _, agent := range away {
				s.mustApply(fsm.PutPresence{Agent: agent, Status: "away"})
			}
			setStatus("open")
			time.Sleep(2 * reconcileInterval) //nolint:forbidigo // virtual time
			s.wantFirstTicket(store.StatusOpen, want, want)
		})
	}
}

func (s *simulation) wantFirstTicket(status store.ConversationStatus, inRondo, atDesk string) {
	s.t.Helper()
	s.desk.WithLock(func() {
		ticket := s.desk.Ticket(1)
		if row, account, _ := s.conversation(ticket); row.Status != status || account != inRondo || ticket.Assignee != atDesk {
			s.t.Errorf("it is %s with %q, and the desk shows %q; want %s, %q and %q", row.Status, account, ticket.Assignee, status, inRondo, atDesk)
		}
	})
}
