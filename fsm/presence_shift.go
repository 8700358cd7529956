package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// ReasonShift is the reason of a presence set by a shift.
const ReasonShift = "shift"

// diffShifts compares two states of a schedule. A deleted shift does not count as ended, so
// its agents keep their presence.
func (tx *Tx) diffShifts(was, row store.Schedule) (t store.ShiftChange) {
	before, after := was.AppliedShiftNames(), row.AppliedShiftNames()
	for i, shift := range row.Hours.Shifts {
		begun, on := slices.Contains(before, shift.Name), slices.Contains(after, shift.Name)
		switch {
		case on && !begun:
			t.Began |= 1 << (1 + i)
		case begun && !on:
			t.Ended |= 1 << (1 + i)
		case tx.shiftChangedAgents(was, row, shift.Name):
			t.Began |= 1 << (1 + i)
			t.Ended |= 1 << (1 + i)
		}
	}
	return t
}

// syncPresenceWithShifts updates the presence of the agents affected by a transition, if the schedule
// controls presence. Agents whose shift starts become available, and agents who are no longer on
// any such shift become unavailable. This overrides a manually set presence, unless it is
// indefinite or has an end time in the future.
//
// It starts after the agent last. If the entry runs out of steps, it continues with a timer at
// dueMs, the time of the transition, which fires before any later timer.
func (tx *Tx) syncPresenceWithShifts(row store.Schedule, t store.ShiftChange, last store.AgentHandle, dueMs int64) {
	if !row.Presence || row.Removed {
		return
	}
	rest := store.Timer{DueMs: dueMs, Kind: store.TimerShift, Agent: last, Ref: uint64(row.Handle),
		Resume: t.JobPosition()}
	for _, handle := range row.AgentsChangingShift(tx.State, t) {
		if handle <= rest.Agent {
			continue
		}
		if !tx.spendBudgetStep() {
			tx.Timers.Put(rest)
			return
		}
		if rest.Agent = handle; tx.instantMs == 0 {
			tx.syncAgentWithShift(row, t, handle)
			continue
		}
		tx.Timers.Put(rest) // so that fireColleagueTimerFirst can start the other agents' shifts
		tx.syncAgentWithShift(row, t, handle)
		if tx.Timers.Find(rest) == nil {
			return
		}
		tx.Timers.Delete(rest)
	}
}

// continueShiftSync continues syncPresenceWithShifts. The timer holds the last agent processed and
// the ShiftChange.
func (tx *Tx) continueShiftSync(t store.Timer) {
	if t.Ref == 0 {
		tx.syncPresenceWithShift(t.Agent)
		return
	}
	row, _ := tx.Schedules.Get(store.ScheduleHandle(t.Ref))
	tx.syncPresenceWithShifts(row, t.Resume.ShiftChange(), t.Agent, t.DueMs)
}

func (tx *Tx) syncAgentWithShift(row store.Schedule, t store.ShiftChange, handle store.AgentHandle) {
	begins := false
	for i := range row.Hours.Shifts {
		bit := uint32(1) << (1 + i)
		begins = begins || row.Horizon.On&t.Began&bit != 0 && row.AppliedShift(i).HasAgent(tx.State, handle)
	}
	agent, _ := tx.Agents.Get(handle)
	_, on := shiftStatus(tx.State, handle)
	tx.setShiftPresence(agent, begins, on)
	tx.legacySettleShiftStep()
}

// setShiftPresence updates the presence of an agent after a shift change. begins means that one of
// their shifts starts, and on that they are on any shift.
func (tx *Tx) setShiftPresence(agent store.Agent, begins, on bool) {
	begins = begins && !agent.Suspended
	switch {
	case agent.Presence.IsIndefinite():
	case agent.Presence.UntilMs <= tx.NowMs:
		tx.followShift(agent, begins, on)
	case !tx.Has(feature.ShiftsDuringAbsence):
		tx.legacySetShiftPresenceWhileAbsent(agent, begins, on)
	default:
		tx.recordShiftDuringAbsence(agent, begins, on)
	}
}

// followShift puts an agent on or off duty.
func (tx *Tx) followShift(agent store.Agent, begins, on bool) {
	switch was := agent.Presence; {
	case begins && was.Status != rotation.StatusAvailable:
		tx.setPresence(agent, tx.onShiftPresence(was.Lease), "")
	case !begins && !on && was.Status != rotation.StatusUnavailable:
		tx.setPresence(agent, tx.offShiftPresence(was.Lease), "")
	}
}

// onShiftPresence returns the presence of an agent whose shift is active. An agent with a lease
// becomes available only with a heartbeat.
func (tx *Tx) onShiftPresence(lease store.Lease) store.Presence {
	if lease.PeriodMs > 0 {
		return tx.presenceAwaitingHeartbeat(lease, ReasonShift)
	}
	return store.Presence{Status: rotation.StatusAvailable, Reason: ReasonShift, By: tx.actor}
}

func (tx *Tx) offShiftPresence(lease store.Lease) store.Presence {
	lease.Awaiting = false
	return store.Presence{Status: rotation.StatusUnavailable, Reason: ReasonShift, By: tx.actor, Lease: lease}
}

// shiftStatus reports whether an agent's presence follows any schedule, and whether the agent is on
// one of those shifts as of the last applied transition.
func shiftStatus(s *store.State, agent store.AgentHandle) (follows, on bool) {
	return shiftStatusBy(s, agent, func(ahead store.ScheduleHorizon) int64 { return ahead.FromMs })
}

