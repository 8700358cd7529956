package store

import (
	"cmp"
	"iter"
	"slices"
)

// Limits on schedules. Each has a test.
const (
	MaxSchedules        = 1000
	MaxWeekly           = 50 // weekly entries per schedule
	MaxExceptions       = 500
	MaxShifts           = 31 // Horizon.On has one bit per shift, plus one for open
	MaxShiftAgents      = 500
	MaxShiftNameRunes   = 60
	MaxHolidayRunes     = 60
	MaxUIDBytes         = 128 // of a calendar event
	MaxZoneBytes        = 64
	MaxTransitions      = 2000 // precomputed transitions per schedule
	MaxShiftAssignments = 2500 // precomputed shift assignments, including a few past days

	// MaxHorizonMs limits how far ahead transitions are precomputed: 35 days, plus one for clock
	// skew.
	MaxHorizonMs = 36 * DayMs

	DayMs = 24 * 3600 * 1000
)

// A Schedule defines opening hours and shifts. The state machine never evaluates time zones: a
// node expands the definition into instants, which are replicated through the log as a ScheduleHorizon.
type Schedule struct {
	Handle          ScheduleHandle       `cbor:"1,keyasint"`
	ID              ScheduleID           `cbor:"2,keyasint"`
	Name            string               `cbor:"3,keyasint"`
	Zone            string               `cbor:"4,keyasint"` // IANA time zone
	Hours           ScheduleHours        `cbor:"5,keyasint"`
	Revision        uint64               `cbor:"6,keyasint"`           // Seq of the last change, not counting transitions and horizon extensions
	Removed         bool                 `cbor:"7,keyasint,omitempty"` // the row stays, so that records can name it
	Horizon         ScheduleHorizon      `cbor:"8,keyasint,omitzero"`
	Presence        bool                 `cbor:"9,keyasint,omitempty"`            // agents' presence follows their shifts
	PastTransitions []ScheduleTransition `cbor:"40,keyasint,omitempty" since:"3"` // openings and closings before Ahead; never modified in place
}

// ScheduleHours is a schedule's definition, in the order in which it was written.
type ScheduleHours struct {
	Weekly     []HoursRow     `cbor:"1,keyasint,omitempty"`
	Exceptions []ExceptionRow `cbor:"2,keyasint,omitempty"`
	Shifts     []ShiftRow     `cbor:"3,keyasint,omitempty"` // shift i is bit 1+i of ScheduleHorizon.On
}

// CoveringException returns the 1-based index of the exception whose agents cover a shift, or 0 if there
// is none. date is the day on which the period starts, and by is the index of the exception that
// defines its hours, or -1. A cover that names the shift precedes one for all shifts.
func (h ScheduleHours) CoveringException(shift, date, by int) int {
	covers := func(e ExceptionRow) bool { return e.Covers && (e.Shift == "" || e.Shift == h.Shifts[shift].Name) }
	if by >= 0 && covers(h.Exceptions[by]) {
		return by + 1
	}
	allDay := func(e ExceptionRow) bool { return e.UsualHours && int(e.Date) == date && covers(e) }
	named := func(e ExceptionRow) bool { return e.CoverOnly && e.Shift != "" && allDay(e) }
	return cmp.Or(1+slices.IndexFunc(h.Exceptions, named), 1+slices.IndexFunc(h.Exceptions, allDay))
}

// HasVaryingAgents reports whether a shift's agents vary, because it rotates or an exception covers it.
func (h ScheduleHours) HasVaryingAgents(shift int) bool {
	name := h.Shifts[shift].Name
	return h.Shifts[shift].Rotate != RotateNone ||
		slices.ContainsFunc(h.Exceptions, func(e ExceptionRow) bool { return e.Covers && (e.Shift == "" || e.Shift == name) })
}

// An HoursRow is a daily period. If To is not after From, it ends on the next day.
type HoursRow struct {
	Days uint8  `cbor:"1,keyasint"` // the days on which it starts; bit 0 is Monday
	From uint16 `cbor:"2,keyasint"` // minutes since midnight
	To   uint16 `cbor:"3,keyasint"` // minutes since midnight, at most 24 hours
}

