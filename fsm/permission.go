package fsm

import (
	"cmp"
	"slices"
	"strings"
)

// A guarded command is restricted to certain agents. Other commands are open to every agent with
// the command's permission.
type guarded interface {
	// allowed reports whether the acting agent may run the command.
	allowed(tx *Tx, by Agent) bool
}

// A forbidding command supplies its own rejection for an agent who is not allowed to run it.
type forbidding interface {
	forbids(tx *Tx, by Agent) *Rejection
}

// anonymous is the principal of an unauthenticated request that was accepted by a node that did
// not yet know access control was on.
const anonymous = "system:anonymous"

// ViaOwner is the Via of a caller who presented the key from a node's data directory. That
// caller owns the machine and has every permission.
const ViaOwner = "owner"

// permit rejects a command that the caller is not authorised to run. While access control is
// off, the claimed principal is trusted: systems, connectors and unknown agents may do
// everything.
func permit(tx *Tx, c Command) error {
	if _, several := c.(MakeChanges); several {
		return nil // each change is authorised separately
	}
	if !tx.Settings.Access {
		return permitAgent(tx, c, agentOf(tx))
	}
	switch {
	case tx.via == "" && tx.actor != anonymous, tx.via == ViaOwner: // proposed by a node or its owner
		return nil
	}
	token, ok := TokenVia(tx.State, tx.via)
	if !ok {
		return goneVia(tx.via)
	}
	if tx.Semantics < accessSemantics {
		return permitBefore6(tx, token, c)
	}
	by := NewCaller(tx.State, tx.actor, &token)
	if r := cmp.Or(by.Lacks(RightOf(c)), unknownActor(tx.State, tx.actor)); r != nil {
		return r
	}
	if r := outOfReach(tx.State, by, c); r != nil {
		return r
	}
	return permitAgent(tx, c, by.Agent)
}

// unknownActor rejects a principal that names an agent who does not exist, or was removed.
func unknownActor(s *State, actor string) *Rejection {
	id, isAgent := strings.CutPrefix(actor, agentPrincipal)
	if _, known := s.Agents.ByID(AgentID(id)); isAgent && !known {
		return reject(NotPermitted, "the acting agent %q does not exist; create the agent first, or name another one", clip(id))
	}
	return nil
}

// PermittedRight returns why a principal with a token lacks a permission, or nil.
func PermittedRight(view *State, actor string, token Token, right Right) *Rejection {
	return cmp.Or(NewCaller(view, actor, &token).Lacks(right), unknownActor(view, actor))
}

// goneVia returns the rejection for a session or token that is no longer valid.
func goneVia(via string) *Rejection {
	if strings.HasPrefix(via, viaSession) {
		return reject(NotSignedIn, "you are signed out; sign in again")
	}
	return reject(NotSignedIn, "the token has been revoked or has expired; ask an admin for a new one")
}

// lacking returns a rejection that names the missing permission and the roles that have it.
func lacking(right RightRow, role Role) *Rejection {
	return reject(NotPermitted, "this request needs the permission %s, which the role %s does not have (roles that have it: %s); ask an admin", right.Right, role, right.Roles())
}

// agentPrincipal is the prefix of an agent's principal. The agent's id follows it.
const agentPrincipal = "agent:"

// agentOf returns the acting agent, even if removed, or the zero Agent.
func agentOf(tx *Tx) Agent {
	id, isAgent := strings.CutPrefix(tx.actor, agentPrincipal)
	if !isAgent {
		return Agent{}
	}
	by, _ := tx.Agents.EverByID(AgentID(id))
	return by
}

// permitAgent rejects a guarded command that the agent may not run on its particular target.
// Callers that are not agents always pass.
func permitAgent(tx *Tx, c Command, by Agent) error {
	g, ok := c.(guarded)
	switch {
	case !ok || by.Handle == 0:
		return nil
	case by.Removed:
		return reject(NotPermitted, "agent %q has been removed and cannot make this change; ask an admin", by.ID)
	case by.Role == RoleAdmin || g.allowed(tx, by):
		return nil
	}
	if by.Handle == noAgent {
		return reject(NotPermitted, "the token has the role %s and names no agent, so it cannot do this; name an agent in Rondo-Actor, or use a token with a higher role", by.Role)
	}
	if f, ok := c.(forbidding); ok {
		return f.forbids(tx, by)
	}
	return reject(NotPermitted, "agent %q has the role %s, which does not allow this; ask a supervisor or an admin", by.ID, by.Role)
}

