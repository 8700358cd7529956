package fsm

import (
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

func init() {
	maps.Copy(laterSamples, map[string]Command{"later entry of agent.put, suspended": PutAgent{ID: "chris", Name: "Chris", Suspended: new(true), Collation: 1}})
	maps.Copy(laterRows, map[string]any{"agents, suspended": store.Agent{Handle: 1, ID: "chris", Suspended: true}})
}

// suspendTargetAgent also makes z available again, as a supervisor could.
func suspendTargetAgent(s *directRouteFixture) {
	s.z.Suspended = new(true)
	s.mustApply(s.z, PutPresence{Agent: "z", Status: "available"})
}

func TestNoRouteLeadsToASuspendedAgent(t *testing.T) {
	for route := range directRouteCount {
		for _, strict := range []bool{false, true} {
			if reachesDirectly(t, store.Semantics, route, strict, checkNotSuspended, suspendTargetAgent) {
				t.Errorf("%s, strict %t: the suspended agent got the conversation", directRouteCases[route].name, strict)
			}
		}
	}
}

func TestSuspensionReleasesReservations(t *testing.T) {
	s := newDirectRouteFixture(t, store.Semantics, true)
	s.inbox.Assignment.WhenOwnerAbsent = "wait"
	s.mustApply(s.inbox, PutContactOwner{Contact: "p", Agent: "z"}, PutPresence{Agent: "z", Status: "away"}, openCommand("before"))
	if s.conversation("before").Assignment.For == 0 {
		t.Fatal("the conversation does not wait for its owner")
	}
	suspendTargetAgent(s)
	s.mustApply(openCommand("after"))
	for _, id := range []store.ConversationID{"before", "after"} {
		if c := s.conversation(id); s.state.Agents.IDOf(c.Holder()) != "ann" || s.state.Agents.IDOf(store.CustomerOf(s.state, c).Owner) != "z" {
			t.Errorf("%s: %+v, want it with ann, and the contact with z", id, c.Assignment)
		}
	}
}

func TestReinstatedAgentFollowsTheShift(t *testing.T) {
	l := newHarness(t)
	ben := PutAgent{ID: "ben", Name: "Ben"}
	staffed, empty := officeSchedule(newHorizon(l.nowMs, 3), "day"), officeSchedule(newHorizon(l.nowMs, 3), "day")
	staffed.Presence, empty.Presence = true, true
	staffed.Shifts[0].Agents = []RosterEntry{{Agent: "ben"}}
	suspended, reinstated := ben, ben
	suspended.Suspended, reinstated.Suspended = new(true), new(false)
	l.mustApply(ben, empty)
	for i, step := range []struct {
		command   Command
		available bool
	}{
		{staffed, true}, {suspended, false}, {ben, false}, {reinstated, true},
		{suspended, false}, {empty, false}, {staffed, false}, {reinstated, true},
		{suspended, false}, {empty, false}, {reinstated, false},
	} {
		l.mustApply(step.command)
		if row, _ := l.state.Agents.ByID("ben"); (row.Presence.Status == rotation.StatusAvailable) != step.available {
			t.Errorf("step %d: ben is %s", i, row.Presence.Status)
		}
	}
}
