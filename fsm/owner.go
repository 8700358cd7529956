package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A contact's owner receives the contact's conversations without a turn. If the owner is absent
// and the inbox is set to wait, the conversation is held in the team inbox, where anyone may
// claim it, until the owner returns.

// tryContactOwner assigns c to its contact's owner or the owner's deputy, or holds it for the owner. It
// reports false if c should be routed as if there were no owner.
func (tx *Tx) tryContactOwner(c *store.Conversation, inbox store.Inbox, owner store.AgentHandle, event store.Event) bool {
	direct := directAssignment{route: routeOwner, conversation: c, inbox: &inbox, team: inbox.Team, agent: owner}
	failed := direct.failedChecks(tx.State)
	if failed&checkNotExcluded != 0 {
		tx.addNote(store.OwnerExcluded)
		return false
	}
	if failed == 0 && tx.yieldToHeldBack(inbox.Team, c, owner) {
		failed = direct.failedChecks(tx.State)
	}
	access, rule := failed&checkAccessList == 0, inbox.Rules.WhenOwnerAbsent
	switch {
	case !tx.isAvailableForTeam(inbox.Team, owner) && tx.tryDeputy(c, inbox, owner, event):
		return true
	case failed&checkNotSuspended != 0: // a suspension has no end to wait for
		tx.notes = append(tx.notes, store.OwnerAbsent)
	case failed == 0, rule == store.OwnerKeep && tx.absentOwnerMayTake(direct):
		tx.assignRoutedToOwner(c, inbox.Team, owner, event)
		return true
	case access && rule == store.OwnerReassign && tx.holdForWrapUp(c, inbox, owner, event):
		return true
	case access && (rule != store.OwnerReassign || tx.isBlockedOnlyByWrapUp(inbox.Team, owner)): // even OwnerKeep does not exceed the owner's capacity
		tx.setAssignment(c,
			store.Assignment{State: store.StateManual, Cause: store.CauseOwnerAbsent, SinceMs: tx.NowMs, Team: inbox.Team, For: owner},
			store.Decision{Kind: store.DecidedWaiting, Trigger: event, Before: c.Assignment.Assignee, Cause: store.CauseOwnerAbsent}, event)
		return true
	case !access:
		tx.notes = append(tx.notes, store.OwnerNoAccess)
	default:
		tx.notes = append(tx.notes, store.OwnerAbsent)
	}
	return false
}

// absentOwnerMayTake reports whether the owner passes every check but presence.
func (tx *Tx) absentOwnerMayTake(direct directAssignment) bool {
	if direct.waiveOptional = true; tx.Semantics < 8 {
		return direct.failedChecks(tx.State) == 0
	}
	return direct.failedChecksInOrder(tx) == 0
}

func (tx *Tx) assignRoutedToOwner(c *store.Conversation, team store.TeamHandle, owner store.AgentHandle, event store.Event) {
	tx.setAssignment(c,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: team, Assignee: owner},
		store.Decision{Kind: store.DecidedOwner, Trigger: event, Before: c.Assignment.Assignee}, event)
}

// isAvailableForTeam reports whether the agent is available for a team, by the member's verdict or, for a
// non-member, by presence. A drain allowance is ignored, because a direct assignment uses no
// turn.
func (tx *Tx) isAvailableForTeam(team store.TeamHandle, handle store.AgentHandle) bool {
	return isAvailableIn(tx.State, team, handle)
}

func isAvailableIn(s *store.State, team store.TeamHandle, handle store.AgentHandle) bool {
	if m, member := s.Members.Of(team, handle); member {
		return m.Verdict == rotation.Eligible || m.Verdict == rotation.DrainAllowance
	}
	agent, ok := s.Agents.Shown(handle)
	return ok && !agent.Pending && !agent.Suspended && agent.Presence.Status == rotation.StatusAvailable
}

// ownerOf returns the contact's owner, or 0 if there is none or the owner was removed.
func ownerOf(s *store.State, contact store.Contact) store.AgentHandle {
	owner, _ := s.Agents.Shown(contact.Owner)
	return owner.Handle
}

// assignReserved assigns a conversation that was held for an owner or default assignee.
func (tx *Tx) assignReserved(c *store.Conversation, owner store.AgentHandle, trigger store.Event) {
	d := store.Decision{Kind: store.DecidedOwner, Trigger: trigger}
	switch cause := c.Assignment.Cause; {
	case cause == store.CauseMode:
		d.Kind = store.DecidedDefaultAssignee
	case (cause == store.CauseAccountOwnerAbsent || cause == store.CauseOwnerWrapUp) && store.CustomerOf(tx.State, *c).Owner != owner:
		d = reservedAccountOwner(tx.State, c).decision(tx.State, trigger, 0)
	}
	tx.setAssignment(c, store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: owner}, d, store.ConversationAssigned)
}
