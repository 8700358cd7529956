package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// Each agent's last single sign-on is recorded in their credential. Below the feature level of that record it stays zero, and
// the functions of this file write nothing.

// RejectSignOn records that a node has rejected an agent's single sign-on. If the account is in no mapped group, the agent gets no
// conversations or notifications until they sign in or an admin dismisses the rejection. If that account is linked, it also ends
// the agent's sessions and lowers their role to agent. It moves no conversation, because a group may only have been renamed.
type RejectSignOn struct {
	// The id of the agent.
	ID store.AgentID `json:"id" cbor:"1,keyasint"`
	// The account at the identity provider.
	Identity store.Identity `json:"identity" cbor:"2,keyasint"`
	// The time, in Unix milliseconds, before which identity links no longer count.
	RelinkBeforeMs int64 `json:"relink_before_ms" cbor:"3,keyasint,omitempty"`
	// Why the sign-in was rejected.
	Reason string `json:"reason" cbor:"4,keyasint"`
	// The role from the identity provider, if it named one.
	Role string `json:"role" cbor:"5,keyasint,omitempty"`
}

// Validate implements Command.
func (c RejectSignOn) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	c.Identity.Check(&check)
	if c.Reason == "" {
		check.Add("/reason", "required", "give the reason why the sign-in was rejected")
	}
	check.CheckOneOf("/reason", c.Reason, store.SignOnRejections...)
	check.CheckOneOf("/role", c.Role, store.AgentRoleNames...)
	return check.Err()
}

func (c RejectSignOn) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.ID)
	}
	row, _ := tx.Credentials.Get(agent.Handle)
	isLinked := row.HasValidIdentityLink(tx.State, c.RelinkBeforeMs)
	if isLinked && row.Identity != c.Identity {
		return store.Result{}, linkedElsewhereRejection(agent)
	}
	result := store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}
	if agent.NotAdmitted && c.Reason == store.SignOnApproval {
		return result, nil // deciding on the link would end the report of an agent who is still locked out
	}
	role, _ := store.EnumValue(store.AgentRoleNames, c.Role)
	last := &row.LastSignOn
	last.AtMs, last.Role, last.Rejection = tx.NowMs, store.Role(role), c.Reason
	last.IsSettled = agent.Suspended
	if isLinked && c.Reason == store.SignOnNotAdmitted {
		last.WasAdmin = last.WasAdmin || agent.Role == store.RoleAdmin && !agent.Suspended
		tx.withdrawRights(agent)
	}
	row.Agent = agent.Handle
	tx.Credentials.Put(row)
	if isOpenlyNotAdmitted(row) && tx.Has(feature.RejectedAgentsSitOut) {
		tx.setNotAdmitted(agent.Handle, true)
	}
	return result, nil
}

func isOpenlyNotAdmitted(row store.Credential) bool {
	return row.HasOpenRejection() && row.LastSignOn.Rejection == store.SignOnNotAdmitted
}

func hasIdentityLink(s *store.State, agent store.AgentHandle) bool {
	row, _ := s.Credentials.Get(agent)
	return row.Identity != store.Identity{}
}

// setNotAdmitted makes a revision, because routing depends on the flag.
func (tx *Tx) setNotAdmitted(handle store.AgentHandle, isRejected bool) {
	agent, _ := tx.Agents.Get(handle)
	if agent.NotAdmitted == isRejected {
		return
	}
	agent.NotAdmitted, agent.Revision = isRejected, tx.Seq
	tx.Agents.Put(agent)
	tx.emit(store.Record{Event: store.AgentChanged, Agent: handle}, nil)
	if isRejected {
		tx.markOfferForWithdrawal(handle)
	}
}

// lockOutRejectedAgents applies the rejections that earlier feature levels have only recorded.
func (tx *Tx) lockOutRejectedAgents() {
	for row := range tx.Credentials.All() {
		if isOpenlyNotAdmitted(row) {
			tx.setNotAdmitted(row.Agent, true)
		}
	}
}

func notAdmittedRejection(agent store.Agent) *store.Rejection {
	return store.Reject(store.NotPermitted,
		"the identity provider does not admit agent %q; have them sign in again, or run rondo agent identity dismiss %s",
		agent.ID, agent.ID)
}

// withdrawRights also limits the agent's tokens, which have the agent's role. Published rules have a copy of the former role.
func (tx *Tx) withdrawRights(agent store.Agent) {
	if agent.Role != store.RoleAgent {
		agent.Role, agent.Revision = store.RoleAgent, tx.Seq
		tx.Agents.Put(agent)
		tx.emit(store.Record{Event: store.AgentChanged, Agent: agent.Handle}, nil)
	}
	if tx.endSessions(agent.Handle) {
		tx.emit(store.Record{Event: store.SignedOut, Agent: agent.Handle}, nil)
	}
}

