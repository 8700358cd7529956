package fsm

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// PutMember adds one member to a team, or changes their weight, without replacing the member
// list, so concurrent edits do not overwrite each other. In a team ordered by list, a new member
// goes last.
type PutMember struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`

	// The member's turns per lap of a `weighted` rotation, from 1 to 100. While the same members
	// are eligible, each gets exactly their weight in any sequence of as many turns as the sum of
	// the weights. If omitted, an existing member keeps their weight and a new member gets the most common
	// weight in the team, or the highest of several. Only a supervisor or an admin can change it.
	Weight *uint32 `json:"weight" cbor:"3,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutMember) Validate() error {
	var check store.Validator
	check.CheckID("/team", string(c.Team))
	check.CheckID("/agent", string(c.Agent))
	checkWeight(&check, "/weight", c.Weight)
	return check.Err()
}

func (c PutMember) apply(tx *Tx) (store.Result, error) {
	team, agent, err := tx.findTeamAndAgent(c.Team, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	result := store.Result{Subject: store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}}
	if store.ValueOr(c.Weight, 1) > 1 {
		result.Warnings = tx.weightWarnings(team)
	}
	_, member := tx.Members.Lookup(team.Handle, agent.Handle)
	if member && (team.Roster == nil || team.Roster.ListsDirectly(agent.Handle)) {
		tx.setMemberWeight(team, agent.Handle, c.Weight)
		return result, nil
	}
	if err := tx.rejectMemberOverLimits(team, agent, member); err != nil {
		return store.Result{}, err
	}

	result.Created = !member
	if tx.rejoinsMidLap(team, agent.Handle) {
		defer tx.debitRejoiningMember(team.Handle, agent.Handle) // its event follows that of the change
	}
	was := team
	weight := c.Weight
	if weight == nil && tx.Has(feature.UsualShares) {
		weight = new(tx.defaultWeight(team, agent.Handle))
	}
	team.Weights = team.WeightsWith(agent.Handle, weight)
	if team.Roster != nil {
		// A direct entry keeps the agent in the team even if they leave its groups.
		roster := append(slices.Clone(team.Roster), store.RosterEntry{Agent: agent.Handle})
		tx.replaceTeamRoster(was, team, roster, store.ExpandRoster(tx.State, roster))
		return result, nil
	}
	position := tx.lastPosition(team.Handle)
	m := tx.newMember(team, agent.Handle)
	m.Position, m.Rank = position, tx.rankOf(team.Rotation.Order, agent, position)
	tx.Members.Put(m)
	team.Members++
	tx.changeTeam(team)
	tx.legacyServeListedMember(team, m, agent)
	return result, nil
}

// defaultWeight returns the weight of an agent who is added to a team's list without one. A member of one of its groups keeps
// their weight. So does an agent who leaves and rejoins by themself, because only a supervisor may change it.
func (tx *Tx) defaultWeight(team store.Team, agent store.AgentHandle) uint32 {
	if seat, isMember := tx.Members.Lookup(team.Handle, agent); isMember {
		return uint32(max(seat.Weight, 1))
	}
	if former, hasLeft := tx.FormerMembers.Lookup(team.Handle, agent); hasLeft && tx.callerIfPlainMember(team) == agent {
		return uint32(max(former.Member.Weight, 1))
	}
	var entries [rotation.MaxWeight + 1]int // by weight
	entries[1] = cmp.Or(len(team.Roster), int(team.Members)) - len(team.Weights)
	for _, entry := range team.Weights {
		entries[entry.Weight]++
	}
	usual := 1
	for weight, n := range entries {
		if n > 0 && n >= entries[usual] {
			usual = weight
		}
	}
	return uint32(usual)
}

// newMember returns the row of an agent who joins a team, without a rank. The caller stores it.
func (tx *Tx) newMember(team store.Team, agent store.AgentHandle) store.Member {
	return tx.restoreFormerMemberCounts(team, store.Member{Team: team.Handle, Agent: agent, JoinedMs: tx.NowMs, Verdict: rotation.Unavailable, Weight: weightOf(tx.State, team, agent)})
}

// rejectMemberOverLimits rejects a new seat that would break a limit.
func (tx *Tx) rejectMemberOverLimits(team store.Team, agent store.Agent, seated bool) error {
	if tx.State.AwaitsMemberSync(team.Handle) {
		seated = team.Roster.EntryIndexOf(tx.State, agent.Handle) >= 0
	}
	if seated {
		return nil
	}
	if n := tx.State.SeatCountAfterSync(team); n >= store.MaxMembers {
		return store.Reject(store.TeamFull, "team %q already has %d members, which is the limit", team.ID, n)
	}
	if err := tx.rejectAtTeamLimit(team.Handle, agent, len(tx.State.TeamsAwaitingMemberSync()) > 0); err != nil {
		return err
	}
	return tx.State.CheckMaxSeats(1)
}

// DeleteMember removes one member from a team. The other members' turns are unaffected.
type DeleteMember struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
	// What happens to the agent's conversations in this team: `keep` (the default) or `requeue`. It
	// can also be sent as a query parameter.
	Conversations string `json:"conversations" cbor:"3,keyasint,omitempty"`
}

// Validate implements Command.
func (c DeleteMember) Validate() error {
	var check store.Validator
	check.CheckID("/team", string(c.Team))
	check.CheckID("/agent", string(c.Agent))
	check.CheckOneOf("/conversations", c.Conversations, toRequeue, toKeep)
	return check.Err()
}

