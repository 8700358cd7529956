package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// fireScheduleTriggers fires the triggers and resumes the runs for a schedule's transition from was to
// row.
func (tx *Tx) fireScheduleTriggers(was, row store.Schedule) {
	wasOpen, open := was.Ahead.On&1 == 1, row.Ahead.On&1 == 1
	if wasOpen != open {
		tx.startScheduleTriggerJobs(row.Handle, open)
	}
	tx.markStaleOffers()
	tx.serveQueuesOnShiftStart(was, row)
	if !tx.Rules.Answer(store.OnShiftEnded) {
		return
	}
	on := row.Told()
	for i, shift := range was.Hours.Shifts {
		if was.Ahead.On>>(1+i)&1 == 0 || slices.Contains(on, shift.Name) && !tx.shiftChangedAgents(was, row, shift.Name) {
			continue
		}
		for _, agent := range was.ToldDuty(i).Agents.Expand(tx.State) {
			if !store.OnShift(tx.State, row.Handle, agent.Handle) {
				tx.startShiftEndTriggerJob(row.Handle, shift.Name, agent.Handle)
			}
		}
	}
}

// serveQueuesOnShiftStart serves the queues that may be waiting for an on-shift agent, when a shift starts.
func (tx *Tx) serveQueuesOnShiftStart(was, row store.Schedule) {
	changes := func(s store.ShiftRow) bool { return tx.shiftChangedAgents(was, row, s.Name) }
	edited := tx.Semantics >= shiftEditsSince && was.Revision != row.Revision // a new shift can have the bit of an old one
	if edited && row.Ahead.On>>1 != 0 || row.Ahead.On>>1&^(was.Ahead.On>>1) != 0 || slices.ContainsFunc(row.Hours.Shifts, changes) {
		tx.serveQueuesWithOverrides()
	}
}

// serveQueuesWithOverrides serves the queues that hold conversations with an override, such as a shift.
func (tx *Tx) serveQueuesWithOverrides() {
	if !hasAnyQueuedOverride(tx.State) {
		return
	}
	for _, waits := range tx.Conversations.Overriding.Keys() {
		team, _ := tx.Teams.Get(waits)
		tx.serveQueue(team, store.ShiftBegan)
	}
}
