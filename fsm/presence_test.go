package fsm

import (
	"fmt"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// leasedPresence makes an agent available for as long as she is heard of.
func leasedPresence(i int, seconds uint32) Command {
	return PutPresence{Agent: agentID(i), Status: "available", LeaseSeconds: &seconds}
}

func (l *harness) status(i int) rotation.Status {
	l.t.Helper()
	row, _ := l.state.Agents.ByID(agentID(i))
	return row.Presence.Status
}

// TestNewTermEndsNoLease: a leader that begins a night later, in the very entry
// in which every lease is long over, gives each a whole period.
func TestNewTermEndsNoLease(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(leasedPresence(0, 10), leasedPresence(1, 3600))
	l.nowMs += 8 * 3600 * 1000
	l.mustApply(BeginTerm{Node: "n2", Term: 2, ClusterID: "test"})
	l.nowMs += 9_999
	l.apply()
	if l.status(0) != rotation.StatusAvailable || l.status(1) != rotation.StatusAvailable {
		t.Fatal("somebody was marked as gone by a change of leaders")
	}
	l.nowMs++
	l.apply()
	if l.status(0) != rotation.StatusUnavailable || l.status(1) != rotation.StatusAvailable {
		t.Fatal("a lease of 10 s should be over 10 s after the term began, and one of an hour should not")
	}
}

// TestHeartbeatsCostNoTimers: a renewal changes one row, and says nothing.
func TestHeartbeatsCostNoTimers(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	l.mustApply(leasedPresence(0, 30))
	before, _ := l.state.Agents.ByID(agentID(0))
	records := l.state.Records.Newest()
	for range 100 {
		l.nowMs += 10_000
		l.mustApply(RenewPresence{[]store.AgentID{agentID(0)}})
	}
	after, _ := l.state.Agents.ByID(agentID(0))
	switch {
	case l.status(0) != rotation.StatusAvailable:
		t.Error("she was heard of all the time and is not available")
	case l.state.Records.Newest() != records:
		t.Error("a heartbeat left a record")
	case after.Revision != before.Revision:
		t.Error("a heartbeat changed the revision")
	case l.timerCount() != 1:
		t.Errorf("%d timers for one lease", l.timerCount())
	}
	l.nowMs += 30_000
	l.apply()
	if l.status(0) != rotation.StatusUnavailable {
		t.Error("nobody heard of her for a period, and she is still available")
	}
}

// TestAwayRequeueRunsInBatches in portions: an entry does no more than its steps, and the next
// ones go on until all are back.
func TestAwayRequeueRunsInBatches(t *testing.T) {
	const n = StepsPerEntry + 100
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(PutTeam{ID: "t", Name: "T", WhenAway: "at_once", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}}, setAvailable(0))
	for i := range n {
		l.mustApply(openCommand(fmt.Sprint("c", i)))
	}
	l.mustApply(setAvailable(1), PutPresence{Agent: agentID(0), Status: "away"})
	agents := [2]store.Agent{}
	for i := range agents {
		agents[i], _ = l.state.Agents.ByID(agentID(i))
	}
	entries := 0
	for due, ok := l.state.NextDue(); ok && due <= l.nowMs; due, ok = l.state.NextDue() {
		before := l.state.OpenOf(agents[1].Handle)
		l.apply()
		if entries++; l.state.OpenOf(agents[1].Handle)-before > StepsPerEntry {
			t.Fatal("an entry did more than its steps")
		}
	}
	if left := l.state.OpenOf(agents[0].Handle); left != 0 || entries < 2 {
		t.Errorf("%d are left with her after %d entries", left, entries)
	}
	losses := 0
	gone, _ := l.state.Agents.ByID(agentID(0))
	for range store.LossesOf(l.state, gone) {
		losses++
	}
	if losses != n {
		t.Errorf("%d losses are linked, want %d", losses, n)
	}
}

// TestReturningAgentKeepsRemainingConversations: what has not gone back yet stays hers.
func TestReturningAgentKeepsRemainingConversations(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(PutTeam{ID: "t", Name: "T", WhenAway: "at_once", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}}, setAvailable(0))
	l.mustApply(openCommand("c1"))
	l.mustApply(setAvailable(1), PutPresence{Agent: agentID(0), Status: "away"}, setAvailable(0))
	l.apply()
	agent, _ := l.state.Agents.ByID(agentID(0))
	if l.state.OpenOf(agent.Handle) != 1 || l.timerCount() != 0 {
		t.Error("she was back before anything was given away, and lost it")
	}
}

// TestForgedPageTokenShowsNothing: a page token that was made up shows nothing.
func TestForgedPageTokenShowsNothing(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(setAvailable(0), setAvailable(1))
	a, _ := l.state.Agents.ByID(agentID(0))
	b, _ := l.state.Agents.ByID(agentID(1))
	for _, at := range []store.Position{b.LatestPresence, a.LatestPresence + 1, 1, 1 << 60} {
		for rec := range store.PresenceHistory(l.state, a, at) {
			t.Errorf("position %d shows %v", at, rec.ID)
		}
	}
}

// TestPlanLimits: a year is the most, and in the millisecond of now is too late.
func TestPlanLimits(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	at := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339Nano) }
	for _, field := range []string{"/from", "/until"} {
		put := func(ms int64) Command {
			if field == "/from" {
				return PutPresence{Agent: agentID(0), Status: "away", From: at(ms)}
			}
			return PutPresence{Agent: agentID(0), Status: "away", Until: at(ms)}
		}
		for _, ms := range []int64{l.nowMs, l.nowMs + MaxPlanMs + 1} {
			if r := l.mustReject(put(ms)); r.Reason != store.Invalid || r.Fields[0].Pointer != field {
				t.Errorf("%+v", r)
			}
		}
		l.mustApply(put(l.nowMs+1), put(l.nowMs+MaxPlanMs))
	}
}

// TestAbsenceAtOlderFeatureLevel: in a log of before semantics 3 everybody is available when an absence
// is over, and a shift calls back who is away.
func TestAbsenceAtOlderFeatureLevel(t *testing.T) {
	for featureLevel, want := range map[uint32]rotation.Status{2: rotation.StatusAvailable, 3: rotation.StatusUnavailable} {
		l := newHarness(t)
		l.state.Semantics = featureLevel
		l.setUpTeam(1, store.RotationSettings{})
		until := time.UnixMilli(l.nowMs + 10_000).UTC().Format(time.RFC3339Nano)
		l.mustApply(PutPresence{Agent: agentID(0), Status: "unavailable"}, PutPresence{Agent: agentID(0), Status: "away", Until: until})
		l.nowMs += 10_000
		l.apply()
		if got := l.status(0); got != want {
			t.Errorf("semantics %d: she was off, and after an absence she is %v, not %v", featureLevel, got, want)
		}
	}
}