// Permitted runs Apply's authorisation check against a read view, for requests that a node
// serves locally. It returns nil if the command is permitted.
func Permitted(view *State, actor, via string, c Command) *Rejection {
	r, _ := permit(&Tx{State: view, actor: actor, via: via}, c).(*Rejection) //nolint:errorlint // permit gives nothing else
	return r
}

// PermittedNotifications returns why a caller may not read an agent's notifications and
// preferences, or nil.
func PermittedNotifications(view *State, by Caller, agent Agent) *Rejection {
	if !by.reachesAgent(view, agent.Handle) {
		return outOfScope(by)
	}
	r, _ := permitAgent(&Tx{State: view}, ReadNotifications{Agent: agent.ID}, by.Agent).(*Rejection) //nolint:errorlint // it gives nothing else
	return r
}

// Admin-only commands.

func (PutAgent) allowed(*Tx, Agent) bool          { return false }
func (DeleteAgent) allowed(*Tx, Agent) bool       { return false }
func (PutGroup) allowed(*Tx, Agent) bool          { return false }
func (PutGroupMember) allowed(*Tx, Agent) bool    { return false }
func (DeleteGroupMember) allowed(*Tx, Agent) bool { return false }
func (DeleteGroup) allowed(*Tx, Agent) bool       { return false }
func (DeleteTeam) allowed(*Tx, Agent) bool        { return false }
func (PutInbox) allowed(*Tx, Agent) bool          { return false }
func (PutInboxAccess) allowed(*Tx, Agent) bool    { return false }
func (DeleteInboxAccess) allowed(*Tx, Agent) bool { return false }
func (PutInboxMember) allowed(*Tx, Agent) bool    { return false }
func (DeleteInboxMember) allowed(*Tx, Agent) bool { return false }
func (DeleteInbox) allowed(*Tx, Agent) bool       { return false }

// A team can be changed by any supervisor and by the team's own supervisors, but only an admin
// can change its list of supervisors.
func (c PutTeam) allowed(tx *Tx, by Agent) bool {
	team, ok := tx.Teams.ByID(c.ID)
	if !ok || !supervises(team, by) {
		return false
	}
	var check checker
	return slices.Equal(resolveListed(tx.State, &check, "", c.Supervisors), team.Supervisors)
}

// Supervisors can add and remove members. Agents can join and leave if the team allows it.
func (c PutMember) allowed(tx *Tx, by Agent) bool    { return mayMove(tx, c.Team, c.Agent, by) }
func (c DeleteMember) allowed(tx *Tx, by Agent) bool { return mayMove(tx, c.Team, c.Agent, by) }

func mayMove(tx *Tx, id TeamID, agent AgentID, by Agent) bool {
	team, _ := tx.Teams.ByID(id)
	return supervises(team, by) || team.SelfJoin && agent == by.ID
}

// Re-sorting a ring needs the same authority as changing the team.
func (c ResortRotation) allowed(tx *Tx, by Agent) bool {
	team, _ := tx.Teams.ByID(c.Team)
	return supervises(team, by)
}

// Only supervisors can refund turns, so agents cannot refund their own.
func (RefundDecision) allowed(_ *Tx, by Agent) bool { return by.Role == RoleSupervisor }

// Agents set their own presence. Supervisors can set anyone's.
func (c PutPresence) allowed(_ *Tx, by Agent) bool {
	return c.Agent == by.ID || by.Role == RoleSupervisor
}
func (c DeletePlan) allowed(_ *Tx, by Agent) bool {
	return c.Agent == by.ID || by.Role == RoleSupervisor
}

// Agents renew only their own lease. A gateway that renews many acts as a system or a connector.
func (c RenewPresence) allowed(_ *Tx, by Agent) bool {
	return by.Role == RoleSupervisor || !slices.ContainsFunc(c.Agents, func(id AgentID) bool { return id != by.ID })
}
func (c ReleaseAgent) allowed(_ *Tx, by Agent) bool {
	return c.Agent == by.ID || by.Role == RoleSupervisor
}

func supervises(team Team, agent Agent) bool {
	return agent.Role == RoleSupervisor || slices.Contains(team.Supervisors, agent.Handle)
}
