package fsm

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// TestAgentWithEmail checks that email addresses match case-insensitively, and that a shared address matches
// no agent. Otherwise one agent's work would go to another.
func TestAgentWithEmail(t *testing.T) {
	h := newConnectorHarness(t)
	h.mustApply(PutAgent{ID: "ann", Name: "Ann", Email: "Ann@example.com"}, PutAgent{ID: "bea", Name: "Bea", Email: "both@example.com"},
		PutAgent{ID: "cleo", Name: "Cleo", Email: "BOTH@example.com"}, PutAgent{ID: "dan", Name: "Dan"},
		PutAgent{ID: "kris", Name: "Kris", Email: "kris@example.com"})
	for address, want := range map[string]store.AgentID{"ann@EXAMPLE.com": "ann", "both@example.com": "", "": "", "nobody@example.com": "",
		"KRIS@example.com": "kris", "kri\u017f@example.com": "", "\u212aris@example.com": ""} {
		if agent, ok := h.state.Agents.ByEmail(address); agent.ID != want || ok != (want != "") {
			t.Errorf("%q is %q's, %v; want %q", address, agent.ID, ok, want)
		}
	}
}

func TestRedistributeInStepsWithinLimits(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	const contacts = 2 * StepsPerEntry
	for i := range contacts {
		h.mustApply(PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Name: "P", Owner: agentID(2)})
	}
	for i := range 3 {
		h.mustApply(OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: store.ContactID(fmt.Sprint("p", i))})
	}
	h.mustApply(OpenConversation{ID: "colleague", Inbox: "i", Contact: "p4"}, AssignConversation{Conversation: "colleague", Agent: agentID(1)}, h.limitedAgent(0, 1))
	departing := h.agentHandle(2)
	h.mustApply(DeleteAgent{ID: agentID(2), ToTeam: "sales"})
	if !IsRedistributing(h.state, departing) {
		t.Error("one entry did all the work")
	}
	h.finishJobs()
	for agent, want := range map[store.AgentHandle]int{h.agentHandle(0): contacts / 2, h.agentHandle(1): contacts / 2, departing: 0} {
		if got := len(slices.Collect(ContactsOwnedBy(h.state, agent))); got != want {
			t.Errorf("agent %d owns %d contacts, want %d", agent, got, want)
		}
	}
	h.wantAssignee("c0", agentID(0), store.StatusOpen)
	h.wantAssignee("c1", agentID(1), store.StatusOpen)
	h.wantAssignee("c2", "", store.StatusOpen) // its owner is at capacity
	h.wantAssignee("colleague", agentID(1), store.StatusOpen)
}

func TestRedistributionContinuesWhereTheLastEnded(t *testing.T) {
	for level, want := range map[uint32][]int{feature.RedistributionContinues.Level() - 1: {6, 0, 0}, feature.RedistributionContinues.Level(): {2, 2, 2}} {
		h := newHarnessAt(t, level)
		h.setUpTeam(3, store.RotationSettings{})
		for i := 10; i < 16; i++ {
			h.mustApply(putAgent(i), PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Name: "P", Owner: agentID(i)})
		}
		h.mustApply(DeleteAgent{ID: agentID(10), ToTeam: "t"})
		revised, _ := h.state.Teams.ByID("t")
		same := PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}, {Agent: agentID(2)}}}
		h.mustApply(same, DeleteAgent{ID: agentID(11), ToTeam: "t"}, DeleteAgent{ID: agentID(12), ToTeam: "t"})
		if team, _ := h.state.Teams.ByID("t"); team.Revision != revised.Revision {
			t.Errorf("level %d: the team has a new revision", level)
		}
		for i := 13; i < 16; i++ {
			same.Name += "!"
			h.mustApply(same, RedistributeAgent{Agent: agentID(i), ToTeam: "t"})
		}
		for i, n := range want {
			if got := len(slices.Collect(ContactsOwnedBy(h.state, h.agentHandle(i)))); got != n {
				t.Errorf("level %d: member %d got %d contacts, want %d", level, i, got, n)
			}
		}
	}
}

