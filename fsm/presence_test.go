package fsm

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// leasedPresence makes an agent available for as long as heartbeats renew the lease.
func leasedPresence(i int, seconds uint32) Command {
	return PutPresence{Agent: agentID(i), Status: "available", LeaseSeconds: &seconds}
}

func (h *harness) status(i int) rotation.Status {
	h.t.Helper()
	row, _ := h.state.Agents.ByID(agentID(i))
	return row.Presence.Status
}

// TestNewTermEndsNoLease checks that a new leader grants every lease a full period, even if its first entry
// comes a night later, when all leases have long expired.
func TestNewTermEndsNoLease(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(leasedPresence(0, 10), leasedPresence(1, 3600))
	h.nowMs += 8 * 3600 * 1000
	h.mustApply(BeginTerm{Node: "n2", Term: 2, ClusterID: "test"})
	h.nowMs += 9_999
	h.apply()
	if h.status(0) != rotation.StatusAvailable || h.status(1) != rotation.StatusAvailable {
		t.Fatal("somebody was marked as gone by a change of leaders")
	}
	h.nowMs++
	h.apply()
	if h.status(0) != rotation.StatusUnavailable || h.status(1) != rotation.StatusAvailable {
		t.Fatal("a lease of 10 s should be over 10 s after the term began, and one of an hour should not")
	}
}

// TestHeartbeatsCostNoTimers checks that a renewal changes one row and writes no record.
func TestHeartbeatsCostNoTimers(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(leasedPresence(0, 30))
	before, _ := h.state.Agents.ByID(agentID(0))
	records := h.state.Records.NewestRecordID()
	for range 100 {
		h.nowMs += 10_000
		h.mustApply(RenewPresence{Agents: []store.AgentID{agentID(0)}})
	}
	after, _ := h.state.Agents.ByID(agentID(0))
	switch {
	case h.status(0) != rotation.StatusAvailable:
		t.Error("she was heard of all the time and is not available")
	case h.state.Records.NewestRecordID() != records:
		t.Error("a heartbeat left a record")
	case after.Revision != before.Revision:
		t.Error("a heartbeat changed the revision")
	case h.timerCount() != 1:
		t.Errorf("%d timers for one lease", h.timerCount())
	}
	h.nowMs += 30_000
	h.apply()
	if h.status(0) != rotation.StatusUnavailable {
		t.Error("nobody heard of her for a period, and she is still available")
	}
}

// TestAwayRequeueRunsInBatches checks that no entry exceeds its step budget, and that later entries requeue
// the remaining conversations.
func TestAwayRequeueRunsInBatches(t *testing.T) {
	const n = StepsPerEntry + 100
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(PutTeam{ID: "t", Name: "T", WhenAway: "at_once", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}}, setAvailable(0))
	for i := range n {
		h.mustApply(openCommand(fmt.Sprint("c", i)))
	}
	h.mustApply(setAvailable(1), PutPresence{Agent: agentID(0), Status: "away"})
	agents := [2]store.Agent{}
	for i := range agents {
		agents[i], _ = h.state.Agents.ByID(agentID(i))
	}
	entries := 0
	for due, ok := h.state.NextDueTime(); ok && due <= h.nowMs; due, ok = h.state.NextDueTime() {
		before := h.state.OpenConversationCount(agents[1].Handle)
		h.apply()
		if entries++; h.state.OpenConversationCount(agents[1].Handle)-before > StepsPerEntry {
			t.Fatal("an entry did more than its steps")
		}
	}
	if left := h.state.OpenConversationCount(agents[0].Handle); left != 0 || entries < 2 {
		t.Errorf("%d are left with her after %d entries", left, entries)
	}
	losses := 0
	gone, _ := h.state.Agents.ByID(agentID(0))
	for range h.state.UnassignmentsOf(gone) {
		losses++
	}
	if losses != n {
		t.Errorf("%d losses are linked, want %d", losses, n)
	}
}

