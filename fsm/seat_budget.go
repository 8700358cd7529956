package fsm

import "github.com/rondohq/rondo/fsm/store"

// seating is the work that an entry has done on seats.
type seating struct {
	spent  int                 // of SeatsPerEntry
	listed []store.AgentHandle // the seats of the team being changed, if known; see changeTeamListing
	moved  store.AgentHandle   // the only agent who joins or leaves that team, if known; see ringOrder

	several bool // a group is changing several teams, whose queues may compete for its members
}

func overSeatBudget(tx *Tx) bool {
	return tx.Semantics >= store.SeatBudgetSince && tx.seating.spent >= store.SeatsPerEntry
}

// reseatOne is ChoreReseat. It reads the groups as they are now, so one chore covers any number
// of changes.
func reseatOne(tx *Tx, chore store.Chore) (more bool) {
	if overSeatBudget(tx) || !tx.step() {
		return false
	}
	tx.Chores.Delete(chore)
	team, _ := tx.Teams.Get(chore.Team)
	if team.Roster == nil { // removed since
		return true
	}
	tx.asTimer()
	tx.actor, tx.via = chore.Actor, chore.Via
	reseatTeam(tx, team, team, team.Roster, store.ExpandRoster(tx.State, team.Roster))
	tx.rearm()
	runRules(tx)
	return true
}
