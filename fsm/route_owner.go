package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A contact's owner receives the contact's conversations without a turn. If the owner is absent
// and the inbox is set to wait, the conversation is held in the team inbox, where anyone may
// claim it, until the owner returns.

// tryAssignToContactOwner assigns c to its contact's owner or the owner's deputy, or holds it for the
// owner. It reports false if c should be routed as if there were no owner.
func (tx *Tx) tryAssignToContactOwner(c *store.Conversation, inbox store.Inbox, owner store.AgentHandle, event store.EventType) bool {
	if ignoresOwners(tx.State, c) {
		return false
	}
	direct := directAssignment{route: routeOwner, conversation: c, inbox: &inbox, team: inbox.Team, agent: owner}
	failed := direct.failedChecks(tx.State)
	if failed&checkNotExcluded != 0 {
		tx.addNote(store.OwnerExcluded)
		return false
	}
	if failed == 0 && tx.yieldToHeldBack(inbox.Team, c, owner) {
		failed = direct.failedChecks(tx.State)
	}
	failed |= failIf(tx.isBehindDeferredReservation(inbox.Team, c, owner) || tx.isBehindDeferredWork(inbox.Team, c, owner), checkCapacity)
	access, rule := failed&checkAccessList == 0, inbox.Rules.WhenOwnerAbsent
	switch {
	case failed&checkServes != 0: // a deputy stands in only for what the owner would get
		tx.addNote(store.OwnerCannotServe)
	case !tx.isAvailableForTeam(inbox.Team, owner) && tx.tryAssignToDeputy(c, inbox, owner, event):
		return true
	case failed&checkNotSuspended != 0: // a suspension has no end to wait for
		tx.notes = append(tx.notes, store.OwnerAbsent)
	case failed == 0, rule == store.OwnerKeep && tx.yieldAndCheckAbsentOwner(direct):
		tx.assignRoutedToOwner(c, inbox.Team, owner, event)
		return true
	case access && rule == store.OwnerReassign && tx.holdForWrapUp(c, inbox, owner, event):
		return true
	case access && (rule != store.OwnerReassign || isBlockedOnlyByWrapUp(tx.State, inbox.Team, owner)):
		// Even OwnerKeep does not exceed the owner's capacity.
		tx.setAssignment(c,
			store.Assignment{State: store.StateManual, Cause: store.CauseOwnerAbsent, SinceMs: tx.NowMs, Team: inbox.Team, ReservedFor: owner},
			store.Decision{Kind: store.DecidedWaiting, Trigger: event, PreviousAssignee: c.Assignment.Assignee, Cause: store.CauseOwnerAbsent}, event)
		return true
	case !access:
		tx.notes = append(tx.notes, store.OwnerNoAccess)
	default:
		tx.notes = append(tx.notes, store.OwnerAbsent)
	}
	return false
}

// tryOwnersInTeam routes c to the owner of its contact or account, who gets it in the given team.
func (tx *Tx) tryOwnersInTeam(c *store.Conversation, inbox store.Inbox, team store.TeamHandle, event store.EventType) bool {
	inbox.Team = team
	owner := ownerOf(tx.State, tx.State.ContactOf(*c))
	if owner == 0 {
		return tx.tryAssignToAccountOwner(c, inbox, event)
	}
	if event == store.ConversationReopened && tx.isReopenerBarred(*c, owner) {
		return false
	}
	return tx.tryAssignToContactOwner(c, inbox, owner, event) || tx.tryAssignToAccountOwner(c, inbox, event)
}

// backupTeamOf returns the rule's team that gets c only if its owner does not, or 0.
func backupTeamOf(s *store.State, c *store.Conversation) store.TeamHandle {
	if !isInTeamOfRule(c) || !c.Constraints.BacksUpOwner {
		return 0
	}
	team, _ := s.Teams.GetUnlessRemoved(c.HomeTeam)
	return team.Handle
}