func TestRedistributeAfterDeletion(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.mustApply(PutContactOwner{Contact: "p", Agent: agentID(2)}, openCommand("c"))
	h.mustRejectWith(store.Invalid, DeleteAgent{ID: agentID(2), ToTeam: "t"})
	h.mustRejectWith(store.Invalid, DeleteAgent{ID: agentID(2), ToAgent: agentID(2)})
	h.mustRejectWith(store.Invalid, RedistributeAgent{Agent: agentID(2)})
	h.mustRejectWith(store.Invalid, RedistributeAgent{agentID(2), agentID(0), "sales", ""})
	h.mustRejectWith(store.UnknownReference, RedistributeAgent{Agent: agentID(2), ToAgent: "nobody"})

	h.mustApply(DeleteAgent{ID: agentID(2), Conversations: toKeep})
	h.mustApply(RedistributeAgent{Agent: agentID(2), ToAgent: agentID(1), Conversations: toKeep})
	h.wantOwner("p", agentID(1))
	h.wantAssignee("c", agentID(2), store.StatusOpen)
	h.mustApply(RedistributeAgent{Agent: agentID(2), ToTeam: "sales"})
	h.wantAssignee("c", agentID(1), store.StatusOpen)
}

// Leaving a group serves the queues of its inboxes while the agent is still in the team.
func TestAgentTakesNoTurnWhileBeingDeleted(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{AssignTo: "not_away"})
	h.mustApply(PutPresence{Agent: agentID(0), Status: "away"}, PutPresence{Agent: agentID(1), Status: "away"},
		PutGroup{ID: "g", Name: "G", Members: []ListedAgent{{Agent: agentID(0)}}},
		PutInbox{ID: "i", Name: "I", Access: []RosterEntry{{Group: "g"}, {Agent: agentID(0)}}, Assignment: InboxAssignment{Mode: "rotation", Team: "t"}},
		openCommand("c"), DeleteAgent{ID: agentID(0), Conversations: "keep"})
	h.wantAssignee("c", "", store.StatusOpen)
}

func init() {
	maps.Copy(laterSamples, map[string]Command{"later entry of agent.put, suspended": PutAgent{ID: "chris", Name: "Chris", Suspended: new(true), Collation: 1}})
	maps.Copy(laterRows, map[string]any{"agents, suspended": store.Agent{Handle: 1, ID: "chris", Suspended: true}})
}

// suspendTargetAgent also makes z available again, as a planned change could.
func suspendTargetAgent(s *directRouteFixture) {
	s.z.Suspended = new(true)
	soon := time.UnixMilli(s.nowMs + 1).UTC().Format(time.RFC3339Nano)
	s.mustApply(s.z, PutPresence{Agent: "z", Status: "available", From: soon})
	s.nowMs++
	s.apply()
}

func TestNoRouteLeadsToASuspendedAgent(t *testing.T) {
	for route := range directRouteCount {
		for _, strict := range []bool{false, true} {
			if isAssignedWithoutTurn(t, store.MaxFeatureLevel, route, strict, checkNotSuspended, suspendTargetAgent) {
				t.Errorf("%s, strict %t: the suspended agent got the conversation", directRouteCases[route].name, strict)
			}
		}
	}
}

func TestSuspensionReleasesReservations(t *testing.T) {
	s := newDirectRouteFixture(t, store.MaxFeatureLevel, true)
	s.inbox.Assignment.WhenOwnerAbsent = "wait"
	s.mustApply(s.inbox, PutContactOwner{Contact: "p", Agent: "z"}, PutPresence{Agent: "z", Status: "away"}, openCommand("before"))
	if s.conversation("before").Assignment.ReservedFor == 0 {
		t.Fatal("the conversation does not wait for its owner")
	}
	suspendTargetAgent(s)
	s.mustApply(openCommand("after"))
	for _, id := range []store.ConversationID{"before", "after"} {
		if c := s.conversation(id); s.state.Agents.IDOf(c.CurrentAssignee()) != "ann" || s.state.Agents.IDOf(s.state.ContactOf(c).Owner) != "z" {
			t.Errorf("%s: %+v, want it with ann, and the contact with z", id, c.Assignment)
		}
	}
}

