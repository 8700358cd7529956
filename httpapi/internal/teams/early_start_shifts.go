package teams

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Members who start before their colleagues get the night's customers, and each day's rotation then begins behind them.
// It counts as an early start if a third of the morning's staff follow soon, and the same members are first a week later.
// A late shift, a few part-timers and an early duty that rotates therefore do not count.
const (
	hourMs          = 3600 * 1000
	weekMs          = 7 * store.DayMs
	shortestNightMs = 2 * hourMs
	followWithinMs  = 3 * hourMs
)

// A shiftPlan is the schedules that set the status of a team's members.
type shiftPlan struct {
	view      *store.State
	team      store.TeamHandle
	schedules []*store.Schedule
}

func newShiftPlan(v *store.State, team store.TeamHandle) shiftPlan {
	plan := shiftPlan{view: v, team: team}
	for _, m := range v.MembersOf(team) {
		for handle := range v.Schedules.ControllingPresenceOf(v, m.Agent) {
			if !slices.ContainsFunc(plan.schedules, func(s *store.Schedule) bool { return s.Handle == handle }) {
				plan.schedules = append(plan.schedules, v.Schedules.Find(handle))
			}
		}
	}
	return plan
}

func (p shiftPlan) membersOnShift(ms int64) (members []store.AgentHandle) {
	for _, schedule := range p.schedules {
		for shift := range schedule.ActiveShifts(ms) {
			members = append(members, shift.Agents.Handles(p.view, nil)...)
		}
	}
	slices.Sort(members)
	return slices.DeleteFunc(slices.Compact(members), func(agent store.AgentHandle) bool {
		return p.view.Members.LookupRef(p.team, agent) == nil
	})
}

// A morning is the start of assignments after a night.
type morning struct {
	atMs         int64
	first, later []store.AgentHandle
}

// listMornings returns those of the next two weeks. hold is the schedule outside of which nothing is assigned, or nil.
func (p shiftPlan) listMornings(hold *store.Schedule, nowMs int64) (mornings []morning) {
	times := []int64{nowMs}
	for _, schedule := range append(slices.Clip(p.schedules), hold) {
		if schedule == nil {
			continue
		}
		for _, transition := range schedule.Horizon.Transitions {
			if transition.AtMs > nowMs && transition.AtMs < nowMs+2*weekMs+store.DayMs {
				times = append(times, transition.AtMs)
			}
		}
	}
	slices.Sort(times)
	nightFromMs, wasAssigning := nowMs, false
	for _, ms := range slices.Compact(times) {
		if wasAssigning {
			nightFromMs = ms
		}
		members := p.membersOnShift(ms)
		wasAssigning = len(members) > 0 && (hold == nil || hold.IsOpenAt(ms))
		if wasAssigning && ms-nightFromMs >= shortestNightMs {
			mornings = append(mornings, morning{atMs: ms, first: members})
		} else if last := len(mornings) - 1; wasAssigning && last >= 0 && ms <= mornings[last].atMs+followWithinMs {
			mornings[last].addLater(members)
		}
	}
	return mornings
}

func (m *morning) addLater(members []store.AgentHandle) {
	for _, agent := range members {
		if _, isFirst := slices.BinarySearch(m.first, agent); !isFirst {
			m.later = append(m.later, agent)
		}
	}
	slices.Sort(m.later)
	m.later = slices.Compact(m.later)
}

// findHoldSchedule returns the schedule outside of which an inbox assigns nothing, or nil.
func (p shiftPlan) findHoldSchedule(inbox store.Inbox) *store.Schedule {
	if inbox.Rules.Outside == store.OutsideAssign {
		return nil
	}
	return p.view.Schedules.Find(inbox.Rules.Hours)
}

// findEarlyStart returns the first morning with an early start for an inbox's customers.
func (p shiftPlan) findEarlyStart(inbox store.Inbox, nowMs int64) (morning, bool) {
	hold := p.findHoldSchedule(inbox)
	early := slices.DeleteFunc(p.listMornings(hold, nowMs), func(m morning) bool { return 2*len(m.later) < len(m.first) })
	for _, m := range early {
		repeats := func(next morning) bool {
			offMs := next.atMs - m.atMs - weekMs // the clocks may change in between
			return max(offMs, -offMs) <= hourMs && slices.Equal(next.first, m.first)
		}
		if slices.ContainsFunc(early, repeats) {
			return m, true
		}
	}
	return morning{}, false
}
