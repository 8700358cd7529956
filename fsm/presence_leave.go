package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// The leader reads the calendars, and reports each agent's absences of the coming year. A timer begins each one, so neither a
// restart nor a failing feed delays it. The absence then is one layer of the agent's presence, above or beneath typed ones.
//
// Invariant: a calendar changes only its own layer. An absence begins once, so a status that someone sets during it holds.

// MaxNotedAgents limits the agents in one NoteLeave, so that the entry is fast to apply.
const MaxNotedAgents = 64

// NoteLeave reports what the calendars say about some agents. Agents who do not exist are ignored.
type NoteLeave struct {
	Agents []AgentLeave `json:"agents" cbor:"1,keyasint"`
}

// An AgentLeave replaces an agent's absences from all calendars.
type AgentLeave struct {
	Agent   store.AgentID       `json:"agent" cbor:"1,keyasint"`
	Periods []store.LeavePeriod `json:"periods" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c NoteLeave) Validate() error {
	var check store.Validator
	if len(c.Agents) > MaxNotedAgents {
		check.Add("/agents", "too_many", "%d items, but at most %d are allowed", len(c.Agents), MaxNotedAgents)
		return check.Err()
	}
	for _, one := range c.Agents {
		check.CheckID("/agents", string(one.Agent))
		if len(one.Periods) > store.MaxLeavePeriods {
			check.Add("/agents", "too_many", "%d items, but at most %d are allowed", len(one.Periods), store.MaxLeavePeriods)
		}
		if slices.ContainsFunc(one.Periods, func(p store.LeavePeriod) bool { return p.UntilMs <= p.FromMs }) {
			check.Add("/agents", "order", "must be later than from")
		}
	}
	return check.Err()
}

func (c NoteLeave) apply(tx *Tx) (store.Result, error) {
	for _, one := range c.Agents {
		if agent, ok := tx.Agents.ByID(one.Agent); ok {
			tx.setLeave(agent, one.Periods, "")
		}
	}
	return store.Result{}, nil
}

// beginLeave handles TimerLeave.
func (tx *Tx) beginLeave(agent store.Agent) {
	if agent.Leave != nil {
		tx.setLeave(agent, agent.Leave.Periods, store.CalendarPrincipal)
	}
}

// setLeave stores the agent with their absences from calendars, and updates their presence. plannedBy is as for setPresence.
func (tx *Tx) setLeave(agent store.Agent, periods []store.LeavePeriod, plannedBy string) {
	was := takeBegunAbsence(&agent)
	periods = slices.DeleteFunc(slices.Clone(periods), func(p store.LeavePeriod) bool { return p.UntilMs <= tx.NowMs })
	slices.SortFunc(periods, store.CompareLeavePeriods)
	leave := store.Leave{Periods: store.NilIfEmpty(periods)}
	var current store.LeavePeriod
	for _, absence := range leave.Absences() {
		if absence.FromMs > tx.NowMs {
			leave.NextMs = absence.FromMs
			break
		}
		current = absence
	}
	// A feed can lose an event for one poll, so the start of an absence from which the agent has returned is remembered.
	// Unlike the whole period, that lets a new absence begin.
	start := store.LeavePeriod{FromMs: was.FromMs, UntilMs: was.FromMs + 1}
	if was.UntilMs <= tx.NowMs && was != start {
		was = store.LeavePeriod{}
	}
	leave.Begun = current
	if current.UntilMs == 0 && was.UntilMs != 0 && !agent.IsOnTimeOff() {
		leave.Begun = start
	}

	tx.Timers.Delete(agent.LeaveTimer())
	agent.Leave = &leave
	if len(periods) == 0 && leave.Begun.UntilMs == 0 {
		agent.Leave = nil
	}
	if leave.NextMs != 0 {
		tx.Timers.Put(agent.LeaveTimer())
	}
	tx.Agents.Put(agent)
	tx.followCalendarAbsence(agent, was, current, plannedBy)
}

// takeBegunAbsence returns the absence that began last. One that NoteCalendar has reported is taken out of the agent's calendar.
func takeBegunAbsence(agent *store.Agent) (begun store.LeavePeriod) {
	if agent.Leave != nil {
		begun = agent.Leave.Begun
	}
	if agent.Calendar == nil || agent.Calendar.UntilMs == 0 {
		return begun
	}
	calendar := *agent.Calendar
	begun = store.LeavePeriod{FromMs: calendar.FromMs, UntilMs: calendar.UntilMs}
	calendar.FromMs, calendar.UntilMs = 0, 0
	agent.Calendar = &calendar
	return begun
}

// followCalendarAbsence updates the presence after the current absence has changed from was to now. Either can be zero.
func (tx *Tx) followCalendarAbsence(agent store.Agent, was, now store.LeavePeriod, plannedBy string) {
	p := agent.Presence
	isAbsent := now.UntilMs > tx.NowMs
	beneath := slices.IndexFunc(p.Before, func(before store.PreviousPresence) bool { return before.IsFromCalendar })
	hasTimedTimeOff := agent.IsOnTimeOff() && p.UntilMs != 0 && p.Status != rotation.StatusInBreak
	// Typed time off that lasts at least as long as the absence takes the place of its layer.
	wasCovered := hasTimedTimeOff && p.UntilMs >= was.UntilMs
	switch {
	case p.IsFromCalendar() && !isAbsent:
		tx.endTimedPresence(agent)
	case p.IsFromCalendar() && p.UntilMs != now.UntilMs:
		tx.setPresence(agent, calendarPresence(p, now.UntilMs, p.Before), plannedBy)
	case p.IsFromCalendar():
	case beneath >= 0:
		agent.Presence.Before = slices.Clone(p.Before)
		agent.Presence.Before[beneath].UntilMs = now.UntilMs
		if !isAbsent {
			agent.Presence.Before = store.NilIfEmpty(slices.Delete(agent.Presence.Before, beneath, beneath+1))
		}
		tx.Agents.Put(agent)
	case !isAbsent, hasTimedTimeOff && p.UntilMs >= now.UntilMs:
	case !now.Overlaps(was), wasCovered:
		// Typed time off stays beneath even if it ends sooner, because the calendar's absence can be shortened.
		before := tx.statusesToRestore(effectivePresence(tx.State, &agent), store.Presence{UntilMs: tx.NowMs}, true)
		tx.setPresence(agent, calendarPresence(p, now.UntilMs, before), plannedBy)
	}
}

// calendarPresence returns the presence that follows was during an absence from a calendar.
func calendarPresence(was store.Presence, untilMs int64, before []store.PreviousPresence) store.Presence {
	next := store.Presence{
		Status:  rotation.StatusAway,
		Reason:  store.ReasonOutOfOffice,
		By:      store.CalendarPrincipal,
		UntilMs: untilMs,
		Lease:   was.Lease,
		Before:  before,
	}
	next.Lease.Awaiting = false
	if was.IsFromCalendar() {
		next.Deputy = was.NamedDeputy()
	}
	for _, interrupted := range before {
		next.Deputy = cmp.Or(next.Deputy, interrupted.Deputy)
	}
	return next
}

// keepFollowingCalendar keeps next tied to the calendar if it only gives the calendar's absence a deputy or a reason.
// Before feature.TimeOffStays, an Away of less than a day interrupts that absence, and a longer one is its new end.
func (tx *Tx) keepFollowingCalendar(was, next store.Presence) store.Presence {
	switch {
	case !was.IsFromCalendar() || next.Status != was.Status:
	case next.UntilMs == was.UntilMs:
		next.By, next.Before = was.By, was.Before
		next.Reason = cmp.Or(next.Reason, was.Reason)
	case next.UntilMs != 0 && next.UntilMs-tx.NowMs < store.DayMs && !tx.Has(feature.TimeOffStays):
		next.Before = tx.statusesToRestore(was, next, true)
	}
	return next
}
