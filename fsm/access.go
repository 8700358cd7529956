package fsm

// HasAccess reports whether the agent may read and claim the inbox's conversations. Admins
// always may; other agents are subject to the access list.
func HasAccess(s *State, inbox Inbox, agent Agent) bool {
	return agent.Role == RoleAdmin || hasAccess(s, inbox, agent.Handle)
}

// InboxAllows reports whether the inbox's access and member lists let a rotation pick the agent.
// It ignores presence.
func InboxAllows(s *State, inbox Inbox, agent AgentHandle) bool {
	return inbox.Handle == 0 || inboxAllows(s, inbox, agent)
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
	case seesAllInboxes(s, by):
		return nil
	}
	return inboxesWhere(s, func(inbox Inbox) bool { return hasAccess(s, inbox, by.Handle) })
}

// seesAllInboxes reports whether an agent's role is exempt from access lists.
func seesAllInboxes(s *State, by Agent) bool {
	return by.Role == RoleAdmin || by.Role == RoleSupervisor && s.Semantics >= accessSemantics && !s.Settings.RestrictSupervisors
}

// inboxesWhere returns the admitted inboxes and 0, which stands for leads; nil if all are admitted.
func inboxesWhere(s *State, admits func(Inbox) bool) AnyOf[InboxHandle] {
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
	case seesAllInboxes(s, by) || c.Assignment.Assignee == by.Handle || c.Inbox == 0:
		return true
	}
	inbox, ok := s.Inboxes.Get(c.Inbox)
	return ok && hasAccess(s, inbox, by.Handle)
}
