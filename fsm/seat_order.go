package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Positions returns a function that gives a member's place in the team's listing, from 0.
func Positions(s *store.State, team store.Team) func(store.Member) uint32 {
	if !store.HasNoPositions(s, team) {
		return func(m store.Member) uint32 { return m.Position }
	}
	places := make(map[store.AgentHandle]uint32, team.Members)
	for i, agent := range listedMembers(s, team) {
		places[agent] = uint32(i)
	}
	return func(m store.Member) uint32 { return places[m.Agent] }
}

// listedMembers returns the seated agents of a stored team, as listed. The caller must not modify
// the slice.
func listedMembers(s *store.State, team store.Team) []store.AgentHandle {
	if r, ok := s.Revisions.InForce(store.Subject{Noun: store.NounTeam, Handle: uint64(team.Handle)}, s.Seq); ok && len(r.Seats) == int(team.Members) {
		return r.Seats
	}
	return store.SeatsOf(s, team)
}

// indexInListing returns the index at which an agent with a RosterRank belongs in a listing.
func indexInListing(s *store.State, team store.Team, listing []store.AgentHandle, newcomer store.NameKey) int {
	at, _ := slices.BinarySearchFunc(listing, newcomer, func(handle store.AgentHandle, target store.NameKey) int {
		agent, _ := s.Agents.Get(handle)
		return store.NameKey{Key: store.RosterRank(max(0, team.Roster.EntryOf(s, handle)), agent), Handle: handle}.Compare(target)
	})
	return at
}

// changeTeamListing is changeTeam for a caller who knows the new listing, which spares the
// revision a visit to every seat. A nil listing is computed.
func (tx *Tx) changeTeamListing(team store.Team, listing []store.AgentHandle) {
	tx.seatBudget.listed = listing
	tx.changeTeam(team)
	tx.seatBudget.listed = nil
}