// An ExceptionRow replaces the weekly hours or the agents on one date.
type ExceptionRow struct {
	Date   int32  `cbor:"1,keyasint"` // days since 1970-01-01
	Closed bool   `cbor:"2,keyasint,omitempty"`
	From   uint16 `cbor:"3,keyasint,omitempty"`
	To     uint16 `cbor:"4,keyasint,omitempty"`
	Name   string `cbor:"5,keyasint,omitempty"`
	UID    string `cbor:"6,keyasint,omitempty" since:"3"` // the calendar event that closes this date

	Agents     Roster `cbor:"7,keyasint,omitempty" since:"3"`  // agents who replace the usual ones
	Shift      string `cbor:"8,keyasint,omitempty" since:"3"`  // the shift that they cover; empty: all
	Covers     bool   `cbor:"9,keyasint,omitempty" since:"3"`  // Agents was not empty when the exception was written
	UsualHours bool   `cbor:"10,keyasint,omitempty" since:"3"` // the usual hours apply

	// CoverOnly means that From and To are the hours of the cover. Without it they replace the
	// date's hours, also in a cover.
	CoverOnly bool `cbor:"11,keyasint,omitempty" since:"10"`
}

// A ShiftRow is a named weekly period and its agents.
type ShiftRow struct {
	Name   string   `cbor:"1,keyasint"` // unique within the schedule
	Hours  HoursRow `cbor:"2,keyasint"`
	Agents Roster   `cbor:"3,keyasint,omitempty"` // see ExpandRoster

	Rotate    ShiftRotation `cbor:"4,keyasint,omitempty" since:"3"` // how the agents take turns, in list order
	FirstDate int32         `cbor:"5,keyasint,omitempty" since:"3"` // start of the first agent's turn, in days since 1970-01-01; 0: FirstMonday

	// TurnOffset is added to turn numbers, so that the agent on duty stays when the list changes.
	TurnOffset uint16 `cbor:"6,keyasint,omitempty" since:"10"`
}

// A ScheduleHorizon is a schedule's state at FromMs and its precomputed transitions until UntilMs. The
// zero value is closed.
type ScheduleHorizon struct {
	Zones       string               `cbor:"1,keyasint"` // version of the time zone database used
	FromMs      int64                `cbor:"2,keyasint"`
	UntilMs     int64                `cbor:"3,keyasint"`           // end of the computed range, exclusive
	On          uint32               `cbor:"4,keyasint,omitempty"` // state at FromMs: bit 0 is open, bit 1+i is shift i
	Transitions []ScheduleTransition `cbor:"5,keyasint,omitempty"` // after FromMs and before UntilMs, in order

	// ShiftAssignments covers the shifts whose agents vary. It is sorted, and starts a few days before
	// FromMs.
	ShiftAssignments []ShiftAssignment `cbor:"6,keyasint,omitempty" since:"3"`

	// OffsetSeconds is the zone's offset from UTC when the horizon was computed, which the leader repeats daily.
	OffsetSeconds int32 `cbor:"7,keyasint,omitempty" since:"16"`
}

// A ScheduleTransition is a transition of a schedule: its time and the new state.
type ScheduleTransition struct {
	_    struct{} `cbor:",toarray"`
	AtMs int64
	On   uint32
}

// StateAt returns the state at ms, which must not precede FromMs. The result does not depend on which
// timers have fired.
func (h ScheduleHorizon) StateAt(ms int64) (on uint32) {
	behind, _ := slices.BinarySearchFunc(h.Transitions, ms+1, func(t ScheduleTransition, ms int64) int { return cmp.Compare(t.AtMs, ms) })
	if behind == 0 {
		return h.On
	}
	return h.Transitions[behind-1].On
}

// From returns the part of the horizon from ms onwards.
func (h ScheduleHorizon) From(ms int64) ScheduleHorizon {
	on := h.StateAt(ms)
	for len(h.Transitions) > 0 && h.Transitions[0].AtMs <= ms {
		h.Transitions = h.Transitions[1:]
	}
	if len(h.Transitions) == 0 {
		h.Transitions = nil
	}
	h.FromMs, h.On = max(h.FromMs, ms), on
	return h
}

