package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// reseatAgent updates one agent's seat in a team after they joined or left one of its groups,
// without visiting the other seats. It returns false, having changed nothing, if the whole team
// must be reseated instead.
func reseatAgent(tx *Tx, team store.Team, handle store.AgentHandle) (done bool) {
	byList := team.Rotation.Order == store.OrderList
	if seat, some := store.First(tx.Members.Ring(team.Handle).After(rotation.Key{})); byList && some && len(seat.Rank) == len(store.PositionRank(0)) {
		return false // ranked before feature level 6
	}
	agent, _ := tx.Agents.Get(handle)
	entry := team.Roster.EntryOf(tx.State, handle)
	m, seated := tx.Members.Of(team.Handle, handle)
	tx.seating.spent += store.CostOfTeam
	switch {
	case seated && entry < 0:
		serveChanged(tx, dropSeat(tx, team, handle))
	case agent.Removed || entry < 0: // a removed agent is about to leave every other list
	case seated:
		return m.Weight == weightOf(tx.State, team, handle) && (!byList || m.Rank == store.RosterRank(entry, agent))
	default:
		addSeat(tx, team, agent, entry)
	}
	return true
}

// addSeat seats an agent whom the given entry of the team's roster includes.
func addSeat(tx *Tx, team store.Team, agent store.Agent, entry int) {
	listing, rank := listingOf(tx.State, team), store.RosterRank(entry, agent)
	at := placeInListing(tx.State, team, listing, store.NameKey{Key: rank, Handle: agent.Handle})
	if team.Rotation.Order != store.OrderList {
		rank = rankOf(tx, team.Rotation.Order, agent, uint32(at))
	}
	m := newMember(tx, team, agent.Handle)
	m.Rank = rank
	tx.Members.Put(m)
	team.Members++
	tx.seating.moved = agent.Handle
	changeTeamListing(tx, team, slices.Concat(listing[:at], []store.AgentHandle{agent.Handle}, listing[at:]))
	rejudge(tx, team, m, agent)
	ownerReturns(tx, agent.Handle, store.TeamChanged)
	serveChanged(tx, team)
}

// dropSeat removes a seated agent's seat, and stores and returns the team.
func dropSeat(tx *Tx, team store.Team, agent store.AgentHandle) store.Team {
	var listing []store.AgentHandle
	if tx.Semantics >= store.SeatBudgetSince {
		listing = slices.DeleteFunc(slices.Clone(listingOf(tx.State, team)), func(h store.AgentHandle) bool { return h == agent })
	}
	unseat(tx, team.Handle, agent)
	team.Members--
	tx.seating.moved = agent
	changeTeamListing(tx, team, listing)
	return team
}
