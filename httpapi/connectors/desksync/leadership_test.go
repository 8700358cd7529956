package desksync

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
)

// TestCancelledAssignmentIsNoFailure cancels a write that the help desk has carried out. It must not pass for a person's change either.
func TestCancelledAssignmentIsNoFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.mustApply(assignCommand("chris"))
		wantAssignees(t, c, desk, "chris", "7", 1)
		held := make(chan struct{})
		desk.injectFaults(deskmock.Fault{Method: http.MethodPost, Held: held})
		c.mustApply(assignCommand("dana"))
		<-held
		c.Depose()
		synctest.Wait()
		got, _ := store.First(c.Latest().DeskSyncs.All())
		if got.UnconfirmedAssignee != "8" || got.DueMs == 0 {
			t.Errorf("the sync is not left to the next leader with its unconfirmed write: %+v", got)
		}
		helpDesk, _ := c.Latest().HelpDesks.Get(got.Connector)
		if got.Attempts != 0 || got.Reason+helpDesk.Reason != "" {
			t.Errorf("the cancellation counts as a failure: %+v, %q", got, helpDesk.Reason)
		}
		c.mustApply(assignCommand("chris"))
		<-time.After(time.Second)
		desk.WithLock(func() {
			if desk.ticket.Assignee != "8" {
				t.Error("a former leader has written to the help desk")
			}
		})
		c.SetContact(true)
		began := time.Now()
		wantAssignees(t, c, desk, "chris", "7", 3)
		if took := time.Since(began); took > time.Second {
			t.Errorf("the next sync waited %s, as after a failure", took)
		}
	})
}

// TestAssignmentMessageOutlastsLeadership checks that a message, which is sent at most once, is not cancelled.
func TestAssignmentMessageOutlastsLeadership(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.mustApply(assignCommand("chris"))
		wantAssignees(t, c, desk, "chris", "7", 1)
		held := make(chan struct{})
		desk.injectFaults(deskmock.Fault{Method: http.MethodPost}, deskmock.Fault{Method: http.MethodPost, Held: held})
		c.mustApply(assignCommand("dana"))
		<-held
		c.Depose()
		began := time.Now()
		c.waitForSyncState(func(m store.DeskSync) bool { return m.Sending == 0 })
		if took := time.Since(began); took < 10*time.Second {
			t.Errorf("the request ended after %s, before its timeout", took)
		}
	})
}