// IsOpenAt reports whether the schedule is open at ms, which must not be in the past.
func (r Schedule) IsOpenAt(ms int64) bool { return r.Horizon.StateAt(ms)&1 == 1 }

// ActiveShifts yields the shifts that are active at ms, in list order, each with its agents on duty.
// ms must not be in the past.
func (r Schedule) ActiveShifts(ms int64) iter.Seq[ShiftRow] {
	on := r.Horizon.StateAt(ms)
	return func(yield func(ShiftRow) bool) {
		for i := range r.Hours.Shifts {
			if on>>(1+i)&1 == 1 && !yield(r.shiftAt(i, ms)) {
				return
			}
		}
	}
}

// Schedules is the table of schedules.
type Schedules struct {
	NamedTable[ScheduleID, ScheduleHandle, Schedule]
	present   Index[ScheduleHandle, Schedule]
	following Index[scheduleRosterKey, Schedule]

	changes       *ChangeLog
	configuration *ConfigurationVersion
}

func newSchedules() Schedules {
	return Schedules{
		newSoftDeleteTable(func(r *Schedule) (ScheduleID, ScheduleHandle) { return r.ID, r.Handle }, func(r *Schedule) bool { return r.Removed }),
		newIndex(numberKeys[ScheduleHandle](), func(r *Schedule) (ScheduleHandle, bool) { return r.Handle, !r.Removed }),
		newMultiKeyIndex[Schedule](scheduleRosterKeys), // maintained by Put
		nil,
		nil,
	}
}

func (t Schedules) clone() Schedules {
	return Schedules{
		cloneNamedTable(t.NamedTable),
		cloneIndex(t.present),
		cloneIndex(t.following),
		nil,
		nil,
	}
}

// Put stores row under its handle.
func (t Schedules) Put(row Schedule) {
	old := t.put(row.Handle, &row)
	t.changes.addSchedule(old)
	if old == nil || old.Removed != row.Removed {
		t.configuration.renew()
	}
	t.present.reindex(old, &row)
	if old != nil {
		for key := range old.rosterKeys() {
			t.following.Remove(key)
		}
	}
	for key := range row.rosterKeys() {
		t.following.Add(key)
	}
}

// Count returns the number of schedules that are not removed.
func (t Schedules) Count() int { return t.present.Len() }

// Timer returns the schedule's next timer.
func (r Schedule) Timer() Timer {
	at := Timer{Kind: TimerSchedule, Ref: uint64(r.Handle)}
	if len(r.Horizon.Transitions) > 0 {
		at.DueMs = r.Horizon.Transitions[0].AtMs
	}
	return at
}

// AppliedShiftNames returns the names of the active shifts as of the last applied transition.
func (r Schedule) AppliedShiftNames() (names []string) {
	for i, shift := range r.Hours.Shifts {
		if r.Horizon.On>>(1+i)&1 == 1 {
			names = append(names, shift.Name)
		}
	}
	return names
}

// ScheduleHandleByID returns the handle of the schedule with the given id.
func (s *State) ScheduleHandleByID(id ScheduleID) (ScheduleHandle, bool) {
	row, ok := s.Schedules.ByID(id)
	return row.Handle, ok
}

// activeShiftNames returns the sorted names of a schedule's active shifts.
func (s *State) activeShiftNames(h ScheduleHandle) (names []string) {
	row, ok := s.Schedules.Get(h)
	if !ok || row.Removed {
		return nil
	}
	for shift := range row.ActiveShifts(s.NowMs) {
		names = append(names, shift.Name)
	}
	slices.Sort(names)
	return names
}

// IsScheduleOpen reports whether a schedule is open now. A removed or unknown schedule is closed.
func (s *State) IsScheduleOpen(h ScheduleHandle) bool {
	row, ok := s.Schedules.Get(h)
	return ok && !row.Removed && row.IsOpenAt(s.NowMs)
}

// IsOnShift reports whether an agent is on an active shift of a schedule, directly or through a
// group.
func (s *State) IsOnShift(h ScheduleHandle, agent AgentHandle) bool {
	row, ok := s.Schedules.Get(h)
	if !ok || row.Removed {
		return false
	}
	for shift := range row.ActiveShifts(s.NowMs) {
		if shift.HasAgent(s, agent) {
			return true
		}
	}
	return false
}

