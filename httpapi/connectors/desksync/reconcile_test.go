package desksync

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestForbiddenTicketDoesNotStallReconciliation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := simulate(t, "zendesk", 0)
		var next *simulatedTicket
		s.desk.locked(func() {
			s.desk.private = s.desk.create(70, 1, "open", "").id
			next = s.desk.create(71, 1, "open", "")
		})
		time.Sleep(2 * reconcileRest) //tidy:sleep virtual time
		if _, _, own := s.conversation(next); !own || s.Latest().Conversations.Len() != 1 {
			t.Errorf("%d conversations; the later ticket has one: %v", s.Latest().Conversations.Len(), own)
		}
	})
}
