package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestRedistributeInStepsWithinLimits(t *testing.T) {
	l := newSalesHarness(t, PutTeam{})
	const contacts = 2 * StepsPerEntry
	for i := range contacts {
		l.mustApply(PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Name: "P", Owner: agentID(2)})
	}
	for i := range 3 {
		l.mustApply(OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: store.ContactID(fmt.Sprint("p", i))})
	}
	l.mustApply(OpenConversation{ID: "colleague", Inbox: "i", Contact: "p4"}, AssignConversation{Conversation: "colleague", Agent: agentID(1)}, l.limitedAgent(0, 1))
	departing := l.agentHandle(2)
	l.mustApply(DeleteAgent{ID: agentID(2), ToTeam: "sales"})
	if !Redistributing(l.state, departing) {
		t.Error("one entry did all the work")
	}
	l.finishJobs()
	for agent, want := range map[store.AgentHandle]int{l.agentHandle(0): contacts / 2, l.agentHandle(1): contacts / 2, departing: 0} {
		if got := len(slices.Collect(ContactsOf(l.state, agent))); got != want {
			t.Errorf("agent %d owns %d contacts, want %d", agent, got, want)
		}
	}
	l.wantAssignee("c0", agentID(0), store.StatusOpen)
	l.wantAssignee("c1", agentID(1), store.StatusOpen)
	l.wantAssignee("c2", "", store.StatusOpen) // its owner is at capacity
	l.wantAssignee("colleague", agentID(1), store.StatusOpen)
}

func TestRedistributionContinuesWhereTheLastEnded(t *testing.T) {
	for level, want := range map[uint32][]int{successorKeptSince - 1: {6, 0, 0}, successorKeptSince: {2, 2, 2}} {
		l := newHarnessAt(t, level)
		l.setUpTeam(3, store.RotationSettings{})
		for i := 10; i < 16; i++ {
			l.mustApply(putAgent(i), PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Name: "P", Owner: agentID(i)})
		}
		l.mustApply(DeleteAgent{ID: agentID(10), ToTeam: "t"})
		revised, _ := l.state.Teams.ByID("t")
		same := PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}, {Agent: agentID(2)}}}
		l.mustApply(same, DeleteAgent{ID: agentID(11), ToTeam: "t"}, DeleteAgent{ID: agentID(12), ToTeam: "t"})
		if team, _ := l.state.Teams.ByID("t"); team.Revision != revised.Revision {
			t.Errorf("level %d: the team has a new revision", level)
		}
		for i := 13; i < 16; i++ {
			same.Name += "!"
			l.mustApply(same, RedistributeAgent{Agent: agentID(i), ToTeam: "t"})
		}
		for i, n := range want {
			if got := len(slices.Collect(ContactsOf(l.state, l.agentHandle(i)))); got != n {
				t.Errorf("level %d: member %d got %d contacts, want %d", level, i, got, n)
			}
		}
	}
}

func TestRedistributeAfterDeletion(t *testing.T) {
	l := newSalesHarness(t, PutTeam{})
	l.mustApply(PutContactOwner{Contact: "p", Agent: agentID(2)}, openCommand("c"))
	l.mustRejectWith(store.Invalid, DeleteAgent{ID: agentID(2), ToTeam: "t"})
	l.mustRejectWith(store.Invalid, DeleteAgent{ID: agentID(2), ToAgent: agentID(2)})
	l.mustRejectWith(store.Invalid, RedistributeAgent{Agent: agentID(2)})
	l.mustRejectWith(store.Invalid, RedistributeAgent{agentID(2), agentID(0), "sales", ""})
	l.mustRejectWith(store.UnknownReference, RedistributeAgent{Agent: agentID(2), ToAgent: "nobody"})

	l.mustApply(DeleteAgent{ID: agentID(2), Conversations: toKeep})
	l.mustApply(RedistributeAgent{Agent: agentID(2), ToAgent: agentID(1), Conversations: toKeep})
	l.wantOwner("p", agentID(1))
	l.wantAssignee("c", agentID(2), store.StatusOpen)
	l.mustApply(RedistributeAgent{Agent: agentID(2), ToTeam: "sales"})
	l.wantAssignee("c", agentID(1), store.StatusOpen)
}

// Leaving a group serves the queues of its inboxes while the agent is still in the team.
func TestAgentTakesNoTurnWhileBeingDeleted(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{AssignTo: "not_away"})
	l.mustApply(PutPresence{Agent: agentID(0), Status: "away"}, PutPresence{Agent: agentID(1), Status: "away"},
		PutGroup{ID: "g", Name: "G", Members: []ListedAgent{{Agent: agentID(0)}}},
		PutInbox{ID: "i", Name: "I", Access: []RosterEntry{{Group: "g"}, {Agent: agentID(0)}}, Assignment: InboxAssignment{Mode: "rotation", Team: "t"}},
		openCommand("c"), DeleteAgent{ID: agentID(0), Conversations: "keep"})
	l.wantAssignee("c", "", store.StatusOpen)
}
