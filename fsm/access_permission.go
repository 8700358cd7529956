package fsm

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A restrictedCommand command is restricted to certain agents. Other commands are open to every
// agent with the command's permission.
type restrictedCommand interface {
	// isAllowed reports whether the acting agent may run the command.
	isAllowed(tx *Tx, by store.Agent) bool
}

// A customForbiddenCommand command supplies its own rejection for an agent who is not allowed to
// run it.
type customForbiddenCommand interface {
	forbiddenRejection(tx *Tx, by store.Agent) *store.Rejection
}

// anonymous is the principal of an unauthenticated request that was accepted by a node that did
// not yet know access control was on.
const anonymous = "system:anonymous"

// ViaOwner is the Via of a caller who presented the key from a node's data directory. That
// caller owns the machine and has every permission.
const ViaOwner = "owner"

// authorize rejects a command that the caller is not authorised to run. While access control is
// off, the claimed principal is trusted: systems, connectors and unknown agents may do
// everything.
func (tx *Tx) authorize(c Command) error {
	if _, several := c.(MakeChanges); several {
		return nil // each change is authorised separately
	}
	token, ok := tx.State.TokenByVia(tx.via)
	if tx.via != "" { // a connector may still report what the agent did at a help desk
		if r := rejectSuspendedCaller(tx.State, tx.actor, token); r != nil {
			return r
		}
	}
	if !tx.Settings.AccessControlOn {
		return tx.authorizeAgent(c, tx.callerAgent())
	}
	switch {
	case tx.via == "" && tx.actor != anonymous, tx.via == ViaOwner: // proposed by a node or its owner
		return nil
	}
	if !ok {
		return invalidCredentialRejection(tx.via)
	}
	if !tx.Has(feature.CallerPermissions) {
		return tx.legacyAuthorize(token, c)
	}
	by := NewCaller(tx.State, tx.actor, &token)
	if r := cmp.Or(by.CheckPermission(PermissionOf(c)), rejectUnknownActor(tx.State, tx.actor)); r != nil {
		return r
	}
	if r := cmp.Or(rejectOutOfScope(tx.State, by, c), rejectPrivilegeEscalation(tx.State, by, c)); r != nil {
		return r
	}
	return tx.authorizeAgent(c, by.Agent)
}

// rejectUnknownActor rejects a principal that names an agent who does not exist, or was removed.
func rejectUnknownActor(s *store.State, actor string) *store.Rejection {
	id, isAgent := strings.CutPrefix(actor, agentPrincipal)
	if _, known := s.Agents.ByID(store.AgentID(id)); isAgent && !known {
		return store.Reject(store.NotPermitted, "the acting agent %q does not exist; create the agent first, or name another one", store.TruncateText(id))
	}
	return nil
}

// CheckPermission returns why a principal with a token lacks a permission, or nil.
func CheckPermission(view *store.State, actor string, token store.Token, right Permission) *store.Rejection {
	return cmp.Or(rejectSuspendedCaller(view, actor, token), NewCaller(view, actor, &token).CheckPermission(right), rejectUnknownActor(view, actor))
}

// invalidCredentialRejection returns the rejection for a session or token that is no longer valid.
func invalidCredentialRejection(via string) *store.Rejection {
	if strings.HasPrefix(via, store.ViaSession) {
		return store.Reject(store.NotSignedIn, "you are signed out; sign in again")
	}
	return store.Reject(store.NotSignedIn, "the token has been revoked or has expired; ask an admin for a new one")
}

// missingPermissionRejection returns a rejection that names the missing permission and the roles
// that have it. Apply stores the rejection, so it names only the roles of the given feature level.
func missingPermissionRejection(right PermissionInfo, role store.Role, level uint32) *store.Rejection {
	if !feature.IntegrationRole.ActiveAt(level) {
		right.roles &^= integrations
	}
	return store.Reject(store.NotPermitted, "this request needs the permission %s, which the role %s does not have (roles that have it: %s); ask an admin", right.Permission, role, right.Roles())
}

// agentPrincipal is the prefix of an agent's principal. The agent's id follows it.
const agentPrincipal = "agent:"

// callerAgent returns the acting agent, even if removed, or the zero Agent.
func (tx *Tx) callerAgent() store.Agent {
	id, isAgent := strings.CutPrefix(tx.actor, agentPrincipal)
	if !isAgent {
		return store.Agent{}
	}
	by, _ := tx.Agents.ByIDIncludingRemoved(store.AgentID(id))
	return by
}