// TestReturningAgentKeepsRemainingConversations checks that a return stops the requeuing.
func TestReturningAgentKeepsRemainingConversations(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(PutTeam{ID: "t", Name: "T", WhenAway: "at_once", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}}, setAvailable(0))
	h.mustApply(openCommand("c1"))
	h.mustApply(setAvailable(1), PutPresence{Agent: agentID(0), Status: "away"}, setAvailable(0))
	h.apply()
	agent, _ := h.state.Agents.ByID(agentID(0))
	if h.state.OpenConversationCount(agent.Handle) != 1 || h.timerCount() != 0 {
		t.Error("she was back before anything was given away, and lost it")
	}
}

func TestForgedPageTokenShowsNothing(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), setAvailable(1))
	a, _ := h.state.Agents.ByID(agentID(0))
	b, _ := h.state.Agents.ByID(agentID(1))
	for _, at := range []store.RecordPosition{b.LatestPresence, a.LatestPresence + 1, 1, 1 << 60} {
		for rec := range h.state.PresenceHistory(a, at) {
			t.Errorf("position %d shows %v", at, rec.ID)
		}
	}
}

// TestPlannedPresenceTimeLimits checks that a planned time must be after now, and within a year.
func TestPlannedPresenceTimeLimits(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	at := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339Nano) }
	for _, field := range []string{"/from", "/until"} {
		put := func(ms int64) Command {
			if field == "/from" {
				return PutPresence{Agent: agentID(0), Status: "away", From: at(ms)}
			}
			return PutPresence{Agent: agentID(0), Status: "away", Until: at(ms)}
		}
		for _, ms := range []int64{h.nowMs, h.nowMs + MaxPlanMs + 1} {
			if r := h.mustReject(put(ms)); r.Reason != store.Invalid || r.Fields[0].Pointer != field {
				t.Errorf("%+v", r)
			}
		}
		h.mustApply(put(h.nowMs+1), put(h.nowMs+MaxPlanMs))
	}
}

// TestAbsenceAtOlderFeatureLevel checks that below feature level 3 every agent is available after an absence,
// and a shift makes an away agent available.
func TestAbsenceAtOlderFeatureLevel(t *testing.T) {
	for featureLevel, want := range map[uint32]rotation.Status{2: rotation.StatusAvailable, 3: rotation.StatusUnavailable} {
		h := newHarness(t)
		h.state.FeatureLevel = featureLevel
		h.setUpTeam(1, store.RotationSettings{})
		until := time.UnixMilli(h.nowMs + 10_000).UTC().Format(time.RFC3339Nano)
		h.mustApply(PutPresence{Agent: agentID(0), Status: "unavailable"}, PutPresence{Agent: agentID(0), Status: "away", Until: until})
		h.nowMs += 10_000
		h.apply()
		if got := h.status(0); got != want {
			t.Errorf("semantics %d: she was off, and after an absence she is %v, not %v", featureLevel, got, want)
		}
	}
}

func init() {
	samples = append(samples,
		PutCalendar{Agent: "ann", Zone: "Europe/Berlin", Host: "calendar.example.com", Address: store.EncryptedSecret{1, 2}},
		DeleteCalendar{"ann"},
		NoteCalendar{Agent: "ann", SetMs: 3, FromMs: 4, UntilMs: 5, ReadFailed: true, Reason: "status", Detail: "404"},
	)
}

