package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestWaitingSince: what has waited longest is found among all teams, and where somebody
// has to be at work, an agent who is full is at work and one who is away is not.
func TestWaitingSince(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	want := func(what string, attended bool, sinceMs int64) {
		t.Helper()
		if got, ok := WaitingSince(l.state, attended); got != sinceMs || ok != (sinceMs != 0) {
			t.Errorf("%s: since %d (%v), want %d", what, got, ok, sinceMs)
		}
	}
	want("nothing waits", false, 0)
	l.mustApply(PutTeam{ID: "u", Name: "U"}, PutInbox{ID: "j", Name: "J", Assignment: InboxAssignment{Mode: "rotation", Team: "u"}})
	first := l.nowMs + 1000
	l.nowMs = first
	l.mustApply(openCommand("c1"))
	l.nowMs += 1000
	l.mustApply(openCommand("c2"), OpenConversation{ID: "c3", Inbox: "j", Contact: "p"})
	want("two teams", false, first)
	want("nobody is at work", true, 0)

	l.nowMs += 1000
	second := first + 1000
	l.mustApply(PutAgent{ID: agentID(0), Name: "A", Limits: &LimitSettings{Open: uint32Ptr(1)}}, setAvailable(0))
	want("she has taken the first and is full", true, second)
	l.mustApply(PutPresence{Agent: agentID(0), Status: "away"})
	want("she has gone", true, 0)
	want("she has gone, and it waits", false, second)
}