// yieldAndCheckAbsentOwner is yieldAndCheck without the presence check. It reports whether the owner passes.
func (tx *Tx) yieldAndCheckAbsentOwner(direct directAssignment) bool {
	direct.waiveOptional = true
	if !tx.Has(feature.OwnerYieldsToQueue) {
		return tx.legacyAbsentOwnerMayTake(direct)
	}
	return tx.yieldAndCheck(direct) == 0
}

func (tx *Tx) assignRoutedToOwner(c *store.Conversation, team store.TeamHandle, owner store.AgentHandle, event store.EventType) {
	tx.setAssignment(c,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: team, Assignee: owner},
		store.Decision{Kind: store.DecidedOwner, Trigger: event, PreviousAssignee: c.Assignment.Assignee}, event)
}

// isAvailableForTeam reports whether the agent is available for a team, by the member's verdict or,
// for a non-member, by presence. A drain allowance is ignored, because a direct assignment uses no
// turn.
func (tx *Tx) isAvailableForTeam(team store.TeamHandle, handle store.AgentHandle) bool {
	return isAvailableIn(tx.State, team, handle)
}

func isAvailableIn(s *store.State, team store.TeamHandle, handle store.AgentHandle) bool {
	if m, member := s.Members.Lookup(team, handle); member {
		return m.Verdict.AllowsDirectAssignment() || isOnlyOffered(s, m)
	}
	agent, ok := s.Agents.GetUnlessRemoved(handle)
	return ok && !agent.NotOnboarded && !agent.IsLockedOut() && agent.Presence.Status == rotation.StatusAvailable
}

// isOnlyOffered reports whether the member is at work with an open offer. That verdict hides any limit, which the caller checks.
func isOnlyOffered(s *store.State, m store.Member) bool {
	return m.Verdict == rotation.Offered && s.Has(feature.OffersAreNoAbsence)
}

// ownerOf returns the contact's owner, or 0 if there is none or the owner was removed.
func ownerOf(s *store.State, contact store.Contact) store.AgentHandle {
	owner, _ := s.Agents.GetUnlessRemoved(contact.Owner)
	return owner.Handle
}

// ownerFor returns the owner of c's contact, or 0 if there is none or c ignores owners.
func ownerFor(s *store.State, c *store.Conversation) store.AgentHandle {
	if ignoresOwners(s, c) {
		return 0
	}
	return ownerOf(s, s.ContactOf(*c))
}

// ignoresOwners reports whether c is a lead that neither goes to an owner nor makes one.
func ignoresOwners(s *store.State, c *store.Conversation) bool {
	return c.Lead && formsIgnoreOwners(s, s.Conversations.OriginInboxOf(c))
}

func formsIgnoreOwners(s *store.State, handle store.InboxHandle) bool {
	inbox := s.Inboxes.Find(handle)
	return inbox != nil && inbox.Rules.FormOwners == store.FormsIgnoreOwners
}

// assignReserved assigns a conversation that was held for an owner or default assignee, to them or their deputy.
func (tx *Tx) assignReserved(c *store.Conversation, owner store.AgentHandle, trigger store.EventType) {
	d := store.Decision{Kind: store.DecidedOwner, Trigger: trigger}
	switch cause := c.Assignment.Cause; {
	case owner != c.Assignment.ReservedFor:
		d = deputyDecision(tx.State, c, c.Assignment.ReservedFor, trigger)
	case cause == store.CauseMode:
		d.Kind = store.DecidedDefaultAssignee
	case (cause == store.CauseAccountOwnerAbsent || cause == store.CauseOwnerWrapUp) && tx.State.ContactOf(*c).Owner != owner:
		d = reservedAccountOwner(tx.State, c).decision(tx.State, trigger, 0)
	}
	tx.setAssignment(c, store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: owner}, d, store.ConversationAssigned)
}