// TestCalendarEventSetsAgentAway checks that the agent is away until the event ends, unless they set a status.
func TestCalendarEventSetsAgentAway(t *testing.T) {
	h := newConnectorHarness(t)
	h.mustApply(PutAgent{ID: "ann", Name: "Ann"}, PutPresence{Agent: "ann", Status: "available"},
		PutCalendar{Agent: "ann", Zone: "UTC", Host: "calendar.example.com", Address: store.EncryptedSecret{1}})
	const hour = 3600_000
	began := h.nowMs
	reportAbsence := func(fromMs, untilMs int64) func() {
		return func() {
			agent, _ := h.state.Agents.ByID("ann")
			h.mustApply(NoteCalendar{Agent: "ann", SetMs: agent.Calendar.SetMs, FromMs: fromMs, UntilMs: untilMs})
		}
	}
	later := func(hours int64) func() { return func() { h.nowMs = began + hours*hour; h.apply() } }
	for _, step := range []struct {
		when  string
		want  rotation.Status
		until int64 // hours
		do    func()
	}{
		{"an event has begun", rotation.StatusAway, 4, reportAbsence(began, began+4*hour)},
		{"it is longer", rotation.StatusAway, 6, reportAbsence(began, began+6*hour)},
		{"she says that she is there", rotation.StatusAvailable, 0, func() { h.applyAs("ann", PutPresence{Agent: "ann", Status: "available"}) }},
		{"it is still longer", rotation.StatusAvailable, 0, reportAbsence(began, began+8*hour)},
		{"it is over", rotation.StatusAvailable, 0, reportAbsence(0, 0)},
		{"another one has begun", rotation.StatusAway, 12, reportAbsence(began+10*hour, began+12*hour)},
		{"its end has come", rotation.StatusAvailable, 0, later(12)},
		{"one has begun that is taken away", rotation.StatusAway, 20, reportAbsence(began+12*hour, began+20*hour)},
		{"it is taken away", rotation.StatusAvailable, 0, reportAbsence(0, 0)},
		{"the last one", rotation.StatusAway, 30, reportAbsence(began+12*hour, began+30*hour)},
		{"she has no calendar any more", rotation.StatusAvailable, 0, func() { h.mustApply(DeleteCalendar{"ann"}) }},
	} {
		step.do()
		agent, _ := h.state.Agents.ByID("ann")
		until := int64(0)
		if agent.Presence.UntilMs != 0 {
			until = (agent.Presence.UntilMs - began) / hour
		}
		if agent.Presence.Status != step.want || until != step.until {
			t.Errorf("%s: %s for %d hours, want %s for %d", step.when, agent.Presence.Status, until, step.want, step.until)
		}
	}
}

// TestCalendarIsDeletedWithAgent checks that a new agent with the same id does not inherit it.
func TestCalendarIsDeletedWithAgent(t *testing.T) {
	h := newConnectorHarness(t)
	h.mustApply(PutAgent{ID: "ann", Name: "Ann"}, PutCalendar{Agent: "ann", Zone: "UTC", Host: "calendar.example.com", Address: store.EncryptedSecret{1}},
		DeleteAgent{ID: "ann"}, PutAgent{ID: "ann", Name: "Another Ann", Restore: true})
	if agent, _ := h.state.Agents.ByID("ann"); agent.Calendar != nil {
		t.Errorf("she has the calendar of who was there before: %+v", agent.Calendar)
	}
}

// An edit that affects more agents than an entry has steps is finished by timers.
func TestEditOfALargeRunningShift(t *testing.T) {
	for level, want := range map[uint32]int{feature.ShiftEditsApplyAtOnce.Level() - 1: 0, feature.ShiftEditsApplyAtOnce.Level(): StepsPerEntry + 10} {
		h := newHarnessAt(t, level)
		put := officeSchedule(newHorizon(h.nowMs, 1<<5-1), "a", "b", "c", "d")
		put.Presence = true
		h.mustApply(put)
		var agents []Command
		for i := range StepsPerEntry + 10 {
			id := store.AgentID(fmt.Sprint("a", i))
			agents = append(agents, PutAgent{ID: id, Name: "A"})
			put.Shifts[i%4].Agents = append(put.Shifts[i%4].Agents, RosterEntry{Agent: id})
		}
		h.mustApplyAll(agents)
		h.mustApply(put)
		h.apply()
		available := 0
		for agent := range h.state.Agents.All() {
			if agent.Presence.Status == rotation.StatusAvailable && agent.Presence.Reason == ReasonShift {
				available++
			}
		}
		if available != want || h.state.Timers.Len() != 0 {
			t.Errorf("level %d: %d agents are available, not %d, with %d timers left", level, available, want, h.state.Timers.Len())
		}
	}
}

