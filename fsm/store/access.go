package store

import (
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
)

// AccessInboxOf returns the inbox whose access list applies to c: its own or, for a lead without one, that of
// its first submission. It returns 0 for a lead that came through no inbox.
func (s *State) AccessInboxOf(c *Conversation) InboxHandle {
	if c.Inbox != 0 || !s.Has(feature.InboxIsolation) {
		return c.Inbox
	}
	return s.Conversations.OriginInboxOf(c)
}

// OriginInbox returns the record's inbox or, for a lead without one, that of its first submission.
func (rec *Record) OriginInbox() InboxHandle {
	if rec.Inbox == 0 && len(rec.FormInboxes) > 0 {
		return rec.FormInboxes[0]
	}
	return rec.Inbox
}

// AccessInboxesOfContact returns the inboxes through which a contact has a conversation, a lead or a submission.
// An inbox can appear more than once.
func (s *State) AccessInboxesOfContact(contact ContactHandle) []InboxHandle {
	inboxes := slices.Collect(s.Conversations.InboxesOf(contact))
	if !s.Has(feature.InboxIsolation) {
		return inboxes
	}
	for _, row := range s.Submissions.AwaitingLead(contact) {
		inboxes = append(inboxes, row.Inbox)
	}
	return slices.AppendSeq(inboxes, inboxesInIndex(s.Conversations.byContactForm, contact))
}

// HasConversationsIn reports whether an inbox's access list applies to any conversation or lead, open or closed.
func (s *State) HasConversationsIn(inbox InboxHandle) bool {
	first := PhaseKey{Owner: uint32(inbox)}
	own, hasOwn := s.Conversations.ByInbox.Next(first)
	lead, hasLead := s.Conversations.byFormInbox.Next(first)
	return hasOwn && own.Owner == first.Owner || hasLead && lead.Owner == first.Owner
}

// HasInboxAccess reports whether the agent may read and claim the inbox's conversations. Admins
// always may; other agents are subject to the access list.
func (s *State) HasInboxAccess(inbox Inbox, agent Agent) bool {
	return agent.Role == RoleAdmin || s.AgentHasAccess(inbox, agent.Handle)
}

// InboxAllowsPick reports whether the inbox's access and member lists let a rotation pick the agent.
// It ignores presence.
func (s *State) InboxAllowsPick(inbox Inbox, agent AgentHandle) bool {
	return inbox.Handle == 0 || s.InboxAllowsAgent(inbox, agent)
}

// AgentIncludingRemoved returns the agent with the given id, even if the agent was removed.
func (s *State) AgentIncludingRemoved(id AgentID) (Agent, bool) {
	return s.Agents.ByIDIncludingRemoved(id)
}

// InboxesVisibleTo returns the inboxes whose conversations the agent may see, plus 0 for leads
// that have no inbox. Nil means all inboxes, as for admins or when no inbox is restricted. For
// a removed inbox, its last access list applies.
func (s *State) InboxesVisibleTo(by Agent) ValueSetFilter[InboxHandle] {
	switch {
	case by.Removed:
		return ValueSetFilter[InboxHandle]{}
	case s.SeesAllInboxes(by):
		return nil
	}
	return s.InboxesMatching(func(inbox Inbox) bool { return s.AgentHasAccess(inbox, by.Handle) })
}

// SeesAllInboxes reports whether an agent's role is exempt from access lists.
func (s *State) SeesAllInboxes(by Agent) bool {
	return by.Role == RoleAdmin || by.Role == RoleSupervisor && s.Has(feature.SupervisorsSeeAllInboxes) && !s.Settings.RestrictSupervisors
}

