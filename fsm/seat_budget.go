package fsm

import "github.com/rondohq/rondo/fsm/store"

// seatBudget is the work that an entry has done on seats.
type seatBudget struct {
	spent  int                 // of SeatsPerEntry
	listed []store.AgentHandle // the seats of the team being changed, if known; see changeTeamListing
	moved  store.AgentHandle   // the only agent who joins or leaves that team, if known; see ringOrder

	several bool // a group is changing several teams, whose queues may compete for its members
}

func (tx *Tx) isOverSeatBudget() bool {
	return tx.Semantics >= store.SeatBudgetSince && tx.seatBudget.spent >= store.SeatsPerEntry
}

// stepSyncMembersJob is ChoreReseat. It reads the groups as they are now, so one chore covers any number
// of changes.
func (tx *Tx) stepSyncMembersJob(job store.Chore) (more bool) {
	if tx.isOverSeatBudget() || !tx.takeStep() {
		return false
	}
	tx.Chores.Delete(job)
	team, _ := tx.Teams.Get(job.Team)
	if team.Roster == nil { // removed since
		return true
	}
	tx.beginTimerWork()
	tx.actor, tx.via = job.Actor, job.Via
	tx.replaceTeamRoster(team, team, team.Roster, store.ExpandRoster(tx.State, team.Roster))
	tx.finishUnitOfWork()
	tx.runRules()
	return true
}