// authorizeAgent rejects a guarded command that the agent may not run on its particular target.
// Callers that are not agents always pass.
func (tx *Tx) authorizeAgent(c Command, by store.Agent) error {
	if r := cmp.Or(rejectActionAffectingColleagues(tx.State, c, by), tx.rejectBotAfterHandoff(c, by)); r != nil {
		return r
	}
	g, ok := c.(restrictedCommand)
	switch {
	case !ok || by.Handle == 0:
		return nil
	case by.Removed:
		return store.Reject(store.NotPermitted, "agent %q has been removed and cannot make this change; ask an admin", by.ID)
	case by.Role == store.RoleAdmin || g.isAllowed(tx, by):
		return nil
	}
	if by.Handle == store.NoAgent {
		return store.Reject(store.NotPermitted, "the token has the role %s and names no agent, so it cannot do this; name an agent in Rondo-Actor, or use a token with a higher role", by.Role)
	}
	if f, ok := c.(customForbiddenCommand); ok {
		return f.forbiddenRejection(tx, by)
	}
	return roleRejection(by)
}

func roleRejection(by store.Agent) *store.Rejection {
	return store.Reject(store.NotPermitted, "agent %q has the role %s, which does not allow this; ask a supervisor or an admin", by.ID, by.Role)
}

// CheckAuthorized runs Apply's authorisation check against a read view, for requests that a node
// serves locally. It returns nil if the command is permitted.
func CheckAuthorized(view *store.State, actor, via string, c Command) *store.Rejection {
	r, _ := (&Tx{State: view, actor: actor, via: via}).authorize(c).(*store.Rejection) //nolint:errorlint // permit gives nothing else
	return r
}

// CheckNotificationAccess returns why a caller may not read an agent's notifications and
// preferences, or nil.
func CheckNotificationAccess(view *store.State, by Caller, agent store.Agent) *store.Rejection {
	if !by.hasAgentInScope(view, agent.Handle) {
		return outOfScopeRejection(by)
	}
	r, _ := (&Tx{State: view}).authorizeAgent(ReadNotifications{Agent: agent.ID}, by.Agent).(*store.Rejection) //nolint:errorlint // it gives nothing else
	return r
}

// Admin-only commands.

func (PutAgent) isAllowed(*Tx, store.Agent) bool          { return false }
func (DeleteAgent) isAllowed(*Tx, store.Agent) bool       { return false }
func (PutGroup) isAllowed(*Tx, store.Agent) bool          { return false }
func (PutGroupMember) isAllowed(*Tx, store.Agent) bool    { return false }
func (DeleteGroupMember) isAllowed(*Tx, store.Agent) bool { return false }
func (DeleteGroup) isAllowed(*Tx, store.Agent) bool       { return false }
func (DeleteTeam) isAllowed(*Tx, store.Agent) bool        { return false }
func (PutInbox) isAllowed(*Tx, store.Agent) bool          { return false }
func (PutInboxAccess) isAllowed(*Tx, store.Agent) bool    { return false }
func (DeleteInboxAccess) isAllowed(*Tx, store.Agent) bool { return false }
func (PutInboxMember) isAllowed(*Tx, store.Agent) bool    { return false }
func (DeleteInboxMember) isAllowed(*Tx, store.Agent) bool { return false }
func (DeleteInbox) isAllowed(*Tx, store.Agent) bool       { return false }

// A team can be changed by any supervisor and by the team's own supervisors, but only an admin
// can change its list of supervisors.
func (c PutTeam) isAllowed(tx *Tx, by store.Agent) bool {
	team, ok := tx.Teams.ByID(c.ID)
	if !ok || !store.SupervisesTeam(team, by) {
		return false
	}
	var check store.Validator
	return slices.Equal(resolveAgentList(tx.State, &check, "", c.Supervisors), team.Supervisors)
}

// Supervisors can add and remove members, and set weights. Agents can join and leave if the team allows it.
func (c PutMember) isAllowed(tx *Tx, by store.Agent) bool {
	return tx.canChangeMembership(c.Team, c.Agent, by) && !c.changesOwnWeight(tx, by)
}

func (c PutMember) changesOwnWeight(tx *Tx, by store.Agent) bool {
	team, _ := tx.Teams.ByID(c.Team)
	m, _ := tx.Members.Lookup(team.Handle, by.Handle)
	return tx.Has(feature.OwnWeightProtected) && c.Weight != nil && *c.Weight != uint32(max(m.Weight, 1)) && !store.SupervisesTeam(team, by)
}

func (c PutMember) forbiddenRejection(tx *Tx, by store.Agent) *store.Rejection {
	if !tx.canChangeMembership(c.Team, c.Agent, by) {
		return roleRejection(by)
	}
	return store.Reject(store.NotPermitted, "agent %q cannot set their own weight in team %q; omit weight, or ask a supervisor", by.ID, c.Team)
}

