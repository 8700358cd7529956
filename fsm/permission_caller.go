package fsm

import (
	"math"
	"slices"
)

// accessSemantics is the feature level from which Apply authorises commands through Caller.
const accessSemantics = 6

// noAgent is the handle of the stand-in for a token with the role agent or supervisor that
// names no agent. The stand-in has that role, is on no list and owns nothing.
const noAgent AgentHandle = math.MaxUint32

// A Caller is the intersection of a token's role, the acting agent's role and the token's scope.
// Apply and the HTTP API take every access decision from it. The zero value has no limits.
type Caller struct {
	// Agent is the acting agent, with a role no higher than the token's. Its handle is 0 if no
	// agent's limits apply: for systems, and for admin, operator, auditor and connector tokens.
	Agent Agent

	token      Token // the zero value if none was sent
	controlled bool  // access control is on and a token was sent, so role applies
	role       Role  // the token's role
}

// NewCaller returns the caller for a principal and its token, which may be nil.
func NewCaller(s *State, actor string, token *Token) Caller {
	var by Caller
	by.Agent, _ = actingAgent(s, actor)
	if token == nil {
		return by
	}
	by.token = *token
	if !s.Settings.Access {
		return by
	}
	by.controlled, by.role = true, RoleOf(s, *token)
	if by.role < RoleAdmin && by.Agent.Handle == 0 {
		by.Agent = Agent{Handle: noAgent, Role: by.role}
	}
	by.Agent.Role = min(by.Agent.Role, by.role)
	return by
}

// callerOf returns the caller of the command being applied. Its token counts only from
// accessSemantics on, so that older entries keep their meaning.
func callerOf(tx *Tx) Caller {
	if tx.Semantics >= accessSemantics && tx.Settings.Access {
		if token, ok := TokenVia(tx.State, tx.via); ok {
			return NewCaller(tx.State, tx.actor, &token)
		}
	}
	return NewCaller(tx.State, tx.actor, nil)
}

// Unlimited reports whether nothing is hidden from the caller.
func (by Caller) Unlimited() bool {
	return !by.token.scoped() && (!by.controlled || by.role == RoleAdmin) &&
		(by.Agent.Handle == 0 || by.Agent.Role == RoleAdmin && !by.Agent.Removed)
}

// Lacks returns why the caller does not have a permission, or nil.
func (by Caller) Lacks(name Right) *Rejection {
	switch right := RowOfRight(name); {
	case !by.controlled:
		return nil
	case !right.Of(by.role):
		return lacking(right, by.role)
	case by.token.scoped() && !right.Scopable():
		return reject(NotPermitted, "token %q is scoped to specific inboxes or teams, but the permission %s is cluster-wide; use an unscoped token", by.token.ID, name)
	case by.Agent.Handle != 0 && !right.Of(by.Agent.Role):
		return lacking(right, by.Agent.Role)
	}
	return nil
}

// onAccessList reports whether an inbox's access list admits the caller. A token that names no
// agent cannot be on a list; it is admitted to the inboxes that an admin has scoped it to.
func (by Caller) onAccessList(s *State, inbox Inbox) bool {
	switch by.Agent.Handle {
	case 0:
		return true
	case noAgent:
		return len(inbox.People.Access) == 0 || by.token.hasInbox(inbox) ||
			by.Agent.Role == RoleSupervisor && !s.Settings.RestrictSupervisors
	default:
		return !by.Agent.Removed && (seesAllInboxes(s, by.Agent) || hasAccess(s, inbox, by.Agent.Handle))
	}
}

// SeesInbox reports whether the caller may see what arrives in an inbox.
func (by Caller) SeesInbox(s *State, inbox Inbox) bool {
	return by.role != RoleOperator && (!by.token.scoped() || by.token.hasInbox(inbox)) && by.onAccessList(s, inbox)
}

// SeesConversation reports whether the caller may see a conversation.
func (by Caller) SeesConversation(s *State, c Conversation) bool {
	switch {
	case by.role == RoleOperator || !by.token.has(c.Inbox, c.Assignment.Team):
		return false
	case by.Agent.Handle == 0:
		return true
	case by.Agent.Handle == noAgent:
		inbox, _ := s.Inboxes.Get(c.Inbox)
		return by.onAccessList(s, inbox)
	}
	return Sees(s, by.Agent, c)
}