// InboxesMatching returns the admitted inboxes and 0, which stands for leads; nil if all are admitted.
func (s *State) InboxesMatching(admits func(Inbox) bool) ValueSetFilter[InboxHandle] {
	seen, all := ValueSetFilter[InboxHandle]{0}, true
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

// CanSeeConversation reports whether the agent may see c: either c is assigned to the agent, or
// InboxesVisibleTo returns its AccessInboxOf.
func (s *State) CanSeeConversation(by Agent, c Conversation) bool {
	handle := s.AccessInboxOf(&c)
	switch {
	case by.Removed:
		return false
	case s.SeesAllInboxes(by) || c.Assignment.Assignee == by.Handle || handle == 0:
		return true
	}
	inbox, ok := s.Inboxes.Get(handle)
	return ok && s.AgentHasAccess(inbox, by.Handle)
}

// SupervisesTeam reports whether the agent supervises the team, by role or by appointment.
func SupervisesTeam(team Team, agent Agent) bool {
	return agent.Role == RoleSupervisor || slices.Contains(team.Supervisors, agent.Handle)
}

// NoAgent is the handle of the stand-in for a token with the role agent or supervisor that
// names no agent. The stand-in has that role, is on no list and owns nothing.
const NoAgent AgentHandle = math.MaxUint32

// HiddenAgent replaces an agent in a record that is shown to a caller who may not see that agent. It is never stored.
const HiddenAgent = NoAgent - 1

// IsScoped reports whether a token is limited to some inboxes or teams.
func (t TokenScope) IsScoped() bool { return len(t.Inboxes)+len(t.Teams) > 0 }

// Covers reports whether the conversations of an inbox and a team are within the scope.
func (t TokenScope) Covers(inbox InboxHandle, team TeamHandle) bool {
	return (len(t.Inboxes) == 0 || slices.Contains(t.Inboxes, inbox)) && (len(t.Teams) == 0 || slices.Contains(t.Teams, team))
}

// CoversInbox reports whether the scope names an inbox or, if it names none, the inbox's team.
func (t TokenScope) CoversInbox(inbox Inbox) bool {
	if len(t.Inboxes) > 0 {
		return slices.Contains(t.Inboxes, inbox.Handle)
	}
	return slices.Contains(t.Teams, inbox.Team)
}

// To be picked for an inbox's conversation, an agent must be a member of the team and be on each
// of the inbox's access and member lists that is not empty. Groups are resolved at lookup time,
// so changes to them apply immediately.

// IsOnInboxList reports whether the agent is on an inbox's list, directly or through a group. It costs
// one lookup per group of the agent.
func (s *State) IsOnInboxList(inbox InboxHandle, list InboxList, agent AgentHandle) bool {
	if s.Inboxes.HasListEntry(InboxListKey{Agent: agent, Inbox: inbox, List: list}) {
		return true
	}
	for group := range s.Groups.OfAgent(agent) {
		if s.Inboxes.HasListEntry(InboxListKey{group: group, Inbox: inbox, List: list}) {
			return true
		}
	}
	return false
}

// AgentHasAccess reports whether the inbox's access list lets the agent read and claim its
// conversations.
func (s *State) AgentHasAccess(inbox Inbox, agent AgentHandle) bool {
	return len(inbox.People.Access) == 0 || s.IsOnInboxList(inbox.Handle, ListAccess, agent)
}

// InboxAllowsAgent reports whether the agent passes both the access list and the member list.
func (s *State) InboxAllowsAgent(inbox Inbox, agent AgentHandle) bool {
	return s.AgentHasAccess(inbox, agent) &&
		(len(inbox.People.Members) == 0 || s.IsOnInboxList(inbox.Handle, ListMembers, agent))
}

// RestrictsAgents reports whether the inbox restricts who can be picked.
func (i Inbox) RestrictsAgents() bool { return len(i.People.Access)+len(i.People.Members) > 0 }

// HasExclusionsFor reports whether the inbox excludes anybody from a team's turns.
func (i Inbox) HasExclusionsFor(team TeamHandle) bool {
	return team == i.Team && len(i.People.Excluded) > 0
}

// InboxAllowsInTeam is InboxAllowsAgent for an assignment in a team, to which exclusions may apply.
func (s *State) InboxAllowsInTeam(inbox Inbox, team TeamHandle, agent AgentHandle) bool {
	return s.InboxAllowsAgent(inbox, agent) && !(inbox.HasExclusionsFor(team) && s.IsOnInboxList(inbox.Handle, ListExcluded, agent))
}
