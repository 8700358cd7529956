package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// An edit that affects more agents than an entry has steps is finished by timers.
func TestEditOfALargeRunningShift(t *testing.T) {
	for level, want := range map[uint32]int{shiftEditsSince - 1: 0, shiftEditsSince: StepsPerEntry + 10} {
		l := newHarnessAt(t, level)
		put := officeSchedule(newHorizon(l.nowMs, 1<<5-1), "a", "b", "c", "d")
		put.Presence = true
		l.mustApply(put)
		var agents []Command
		for i := range StepsPerEntry + 10 {
			id := store.AgentID(fmt.Sprint("a", i))
			agents = append(agents, PutAgent{ID: id, Name: "A"})
			put.Shifts[i%4].Agents = append(put.Shifts[i%4].Agents, RosterEntry{Agent: id})
		}
		l.mustApplyAll(agents)
		l.mustApply(put)
		l.apply()
		available := 0
		for agent := range l.state.Agents.All() {
			if agent.Presence.Status == rotation.StatusAvailable && agent.Presence.Reason == ReasonShift {
				available++
			}
		}
		if available != want || l.state.Timers.Len() != 0 {
			t.Errorf("level %d: %d agents are available, not %d, with %d timers left", level, available, want, l.state.Timers.Len())
		}
	}
}

func TestStoredShiftCoverIsUnchanged(t *testing.T) {
	l := newHarnessAt(t, shiftEditsSince-1)
	put := officeSchedule(store.Horizon{}, "early")
	put.Exceptions = []ScheduleException{{Date: "2027-02-01", From: "09:00", To: "12:00", Agents: []RosterEntry{{Agent: "ann"}}}}
	l.mustApply(PutAgent{ID: "ann", Name: "Ann"}, put)
	l.state.Semantics = shiftEditsSince
	put.Exceptions = append(put.Exceptions, put.Exceptions[0])
	put.Exceptions[1].Date = "2027-02-08"
	l.mustApply(put)
	if row, _ := l.state.Schedules.ByID("office"); row.Hours.Exceptions[0].CoverOnly || !row.Hours.Exceptions[1].CoverOnly {
		t.Errorf("%+v", row.Hours.Exceptions)
	}
}
