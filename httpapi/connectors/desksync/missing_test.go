package desksync

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func (f *redmineFixture) fillTeam(tickets int) {
	f.putTeam(1)
	f.connect("support", nil)
	f.create(tickets, redmineIssue{})
	f.wait(reconcileInterval)
}

func TestMovedTicketIsNotWrittenAndKeepsItsAssignee(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.fillTeam(5)
		f.move(2, "secret")
		f.move(4, "engineering")
		f.setStatus(1, "Closed")
		f.wait(time.Minute)
		f.move(2, "support")
		f.wait(time.Minute)
		f.want("ana/closed", "ben", "cho", "/closed", "ben")
		f.wantFailedItems()
	})
}

func TestReplyWhileATicketWasAwayCounts(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.putTeam(1, escalateUnanswered)
		f.connect("support", withReplyPointer())
		f.create(1, redmineIssue{})
		f.wait(time.Minute)
		f.move(1, "secret")
		f.wait(reconcileInterval)
		f.want("ana/closed")
		f.reply(1)
		f.move(1, "support")
		f.wait(15 * time.Minute)
		f.want("ana")
	})
}

func TestOneMissClosesNothing(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.fillTeam(4)
		before := f.conversationIn("support", 4).Assignment
		f.withLock(func() { f.hiddenLists = 1 })
		f.wait(reconcileInterval)
		if got := f.conversationIn("support", 4).Assignment; got != before {
			f.t.Errorf("got %+v, want %+v", got, before)
		}
		f.setStatus(1, "Closed")
		f.wait(time.Minute)
		f.want("ana/closed", "ben", "cho", "ana")
	})
}

func TestNewTicketNeedsNoListing(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.hiddenLists = math.MaxInt
		f.connect("support", nil)
		f.create(1, redmineIssue{})
		f.wait(assignmentDeadline)
		f.LoseLeader() // which sweeps
		f.wait(assignmentDeadline)
		f.want("ana")
	})
}

func TestEmptyListsOfAnExpiredTokenRemoveNothing(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.fillTeam(2)
		f.withLock(func() { f.hiddenLists, f.locked = math.MaxInt, redmineUsers })
		f.wait(2 * reconcileInterval)
		f.want("ana", "ben")
		f.wantFailedItems(changesItem, usersItem)
		if desk, _ := store.First(f.Latest().HelpDesks.All()); len(desk.WithoutAccount) > 0 {
			f.t.Errorf("the agents %v have lost their accounts", desk.WithoutAccount)
		}
	})
}

func TestEmptyListClosesOnlyTicketsThatHaveChanged(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.fillTeam(2)
		f.withLock(func() { f.hiddenLists = math.MaxInt })
		f.move(2, "engineering")
		f.LoseLeader()
		f.wait(2 * reconcileInterval)
		f.want("ana", "ben/closed")
		f.wantFailedItems(missingItem)
		f.withLock(func() { f.hiddenLists = 0 })
		f.wait(reconcileInterval)
		f.want("ana", "ben/closed")
		f.wantFailedItems()
	})
}

func TestTicketsThatVanishTogetherAreAProblem(t *testing.T) {
	for _, isDismissed := range []bool{false, true} {
		runRedmine(t, func(f *redmineFixture) {
			f.fillTeam(allVanished)
			f.withLock(func() { f.hiddenLists = math.MaxInt })
			f.wait(reconcileInterval)
			f.LoseLeader()
			f.putTeam(2)
			f.wait(reconcileInterval)
			f.want("ana", "ben", "cho", "/waiting", "/waiting")
			f.wantFailedItems(missingItem)
			if isDismissed {
				f.mustApply(fsm.DismissFailedItems{Connector: "support"})
				f.wait(time.Minute)
				f.want("ana/closed", "ben/closed", "cho/closed", "/closed", "/closed")
			} else {
				f.withLock(func() { f.hiddenLists = 0 })
				f.wait(reconcileInterval)
				f.want("ana", "ben", "cho", "ana", "ben")
			}
			f.wantFailedItems()
		})
	}
}

