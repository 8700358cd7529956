package fsm

import "github.com/rondohq/rondo/fsm/store"

// markTeamUnstaffed starts an episode. Call it after emitting the record of the first conversation.
func (tx *Tx) markTeamUnstaffed(team store.Team, standIn store.AgentHandle) {
	if !team.Deserted && store.IsAbsent(tx.State, standIn) {
		team.Deserted = true
		tx.Teams.Put(team)
	}
}

// markTeamStaffed ends the episode. It rereads the team, because callers hold stale rows.
func (tx *Tx) markTeamStaffed(handle store.TeamHandle) {
	if team, _ := tx.Teams.Get(handle); team.Deserted {
		team.Deserted = false
		tx.Teams.Put(team)
	}
}
