package fsm

import (
	"math"
	"slices"
	"sort"
)

// Escalations, service levels and no_reply rules can count only working hours: the time while a
// schedule is open. Future hours come from the schedule's horizon. Past hours are kept in
// Schedule.Lived, so editing a schedule does not change time that has already elapsed.

// MaxLived limits the past openings and closings kept per schedule, enough for over a year of
// office hours. Earlier times are assumed to have the state of the oldest entry.
const MaxLived = 1000

// ClockOfInbox is the clock that follows the schedule of the conversation's inbox. Clock 0 never
// stops, and any other clock is a schedule's handle.
const ClockOfInbox ScheduleHandle = math.MaxUint32

// API names of the clocks that are not schedules.
const (
	hoursAlways = "always"
	hoursInbox  = "inbox"
)

// ClockNamed returns the clock with an API name, or false if there is no such schedule.
func ClockNamed(s *State, name string) (ScheduleHandle, bool) {
	switch name {
	case "", hoursAlways:
		return 0, true
	case hoursInbox:
		return ClockOfInbox, true
	default:
		return scheduleNamed(s, ScheduleID(name))
	}
}

// ClockName returns the API name of a clock: always, inbox, or a schedule's id.
func ClockName(s *State, clock ScheduleHandle) string {
	switch clock {
	case 0:
		return hoursAlways
	case ClockOfInbox:
		return hoursInbox
	default:
		row, _ := s.Schedules.Get(clock)
		return string(row.ID)
	}
}

// passedBy returns when lengthMs will have elapsed on a clock since sinceMs.
func passedBy(s *State, c *Conversation, clock ScheduleHandle, sinceMs, lengthMs int64) (dueMs int64) {
	if clock == ClockOfInbox {
		inbox, _ := s.Inboxes.Get(c.Inbox)
		clock = inbox.Rules.Hours
	}
	if clock == 0 {
		return sinceMs + lengthMs
	}
	row, _ := s.Schedules.Get(clock)
	return row.openFor(sinceMs, lengthMs)
}

// openFor returns when the schedule will have been open for lengthMs since sinceMs. Time beyond
// the horizon counts as open, so the result can be early, and is then recomputed, but never
// late.
func (r Schedule) openFor(sinceMs, lengthMs int64) (dueMs int64) {
	begin := sort.Search(len(r.Lived), func(i int) bool { return r.Lived[i].AtMs > sinceMs })
	flips := r.Lived[begin:]
	if r.Ahead.UntilMs > 0 {
		flips = slices.Concat(flips, []Flip{{AtMs: r.Ahead.FromMs, On: r.Ahead.On}}, r.Ahead.Flips, []Flip{{AtMs: r.Ahead.UntilMs, On: 1}})
	}
	open := len(flips) == 0 || flips[0].On&1 == 1
	if begin > 0 {
		open = r.Lived[begin-1].On&1 == 1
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

// Openings returns the schedule's past and future openings and closings, in order. As in openFor,
// earlier times have the state of the first, and time beyond the horizon counts as open.
func (r Schedule) Openings() []Flip {
	if r.Ahead.UntilMs == 0 {
		return r.Lived
	}
	return slices.Concat(r.Lived, []Flip{{AtMs: r.Ahead.FromMs, On: r.Ahead.On}}, r.Ahead.Flips, []Flip{{AtMs: r.Ahead.UntilMs, On: 1}})
}

// live appends the openings and closings of was, up to untilMs, to row.Lived.
func live(tx *Tx, was Schedule, row *Schedule, untilMs int64) {
	if tx.Semantics < 3 || was.Ahead.UntilMs == 0 {
		return
	}
	lived := slices.Clip(was.Lived)
	note := func(f Flip) {
		f.On &= 1
		if n := len(lived); f.AtMs <= untilMs && (n == 0 || lived[n-1].On != f.On) {
			lived = append(lived, f)
		}
	}
	note(Flip{AtMs: was.Ahead.FromMs, On: was.Ahead.On})
	for _, f := range was.Ahead.Flips {
		note(f)
	}
	row.Lived = lived[max(0, len(lived)-MaxLived):]
}

// hoursMoved resets the timers that depend on a schedule, if its future opening hours have
// changed.
func hoursMoved(tx *Tx, was, row Schedule) {
	if tx.Semantics < 3 || was.Ahead.UntilMs == 0 || slices.Equal(was.opening(tx.NowMs, row), row.opening(tx.NowMs, was)) {
		return
	}
	clocksMoved(tx, ScheduleChanged, func(clock ScheduleHandle) bool {
		return clock == row.Handle || clock == ClockOfInbox && len(inboxesBy(tx.State, row.Handle)) > 0
	})
}

// opening returns the schedule's state at fromMs, followed by its openings and closings up to
// the end of the shorter horizon of r and other.
func (r Schedule) opening(fromMs int64, other Schedule) (list []Flip) {
	now := r.Ahead.At(fromMs) & 1
	list = append(list, Flip{On: now})
	for _, f := range r.Ahead.Flips {
		if f.AtMs > fromMs && f.AtMs < min(r.Ahead.UntilMs, other.Ahead.UntilMs) && f.On&1 != now {
			now = f.On & 1
			list = append(list, Flip{AtMs: f.AtMs, On: now})
		}
	}
	return list
}

// clocksMoved resets the timers of the escalations, service levels and rules whose clock
// satisfies moved.
func clocksMoved(tx *Tx, because Event, moved func(clock ScheduleHandle) bool) {
	if tx.Semantics < 3 {
		return
	}
	for handle := range tx.Teams.escalating.From(0) {
		team, _ := tx.Teams.Get(handle)
		if slices.ContainsFunc(team.Escalations, func(f EscalationStep) bool { return f.Clock != 0 && moved(f.Clock) }) {
			Chore{Kind: ChoreEscalate, Team: handle, Because: because}.begin(tx)
		}
	}
	if len(serviceLevelsOn(tx.State, moved)) > 0 {
		Chore{Kind: ChoreDeadlines, Because: because}.begin(tx)
	}
	for _, on := range waitTriggers {
		for rule := range tx.Rules.On(on) {
			if clock := rule.Live.On.clock(tx.State); clock != 0 && moved(clock) {
				Chore{Kind: ChoreReplyTimers, Because: because}.begin(tx)
				return
			}
		}
	}
}

// escalationsBy describes the escalations that use a schedule.
func escalationsBy(s *State, schedule ScheduleHandle) saidList {
	return escalationsNaming(s, func(f EscalationStep) bool { return f.Clock == schedule })
}

// clock returns the clock that measures ForSeconds. If the schedule was deleted, all time
// counts.
func (t Trigger) clock(s *State) ScheduleHandle {
	clock, _ := ClockNamed(s, t.Hours)
	return clock
}