// Narrow restricts a query to the conversations that the caller may see.
func (by Caller) Narrow(s *State, w Where) Where {
	w = w.And(Where{Inbox: by.token.Inboxes, Team: by.token.Teams})
	switch own := len(w.Assignee) == 1 && w.Assignee[0] == by.Agent.Handle; {
	case by.Agent.Handle == 0 || own && !by.Agent.Removed:
	case by.Agent.Handle == noAgent:
		w.Inbox = w.Inbox.And(inboxesWhere(s, func(inbox Inbox) bool { return by.onAccessList(s, inbox) }))
	default:
		w.Inbox = w.Inbox.And(InboxesSeenBy(s, by.Agent))
	}
	return w
}

// SeesContact reports whether the caller may learn a contact's id: with the right to read contacts,
// or through an inbox that the contact has written to.
func (by Caller) SeesContact(s *State, contact ContactHandle) bool {
	if !by.token.scoped() {
		return by.role != RoleOperator
	}
	for handle := range s.Conversations.InboxesOf(contact) {
		if inbox, _ := s.Inboxes.Get(handle); by.SeesInbox(s, inbox) {
			return true
		}
	}
	return false
}

// SeesConnector reports whether all of a connector's inboxes are within the caller's scope.
func (by Caller) SeesConnector(s *State, c Connector) bool {
	for _, handle := range append([]InboxHandle{c.Inbox}, c.Mapped...) {
		if inbox, _ := s.Inboxes.Get(handle); by.token.scoped() && !by.token.hasInbox(inbox) {
			return false
		}
	}
	return true
}

// SeesAbsenceReason reports whether the caller is the agent, one of the agent's supervisors, or an admin.
func (by Caller) SeesAbsenceReason(s *State, agent AgentHandle) bool {
	switch {
	case by.role > RoleAdmin || by.Agent.Removed || !by.reachesAgent(s, agent):
		return false
	case by.Agent.Handle == 0 || by.Agent.Handle == agent || by.Agent.Role >= RoleSupervisor:
		return true
	}
	for handle := range s.Members.TeamsOf(agent) {
		if team, _ := s.Teams.Get(handle); supervises(team, by.Agent) {
			return true
		}
	}
	return false
}

// reachesAgent reports whether an agent is within the caller's scope: the acting agent is, and so
// are the members of the scope's teams.
func (by Caller) reachesAgent(s *State, agent AgentHandle) bool {
	return !by.token.scoped() || agent != 0 && agent == by.Agent.Handle || slices.ContainsFunc(by.token.Teams, func(team TeamHandle) bool {
		_, member := s.Members.Of(team, agent)
		return member
	})
}

// SeesRecord reports whether the caller may see an event: only if they may read what it is about.
func (by Caller) SeesRecord(s *State, rec Record) bool {
	switch {
	case by.Unlimited():
		return true
	case rec.Conversation != 0:
		return by.SeesConversation(s, conversationOf(s, rec))
	case rec.Contact != 0 && rec.Inbox != 0:
		inbox, _ := s.Inboxes.Get(rec.Inbox)
		return by.SeesInbox(s, inbox)
	case rec.Contact != 0 || rec.Account != 0:
		return by.Lacks("contacts.read") == nil
	case rec.View != 0:
		view, _ := s.Views.Get(rec.View)
		return by.Agent.Handle == 0 || view.MayUse(s, by.Agent)
	case rec.Connector != 0:
		connector, _ := s.Connectors.Get(rec.Connector)
		return by.Lacks("connectors.read") == nil && by.SeesConnector(s, connector)
	case rec.Webhook != 0:
		return by.Lacks("webhooks.read") == nil
	case rec.Token != 0:
		return by.Lacks("access.read") == nil
	case rec.Node != "":
		return by.Lacks("cluster.read") == nil
	}
	return true
}

// conversationOf returns the conversation that a record is about. If retention has deleted it, the
// result has only the inbox and team of the record.
func conversationOf(s *State, rec Record) Conversation {
	if row, ok := EverConversation(s, rec.Conversation); ok {
		return row
	}
	return Conversation{Inbox: rec.Inbox, Assignment: Assignment{Team: rec.Team}}
}

// scoped reports whether a token is limited to some inboxes or teams.
func (t TokenScope) scoped() bool { return len(t.Inboxes)+len(t.Teams) > 0 }

// has reports whether the conversations of an inbox and a team are within the scope.
func (t TokenScope) has(inbox InboxHandle, team TeamHandle) bool {
	return (len(t.Inboxes) == 0 || slices.Contains(t.Inboxes, inbox)) && (len(t.Teams) == 0 || slices.Contains(t.Teams, team))
}

// hasInbox reports whether the scope names an inbox or, if it names none, the inbox's team.
func (t TokenScope) hasInbox(inbox Inbox) bool {
	if len(t.Inboxes) > 0 {
		return slices.Contains(t.Inboxes, inbox.Handle)
	}
	return slices.Contains(t.Teams, inbox.Team)
}
