package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// changeGroup stores a changed group, emits the event, and updates the teams and inboxes that
// list it.
func (tx *Tx) changeGroup(old, row store.Group) {
	row.Revision = tx.Seq
	tx.Groups.Put(row)
	tx.emit(store.Record{Event: store.GroupChanged, Group: row.Handle}, nil)
	if !slices.Equal(old.Members, row.Members) {
		moved := slices.Concat(store.MissingFrom(old.Members, row.Members), store.MissingFrom(row.Members, old.Members))
		tx.syncTeamsOfGroup(row.Handle, moved)
		tx.serveQueuesAfterGroupChange(row)
		tx.syncPresenceAfterGroupEdit(old, moved)
	}
}

// syncTeamsOfGroup updates the teams of a group that the agents in moved have joined or left.
func (tx *Tx) syncTeamsOfGroup(group store.GroupHandle, moved []store.AgentHandle) {
	budgeted := tx.Semantics >= store.SeatBudgetSince
	if budgeted && len(moved) == 0 {
		return // teams list a group's members by name, whatever their order in the group
	}
	teams := slices.Collect(tx.Teams.OfGroup(group))
	tx.seatBudget.several = len(teams) > 1
	for _, handle := range teams {
		team, _ := tx.Teams.Get(handle)
		switch {
		case tx.isOverSeatBudget() || store.AwaitsReseat(tx.State, handle):
			tx.startJob(store.ReseatChore(handle))
		case budgeted && len(moved) == 1 && tx.syncMembership(team, moved[0]):
		default:
			tx.replaceTeamRoster(team, team, team.Roster, store.ExpandRoster(tx.State, team.Roster))
		}
	}
	tx.seatBudget.several = false
	tx.seatBudget.spent += len(moved) // checking their limits is work too
}

// rejectGroupOverLimits rejects a change of a group that would break a limit of teams or seats.
func (tx *Tx) rejectGroupOverLimits(old, changed store.Group) error {
	teams, joining := slices.Collect(tx.Teams.OfGroup(changed.Handle)), store.MissingFrom(old.Members, changed.Members)
	budgeted := tx.Semantics >= store.SeatBudgetSince
	if budgeted && len(joining) == 0 {
		return nil
	}
	exact, more := !store.SeatsFit(tx.State, len(teams)*len(joining)), 0
	for _, handle := range teams {
		team, _ := tx.Teams.Get(handle)
		roomy := budgeted && int(team.Members)+len(joining) <= store.MaxMembers && !store.AwaitsReseat(tx.State, handle)
		if !exact && (roomy || team.Roster.AtMost(tx.State, changed) <= store.MaxMembers) {
			continue
		}
		n := len(team.Roster.Entries(tx.State, &changed))
		if n > store.MaxMembers {
			return store.Reject(store.TeamFull, "team %q includes group %q and would have %d members; the limit is %d",
				team.ID, changed.ID, n, store.MaxMembers)
		}
		more += n - store.SeatsDue(tx.State, team)
	}
	waiting := len(store.AwaitingReseat(tx.State)) > 0
	for _, handle := range joining {
		has, joins := teamsOfAgent(tx.State, handle, waiting), 0
		if len(has)+len(teams) <= store.MaxTeamsOfAgent {
			continue
		}
		for _, team := range teams {
			if _, member := slices.BinarySearch(has, team); !member {
				joins++
			}
		}
		if joins > 0 && len(has)+joins > store.MaxTeamsOfAgent {
			agent, _ := tx.Agents.Get(handle)
			return store.Reject(store.TooManyTeams, "agent %q is already in %d teams and would join %d more through group %q; the limit is %d",
				agent.ID, len(has), joins, changed.ID, store.MaxTeamsOfAgent)
		}
	}
	return store.RefuseMoreSeats(tx.State, more)
}

// teamsOfAgent returns an agent's teams, sorted. If any team is waiting to be reseated, that
// includes the teams in which the agent is about to get a seat.
func teamsOfAgent(s *store.State, agent store.AgentHandle, waiting bool) []store.TeamHandle {
	teams := slices.Collect(s.Members.TeamsOf(agent))
	if !waiting {
		return teams
	}
	for group := range s.Groups.OfAgent(agent) {
		teams = slices.AppendSeq(teams, s.Teams.OfGroup(group))
	}
	slices.Sort(teams)
	return slices.Compact(teams)
}

// rejectAtGroupLimit enforces MaxGroupsOfAgent. The limit bounds the cost of removing an agent,
// which changes each of their groups.
func (tx *Tx) rejectAtGroupLimit(group store.GroupHandle, agents []store.AgentHandle) error {
	for _, handle := range agents {
		n, member := 0, false
		for other := range tx.Groups.OfAgent(handle) {
			member = member || other == group
			n++
		}
		if !member && n >= store.MaxGroupsOfAgent {
			agent, _ := tx.Agents.Get(handle)
			return store.Reject(store.TooManyGroups, "agent %q is already in %d groups, which is the limit; remove the agent from a group first", agent.ID, n)
		}
	}
	return nil
}