// An accountOwner is the owner of a contact's account, and what makes them the owner.
type accountOwner struct {
	agent     store.AgentHandle   // 0: none
	saved     store.AccountHandle // 0: the account has no row
	colleague store.ContactHandle // 0: the saved account names the agent
}

// accountOwnerOf returns the owner of the account of c's contact under the inbox's setting, and
// whether the contact has an account. A contact with an owner of their own has none here.
func accountOwnerOf(s *store.State, c *store.Conversation, inbox store.Inbox) (owner accountOwner, belongs bool) {
	if inbox.SameCompany == nil || ignoresOwners(s, c) {
		return owner, false
	}
	contact := s.ContactOf(*c)
	if contact.Blocked || ownerOf(s, contact) != 0 {
		return owner, false
	}
	return ownerOfContactAccount(s, contact, inbox)
}

// ownerOfContactAccount is accountOwnerOf without regard to the contact's own owner. The inbox must set SameCompany.
func ownerOfContactAccount(s *store.State, contact store.Contact, inbox store.Inbox) (owner accountOwner, belongs bool) {
	accounts := s.AccountMemberships(&contact, inbox.SameCompany)
	for i, m := range accounts {
		accounts[i].IgnoreAgentChoices = inbox.Rules.Reassign == store.ReassignSupervisors
		if agent, colleague := s.AccountOwner(accounts[i : i+1]); agent != 0 {
			return accountOwner{agent, m.Saved.Handle, colleague}, true
		}
	}
	return owner, len(accounts) > 0
}

// decision returns the decision that gives a conversation to o.
func (o accountOwner) decision(s *store.State, trigger store.EventType, before store.AgentHandle) store.Decision {
	d := store.Decision{Kind: store.DecidedAccountOwner, Trigger: trigger, PreviousAssignee: before}
	if s.Has(feature.CheckableOwners) {
		d.Account, d.Colleague = o.saved, o.colleague
	}
	return d
}

// tryAssignToAccountOwner assigns c to the owner of its contact's account or to that owner's deputy, or
// reserves it for the owner. It reports false if the caller must continue routing.
func (tx *Tx) tryAssignToAccountOwner(c *store.Conversation, inbox store.Inbox, event store.EventType) bool {
	account, belongs := accountOwnerOf(tx.State, c, inbox)
	owner, records := account.agent, tx.records
	if owner == 0 {
		if belongs {
			c.AwaitsAccount = inbox.Handle
		}
		return false
	}
	if !tx.isAvailableForTeam(inbox.Team, owner) && tx.tryAssignToDeputy(c, inbox, owner, event) {
		return true
	}
	rule := inbox.Rules.WhenOwnerAbsent
	direct := directAssignment{route: routeAccountOwner, conversation: c, inbox: &inbox, team: inbox.Team, agent: owner, waiveOptional: rule == store.OwnerKeep}
	switch failed := tx.yieldAndCheck(direct); {
	case failed&^(checkPresence|checkLimits) != 0: // waiting would not help
	case failed == 0:
		if tx.Has(feature.AccountOwnerRechecked) && tx.records != records { // the work served ahead of c may have changed an owner
			own := ownerOf(tx.State, tx.State.ContactOf(*c))
			return own != 0 && tx.tryAssignToContactOwner(c, inbox, own, event) || tx.tryAssignToAccountOwner(c, inbox, event)
		}
		tx.setAssignment(c,
			store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: owner},
			account.decision(tx.State, event, c.Assignment.Assignee), event)
		return true
	case rule == store.OwnerReassign && tx.holdForWrapUp(c, inbox, owner, event):
		return true
	case rule != store.OwnerReassign || isBlockedOnlyByWrapUp(tx.State, inbox.Team, owner):
		c.AwaitsAccount = inbox.Handle
		tx.setAssignment(c,
			store.Assignment{State: store.StateManual, Cause: store.CauseAccountOwnerAbsent, SinceMs: tx.NowMs, Team: inbox.Team, ReservedFor: owner},
			store.Decision{Kind: store.DecidedWaiting, Trigger: event, PreviousAssignee: c.Assignment.Assignee, Cause: store.CauseAccountOwnerAbsent}, event)
		return true
	}
	tx.addNote(store.AccountOwnerSkipped)
	return false
}

