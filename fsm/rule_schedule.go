package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// fireScheduleTriggers fires the triggers and resumes the runs for a schedule's transition from was to
// row.
func fireScheduleTriggers(tx *Tx, was, row store.Schedule) {
	wasOpen, open := was.Ahead.On&1 == 1, row.Ahead.On&1 == 1
	if wasOpen != open {
		startScheduleTriggerJobs(tx, row.Handle, open)
	}
	markStaleOffers(tx)
	serveQueuesOnShiftStart(tx, was, row)
	if !tx.Rules.Answer(store.OnShiftEnded) {
		return
	}
	on := row.Told()
	for i, shift := range was.Hours.Shifts {
		if was.Ahead.On>>(1+i)&1 == 0 || slices.Contains(on, shift.Name) && !shiftChangedAgents(tx, was, row, shift.Name) {
			continue
		}
		for _, agent := range was.ToldDuty(i).Agents.Expand(tx.State) {
			if !store.OnShift(tx.State, row.Handle, agent.Handle) {
				startShiftEndTriggerJob(tx, row.Handle, shift.Name, agent.Handle)
			}
		}
	}
}

// serveQueuesOnShiftStart serves the queues that may be waiting for an on-shift agent, when a shift starts.
func serveQueuesOnShiftStart(tx *Tx, was, row store.Schedule) {
	changes := func(s store.ShiftRow) bool { return shiftChangedAgents(tx, was, row, s.Name) }
	edited := tx.Semantics >= shiftEditsSince && was.Revision != row.Revision // a new shift can have the bit of an old one
	if edited && row.Ahead.On>>1 != 0 || row.Ahead.On>>1&^(was.Ahead.On>>1) != 0 || slices.ContainsFunc(row.Hours.Shifts, changes) {
		serveQueuesWithOverrides(tx)
	}
}

// serveQueuesWithOverrides serves the queues that hold conversations with an override, such as a shift.
func serveQueuesWithOverrides(tx *Tx) {
	if !hasAnyQueuedOverride(tx.State) {
		return
	}
	for _, waits := range tx.Conversations.Overriding.Keys() {
		team, _ := tx.Teams.Get(waits)
		serveQueue(tx, team, store.ShiftBegan)
	}
}
