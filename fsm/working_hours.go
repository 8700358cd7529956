package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Escalations, service levels and no_reply rules can count only working hours: the time while a
// schedule is open. Future hours come from the schedule's horizon. Past hours are kept in
// Schedule.Lived, so editing a schedule does not change time that has already elapsed.

// MaxLived limits the past openings and closings kept per schedule, enough for over a year of
// office hours. Earlier times are assumed to have the state of the oldest entry.
const MaxLived = 1000

// ClockName returns the API name of a clock: always, inbox, or a schedule's id.
func ClockName(s *store.State, clock store.ScheduleHandle) string {
	switch clock {
	case 0:
		return store.HoursAlways
	case store.ClockOfInbox:
		return store.HoursInbox
	default:
		row, _ := s.Schedules.Get(clock)
		return string(row.ID)
	}
}

// appendScheduleHistory appends the openings and closings of was, up to untilMs, to row.Lived.
func (tx *Tx) appendScheduleHistory(was store.Schedule, row *store.Schedule, untilMs int64) {
	if tx.Semantics < 3 || was.Ahead.UntilMs == 0 {
		return
	}
	lived := slices.Clip(was.Lived)
	note := func(f store.Flip) {
		f.On &= 1
		if n := len(lived); f.AtMs <= untilMs && (n == 0 || lived[n-1].On != f.On) {
			lived = append(lived, f)
		}
	}
	note(store.Flip{AtMs: was.Ahead.FromMs, On: was.Ahead.On})
	for _, f := range was.Ahead.Flips {
		note(f)
	}
	row.Lived = lived[max(0, len(lived)-MaxLived):]
}

// resetTimersIfHoursChanged resets the timers that depend on a schedule, if its future opening hours have
// changed.
func (tx *Tx) resetTimersIfHoursChanged(was, row store.Schedule) {
	if tx.Semantics < 3 || was.Ahead.UntilMs == 0 || slices.Equal(was.Opening(tx.NowMs, row), row.Opening(tx.NowMs, was)) {
		return
	}
	tx.resetWorkingHoursTimers(store.ScheduleChanged, func(clock store.ScheduleHandle) bool {
		return clock == row.Handle || clock == store.ClockOfInbox && len(inboxesUsingSchedule(tx.State, row.Handle)) > 0
	})
}

// resetWorkingHoursTimers resets the timers of the escalations, service levels and rules whose clock
// satisfies moved.
func (tx *Tx) resetWorkingHoursTimers(trigger store.Event, moved func(clock store.ScheduleHandle) bool) {
	if tx.Semantics < 3 {
		return
	}
	for handle := range tx.Teams.Escalating.From(0) {
		team, _ := tx.Teams.Get(handle)
		if slices.ContainsFunc(team.Escalations, func(f store.EscalationStep) bool { return f.Clock != 0 && moved(f.Clock) }) {
			tx.startJob(store.Chore{Kind: store.ChoreEscalate, Team: handle, Because: trigger})
		}
	}
	if len(serviceLevelsMatchingClock(tx.State, moved)) > 0 {
		tx.startJob(store.Chore{Kind: store.ChoreDeadlines, Because: trigger})
	}
	for _, on := range store.WaitTriggers {
		for rule := range tx.Rules.On(on) {
			if clock := rule.Live.On.Clock(tx.State); clock != 0 && moved(clock) {
				tx.startJob(store.Chore{Kind: store.ChoreReplyTimers, Because: trigger})
				return
			}
		}
	}
}

// escalationsUsingSchedule describes the escalations that use a schedule.
func escalationsUsingSchedule(s *store.State, schedule store.ScheduleHandle) store.SentenceList {
	return escalationsMatching(s, func(f store.EscalationStep) bool { return f.Clock == schedule })
}