// recordSignOn records a successful single sign-on of a linked agent.
func (tx *Tx) recordSignOn(agent store.Agent, c SignIn) {
	row, _ := tx.Credentials.Get(agent.Handle)
	last := store.LastSignOn{AtMs: tx.NowMs, Role: agent.Role}
	if c.Email != "" && !store.IsSameEmail(c.Email, agent.Email) {
		last.Email, last.IsEmailVerified = c.Email, !c.Unverified
		last.IsEmailDeclined = row.LastSignOn.IsEmailDeclined && store.IsSameEmail(c.Email, row.LastSignOn.Email)
	}
	row.Agent, row.LastSignOn = agent.Handle, last
	tx.Credentials.Put(row)
}

// settleRejection ends the report of an agent's rejected single sign-on and its effect on routing, and keeps the record.
func (tx *Tx) settleRejection(agent store.AgentHandle) {
	tx.setNotAdmitted(agent, false)
	if row, _ := tx.Credentials.Get(agent); row.HasOpenRejection() {
		row.LastSignOn.IsSettled, row.LastSignOn.WasAdmin = true, false
		tx.Credentials.Put(row)
	}
}

// settleIssuerEmail follows a change of the agent's address. After a change to a third address, the issuer's may have
// changed as well, so only the next sign-in can tell whether they differ.
func (tx *Tx) settleIssuerEmail(agent store.Agent) {
	row, _ := tx.Credentials.Get(agent.Handle)
	isAdopted := agent.Email != "" && store.IsSameEmail(agent.Email, row.LastSignOn.Email)
	if isAdopted || row.UndecidedEmail() != "" {
		row.IsAddressProved = isAdopted && row.LastSignOn.IsEmailVerified
		row.LastSignOn = withoutIssuerEmail(row.LastSignOn)
		tx.Credentials.Put(row)
	}
}

func withoutIssuerEmail(last store.LastSignOn) store.LastSignOn {
	last.Email, last.IsEmailVerified, last.IsEmailDeclined = "", false, false
	return last
}

// DismissSignOnRejection removes an agent from the problem of rejected sign-ins, and lets them get conversations again, until
// another sign-in is rejected.
type DismissSignOnRejection struct {
	// The id of the agent.
	ID store.AgentID `json:"id" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c DismissSignOnRejection) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	return check.Err()
}

func (DismissSignOnRejection) isAllowed(*Tx, store.Agent) bool { return false } // admins only

func (c DismissSignOnRejection) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.ID)
	}
	tx.settleRejection(agent.Handle)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}, nil
}

// DeclineIssuerEmail keeps an agent's email address although the issuer sends another one, until the issuer's changes again.
type DeclineIssuerEmail struct {
	// The id of the agent.
	ID store.AgentID `json:"id" cbor:"1,keyasint"`
	// The issuer's address, so that a newer one is not declined by mistake.
	Email string `json:"issuer_email" cbor:"2,keyasint"`
}

// Validate implements Command.
func (c DeclineIssuerEmail) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	if c.Email == "" {
		check.Add("/issuer_email", "required", "give the address that the issuer sends")
	}
	check.CheckEmail("/issuer_email", c.Email)
	return check.Err()
}

func (DeclineIssuerEmail) isAllowed(*Tx, store.Agent) bool { return false } // admins only

func (c DeclineIssuerEmail) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.ID)
	}
	row, _ := tx.Credentials.Get(agent.Handle)
	if !store.IsSameEmail(row.LastSignOn.Email, c.Email) {
		return store.Result{}, store.Reject(store.NotFound,
			"this is not the differing address that the issuer last sent; run rondo agent identity show %s", agent.ID)
	}
	row.LastSignOn.IsEmailDeclined = true
	tx.Credentials.Put(row)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}, nil
}

// GetsWork reports whether an agent has open conversations, or can get more without anybody changing their status. The
// result does not change with a break or the end of a shift.
func GetsWork(s *store.State, agent store.Agent) bool {
	isNamedBySetting := slices.ContainsFunc(usesOfAgent, func(find func(*store.State, store.AgentHandle) store.MessageList) bool {
		return len(find(s, agent.Handle)) > 0
	})
	if isNamedBySetting || s.OpenConversationCount(agent.Handle) > 0 {
		return true
	}
	followsShifts, _ := shiftStatus(s, agent.Handle)
	staysUnavailable := agent.Presence.Status == rotation.StatusUnavailable && agent.Presence.UntilMs == 0 && !followsShifts
	isOut := agent.Presence.Indefinite || staysUnavailable
	for team := range s.Members.TeamsOf(agent.Handle) {
		member, _ := s.Members.Lookup(team, agent.Handle)
		if member.Verdict == rotation.Eligible || !isOut && !agent.NotOnboarded {
			return true
		}
	}
	_, ownsContact := store.First(ContactsOwnedBy(s, agent.Handle))
	return !isOut && (ownsContact || len(RulesReferringTo(s, store.ResourceAgent, string(agent.ID))) > 0)
}
