package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A Caller is the intersection of a token's role, the acting agent's role and the token's scope.
// Apply and the HTTP API take every access decision from it. The zero value has no limits.
type Caller struct {
	// Agent is the acting agent, with a role no higher than the token's. Its handle is 0 if no
	// agent's limits apply: for systems, and for tokens with the role admin or a later one.
	Agent store.Agent

	token           tokenLimits // the zero value if none was sent
	accessControlOn bool        // access control is on and a token was sent, so role applies
	role            store.Role  // the token's role
	level           uint32      // the cluster's feature level
	isOrphaned      bool        // see store.State.IsTokenLimited
	isNotAdmitted   bool        // the issuer has rejected the acting agent's linked account

	actor   string      // the principal; set only if isolated
	visible *visibleSet // nil unless isolated; a cache, so goroutines must not share an isolated Caller
	cache   AccessCache // may be nil
}

// tokenLimits is the part of a token that access decisions need. Requests copy their Caller often.
type tokenLimits struct {
	ID store.TokenID
	store.TokenScope
	Permissions []string
}

// NewCaller returns the caller for a principal and its token, which may be nil.
func NewCaller(s *store.State, actor string, token *store.Token) Caller {
	var by Caller
	by.Agent, _ = actingAgent(s, actor)
	if token == nil {
		return by
	}
	by.token = tokenLimits{ID: token.ID, TokenScope: token.TokenScope, Permissions: token.Permissions}
	if !s.Settings.AccessControlOn {
		return by
	}
	by.accessControlOn, by.role, by.level = true, s.EffectiveRole(*token), s.FeatureLevel
	by.isOrphaned = s.IsTokenLimited(token)
	if by.isOrphaned {
		by.role = store.RoleIntegration // it sees what a token sees that lists only messages.receive
	}
	by.isNotAdmitted = by.Agent.NotAdmitted && hasIdentityLink(s, by.Agent.Handle)
	if by.role < store.RoleAdmin && by.Agent.Handle == 0 {
		by.Agent = store.Agent{Handle: store.NoAgent, Role: by.role}
	}
	by.Agent.Role = min(by.Agent.Role, by.role)
	if s.Settings.IsolateInboxes && (token.IsScoped() || by.Agent.Handle != 0 && !s.SeesAllInboxes(by.Agent)) {
		by.actor, by.visible = actor, new(visibleSet)
	}
	return by
}

// caller returns the caller of the command being applied. Its token counts only from
// AccessFeatureLevel on, so that older entries keep their meaning.
func (tx *Tx) caller() Caller {
	if tx.Has(feature.CallerPermissions) && tx.Settings.AccessControlOn {
		if token, ok := tx.State.TokenByVia(tx.via); ok {
			return NewCaller(tx.State, tx.actor, &token)
		}
	}
	return NewCaller(tx.State, tx.actor, nil)
}

// IsUnrestricted reports whether nothing is hidden from the caller.
func (by Caller) IsUnrestricted() bool {
	return !by.token.IsScoped() && (!by.accessControlOn || by.role == store.RoleAdmin) &&
		(by.Agent.Handle == 0 || by.Agent.Role == store.RoleAdmin && !by.Agent.Removed)
}

// submitOnly is what a caller keeps whose rights have lapsed, so that no customer is lost.
var submitOnly = []string{"messages.receive"}

// CheckPermission returns why the caller does not have a permission, or nil.
func (by Caller) CheckPermission(name Permission) *store.Rejection {
	listed := by.token.Permissions
	switch right := PermissionInfoOf(name.broadest()); {
	case !by.accessControlOn:
		return nil
	case by.isOrphaned && !right.isGrantedByList(submitOnly):
		return store.Reject(store.NotPermitted,
			"the admin who created token %q has been demoted, suspended or deleted; ask an admin to run rondo token rotate %s",
			by.token.ID, by.token.ID)
	case by.isNotAdmitted && !right.isGrantedByList(submitOnly):
		return notAdmittedRejection(by.Agent)
	case len(listed) > 0 && !PermissionInfoOf(name).isGrantedByList(listed):
		return store.Reject(store.NotPermitted, "this request needs the permission %s, which token %q does not list; ask an admin",
			name, by.token.ID)
	case len(listed) == 0 && !right.IsGrantedTo(by.role):
		return missingPermissionRejection(right, by.role, by.level)
	case by.token.IsScoped() && !right.IsScopable():
		return store.Reject(store.NotPermitted,
			"token %q is scoped to specific inboxes or teams, but the permission %s is cluster-wide; use an unscoped token",
			by.token.ID, right.Permission)
	case by.Agent.Handle != 0 && !right.IsGrantedTo(by.Agent.Role):
		return missingPermissionRejection(right, by.Agent.Role, by.level)
	}
	return nil
}