// reservedAccountOwner returns the present owner of the account for whose owner c was reserved.
func reservedAccountOwner(s *store.State, c *store.Conversation) accountOwner {
	handle := c.AwaitsAccount
	if c.Assignment.Cause == store.CauseOwnerWrapUp && !c.IsStandaloneLead() {
		handle = c.Inbox
	}
	inbox, _ := s.Inboxes.Get(handle)
	owner, _ := accountOwnerOf(s, c, inbox)
	return owner
}

// awaitsAccountOwner reports whether c, which was reserved for its account's owner, would still go
// to the agent in that role.
func awaitsAccountOwner(s *store.State, c *store.Conversation, agent store.AgentHandle) bool {
	return reservedAccountOwner(s, c).agent == agent && assigneeCriteriaOf(s, c.Assignment.Team, c).allows(agent)
}

// addNote adds a note to the next decision once, although several rule steps may try the same route.
func (tx *Tx) addNote(note store.DecisionNote) {
	if !slices.Contains(tx.notes, note) {
		tx.notes = append(tx.notes, note)
	}
}

// inboxSettingsForLead returns the settings with which a lead that is bound for team goes to an
// owner: those of the form's inbox, if there is one. Its limits do not apply to a lead.
func inboxSettingsForLead(s *store.State, team store.TeamHandle, form store.InboxHandle) store.Inbox {
	inbox, _ := s.Inboxes.Get(form)
	settings := store.Inbox{Handle: inbox.Handle, Team: team, SameCompany: inbox.SameCompany}
	settings.Rules.WhenOwnerAbsent, settings.Rules.Reassign = inbox.Rules.WhenOwnerAbsent, inbox.Rules.Reassign
	if s.Has(feature.LeadOwnersNeedAccess) {
		settings.People.Access = inbox.People.Access
	}
	return settings
}

// tryAccountOwnerForLead is tryAssignToAccountOwner for a lead that is bound for team.
func (tx *Tx) tryAccountOwnerForLead(lead *store.Conversation, team store.TeamHandle, form store.InboxHandle, event store.EventType) bool {
	if tx.Inboxes.ByCompany.Len() == 0 {
		return false
	}
	inbox := accountSettingsForLead(tx.State, team, form)
	if inbox.Handle != form {
		inbox.People.Access = nil // only the form's list applies
		if account, _ := accountOwnerOf(tx.State, lead, inbox); account.agent != 0 && !mayOwnFormLead(tx.State, form, account.agent) {
			tx.addNote(store.AccountOwnerSkipped)
			return false
		}
	}
	return tx.tryAssignToAccountOwner(lead, inbox, event)
}

// accountSettingsForLead returns the settings of the form's inbox if that routes by account, and otherwise of the team's
// oldest inbox that does.
func accountSettingsForLead(s *store.State, team store.TeamHandle, form store.InboxHandle) store.Inbox {
	inbox := inboxSettingsForLead(s, team, form)
	if key, ok := s.Inboxes.ByCompany.Next(store.CompanyInboxKey{Team: team}); inbox.SameCompany == nil && ok && key.Team == team {
		return inboxSettingsForLead(s, team, key.Inbox)
	}
	return inbox
}

// accountSettingsOf returns the settings under which c goes to the owner of an account.
func accountSettingsOf(s *store.State, c *store.Conversation) store.Inbox {
	if c.IsStandaloneLead() {
		return accountSettingsForLead(s, cmp.Or(c.RepliesTo.Team, c.Assignment.Team), s.Conversations.OriginInboxOf(c))
	}
	inbox, _ := s.Inboxes.Get(c.Inbox)
	return inbox
}

