package store

import (
	"sort"

	"github.com/rondohq/rondo/fsm/feature"
)

// AttendanceHours are the hours outside of which nobody attends to an inbox's requests. The zero value is always open.
//
// They follow the transitions that have been applied, and not the clock, because only those start a JobAttend.
type AttendanceHours struct{ schedule *Schedule }

// AttendanceHoursOf returns the office hours of an inbox, which may be nil.
func (s *State) AttendanceHoursOf(inbox *Inbox) AttendanceHours {
	if inbox == nil || inbox.Rules.Hours == 0 || !s.Has(feature.ClosedOfficesOwe) {
		return AttendanceHours{}
	}
	return AttendanceHours{s.Schedules.Find(inbox.Rules.Hours)}
}

// AreKnown reports whether the inbox has office hours.
func (h AttendanceHours) AreKnown() bool { return h.schedule != nil }

// IsOpen reports whether the office is open.
func (h AttendanceHours) IsOpen() bool { return h.schedule == nil || h.schedule.Horizon.On&1 == 1 }

// NextOpeningMs returns when the closed office opens, or 0 if it is open or that is unknown.
func (h AttendanceHours) NextOpeningMs() int64 {
	if h.IsOpen() {
		return 0
	}
	for _, transition := range h.schedule.Horizon.Transitions {
		if transition.On&1 == 1 {
			return transition.AtMs
		}
	}
	return 0
}

// lastOpeningMs returns when the open office opened, or 0.
func (h AttendanceHours) lastOpeningMs() int64 {
	if h.schedule == nil || len(h.schedule.PastTransitions) == 0 {
		return 0
	}
	if last := h.schedule.PastTransitions[len(h.schedule.PastTransitions)-1]; last.On&1 == 1 {
		return last.AtMs
	}
	return h.schedule.Horizon.FromMs // an edit has opened it
}

// firstOpenMs returns the first time from fromMs on at which the office was open. Time before the schedule's history counts as open.
func (h AttendanceHours) firstOpenMs(fromMs int64) (ms int64, wasOpen bool) {
	if h.schedule == nil {
		return fromMs, true
	}
	past, editedMs := h.schedule.PastTransitions, h.schedule.Horizon.FromMs
	if fromMs >= editedMs {
		return fromMs, h.IsOpen()
	}
	next := sort.Search(len(past), func(i int) bool { return past[i].AtMs > fromMs })
	if next == 0 || past[next-1].On&1 == 1 {
		return fromMs, true
	}
	for _, transition := range past[next:] {
		if transition.On&1 == 1 {
			return transition.AtMs, true
		}
	}
	return editedMs, h.IsOpen()
}

// FollowsShifts reports whether a schedule sets the agent's status.
func (s *State) FollowsShifts(agent AgentHandle) bool {
	for range s.Schedules.ControllingPresenceOf(s, agent) {
		return true
	}
	return false
}