// onAccessList reports whether an inbox's access list admits the caller. A token that names no
// agent cannot be on a list; it is admitted to the inboxes that an admin has scoped it to.
func (by Caller) onAccessList(s *store.State, inbox store.Inbox) bool {
	switch by.Agent.Handle {
	case 0:
		return true
	case store.NoAgent:
		return len(inbox.People.Access) == 0 || by.token.CoversInbox(inbox) ||
			by.Agent.Role == store.RoleSupervisor && !s.Settings.RestrictSupervisors
	default:
		return !by.Agent.Removed && (s.SeesAllInboxes(by.Agent) || s.AgentHasAccess(inbox, by.Agent.Handle))
	}
}

// SeesInbox reports whether the caller may see what arrives in an inbox.
func (by Caller) SeesInbox(s *store.State, inbox store.Inbox) bool {
	return by.role != store.RoleOperator && (!by.token.IsScoped() || by.token.CoversInbox(inbox)) && by.onAccessList(s, inbox)
}

// SeesConversation reports whether the caller may see a conversation.
func (by Caller) SeesConversation(s *store.State, c store.Conversation) bool {
	switch {
	case by.role == store.RoleOperator || !by.hasConversationInScope(s, &c):
		return false
	case by.IsIsolated() && s.AccessInboxOf(&c) == 0 && !by.token.IsScoped(): // a lead without an inbox belongs to its team
		return c.Assignment.Assignee == by.Agent.Handle || c.Assignment.Team != 0 && !by.HidesTeam(s, c.Assignment.Team)
	case by.Agent.Handle == 0:
		return true
	case by.Agent.Handle == store.NoAgent:
		inbox, _ := s.Inboxes.Get(s.AccessInboxOf(&c))
		return by.onAccessList(s, inbox)
	}
	return s.CanSeeConversation(by.Agent, c)
}

// hasConversationInScope reports whether the scope covers a conversation's inbox or, for a lead without one, that of
// one of its submissions. If inboxes are isolated, only the first submission counts.
func (by Caller) hasConversationInScope(s *store.State, c *store.Conversation) bool {
	covers := func(inbox store.InboxHandle) bool { return by.token.Covers(inbox, c.Assignment.Team) }
	if c.Inbox != 0 || s.Settings.IsolateInboxes {
		return covers(s.AccessInboxOf(c))
	}
	return covers(0) || slices.ContainsFunc(s.Conversations.FormInboxesOf(c), covers)
}

// SeesSubmissions reports whether the caller may see a lead's submissions to an inbox. A lead without an inbox
// can hold those of several, so the caller must be able to see it as somebody else's conversation in that inbox.
func (by Caller) SeesSubmissions(s *store.State, lead store.Conversation, inbox store.InboxHandle) bool {
	if lead.Inbox == 0 {
		lead.Inbox, lead.FormInboxes = inbox, 0
		lead.Assignment.Assignee = 0
	}
	return by.SeesConversation(s, lead)
}

// SeesAnswers reports whether the caller may read what was typed into those submissions. Whatever shows an answer on a route that
// does not itself need conversations.read must ask this, and not SeesSubmissions.
func (by Caller) SeesAnswers(s *store.State, lead store.Conversation, inbox store.InboxHandle) bool {
	return by.CheckPermission("conversations.read") == nil && by.SeesSubmissions(s, lead, inbox)
}

// RestrictQuery restricts a query to the conversations that the caller may see.
func (by Caller) RestrictQuery(s *store.State, w store.ConversationFilter) store.ConversationFilter {
	w = w.Intersect(store.ConversationFilter{Inbox: by.token.Inboxes, Team: by.token.Teams})
	if s.Settings.IsolateInboxes {
		w.AccessInbox = store.IntersectValues(w.AccessInbox, by.token.Inboxes)
	}
	var visible store.ConversationFilter
	own := len(w.Assignee) == 1 && w.Assignee[0] == by.Agent.Handle
	if !own && !by.token.IsScoped() {
		visible.InboxlessTeam = by.VisibleTeams(s)
	}
	if by.Agent.Handle != 0 && (!own || by.Agent.Removed) {
		visible.Inbox = by.admittingInboxes(s)
	}
	visible.AccessInbox = visible.Inbox
	return w.Intersect(visible)
}

