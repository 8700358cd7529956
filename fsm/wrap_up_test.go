package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// ownerInWrapUp is a companyLab in which agent 0 owns kim@acme.example and is in wrap-up for 30 seconds.
func ownerInWrapUp(t *testing.T) *quotaLab {
	l := &quotaLab{lab: companyLab(t, store.SameCompany{})}
	l.accept(PutTeam{ID: "t", Name: "T", WrapUpSeconds: 30, Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}, {Agent: agentID(2)}}})
	l.wantRoute("kim@acme.example", 0, store.DecidedRotation)
	l.accept(CloseConversation{"kim@acme.example"})
	return l
}

func (l *quotaLab) wantHeld(id store.ConversationID, agent int) {
	l.t.Helper()
	if at := l.conversation(id).Assignment; at.Cause != store.CauseOwnerWrapUp || at.For != l.agent(agent) || at.Assignee != 0 {
		l.t.Fatalf("%s is not held for the wrap-up of %s: %+v", id, agentID(agent), at)
	}
}

func TestOwnerWhoLeavesDuringWrapUpHoldsNothing(t *testing.T) {
	l := ownerInWrapUp(t)
	l.accept(OpenConversation{ID: "again", Inbox: "i", Contact: "kim@acme.example"})
	l.writes("lou@acme.example")
	l.wantHeld("again", 0)
	l.accept(PutPresence{Agent: agentID(0), Status: "unavailable"})
	l.at(l.nowMs + 30_000)
	l.wantDecision("again", 1, store.DecidedRotation, store.OwnerAbsent)
	l.wantDecision("lou@acme.example", 2, store.DecidedRotation, store.AccountOwnerSkipped)
}

func TestRedistributionWaitsForWrapUp(t *testing.T) {
	l := ownerInWrapUp(t)
	l.wantRoute("max@other.example", 1, store.DecidedRotation)
	l.accept(RedistributeAgent{Agent: agentID(1), ToAgent: agentID(0)})
	l.wantHeld("max@other.example", 0)
	l.accept(EndWrapUp{agentID(0)})
	l.wantDecision("max@other.example", 0, store.DecidedOwner)
}

func TestLeadWaitsOnlyForTheWrapUp(t *testing.T) {
	for _, owner := range []store.AgentID{"", agentID(0)} {
		for status, want := range map[string]int{"available": 0, "unavailable": 1} {
			l := ownerInWrapUp(t)
			l.accept(PutContact{ID: "p", Addresses: []string{"p@example.com", "p@acme.example"}, Owner: owner}, PutAccountSettings{Free: []string{"example.com"}})
			l.publishRule("r", store.OnFormSubmitted, store.Step{Assign: &store.AssignStep{Team: "t", KeepOpen: true}})
			l.submit()
			lead := l.submit()[0].ID
			l.wantHeld(lead, 0)
			l.accept(PutPresence{Agent: agentID(0), Status: status})
			l.at(l.nowMs + 30_000)
			l.wantHolder(lead, agentID(want), store.StatusOpen)
		}
	}
}