// An absent agent can name a deputy. The deputy receives the conversations that would go to the
// agent without a turn: as owner, last assignee or default assignee, or by name from a rule,
// fallback or escalation. Rotations skip the absent agent as usual, because otherwise the deputy
// would get two turns.

// maxDeputies limits the length of a chain of deputies.
const maxDeputies = 8

// tryAssignToDeputy assigns c to the absent agent's deputy. It reports false if there is no eligible
// deputy, and the caller continues routing.
func (tx *Tx) tryAssignToDeputy(c *store.Conversation, inbox store.Inbox, absent store.AgentHandle, event store.EventType) bool {
	deputy := deputyOf(tx.State, c, inbox, absent)
	for deputy != 0 && tx.yieldToHeldBackIfEnabled(inbox.Team, c, deputy) {
		deputy = deputyOf(tx.State, c, inbox, absent)
	}
	if deputy == 0 || tx.isBehindDeferredWork(inbox.Team, c, deputy) {
		return false
	}
	tx.setAssignment(c,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: deputy},
		deputyDecision(tx.State, c, absent, event), event)
	return true
}

// deputyDecision returns the decision that gives c to a deputy of the absent agent.
func deputyDecision(s *store.State, c *store.Conversation, absent store.AgentHandle, trigger store.EventType) store.Decision {
	agent, _ := s.Agents.Get(absent)
	verdict := rotation.Judge(agent.Presence.Status, rotation.AssignToAvailable)
	return store.Decision{Kind: store.DecidedDeputy, Trigger: trigger, PreviousAssignee: c.Assignment.Assignee,
		Skipped: []store.SkippedMember{{Agent: absent, Verdict: verdict}}, Counts: []store.SkipCount{{Verdict: verdict, N: 1}}}
}

// agentOrDeputy returns the named agent's deputy if the agent is absent and has an eligible one, or
// else the named agent.
func (tx *Tx) agentOrDeputy(c *store.Conversation, named store.AgentHandle) (agent store.AgentHandle, notes []store.DecisionNote) {
	inbox := servingInbox(tx.State, *c)
	if tx.Has(feature.DeputyUsesTeamLimits) {
		inbox.Team = c.Assignment.Team // the deputy gets c in this team, so its limits apply
	}
	if deputy := deputyOf(tx.State, c, inbox, named); deputy != 0 {
		return deputy, []store.DecisionNote{store.DeputyInstead}
	}
	return named, nil
}

// deputyOf returns the absent agent's deputy, or 0. If the deputy cannot take c, for example
// because of absence, capacity or access, the deputy's own deputy is tried.
func deputyOf(s *store.State, c *store.Conversation, inbox store.Inbox, absent store.AgentHandle) store.AgentHandle {
	agent, _ := s.Agents.GetUnlessRemoved(absent)
	asked := []store.AgentHandle{absent}
	for at := agent.Presence.Deputy; at != 0 && !slices.Contains(asked, at) && len(asked) <= maxDeputies; {
		deputy, exists := s.Agents.GetUnlessRemoved(at)
		direct := directAssignment{route: routeDeputy, conversation: c, inbox: &inbox, team: inbox.Team, agent: at}
		if exists && direct.failedChecks(s) == 0 {
			return at
		}
		asked, at = append(asked, at), deputy.Presence.Deputy
	}
	return 0
}

// resolveDeputy resolves and validates the deputy id given for an agent.
func resolveDeputy(s *store.State, agent store.AgentHandle, id store.AgentID) (store.AgentHandle, error) {
	if id == "" {
		return 0, nil
	}
	var check store.Validator
	deputy, ok := s.Agents.ByID(id)
	switch {
	case !ok:
		check.Add("/deputy", "unknown_agent", "there is no agent %q; create it first", id)
	case deputy.Handle == agent:
		check.Add("/deputy", "ambiguous", "an agent cannot be their own deputy; specify another agent")
	}
	return deputy.Handle, check.ErrWithReason(store.UnknownReference)
}