// HasAgent reports whether the shift includes an agent, directly or through a group.
func (r ShiftRow) HasAgent(s *State, agent AgentHandle) bool {
	if r.Agents.ListsDirectly(agent) {
		return true
	}
	if !r.Agents.HasGroup() {
		return false
	}
	for group := range s.Groups.OfAgent(agent) {
		if slices.Contains(r.Agents, RosterEntry{Group: group}) {
			return true
		}
	}
	return false
}

// CheckLimit reports whether n exceeds limit, and records a validation error if so.
func CheckLimit(c *Validator, pointer string, n, limit int) (beyond bool) {
	if n > limit {
		c.Add(pointer, "too_many", "%d items, but at most %d are allowed", n, limit)
	}
	return n > limit
}

// WeekdayNames holds the API names of the weekdays, starting with Monday.
var WeekdayNames = []string{"mon", "tue", "wed", "thu", "fri", "sat", "sun"}

// Weekdays returns the names of the row's days, Monday first.
func (h HoursRow) Weekdays() []string {
	names := []string{}
	for i, name := range WeekdayNames {
		if h.Days>>i&1 == 1 {
			names = append(names, name)
		}
	}
	return names
}

// Check validates a horizon computed by a node.
func (h ScheduleHorizon) Check(c *Validator, shifts int) {
	if len(h.Transitions) > MaxTransitions {
		c.Add("/weekly", "too_many", "the schedule and its shifts start or end %d times in the coming weeks; the limit is %d", len(h.Transitions), MaxTransitions)
		return
	}
	valid := h.FromMs >= 0 && h.UntilMs >= h.FromMs && h.UntilMs-h.FromMs <= MaxHorizonMs && len(h.Zones) <= MaxZoneBytes && h.On>>(1+shifts) == 0
	last := h.FromMs
	for _, t := range h.Transitions {
		valid = valid && t.AtMs > last && t.AtMs < h.UntilMs && t.On>>(1+shifts) == 0
		last = t.AtMs
	}
	last = 0
	for _, s := range h.ShiftAssignments {
		valid = valid && s.AtMs >= last && s.AtMs < h.UntilMs && int(s.Shift) < shifts
		last = s.AtMs
	}
	if !valid || len(h.ShiftAssignments) > MaxShiftAssignments {
		c.Add("", "horizon", "the transitions that the node computed for this schedule are invalid")
	}
}

// An AbsenceCalendar is the leave calendar of an agent or a team. The leader polls it, and each event becomes a
// timed absence, as if the agent had set it.
type AbsenceCalendar struct {
	Address EncryptedSecret `cbor:"1,keyasint"` // secret URL of the feed, encrypted
	Host    string          `cbor:"2,keyasint"` // host of the URL, for display
	Zone    string          `cbor:"3,keyasint"` // of all-day events
	SetMs   int64           `cbor:"4,keyasint"`
	FromMs  int64           `cbor:"5,keyasint,omitempty"` // start of the absence that NoteCalendar reported; see Leave
	UntilMs int64           `cbor:"6,keyasint,omitempty"`

	Reason   string `cbor:"7,keyasint,omitempty"` // error code if the feed cannot be read, or ""
	Detail   string `cbor:"8,keyasint,omitempty"`
	FailedMs int64  `cbor:"9,keyasint,omitempty"` // when reading began to fail

	KnowsLeaveWords bool                `cbor:"10,keyasint,omitempty" since:"16"` // unused, but part of the states of released logs
	IsUnread        bool                `cbor:"11,keyasint,omitempty" since:"16"` // its URL has never been read
	Corrections     CalendarCorrections `cbor:"12,keyasint,omitzero" since:"16"`
}

const (
	// CalendarPrincipal is the actor of absences that come from a calendar.
	CalendarPrincipal = "system:calendar"

	ReasonOutOfOffice = "out of office" // the presence reason of an absence in the agent's calendar
	MaxHostBytes      = 260             // limits the length of a host name with its port
)

// IsFromCalendar reports whether p is an absence that came from a calendar.
func (p Presence) IsFromCalendar() bool { return p.By == CalendarPrincipal && p.UntilMs != 0 }