func (f *redmineFixture) wantConnectors(want ...store.ConnectorID) {
	f.t.Helper()
	got := make([]store.ConnectorID, len(f.issues))
	for connector := range f.Latest().Connectors.Active() {
		for i := range got {
			if row := f.conversationIn(connector.ID, i+1); row.Handle != 0 && row.Status != store.StatusClosed {
				got[i] += connector.ID
			}
		}
	}
	if !slices.Equal(got, want) {
		f.t.Fatalf("got the connectors %q, want %q", got, want)
	}
}

func TestNearestProjectsConnectorTakesATicket(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.connect("support", nil)
		f.create(1, redmineIssue{project: "billing"})
		f.create(1, redmineIssue{project: "printers"})
		f.wait(time.Minute)
		f.connect("billing", map[string]string{"assignments": "compare"})
		f.wantConnectors("support", "support")
		f.connect("billing", nil)
		f.connect("sales", nil)
		f.create(1, redmineIssue{project: "refunds"})
		f.wait(time.Minute)
		f.wantConnectors("billing", "support", "billing")

		f.move(1, "support")
		f.move(2, "sales")
		f.wait(time.Minute)
		f.wantConnectors("support", "sales", "billing")
		f.want("ana", "ben/closed", "cho/none")
	})
}

func TestTwoConnectorsOfOneProjectRouteEachTicketOnce(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		f.connect("support", nil)
		f.connect("twin", map[string]string{"project": "support"})
		f.create(12, redmineIssue{})
		f.wait(reconcileInterval)
		if got := f.Latest().Conversations.Len(); got != 12 {
			f.t.Errorf("got %d conversations, want 12", got)
		}
	})
}

func TestParentTakesOverFromADeletedConnector(t *testing.T) {
	runRedmine(t, func(f *redmineFixture) {
		wantOpen := func(want int) {
			f.t.Helper()
			isClosed := func(c store.Conversation) bool { return c.Status == store.StatusClosed }
			if got := len(slices.DeleteFunc(slices.Collect(f.Latest().Conversations.All()), isClosed)); got != want {
				f.t.Fatalf("got %d open conversations, want %d", got, want)
			}
		}
		f.connect("support", nil)
		f.connect("sales", nil)
		f.create(1, redmineIssue{project: "billing"}) // the parent has it first
		f.wait(time.Minute)
		f.connect("billing", nil)
		for _, project := range []string{"billing", "sales"} {
			f.create(1, redmineIssue{project: project})
			f.wait(reconcileInterval)
		}
		f.mustApply(fsm.DeleteConnector{ID: "billing"}, fsm.DeleteConnector{ID: "sales"})
		f.wait(reconcileInterval)
		f.want("ana", "ben", "cho/none")
		wantOpen(3) // nobody has taken over the ticket of sales

		f.connect("billing", nil)
		f.wait(2 * reconcileInterval)
		f.wantConnectors("billing", "billing", "")
		wantOpen(3)
	})
}

func TestForbiddenTicketIsAFailedItem(t *testing.T) {
	for _, isDismissed := range []bool{false, true} {
		runRedmine(t, func(f *redmineFixture) {
			f.fillTeam(4)
			f.withLock(func() { f.hidesPrivate = true })
			f.edit(1, func(issue *redmineIssue) { issue.isPrivate = true })
			f.edit(2, func(issue *redmineIssue) { issue.isDeleted = true })
			f.move(3, "engineering")
			f.wait(reconcileInterval)
			f.LoseLeader()
			f.wait(2 * reconcileInterval)
			f.wantFailedItems(forbiddenItem("1"))
			want := "ana"
			if isDismissed {
				f.mustApply(fsm.DismissFailedItems{Connector: "support"})
				want = "ana/closed"
			} else {
				f.withLock(func() { f.hidesPrivate = false })
			}
			f.wait(reconcileInterval)
			f.want(want, "ben/closed", "cho/closed", "ben")
			f.wantFailedItems()
		})
	}
}
