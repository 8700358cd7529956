package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// newWrapUpHarness is a newAccountHarness in which agent 0 owns kim@acme.example and is in wrap-up for 30 seconds.
func newWrapUpHarness(t *testing.T) *quotaHarness {
	l := &quotaHarness{harness: newAccountHarness(t, store.SameCompany{})}
	l.mustApply(PutTeam{ID: "t", Name: "T", WrapUpSeconds: 30, Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}, {Agent: agentID(2)}}})
	l.wantRoute("kim@acme.example", 0, store.DecidedRotation)
	l.mustApply(CloseConversation{"kim@acme.example"})
	return l
}

func (l *quotaHarness) wantHeld(id store.ConversationID, agent int) {
	l.t.Helper()
	if at := l.conversation(id).Assignment; at.Cause != store.CauseOwnerWrapUp || at.For != l.agentHandle(agent) || at.Assignee != 0 {
		l.t.Fatalf("%s is not held for the wrap-up of %s: %+v", id, agentID(agent), at)
	}
}

func TestOwnerWhoLeavesDuringWrapUpHoldsNothing(t *testing.T) {
	l := newWrapUpHarness(t)
	l.mustApply(OpenConversation{ID: "again", Inbox: "i", Contact: "kim@acme.example"})
	l.openFromAddress("lou@acme.example")
	l.wantHeld("again", 0)
	l.mustApply(PutPresence{Agent: agentID(0), Status: "unavailable"})
	l.advanceTo(l.nowMs + 30_000)
	l.wantDecision("again", 1, store.DecidedRotation, store.OwnerAbsent)
	l.wantDecision("lou@acme.example", 2, store.DecidedRotation, store.AccountOwnerSkipped)
}

func TestRedistributionWaitsForWrapUp(t *testing.T) {
	l := newWrapUpHarness(t)
	l.wantRoute("max@other.example", 1, store.DecidedRotation)
	l.mustApply(RedistributeAgent{Agent: agentID(1), ToAgent: agentID(0)})
	l.wantHeld("max@other.example", 0)
	l.mustApply(EndWrapUp{agentID(0)})
	l.wantDecision("max@other.example", 0, store.DecidedOwner)
}

func TestLeadWaitsOnlyForTheWrapUp(t *testing.T) {
	for _, owner := range []store.AgentID{"", agentID(0)} {
		for status, want := range map[string]int{"available": 0, "unavailable": 1} {
			l := newWrapUpHarness(t)
			l.mustApply(PutContact{ID: "p", Addresses: []string{"p@example.com", "p@acme.example"}, Owner: owner}, PutAccountSettings{Free: []string{"example.com"}})
			l.publishRule("r", store.OnFormSubmitted, store.Step{Assign: &store.AssignStep{Team: "t", KeepOpen: true}})
			l.submitForm()
			lead := l.submitForm()[0].ID
			l.wantHeld(lead, 0)
			l.mustApply(PutPresence{Agent: agentID(0), Status: status})
			l.advanceTo(l.nowMs + 30_000)
			l.wantAssignee(lead, agentID(want), store.StatusOpen)
		}
	}
}