func (c DeleteMember) isAllowed(tx *Tx, by store.Agent) bool {
	return tx.canChangeMembership(c.Team, c.Agent, by)
}

func (tx *Tx) canChangeMembership(id store.TeamID, agent store.AgentID, by store.Agent) bool {
	team, _ := tx.Teams.ByID(id)
	return store.SupervisesTeam(team, by) || team.SelfJoin && agent == by.ID
}

// Re-sorting a ring needs the same authority as changing the team.
func (c ResortRotation) isAllowed(tx *Tx, by store.Agent) bool {
	team, _ := tx.Teams.ByID(c.Team)
	return store.SupervisesTeam(team, by)
}

// Only supervisors can refund turns, so agents cannot refund their own.
func (RefundDecision) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

// Agents set their own presence. Supervisors can set anyone's.
func (c PutPresence) isAllowed(_ *Tx, by store.Agent) bool {
	return c.Agent == by.ID || by.Role == store.RoleSupervisor
}
func (c DeletePlan) isAllowed(_ *Tx, by store.Agent) bool {
	return c.Agent == by.ID || by.Role == store.RoleSupervisor
}

// Agents renew only their own lease. A gateway that renews many acts as a system or a connector.
func (c RenewPresence) isAllowed(_ *Tx, by store.Agent) bool {
	return by.Role == store.RoleSupervisor || !slices.ContainsFunc(c.Agents, func(id store.AgentID) bool { return id != by.ID })
}
func (c ReleaseAgent) isAllowed(_ *Tx, by store.Agent) bool {
	return c.Agent == by.ID || by.Role == store.RoleSupervisor
}

// rejectActionAffectingColleagues rejects a command with which an agent could change what colleagues receive, if the
// cluster restricts agents or the command would withdraw a colleague's offer in an inbox where only
// supervisors reassign.
func rejectActionAffectingColleagues(s *store.State, c Command, by store.Agent) (r *store.Rejection) {
	if !isPlainTeamMember(s, store.Team{}, by) || !s.Settings.RestrictAgents && s.Offers.OpenByAgent.Len() == 0 {
		return nil
	}
	right := PermissionOf(c).broadest()
	switch {
	case right == "conversations.note", right == "contacts.follow":
		return nil
	case s.Settings.RestrictAgents && (right == "contacts.write" || mayCreateOrQueueConversation(c)):
		return store.Reject(store.NotPermitted, "agents cannot edit contacts or create conversations, inbound messages and leads while restrict_agents is on; ask a supervisor")
	}
	forEachStringField(c, func(id any) {
		if id, ok := id.(store.ConversationID); ok && r == nil {
			if row, found := s.Conversations.ByID(id); found {
				r = rejectChangeAffectingColleagues(s, c, row, by)
			}
		}
	})
	return r
}

// mayCreateOrQueueConversation reports whether c can create a conversation, or make one wait for an agent. An outbound
// conversation counts too, because its creator could claim it and have it requeued.
func mayCreateOrQueueConversation(c Command) bool {
	if message, ok := c.(AddMessage); ok {
		return message.Direction != store.DirectionNames[store.Outbound]
	}
	return PermissionOf(c) == "conversations.open" || PermissionOf(c) == "messages.receive"
}

// rejectChangeAffectingColleagues is rejectActionAffectingColleagues for one conversation that c names.
func rejectChangeAffectingColleagues(s *store.State, c Command, row store.Conversation, by store.Agent) *store.Rejection {
	team, inTeam := s.Teams.Get(row.Assignment.Team)
	inbox, _ := s.Inboxes.Get(row.Inbox)
	offer, offered := s.Offers.OpenOfferOfConversation(row.Handle)
	_, member := s.Members.Lookup(team.Handle, by.Handle)
	_, claims := c.(ClaimConversation)
	_, replies := c.(AddMessage)
	isTakenByReply := row.Assignment.Assignee == 0 || endsPendingByReply(s, &row)
	switch {
	case !isPlainTeamMember(s, team, by), row.Assignment.Assignee == by.Handle, offered && offer.Agent == by.Handle:
		return nil
	case offered && (s.Settings.RestrictAgents || inbox.Rules.Reassign == store.ReassignSupervisors):
		return store.Reject(store.NotPermitted, "conversation %q is offered to %q, and only a supervisor can change it until the offer ends", row.ID, s.Agents.IDOf(offer.Agent))
	case !s.Settings.RestrictAgents:
		return nil
	case (claims || replies && isTakenByReply) && (member || !inTeam):
		return nil
	}
	return store.Reject(store.NotPermitted, "while restrict_agents is on, agents can change only their own conversations and claim those of their teams; ask a supervisor to change conversation %q", row.ID)
}