// shiftStatusAt is like shiftStatus at time ms, even if a transition at ms has not been applied
// yet. ms must not be in the past.
func shiftStatusAt(s *store.State, agent store.AgentHandle, ms int64) (follows, on bool) {
	return shiftStatusBy(s, agent, func(store.ScheduleHorizon) int64 { return ms })
}

func shiftStatusBy(s *store.State, agent store.AgentHandle, at func(store.ScheduleHorizon) int64) (follows, on bool) {
	for handle := range s.Schedules.ControllingPresenceOf(s, agent) {
		row, _ := s.Schedules.Get(handle)
		follows = true
		for shift := range row.ActiveShifts(at(row.Horizon)) {
			if shift.HasAgent(s, agent) {
				return true, true
			}
		}
	}
	return follows, false
}

// ShiftEndsAbsenceAt returns when a shift would put an agent back into a rotation, who has an open-ended status from
// fromMs on. It returns 0 if none does within the schedules' horizons.
func ShiftEndsAbsenceAt(s *store.State, agent store.AgentHandle, status rotation.Status, fromMs int64) (endMs int64) {
	if status == rotation.StatusAvailable {
		return 0
	}
	isPickedOffShift := false // the end of a shift replaces away with unavailable, which such a team picks
	for team := range s.Members.TeamsOf(agent) {
		isPickedOffShift = isPickedOffShift || status == rotation.StatusAway && s.Teams.Find(team).Rotation.AssignTo == rotation.AssignToNotAway
	}
	for handle := range s.Schedules.ControllingPresenceOf(s, agent) {
		schedule := s.Schedules.Find(handle)
		before := activeShiftsOf(s, schedule, agent, fromMs)
		for _, transition := range schedule.Horizon.Transitions {
			if transition.AtMs < fromMs || endMs != 0 && transition.AtMs >= endMs {
				continue
			}
			after := activeShiftsOf(s, schedule, agent, transition.AtMs)
			begins := slices.ContainsFunc(after, func(name string) bool { return !slices.Contains(before, name) })
			if begins || isPickedOffShift && len(before) > 0 && len(after) == 0 {
				endMs = transition.AtMs
			}
			before = after
		}
	}
	return endMs
}

func activeShiftsOf(s *store.State, schedule *store.Schedule, agent store.AgentHandle, ms int64) (names []string) {
	for shift := range schedule.ActiveShifts(ms) {
		if shift.HasAgent(s, agent) {
			names = append(names, shift.Name)
		}
	}
	return names
}

// syncPresenceAfterShiftEdit updates the presence of the agents whom an edit has put on a running
// shift or taken off it. A schedule that no longer controls presence leaves it as it is.
func (tx *Tx) syncPresenceAfterShiftEdit(was, row store.Schedule) {
	if !row.Presence || row.Removed {
		return
	}
	var before []store.AgentHandle
	if was.Presence {
		before = was.AppliedRoster().Handles(tx.State, nil)
	}
	tx.syncPresenceOfShiftChanges(before, row.AppliedRoster().Handles(tx.State, nil))
}

// syncPresenceAfterGroupEdit is like syncPresenceAfterShiftEdit for the running shifts of a group
// that the agents in moved have joined or left. old is the group's previous row.
func (tx *Tx) syncPresenceAfterGroupEdit(old store.Group, moved []store.AgentHandle) {
	present := func(agent store.AgentHandle) bool { _, ok := tx.Agents.GetUnlessRemoved(agent); return ok }
	if !tx.Has(feature.ShiftEditsApplyAtOnce) || !slices.ContainsFunc(moved, present) {
		return // a deleted agent is still in their teams, so no queue may be served yet
	}
	running := false
	for _, row := range slices.Collect(tx.Schedules.AscendByID("")) {
		roster := row.AppliedRoster()
		if old.Handle == 0 || !slices.Contains(roster, store.RosterEntry{Group: old.Handle}) {
			continue
		}
		if running = true; row.Presence {
			tx.syncPresenceOfShiftChanges(roster.Handles(tx.State, &old), roster.Handles(tx.State, nil))
		}
	}
	if running {
		tx.markStaleOffers()
		tx.legacyServeQueuesWithOverrides()
	}
}

// syncPresenceOfShiftChanges updates the agents who are in only one of two sorted lists of agents on duty.
// Those who leave come first, so that they get nothing from the queues. If the entry runs out of
// steps, each remaining agent gets a timer.
func (tx *Tx) syncPresenceOfShiftChanges(before, after []store.AgentHandle) {
	follow := func(agent store.AgentHandle) {
		if tx.spendBudgetStep() {
			tx.syncPresenceWithShift(agent)
		} else {
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerShift, Agent: agent})
		}
	}
	for _, agent := range before {
		if _, stays := slices.BinarySearch(after, agent); stays {
			continue
		}
		if _, on := shiftStatus(tx.State, agent); !on {
			follow(agent)
		}
	}
	for _, agent := range after {
		if _, stays := slices.BinarySearch(before, agent); !stays {
			follow(agent)
		}
	}
}

// syncPresenceWithShift sets an agent's presence by whether they are on shift now.
func (tx *Tx) syncPresenceWithShift(handle store.AgentHandle) {
	if agent, _ := tx.Agents.Get(handle); !agent.Removed {
		_, on := shiftStatus(tx.State, handle)
		tx.setShiftPresence(agent, on, on)
	}
	tx.legacySettleShiftStep()
}
