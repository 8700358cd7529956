package fsm

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A TeamMember is an agent, or a group that stands for all its members. Set exactly one of
// `agent` and `group`.
type TeamMember struct {
	// The id of an agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint,omitempty"`
	// The id of a group.
	Group store.GroupID `json:"group" cbor:"2,keyasint,omitempty"`
	// The turns per lap of a `weighted` rotation for the agent, or for each member of the group,
	// from 1 (the default) to 100. While the same members are eligible, each gets exactly their
	// weight in any sequence of as many turns as the sum of the weights.
	Weight *uint32 `json:"weight" cbor:"3,keyasint,omitempty"`
}

func checkTeamMembers(c *store.Checker, list []TeamMember) {
	checkRoster(c, "/members", entriesOf(list), store.MaxMembers)
	for i := range list[:min(len(list), store.MaxMembers)] {
		checkWeight(c, fmt.Sprintf("/members/%d/weight", i), list[i].Weight)
	}
}

func checkWeight(c *store.Checker, pointer string, n *uint32) {
	if n != nil && (*n < 1 || *n > rotation.MaxWeight) {
		c.Add(pointer, "out_of_range", "%d is out of range; it must be from 1 to %d", *n, rotation.MaxWeight)
	}
}

func entriesOf(list []TeamMember) []RosterEntry {
	var entries []RosterEntry
	for _, m := range list {
		entries = append(entries, RosterEntry{Agent: m.Agent, Group: m.Group})
	}
	return entries
}

// weightings returns the weights other than 1, in list order. The list's references must exist.
func weightings(s *store.State, list []TeamMember) (weights []store.Weighting) {
	for _, m := range list {
		agent, _ := s.Agents.ByID(m.Agent)
		group, _ := s.Groups.ByID(m.Group)
		if w := store.ValueOr(m.Weight, 1); w > 1 {
			weights = append(weights, store.Weighting{Participant: store.Participant{Agent: agent.Handle, Group: group.Handle}, Weight: uint8(w)})
		}
	}
	return weights
}

// weightOf returns an agent's weight in a team: that of their own entry, or else of their first
// listed group. As in Member, 0 means 1.
func weightOf(s *store.State, team store.Team, agent store.AgentHandle) uint8 {
	if len(team.Weights) == 0 {
		return 0
	}
	own := store.Participant{Agent: agent}
	for _, w := range team.Weights {
		if w.Participant == own {
			return w.Weight
		}
	}
	if team.Roster.Lists(agent) { // listed directly, with the default weight
		return 0
	}
	for _, p := range team.Roster {
		if group, _ := s.Groups.Get(p.Group); p.Group != 0 && group.Has(agent) {
			return uint8(team.WeightOf(p))
		}
	}
	return 0
}

// setMemberWeight changes a member's weight without moving any cursor.
func (tx *Tx) setMemberWeight(team store.Team, agent store.AgentHandle, weight *uint32) {
	weights := team.Weighing(agent, weight)
	if slices.Equal(weights, team.Weights) {
		return
	}
	team.Weights = weights
	m, _ := tx.Members.Of(team.Handle, agent)
	m.Weight = weightOf(tx.State, team, agent)
	tx.Members.Put(m)
	tx.changeTeam(team)
}