func TestReinstatedAgentFollowsTheShift(t *testing.T) {
	h := newHarness(t)
	ben := PutAgent{ID: "ben", Name: "Ben"}
	staffed, empty := officeSchedule(newHorizon(h.nowMs, 3), "day"), officeSchedule(newHorizon(h.nowMs, 3), "day")
	staffed.Presence, empty.Presence = true, true
	staffed.Shifts[0].Agents = []RosterEntry{{Agent: "ben"}}
	suspended, reinstated := ben, ben
	suspended.Suspended, reinstated.Suspended = new(true), new(false)
	h.mustApply(ben, empty)
	for i, step := range []struct {
		command   Command
		available bool
	}{
		{staffed, true}, {suspended, false}, {ben, false}, {reinstated, true},
		{suspended, false}, {empty, false}, {staffed, false}, {reinstated, true},
		{suspended, false}, {empty, false}, {reinstated, false},
	} {
		h.mustApply(step.command)
		if row, _ := h.state.Agents.ByID("ben"); (row.Presence.Status == rotation.StatusAvailable) != step.available {
			t.Errorf("step %d: ben is %s", i, row.Presence.Status)
		}
	}
}

func TestSuccessorGetsConversationThatWaitedForDeletedOwner(t *testing.T) {
	transcript := givenThree + statusTranscriptLine("a", "away") + teamTranscriptLine("t", "ab", "") +
		inboxTranscriptLine("t", "t", `,"when_owner_absent":"wait"`) +
		`> contact.put {"id":"p","name":"P","owner":"a"}` + "\n" + openTranscriptLine("c1", "t", 0) +
		`> agent.delete {"id":"a","to_agent":"c"}` + "\n+1s\n"
	requireChangedAtLevel(t, 11, "deletion", transcript, "c1:b", "c1:c")
}

func TestRedistributedSnoozedConversationMovesOn(t *testing.T) {
	for level, want := range map[uint32]store.AgentID{10: agentID(0), 11: agentID(1)} {
		h := newHarnessAt(t, level)
		h.setUpTeam(2, store.RotationSettings{})
		h.mustApply(setAvailable(0), setAvailable(1), PutContact{ID: "p", Name: "P"})
		h.mustApply(OpenConversation{ID: "c0", Inbox: "i", Contact: "p"}, OpenConversation{ID: "c1", Inbox: "i", Contact: "p"})
		until := time.UnixMilli(h.nowMs).Add(time.Hour)
		h.mustApply(SnoozeConversation{Conversation: "c0", Until: until.Format(time.RFC3339)})
		h.mustApply(RedistributeAgent{Agent: agentID(0), ToAgent: agentID(1)})
		h.nowMs = until.UnixMilli()
		h.apply()
		h.wantAssignee("c0", want, store.StatusOpen)
	}
}

func TestWaitingConversationsFollowLongRedistribution(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.mustApply(PutPresence{Agent: agentID(2), Status: "away"},
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "sales", WhenOwnerAbsent: "wait"}})
	const contacts = 2*StepsPerEntry + 10
	for i := range contacts {
		contact := store.ContactID(fmt.Sprint("p", i))
		h.mustApply(PutContact{ID: contact, Name: "P", Owner: agentID(2)},
			OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: contact})
	}
	h.mustApply(DeleteAgent{ID: agentID(2), ToAgent: agentID(1)})
	h.finishJobs()
	h.apply()
	for i := range contacts {
		h.wantAssignee(store.ConversationID(fmt.Sprint("c", i)), agentID(1), store.StatusOpen)
	}
}
