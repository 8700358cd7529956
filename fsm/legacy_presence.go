package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// How absences ended at earlier feature levels, for replaying those entries.

// legacyEndTimedPresence is endTimedPresence, which did not restore the previous status.
func (tx *Tx) legacyEndTimedPresence(agent store.Agent) {
	if follows, on := shiftStatus(tx.State, agent.Handle); follows && !on {
		tx.setPresence(agent, tx.offShiftPresence(agent.Presence.Lease), "")
		return
	}
	if agent.Presence.Lease.PeriodMs > 0 {
		tx.setPresence(agent, tx.presenceAwaitingHeartbeat(agent.Presence.Lease, ReasonUntilPassed), "")
		return
	}
	tx.setPresence(agent, store.Presence{Status: rotation.StatusAvailable, Reason: ReasonUntilPassed, By: tx.actor}, "")
}

// legacySetShiftPresenceWhileAbsent is recordShiftDuringAbsence. A shift change ended the absence,
// unless the agent was unavailable.
func (tx *Tx) legacySetShiftPresenceWhileAbsent(agent store.Agent, begins, on bool) {
	if agent.Presence.Status != rotation.StatusUnavailable {
		tx.followShift(agent, begins, on)
	}
}