func (c DeleteMember) apply(tx *Tx) (store.Result, error) {
	team, agent, err := tx.findTeamAndAgent(c.Team, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	if _, member := tx.Members.Lookup(team.Handle, agent.Handle); !member {
		return store.Result{}, store.Reject(store.NotFound, "agent %q is not in team %q", agent.ID, team.ID)
	}
	if group, through := tx.groupProvidingMember(team, agent.Handle); through {
		return store.Result{}, store.Reject(store.ThroughGroup, "agent %q is in team %q through group %q; remove the agent from the group, or the group from the team",
			agent.ID, team.ID, group.ID)
	}
	team = tx.removeFromRoster(team, agent.Handle)
	if c.Conversations == toRequeue {
		tx.startJob(store.Job{Kind: store.JobRequeue, Agent: agent.Handle, Team: team.Handle, Trigger: store.MemberRemoved})
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}, Warnings: tx.teamWarnings(team)}, nil
}

// removeFromRoster removes an agent from a team. The agent must not be in any of the team's groups.
func (tx *Tx) removeFromRoster(team store.Team, agent store.AgentHandle) store.Team {
	was := team
	team.Weights = team.WeightsWith(agent, new(uint32(1)))
	if team.Roster != nil {
		roster := team.Roster.WithoutAgent(agent)
		if !tx.isOverMembershipWorkBudget() {
			return tx.replaceTeamRoster(was, team, roster, store.ExpandRoster(tx.State, roster))
		}
		team.Roster = roster
		tx.startJob(store.SyncMembersJob(team.Handle)) // the seat goes now; the others are ranked again later
	}
	tx.seatBudget.spent += store.CostOfTeam
	return tx.removeMember(team, agent)
}

// groupProvidingMember returns one of the team's groups that contains the agent.
func (tx *Tx) groupProvidingMember(team store.Team, agent store.AgentHandle) (store.Group, bool) {
	for _, p := range team.Roster {
		if group, ok := tx.Groups.Get(p.Group); ok && group.Has(agent) {
			return group, true
		}
	}
	return store.Group{}, false
}

func (tx *Tx) findTeamAndAgent(team store.TeamID, agent store.AgentID) (store.Team, store.Agent, error) {
	t, ok := tx.Teams.ByID(team)
	if !ok {
		return t, store.Agent{}, store.Reject(store.NotFound, "there is no team %q", team)
	}
	a, ok := tx.Agents.ByID(agent)
	if !ok {
		return t, a, store.Reject(store.NotFound, "there is no agent %q", agent)
	}
	return t, a, nil
}

func (tx *Tx) changeTeam(team store.Team) {
	team.Revision = tx.Seq
	tx.Teams.Put(team)
	tx.emit(store.Record{Event: store.TeamChanged, Team: team.Handle}, nil)
}

// rankOf returns a member's rank in a ring of this order.
func (tx *Tx) rankOf(order store.RingOrder, a store.Agent, position uint32) cbor.ByteString {
	switch order {
	case store.OrderList:
		return store.PositionRank(position)
	case store.OrderLeastRecent:
		return turnRank(tx.Seq, position) // after all members who have waited longer
	default:
		return a.SortKey
	}
}

// hasAllowedMember reports whether the team has an eligible member who meets d.
func hasAllowedMember(t store.Members, team store.TeamHandle, d assigneeCriteria) bool {
	allowed := false
	t.Eligible.Each(store.EligibleKey{Team: team}, func(s store.EligibleKey) bool {
		allowed = s.Team == team && d.allowsWithCapacity(store.AgentHandle(s.Agent))
		return s.Team == team && !allowed
	})
	return allowed
}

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

func checkTeamMembers(c *store.Validator, list []TeamMember) {
	checkRoster(c, "/members", rosterEntriesOf(list), store.MaxMembers)
	for i := range list[:min(len(list), store.MaxMembers)] {
		checkWeight(c, fmt.Sprintf("/members/%d/weight", i), list[i].Weight)
	}
}

func checkWeight(c *store.Validator, pointer string, n *uint32) {
	if n != nil && (*n < 1 || *n > rotation.MaxWeight) {
		c.Add(pointer, "out_of_range", "%d is out of range; it must be from 1 to %d", *n, rotation.MaxWeight)
	}
}

func rosterEntriesOf(list []TeamMember) []RosterEntry {
	var entries []RosterEntry
	for _, m := range list {
		entries = append(entries, RosterEntry{Agent: m.Agent, Group: m.Group})
	}
	return entries
}

// nonDefaultWeights returns the weights other than 1, in list order. The list's references must exist.
func nonDefaultWeights(s *store.State, list []TeamMember) (weights []store.RosterWeight) {
	for _, m := range list {
		agent, _ := s.Agents.ByID(m.Agent)
		group, _ := s.Groups.ByID(m.Group)
		if w := store.ValueOr(m.Weight, 1); w > 1 {
			weights = append(weights, store.RosterWeight{RosterEntry: store.RosterEntry{Agent: agent.Handle, Group: group.Handle}, Weight: uint8(w)})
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
	own := store.RosterEntry{Agent: agent}
	for _, w := range team.Weights {
		if w.RosterEntry == own {
			return w.Weight
		}
	}
	if team.Roster.ListsDirectly(agent) { // listed directly, with the default weight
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
	weights := team.WeightsWith(agent, weight)
	if slices.Equal(weights, team.Weights) {
		return
	}
	team.Weights = weights
	m, _ := tx.Members.Lookup(team.Handle, agent)
	m.Weight = weightOf(tx.State, team, agent)
	tx.Members.Put(m)
	tx.changeTeam(team)
}
