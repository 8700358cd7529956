package store

import (
	"math"
	"slices"
)

// HasInboxAccess reports whether the agent may read and claim the inbox's conversations. Admins
// always may; other agents are subject to the access list.
func HasInboxAccess(s *State, inbox Inbox, agent Agent) bool {
	return agent.Role == RoleAdmin || AgentHasAccess(s, inbox, agent.Handle)
}

// InboxAllowsPick reports whether the inbox's access and member lists let a rotation pick the agent.
// It ignores presence.
func InboxAllowsPick(s *State, inbox Inbox, agent AgentHandle) bool {
	return inbox.Handle == 0 || InboxAllowsAgent(s, inbox, agent)
}

// EverAgent returns the agent with the given id, even if the agent was removed.
func EverAgent(s *State, id AgentID) (Agent, bool) { return s.Agents.EverByID(id) }

// InboxesSeenBy returns the inboxes whose conversations the agent may see, plus 0 for leads,
// which have no inbox. Nil means all inboxes, as for admins or when no inbox is restricted. For
// a removed inbox, its last access list applies.
func InboxesSeenBy(s *State, by Agent) AnyOf[InboxHandle] {
	switch {
	case by.Removed:
		return AnyOf[InboxHandle]{}
	case SeesAllInboxes(s, by):
		return nil
	}
	return InboxesWhere(s, func(inbox Inbox) bool { return AgentHasAccess(s, inbox, by.Handle) })
}

// SeesAllInboxes reports whether an agent's role is exempt from access lists.
func SeesAllInboxes(s *State, by Agent) bool {
	return by.Role == RoleAdmin || by.Role == RoleSupervisor && s.Semantics >= AccessSemantics && !s.Settings.RestrictSupervisors
}

// InboxesWhere returns the admitted inboxes and 0, which stands for leads; nil if all are admitted.
func InboxesWhere(s *State, admits func(Inbox) bool) AnyOf[InboxHandle] {
	seen, all := AnyOf[InboxHandle]{0}, true
	for inbox := range s.Inboxes.All() {
		if admits(inbox) {
			seen = append(seen, inbox.Handle)
		} else {
			all = false
		}
	}
	if all {
		return nil
	}
	return seen
}

// Sees reports whether the agent may see c: either c is assigned to the agent, or it is in an
// inbox that InboxesSeenBy returns.
func Sees(s *State, by Agent, c Conversation) bool {
	switch {
	case by.Removed:
		return false
	case SeesAllInboxes(s, by) || c.Assignment.Assignee == by.Handle || c.Inbox == 0:
		return true
	}
	inbox, ok := s.Inboxes.Get(c.Inbox)
	return ok && AgentHasAccess(s, inbox, by.Handle)
}

// Supervises reports whether the agent supervises the team, by role or by appointment.
func Supervises(team Team, agent Agent) bool {
	return agent.Role == RoleSupervisor || slices.Contains(team.Supervisors, agent.Handle)
}

// AccessSemantics is the feature level from which Apply authorises commands through Caller.
const AccessSemantics = 6

// NoAgent is the handle of the stand-in for a token with the role agent or supervisor that
// names no agent. The stand-in has that role, is on no list and owns nothing.
const NoAgent AgentHandle = math.MaxUint32

// Scoped reports whether a token is limited to some inboxes or teams.
func (t TokenScope) Scoped() bool { return len(t.Inboxes)+len(t.Teams) > 0 }

// Has reports whether the conversations of an inbox and a team are within the scope.
func (t TokenScope) Has(inbox InboxHandle, team TeamHandle) bool {
	return (len(t.Inboxes) == 0 || slices.Contains(t.Inboxes, inbox)) && (len(t.Teams) == 0 || slices.Contains(t.Teams, team))
}

// HasInbox reports whether the scope names an inbox or, if it names none, the inbox's team.
func (t TokenScope) HasInbox(inbox Inbox) bool {
	if len(t.Inboxes) > 0 {
		return slices.Contains(t.Inboxes, inbox.Handle)
	}
	return slices.Contains(t.Teams, inbox.Team)
}

// To be picked for an inbox's conversation, an agent must be a member of the team and be on each
// of the inbox's access and member lists that is not empty. Groups are resolved at lookup time,
// so changes to them apply immediately.

// IsListed reports whether the agent is on an inbox's list, directly or through a group. It costs
// one lookup per group of the agent.
func IsListed(s *State, inbox InboxHandle, list InboxList, agent AgentHandle) bool {
	if s.Inboxes.Has(InboxListKey{Agent: agent, Inbox: inbox, List: list}) {
		return true
	}
	for group := range s.Groups.OfAgent(agent) {
		if s.Inboxes.Has(InboxListKey{group: group, Inbox: inbox, List: list}) {
			return true
		}
	}
	return false
}

// AgentHasAccess reports whether the inbox's access list lets the agent read and claim its
// conversations.
func AgentHasAccess(s *State, inbox Inbox, agent AgentHandle) bool {
	return len(inbox.People.Access) == 0 || IsListed(s, inbox.Handle, ListAccess, agent)
}

// InboxAllowsAgent reports whether the agent passes both the access list and the member list.
func InboxAllowsAgent(s *State, inbox Inbox, agent AgentHandle) bool {
	return AgentHasAccess(s, inbox, agent) &&
		(len(inbox.People.Members) == 0 || IsListed(s, inbox.Handle, ListMembers, agent))
}

// Demands reports whether the inbox restricts who can be picked.
func (i Inbox) Demands() bool { return len(i.People.Access)+len(i.People.Members) > 0 }
