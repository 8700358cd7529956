package store

import (
	"math"
	"math/bits"
	"slices"
	"sort"
)

// ShiftRotation selects how the agents of a shift alternate.
type ShiftRotation uint8

// Shift rotation modes.
const (
	RotateNone   ShiftRotation = iota // all agents work every shift
	RotateDaily                       // one after another, each for one day of the shift
	RotateWeekly                      // one after another, each for one week
)

// RotateNames holds the intervals at which a shift's agents rotate.
var RotateNames = []string{"none", "daily", "weekly"}

func (r ShiftRotation) String() string { return enumName(RotateNames, int(r)) }

// A ShiftAssignment says who works a shift from AtMs on, for shifts whose agents vary. The node that
// extends the schedule computes the dates, because this package has no time zone data.
type ShiftAssignment struct {
	_     struct{} `cbor:",toarray"`
	AtMs  int64
	Shift uint8
	Turn  int32  // turn number in a rotating shift; may be negative, or ExtraTurn
	Cover uint16 // if not 0, the 1-based exception whose agents work instead
}

// ExtraTurn is the Turn of a shift assignment outside the shift's usual hours, which only its cover works.
const ExtraTurn = math.MinInt32

// FirstMonday is the default date that shift turns are counted from, in days since 1970-01-01.
const FirstMonday = 4

// TurnNumberOnDate returns the turn number of a shift that starts on date. Weeks start on the weekday of
// the date that turns are counted from. Days on which the shift does not run do not count.
func (r ShiftRow) TurnNumberOnDate(date int) int {
	first := FirstMonday
	if r.FirstDate != 0 {
		first = int(r.FirstDate)
	}
	days := date - first
	week := (days - ((days%7)+7)%7) / 7
	if r.Rotate != RotateDaily {
		return week
	}
	turn := week * bits.OnesCount8(r.Hours.Days)
	for day := first + 7*week; day < date; day++ {
		if r.Hours.Days>>(((day+3)%7+7)%7)&1 == 1 { // 1970-01-01 was a Thursday
			turn++
		}
	}
	return turn
}

// EntryAt returns the index of the entry of Agents that has a turn. Agents must not be empty.
func (r ShiftRow) EntryAt(turn int32) int {
	n := len(r.Agents)
	return ((int(turn)+int(r.TurnOffset))%n + n) % n
}

// CurrentShiftTurn returns the turn of shift i at ms or, if the shift is not running, its next turn. It
// returns false if the horizon has none.
func (r Schedule) CurrentShiftTurn(i int, ms int64) (turn int32, ok bool) {
	ahead := r.Horizon.From(ms)
	assignments := ahead.ShiftAssignments
	turn = ExtraTurn
	for _, f := range slices.Concat([]ScheduleTransition{{AtMs: ahead.FromMs, On: ahead.On}}, ahead.Transitions) {
		for ; len(assignments) > 0 && assignments[0].AtMs <= f.AtMs; assignments = assignments[1:] {
			if int(assignments[0].Shift) == i {
				turn = assignments[0].Turn
			}
		}
		if f.On>>(1+i)&1 == 1 && turn != ExtraTurn {
			return turn, true
		}
	}
	return 0, false
}

// AppliedRoster returns the entries on duty in all active shifts, as of the last applied transition.
func (r Schedule) AppliedRoster() (all Roster) {
	for shift := range r.ActiveShifts(r.Horizon.FromMs) {
		all = append(all, shift.Agents...)
	}
	return all
}

// shiftAt returns shift i with the agents of its latest shift assignment that has started by ms.
func (r Schedule) shiftAt(i int, ms int64) ShiftRow { return r.earlierShiftAt(i, ms, 0) }

// earlierShiftAt is like shiftAt, but goes back the given number of shift assignments.
func (r Schedule) earlierShiftAt(i int, ms int64, back int) ShiftRow {
	shift := r.Hours.Shifts[i]
	for _, s := range slices.Backward(r.Horizon.ShiftAssignments) {
		if int(s.Shift) != i || s.AtMs > ms {
			continue
		}
		if back--; back >= 0 {
			continue
		}
		switch n := len(shift.Agents); {
		case s.Cover > 0 && int(s.Cover) <= len(r.Hours.Exceptions) && len(r.Hours.Exceptions[s.Cover-1].Agents) > 0:
			shift.Agents = r.Hours.Exceptions[s.Cover-1].Agents
		case s.Turn == ExtraTurn:
			shift.Agents = nil
		case shift.Rotate != RotateNone && n > 0:
			at := shift.EntryAt(s.Turn)
			shift.Agents = shift.Agents[at : at+1]
		}
		break
	}
	return shift
}

