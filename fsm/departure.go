package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// This file lists the references that block removing an agent, group or team, and the cleanup
// after removing an agent. A resource that refers to one of them only needs to add a function to
// these lists.

// usesOfAgent find the references that block removing an agent.
var usesOfAgent = []func(s *store.State, agent store.AgentHandle) store.SentenceList{
	fallbacksUsingAgent,
	inboxesDefaultingTo,
	inboxesUsingBot,
	escalationsUsingAgent,
}

// usesOfGroup find the references that block removing a group.
var usesOfGroup = []func(s *store.State, group store.GroupHandle) store.SentenceList{
	teamsUsingGroup,
	inboxesUsingGroup,
	schedulesUsingGroup,
}

// usesOfTeam find the references that block removing a team.
var usesOfTeam = []func(s *store.State, team store.TeamHandle) store.SentenceList{
	inboxesUsingTeam,
	fallbacksUsingTeam,
	viewsSharedWith,
	escalationsUsingTeam,
}

// agentRemovalSteps remove an agent, whose row is already marked as removed, from everything that lists
// the agent.
var agentRemovalSteps = []func(tx *Tx, agent store.Agent){
	(*Tx).clearPresence,
	(*Tx).removeAgentFromGroups,
	(*Tx).removeAgentFromTeams,
	(*Tx).removeAgentFromInboxes,
	(*Tx).rerouteReservedForAgent,
	(*Tx).removeAgentFollows,
	(*Tx).deleteAgentViews,
	(*Tx).removeAgentFromSchedules,
	(*Tx).removeAgentLimits,
	(*Tx).deleteAgentCredentials,
	(*Tx).revokeTokens,
}

// rejectIfInUse rejects the removal of a resource that is still referenced, and names the first
// few references.
func rejectIfInUse[H any](s *store.State, resourceKind, id string, handle H, uses []func(*store.State, H) store.SentenceList) error {
	var list store.SentenceList
	for _, find := range uses {
		list = append(list, find(s, handle)...)
	}
	if len(list) == 0 {
		return nil
	}
	const shown = 3
	if more := len(list) - shown; more > 0 {
		return store.Reject(store.InUse, "%s %q is still in use: it is %s and %d more; remove these references first", resourceKind, id, list[:shown], more)
	}
	return store.Reject(store.InUse, "%s %q is still in use: it is %s; remove these references first", resourceKind, id, list)
}

func fallbacksUsingAgent(s *store.State, agent store.AgentHandle) (list store.SentenceList) {
	for team := range s.Teams.FromID("") {
		if slices.ContainsFunc(team.Rotation.Steps(), func(f store.FallbackStep) bool { return f.Agent == agent }) {
			list = append(list, store.Say("the fallback of team %q", team.ID))
		}
	}
	return list
}

func fallbacksUsingTeam(s *store.State, team store.TeamHandle) (list store.SentenceList) {
	for other := range s.Teams.FromID("") {
		if slices.ContainsFunc(other.Rotation.Steps(), func(f store.FallbackStep) bool { return f.Team == team }) {
			list = append(list, store.Say("the fallback of team %q", other.ID))
		}
	}
	return list
}

func inboxesDefaultingTo(s *store.State, agent store.AgentHandle) (list store.SentenceList) {
	for inbox := range s.Inboxes.FromID("") {
		if inbox.Mode == store.ModeDefaultAssignee && inbox.Rules.DefaultAssignee == agent {
			list = append(list, store.Say("the default assignee of inbox %q", inbox.ID))
		}
	}
	return list
}

func inboxesUsingGroup(s *store.State, group store.GroupHandle) (list store.SentenceList) {
	for handle := range s.Inboxes.Naming(store.Participant{Group: group}) {
		if inbox, _ := s.Inboxes.Get(handle); !inbox.Removed {
			list = append(list, store.Say("in the access or member list of inbox %q", inbox.ID))
		}
	}
	return list
}

func teamsUsingGroup(s *store.State, group store.GroupHandle) (list store.SentenceList) {
	for handle := range s.Teams.OfGroup(group) {
		team, _ := s.Teams.Get(handle)
		list = append(list, store.Say("in team %q", team.ID))
	}
	return list
}

func inboxesUsingTeam(s *store.State, team store.TeamHandle) (list store.SentenceList) {
	for inbox := range s.Inboxes.FromID("") {
		if inbox.Team == team {
			list = append(list, store.Say("the team of inbox %q", inbox.ID))
		}
	}
	return list
}

// clearPresence resets a removed agent's presence, plan and timers.
func (tx *Tx) clearPresence(agent store.Agent) {
	tx.cancelPresenceTimers(agent)
	tx.Timers.Delete(agent.PlanTimer())
	agent.Presence, agent.Plan, agent.MissedOffers = store.Presence{SinceMs: tx.NowMs, By: tx.actor}, store.Plan{}, 0
	tx.Agents.Put(agent)
	if tx.Semantics < 6 {
		return
	}
	// Leaving a group or team can route conversations while the agent is still in other teams,
	// which must not go by the old status. rejudge would withdraw an offer for the wrong reason.
	for _, handle := range slices.Collect(tx.Members.TeamsOf(agent.Handle)) {
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Of(handle, agent.Handle)
		m.Verdict = store.VerdictOn(tx.State, team, agent, m, store.PolicyOverride{})
		tx.Members.Put(m)
	}
}

func (tx *Tx) removeAgentFromGroups(agent store.Agent) {
	for _, handle := range slices.Collect(tx.Groups.OfAgent(agent.Handle)) {
		group, _ := tx.Groups.Get(handle)
		tx.changeGroup(group, group.Without(agent.Handle))
	}
}

// removeAgentFromTeams removes the agent as a member and supervisor of all teams. The agent must already
// have left all groups.
func (tx *Tx) removeAgentFromTeams(agent store.Agent) {
	for _, handle := range slices.Collect(tx.Members.TeamsOf(agent.Handle)) {
		team, _ := tx.Teams.Get(handle)
		tx.removeFromRoster(team, agent.Handle)
	}
	for _, team := range slices.Collect(tx.Teams.FromID("")) {
		if slices.Contains(team.Supervisors, agent.Handle) {
			team.Supervisors = slices.DeleteFunc(slices.Clone(team.Supervisors), func(h store.AgentHandle) bool { return h == agent.Handle })
			team.Supervisors = store.OrNil(team.Supervisors)
			tx.changeTeam(team)
		}
	}
}

// removeAgentFromInboxes removes the agent from inbox access and member lists. The last entry of a list is
// kept, because an empty list would allow everyone.
func (tx *Tx) removeAgentFromInboxes(agent store.Agent) {
	without := func(list store.Roster) store.Roster {
		if len(list) < 2 {
			return list
		}
		return slices.DeleteFunc(slices.Clone(list), func(p store.Participant) bool { return p.Agent == agent.Handle })
	}
	for _, handle := range slices.Collect(tx.Inboxes.Naming(store.Participant{Agent: agent.Handle})) {
		inbox, _ := tx.Inboxes.Get(handle)
		row := inbox
		row.People = store.InboxPeople{Access: without(inbox.People.Access), Members: without(inbox.People.Members)}
		if !row.People.Equal(inbox.People) {
			tx.storeInbox(row) // no one gains access, so no queue needs serving
		}
	}
}

// rerouteReservedForAgent reroutes the conversations that are held for the agent as owner. The contacts
// keep the agent as their owner, so that recreating the agent restores ownership.
func (tx *Tx) rerouteReservedForAgent(agent store.Agent) {
	tx.releaseObsoleteReservations(agent.Handle)
}