// SeesContact reports whether the caller may learn a contact's id: with the right to read contacts,
// or through an inbox that the contact has written to. An isolated caller always needs the inbox.
func (by Caller) SeesContact(s *store.State, contact store.ContactHandle) bool {
	if by.IsIsolated() {
		return by.seesIsolatedContact(s, contact)
	}
	if !by.token.IsScoped() {
		return by.role != store.RoleOperator
	}
	for _, handle := range s.AccessInboxesOfContact(contact) {
		if inbox, _ := s.Inboxes.Get(handle); by.SeesInbox(s, inbox) {
			return true
		}
	}
	return false
}

// SeesRun reports whether the caller may see a rule's run: by its conversation or, before it has one, by its form's
// inbox and its contact.
func (by Caller) SeesRun(s *store.State, run store.RuleRun) bool {
	if c, ok := s.Conversations.Get(run.Conversation); ok {
		return by.SeesConversation(s, c)
	}
	if inbox, ok := s.Inboxes.Get(run.FormInbox); ok && s.Has(feature.InboxIsolation) {
		return by.SeesInbox(s, inbox)
	}
	return !by.Hides(s, store.ResourceContact, uint64(run.Contact)) && !by.Hides(s, store.ResourceRule, uint64(run.Rule))
}

// SeesConnector reports whether all of a connector's inboxes are within the caller's scope, and not hidden by isolation.
func (by Caller) SeesConnector(s *store.State, c store.Connector) bool {
	for _, handle := range append([]store.InboxHandle{c.Inbox}, c.MappedInboxes...) {
		if inbox, _ := s.Inboxes.Get(handle); by.token.IsScoped() && !by.token.CoversInbox(inbox) || by.HidesInbox(s, handle) {
			return false
		}
	}
	return true
}

// SeesAbsenceReason reports whether the caller is the agent, one of the agent's supervisors, or an admin.
func (by Caller) SeesAbsenceReason(s *store.State, agent store.AgentHandle) bool {
	switch {
	case by.role > store.RoleAdmin || by.Agent.Removed || !by.hasAgentInScope(s, agent):
		return false
	case by.Agent.Handle == 0 || by.Agent.Handle == agent || by.Agent.Role >= store.RoleSupervisor:
		return true
	}
	for handle := range s.Members.TeamsOf(agent) {
		if team, _ := s.Teams.Get(handle); store.SupervisesTeam(team, by.Agent) {
			return true
		}
	}
	return false
}

// hasAgentInScope reports whether an agent is within the caller's scope: the acting agent is, and so
// are the members of the scope's teams.
func (by Caller) hasAgentInScope(s *store.State, agent store.AgentHandle) bool {
	return !by.token.IsScoped() || agent != 0 && agent == by.Agent.Handle || slices.ContainsFunc(by.token.Teams, func(team store.TeamHandle) bool {
		_, member := s.Members.Lookup(team, agent)
		return member
	})
}

// SeesRecord reports whether the caller may see an event: only if they may read what it is about.
func (by Caller) SeesRecord(s *store.State, rec store.Record) bool {
	switch {
	case by.IsUnrestricted():
		return true
	case rec.Conversation != 0:
		return by.SeesConversation(s, conversationOf(s, rec))
	case by.hidesSubjectOf(s, &rec):
		return false
	case rec.Contact != 0 && rec.Inbox != 0:
		inbox, _ := s.Inboxes.Get(rec.Inbox)
		return by.SeesInbox(s, inbox)
	case rec.Contact != 0 || rec.Account != 0:
		return by.CheckPermission("contacts.read") == nil
	case rec.View != 0:
		view, _ := s.Views.Get(rec.View)
		return by.Agent.Handle == 0 || view.IsUsableBy(s, by.Agent)
	case rec.Connector != 0:
		connector, _ := s.Connectors.Get(rec.Connector)
		return by.CheckPermission("connectors.read") == nil && by.SeesConnector(s, connector)
	case rec.Webhook != 0:
		return by.CheckPermission("webhooks.read") == nil
	case rec.Token != 0:
		return by.CheckPermission("access.read") == nil
	case rec.Node != "":
		return by.CheckPermission("cluster.read") == nil
	}
	return true
}

// conversationOf returns the conversation that a record is about. If retention has deleted it, the
// result has only the inbox and team of the record.
func conversationOf(s *store.State, rec store.Record) store.Conversation {
	if row, ok := s.ConversationIncludingDeleted(rec.Conversation); ok {
		return row
	}
	if s.Has(feature.InboxIsolation) {
		rec.Inbox = rec.OriginInbox()
	}
	return store.Conversation{Inbox: rec.Inbox, Assignment: store.Assignment{Team: rec.Team}}
}
