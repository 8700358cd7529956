package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// How the timers of one instant fired before feature.SharedMornings, for replaying those entries.

// legacyFireTimer is fireNextTimers, which fired only the earliest timer.
func (tx *Tx) legacyFireTimer(t store.Timer) {
	tx.timerHandler = (*Tx).fireTimer
	if tx.Has(feature.SimultaneousTimers) {
		tx.instantMs = t.DueMs
	}
	tx.fireTimer(t)
}

// legacySettleShiftStep settles one agent's start or end of a shift, so that the result does not depend on how many
// agents fit in an entry. What waits for the schedule itself is routed once they all have their presence.
func (tx *Tx) legacySettleShiftStep() {
	if tx.Has(feature.Settling) && !tx.Has(feature.SharedMornings) {
		schedules := takeAll(&tx.Changes().Schedules)
		tx.settleConfiguration()
		tx.Changes().Schedules = append(schedules, tx.Changes().Schedules...)
	}
}

// Timers fire one at a time, and each serves the queues before the next fires. If two agents become
// eligible at the same instant, the first would get back a conversation that was taken from them,
// although the second is about to be eligible too. At feature levels 7 to 12, the other timers of that
// instant fire before such a conversation is returned.

// enablingTimers are the kinds that can make an agent eligible.
var enablingTimers = []store.TimerKind{
	store.TimerAllowance, store.TimerDwellEnd, store.TimerPlan, store.TimerPresenceEnd,
	store.TimerRate, store.TimerSchedule, store.TimerShift, store.TimerWrapUp,
}

// fireColleagueTimerFirst fires one such timer if the agent is about to get back the queued
// conversation c. It reports whether it did, in which case the caller must choose again. The caller
// pays the step.
func (tx *Tx) fireColleagueTimerFirst(c *store.Conversation, agent store.AgentHandle) bool {
	if tx.instantMs == 0 || tx.routing != 0 || agent != c.TakenFrom {
		return false
	}
	t, found := tx.findSimultaneousTimer(agent)
	if !found {
		return false
	}
	for _, handle := range slices.Collect(tx.Members.TeamsOf(agent)) {
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Lookup(handle, agent)
		if (m.Verdict == rotation.Eligible || hasQueuedOverrides(tx.State, handle)) && hasQueuedFor(tx.State, team, agent, 0) {
			tx.serveQueueLater(handle) // so that the timer serves all lines in order, not only its own agent's
		}
	}
	if tx.checker != nil {
		tx.checker.checkUnitOfWork() // earlier decisions could not know what the timer will unblock
	}
	tx.runInFrame(ownCommand, frame{}, func() {
		tx.timerHandler(tx, t)
		if tx.Has(feature.Settling) {
			tx.settleConfiguration()
		}
	})
	tx.firedEarly++
	return true
}

// findSimultaneousTimer returns an enabling timer of the current instant that is not the agent's own.
func (tx *Tx) findSimultaneousTimer(agent store.AgentHandle) (store.Timer, bool) {
	for _, kind := range enablingTimers {
		for t := range tx.Timers.From(store.Timer{DueMs: tx.instantMs, Kind: kind}) {
			if t.DueMs != tx.instantMs || t.Kind != kind {
				break
			}
			if t.Agent != agent || kind == store.TimerShift { // a TimerShift is for the agents after its own
				return t, true
			}
		}
	}
	return store.Timer{}, false
}
