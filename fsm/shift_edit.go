package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// syncPresenceAfterShiftEdit updates the presence of the agents whom an edit has put on a running shift or taken
// off it. A schedule that no longer controls presence leaves it as it is.
func (tx *Tx) syncPresenceAfterShiftEdit(was, row store.Schedule) {
	if !row.Presence || row.Removed {
		return
	}
	var before []store.AgentHandle
	if was.Presence {
		before = was.ToldRoster().Handles(tx.State, nil)
	}
	tx.syncChangedDuties(before, row.ToldRoster().Handles(tx.State, nil))
}

// syncPresenceAfterGroupEdit is like syncPresenceAfterShiftEdit for the running shifts of a group that the agents in moved
// have joined or left. old is the group's previous row.
func (tx *Tx) syncPresenceAfterGroupEdit(old store.Group, moved []store.AgentHandle) {
	present := func(agent store.AgentHandle) bool { _, ok := tx.Agents.Shown(agent); return ok }
	if tx.Semantics < shiftEditsSince || !slices.ContainsFunc(moved, present) {
		return // a deleted agent is still in their teams, so no queue may be served yet
	}
	running := false
	for _, row := range slices.Collect(tx.Schedules.FromID("")) {
		roster := row.ToldRoster()
		if old.Handle == 0 || !slices.Contains(roster, store.Participant{Group: old.Handle}) {
			continue
		}
		if running = true; row.Presence {
			tx.syncChangedDuties(roster.Handles(tx.State, &old), roster.Handles(tx.State, nil))
		}
	}
	if running {
		tx.markStaleOffers()
		tx.serveQueuesWithOverrides()
	}
}

// syncChangedDuties updates the agents who are in only one of two sorted lists of agents on duty. Those
// who leave come first, so that they get nothing from the queues. If the entry runs out of steps,
// each remaining agent gets a timer.
func (tx *Tx) syncChangedDuties(before, after []store.AgentHandle) {
	follow := func(agent store.AgentHandle) {
		if tx.takeStep() {
			tx.syncPresenceWithDuty(agent)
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

// syncPresenceWithDuty sets an agent's presence by whether they are on shift now.
func (tx *Tx) syncPresenceWithDuty(handle store.AgentHandle) {
	if agent, _ := tx.Agents.Get(handle); !agent.Removed {
		_, on := shiftStatus(tx.State, handle)
		tx.setShiftPresence(agent, on, on)
	}
}
