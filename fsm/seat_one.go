package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// syncMembership updates one agent's seat in a team after they joined or left one of its groups,
// without visiting the other seats. It returns false, having changed nothing, if the whole team
// must be reseated instead.
func (tx *Tx) syncMembership(team store.Team, handle store.AgentHandle) (done bool) {
	byList := team.Rotation.Order == store.OrderList
	if seat, some := store.First(tx.Members.Ring(team.Handle).After(rotation.Key{})); byList && some && len(seat.Rank) == len(store.PositionRank(0)) {
		return false // ranked before feature level 6
	}
	agent, _ := tx.Agents.Get(handle)
	entry := team.Roster.EntryOf(tx.State, handle)
	m, seated := tx.Members.Of(team.Handle, handle)
	tx.seatBudget.spent += store.CostOfTeam
	switch {
	case seated && entry < 0:
		tx.serveChangedTeam(tx.removeMember(team, handle))
	case agent.Removed || entry < 0: // a removed agent is about to leave every other list
	case seated:
		return m.Weight == weightOf(tx.State, team, handle) && (!byList || m.Rank == store.RosterRank(entry, agent))
	default:
		tx.addMember(team, agent, entry)
	}
	return true
}

// addMember seats an agent whom the given entry of the team's roster includes.
func (tx *Tx) addMember(team store.Team, agent store.Agent, entry int) {
	listing, rank := listedMembers(tx.State, team), store.RosterRank(entry, agent)
	at := indexInListing(tx.State, team, listing, store.NameKey{Key: rank, Handle: agent.Handle})
	if team.Rotation.Order != store.OrderList {
		rank = tx.rankOf(team.Rotation.Order, agent, uint32(at))
	}
	m := tx.newMember(team, agent.Handle)
	m.Rank = rank
	tx.Members.Put(m)
	team.Members++
	tx.seatBudget.moved = agent.Handle
	tx.changeTeamListing(team, slices.Concat(listing[:at], []store.AgentHandle{agent.Handle}, listing[at:]))
	tx.updateEligibility(team, m, agent)
	tx.serveReservations(agent.Handle, store.TeamChanged)
	tx.serveChangedTeam(team)
}

// removeMember removes a seated agent's seat, and stores and returns the team.
func (tx *Tx) removeMember(team store.Team, agent store.AgentHandle) store.Team {
	var listing []store.AgentHandle
	if tx.Semantics >= store.SeatBudgetSince {
		listing = slices.DeleteFunc(slices.Clone(listedMembers(tx.State, team)), func(h store.AgentHandle) bool { return h == agent })
	}
	tx.deleteMemberRow(team.Handle, agent)
	team.Members--
	tx.seatBudget.moved = agent
	tx.changeTeamListing(team, listing)
	return team
}
