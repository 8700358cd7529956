package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// Timers fire one at a time, and each serves the queues before the next fires. If two agents become
// eligible at the same instant, the first would get back a conversation that was taken from them,
// although the second is about to be eligible too. From feature level 7, the other timers of that
// instant fire before such a conversation is returned.

// enablingTimers are the kinds that can make an agent eligible.
var enablingTimers = []store.TimerKind{store.TimerAllowance, store.TimerSettled, store.TimerPlan, store.TimerUntil, store.TimerRate, store.TimerSchedule, store.TimerShift, store.TimerWrapUp}

// fireColleagueTimerFirst fires one such timer if the agent is about to get back the queued conversation c.
// It reports whether it did, in which case the caller must choose again. The caller pays the step.
func (tx *Tx) fireColleagueTimerFirst(c *store.Conversation, agent store.AgentHandle) bool {
	if tx.instantMs == 0 || tx.routing != 0 || agent != c.GaveUp {
		return false
	}
	t, found := tx.simultaneousTimer(agent)
	if !found {
		return false
	}
	for _, handle := range slices.Collect(tx.Members.TeamsOf(agent)) {
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Of(handle, agent)
		if (m.Verdict == rotation.Eligible || hasQueuedOverrides(tx.State, handle)) && hasQueuedFor(tx.State, team, agent, 0) {
			tx.serveQueueLater(handle) // so that the timer serves all lines in order, not only its own agent's
		}
	}
	was := tx.commandState
	tx.resetCommandState()
	tx.timerHandler(tx, t)
	tx.commandState = was
	tx.firedEarly++
	return true
}

// simultaneousTimer returns an enabling timer of the current instant that is not the agent's own.
func (tx *Tx) simultaneousTimer(agent store.AgentHandle) (store.Timer, bool) {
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