func TestStoredShiftCoverIsUnchanged(t *testing.T) {
	h := newHarnessAt(t, feature.ShiftEditsApplyAtOnce.Level()-1)
	put := officeSchedule(store.ScheduleHorizon{}, "early")
	put.Exceptions = []ScheduleException{{Date: "2027-02-01", From: "09:00", To: "12:00", Agents: []RosterEntry{{Agent: "ann"}}}}
	h.mustApply(PutAgent{ID: "ann", Name: "Ann"}, put)
	h.state.FeatureLevel = feature.ShiftEditsApplyAtOnce.Level()
	put.Exceptions = append(put.Exceptions, put.Exceptions[0])
	put.Exceptions[1].Date = "2027-02-08"
	h.mustApply(put)
	if row, _ := h.state.Schedules.ByID("office"); row.Hours.Exceptions[0].CoverOnly || !row.Hours.Exceptions[1].CoverOnly {
		t.Errorf("%+v", row.Hours.Exceptions)
	}
}

func init() {
	laterSamples["later entry of presence.renew, ages"] = RenewPresence{AgesMs: []uint32{1}}
	laterRows["agents, later plans"] = store.Agent{LaterPlans: []store.PlannedPresence{{FromMs: 1}}}
}

func TestSeveralPlannedAbsences(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	startMs := h.nowMs
	day := func(n int) string { return time.UnixMilli(startMs + int64(n)*store.DayMs).UTC().Format(time.RFC3339) }
	off := func(from, until int) PutPresence {
		return PutPresence{Agent: agentID(0), Status: "away", From: day(from), Until: day(until)}
	}
	replacing := off(2, 3)
	replacing.KeepPlans = new(false)
	h.mustApply(off(6, 9), off(1, 2), off(4, 5), off(7, 8), off(9, 10), replacing, DeletePlan{Agent: agentID(0), From: day(4)})
	if r := h.mustReject(DeletePlan{Agent: agentID(0), From: day(4)}); r.Reason != store.NotFound {
		t.Errorf("got %v, want %s", r, store.NotFound)
	}
	var away []int
	for n := 1; n <= 10; n++ {
		h.passSeconds(store.DayMs / 1000)
		if agent, _ := h.state.Agents.ByID(agentID(0)); agent.Presence.Status != rotation.StatusAvailable {
			away = append(away, n)
		}
	}
	if !slices.Equal(away, []int{2, 6, 7, 8, 9}) {
		t.Errorf("away on the days %v", away)
	}
	for n := range MaxPlans {
		h.mustApply(off(20+n, 21+n))
	}
	h.mustApply(off(20, 22))
	if r := h.mustReject(off(19, 20)); r.Reason != store.ListFull {
		t.Errorf("got %v, want %s", r, store.ListFull)
	}
}

func TestOverlappingAbsenceKeepsDeputy(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	day := func(n int64) string { return time.UnixMilli(h.nowMs + n*store.DayMs).UTC().Format(time.RFC3339) }
	off := func(from, until int64, deputy store.AgentID) PutPresence {
		return PutPresence{Agent: agentID(0), Status: "away", From: day(from), Until: day(until), Deputy: deputy}
	}
	h.mustApply(off(1, 5, agentID(1)), off(2, 3, ""), off(3, 4, agentID(2)), off(5, 6, ""))
	for i, want := range []store.AgentID{agentID(1), agentID(1), agentID(2), agentID(1), ""} {
		h.passSeconds(store.DayMs / 1000)
		agent, _ := h.state.Agents.ByID(agentID(0))
		if deputy, _ := h.state.Agents.Get(agent.Presence.Deputy); deputy.ID != want {
			t.Errorf("day %d: the deputy is %q, want %q", i+1, deputy.ID, want)
		}
	}
}
