package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// replaceTeamRoster replaces the team old with row, and makes agents, the expansion of roster, its
// members. Remaining members keep their position. If anything changed, it emits the event,
// re-evaluates all members and serves the queue.
func (tx *Tx) replaceTeamRoster(old, row store.Team, roster store.Roster, agents []store.Agent) store.Team {
	row.Roster = nil
	if roster.Grouped() {
		row.Roster = roster
	}
	row.Members = uint32(len(agents))
	tx.Chores.Delete(store.ReseatChore(row.Handle))
	if !tx.setMembers(row, old.Rotation.Order, agents) && store.SameRow(row, old) {
		return row
	}
	listing := make([]store.AgentHandle, len(agents))
	for i, agent := range agents {
		listing[i] = agent.Handle
	}
	tx.changeTeamListing(row, listing)
	row.Revision = tx.Seq
	tx.updateTeamEligibility(row)
	return row
}

// rejectRosterOverLimits checks the membership limits for an expanded roster, before any member is added.
func (tx *Tx) rejectRosterOverLimits(team store.Team, roster store.Roster, agents []store.Agent) error {
	if len(agents) > store.MaxMembers {
		return store.Reject(store.TeamFull, "team %q would have %d members; the limit is %d", team.ID, len(agents), store.MaxMembers)
	}
	for _, p := range roster {
		if err := tx.rejectAtTeamsPerGroupLimit(team.Handle, p.Group); err != nil {
			return err
		}
	}
	waiting := len(store.AwaitingReseat(tx.State)) > 0
	for _, agent := range agents {
		if err := tx.rejectAtTeamLimit(team.Handle, agent, waiting); err != nil {
			return err
		}
	}
	return nil
}

// rejectAtTeamsPerGroupLimit enforces MaxTeamsOfGroup. The limit bounds the cost of changing a group,
// which updates every team that includes it.
func (tx *Tx) rejectAtTeamsPerGroupLimit(team store.TeamHandle, group store.GroupHandle) error {
	if group == 0 {
		return nil
	}
	n := 0
	for other := range tx.Teams.OfGroup(group) {
		if other == team {
			return nil
		}
		n++
	}
	if n >= store.MaxTeamsOfGroup {
		row, _ := tx.Groups.Get(group)
		return store.Reject(store.TooManyTeams, "group %q is already in %d teams, which is the limit; remove it from a team first", row.ID, n)
	}
	return nil
}

// updateEligibilityInAllTeams re-evaluates an agent in all their teams, and serves the queues of the teams
// in which they became eligible.
func (tx *Tx) updateEligibilityInAllTeams(agent store.Agent, trigger store.Event) {
	var returned []store.Team
	for handle := range tx.Members.TeamsOf(agent.Handle) {
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Of(handle, agent.Handle)
		if tx.updateEligibility(team, m, agent) {
			returned = append(returned, team)
		}
	}
	if agent.Limits.Open > 0 { // only with an overall limit do teams compete for the agent
		tx.sortTeamsByUrgency(returned)
	}
	for _, team := range returned {
		tx.serveQueueForAgent(team, agent.Handle, trigger)
	}
	tx.serveReservations(agent.Handle, trigger)
}

// lastPosition returns the position after the last member of a team.
func (tx *Tx) lastPosition(team store.TeamHandle) (position uint32) {
	for s := range tx.Members.Ring(team).After(rotation.Key{}) {
		m, _ := tx.Members.Of(team, store.AgentHandle(s.Agent))
		position = max(position, m.Position+1)
	}
	return position
}