// AppliedShift is shiftAt as of the schedule's last announced change.
func (r Schedule) AppliedShift(i int) ShiftRow { return r.shiftAt(i, r.Horizon.FromMs) }

// ClockOfInbox is the clock that follows the schedule of the conversation's inbox. Clock 0 never
// stops, and any other clock is a schedule's handle.
const ClockOfInbox ScheduleHandle = math.MaxUint32

// API names of the clocks that are not schedules.
const (
	HoursAlways = "always"
	HoursInbox  = "inbox"
)

// ClockByName returns the clock with an API name, or false if there is no such schedule.
func (s *State) ClockByName(name string) (ScheduleHandle, bool) {
	switch name {
	case "", HoursAlways:
		return 0, true
	case HoursInbox:
		return ClockOfInbox, true
	default:
		return s.ScheduleHandleByID(ScheduleID(name))
	}
}

// DeadlineOnClock returns when lengthMs will have elapsed on a clock since sinceMs.
func (s *State) DeadlineOnClock(c *Conversation, clock ScheduleHandle, sinceMs, lengthMs int64) (dueMs int64) {
	if clock == ClockOfInbox {
		inbox, _ := s.Inboxes.Get(c.Inbox)
		clock = inbox.Rules.Hours
	}
	if clock == 0 {
		return sinceMs + lengthMs
	}
	row, _ := s.Schedules.Get(clock)
	return row.DeadlineInOpenHours(sinceMs, lengthMs)
}

// DeadlineInOpenHours returns when the schedule will have been open for lengthMs since sinceMs. Time beyond
// the horizon counts as open, so the result can be early, and is then recomputed, but never
// late.
func (r Schedule) DeadlineInOpenHours(sinceMs, lengthMs int64) (dueMs int64) {
	begin := sort.Search(len(r.PastTransitions), func(i int) bool { return r.PastTransitions[i].AtMs > sinceMs })
	flips := r.PastTransitions[begin:]
	if r.Horizon.UntilMs > 0 {
		flips = slices.Concat(flips, []ScheduleTransition{{AtMs: r.Horizon.FromMs, On: r.Horizon.On}}, r.Horizon.Transitions, []ScheduleTransition{{AtMs: r.Horizon.UntilMs, On: 1}})
	}
	open := len(flips) == 0 || flips[0].On&1 == 1
	if begin > 0 {
		open = r.PastTransitions[begin-1].On&1 == 1
	}
	atMs, leftMs := sinceMs, lengthMs
	for _, f := range flips {
		switch {
		case f.AtMs <= atMs:
		case open && f.AtMs-atMs >= leftMs:
			return atMs + leftMs
		case open:
			leftMs -= f.AtMs - atMs
			atMs = f.AtMs
		default:
			atMs = f.AtMs
		}
		open = f.On&1 == 1
	}
	return atMs + leftMs
}

// OpenTransitions returns the schedule's past and future openings and closings, in order. As in DeadlineInOpenHours,
// earlier times have the state of the first, and time beyond the horizon counts as open.
func (r Schedule) OpenTransitions() []ScheduleTransition {
	if r.Horizon.UntilMs == 0 {
		return r.PastTransitions
	}
	return slices.Concat(r.PastTransitions, []ScheduleTransition{{AtMs: r.Horizon.FromMs, On: r.Horizon.On}}, r.Horizon.Transitions, []ScheduleTransition{{AtMs: r.Horizon.UntilMs, On: 1}})
}

// OpenTransitionsFrom returns the schedule's state at fromMs, followed by its openings and closings up to
// the end of the shorter horizon of r and other.
func (r Schedule) OpenTransitionsFrom(fromMs int64, other Schedule) (list []ScheduleTransition) {
	now := r.Horizon.StateAt(fromMs) & 1
	list = append(list, ScheduleTransition{On: now})
	for _, f := range r.Horizon.Transitions {
		if f.AtMs > fromMs && f.AtMs < min(r.Horizon.UntilMs, other.Horizon.UntilMs) && f.On&1 != now {
			now = f.On & 1
			list = append(list, ScheduleTransition{AtMs: f.AtMs, On: now})
		}
	}
	return list
}

// Clock returns the clock that measures ForSeconds. If the schedule was deleted, all time
// counts.
func (t Trigger) Clock(s *State) ScheduleHandle {
	clock, _ := s.ClockByName(t.Hours)
	return clock
}
