package fsm

import "github.com/rondohq/rondo/rotation"

// A contact's owner receives the contact's conversations without a turn. If the owner is absent
// and the inbox is set to wait, the conversation is held in the team inbox, where anyone may
// claim it, until the owner returns.

// toOwner assigns c to its contact's owner or the owner's deputy, or holds it for the owner. It
// reports false if c should be routed as if there were no owner.
func toOwner(tx *Tx, c *Conversation, inbox Inbox, owner AgentHandle, event Event) bool {
	if excludesAgent(tx.State, c, owner) {
		addNote(tx, OwnerExcluded)
		return false
	}
	if hasAccess(tx.State, inbox, owner) && pickable(tx, inbox.Team, owner) && !crowded(tx.State, c, inbox.Team, owner) {
		yieldSlots(tx, inbox.Team, c, owner)
	}
	full := crowded(tx.State, c, inbox.Team, owner)
	access, there := hasAccess(tx.State, inbox, owner), !full && pickable(tx, inbox.Team, owner)
	rule := inbox.Rules.WhenOwnerAbsent
	switch {
	case !pickable(tx, inbox.Team, owner) && toDeputy(tx, c, inbox, owner, event):
		return true
	case access && there, access && rule == OwnerKeep && !full && (tx.Semantics < 8 || !crowdedInOrder(tx, c, inbox.Team, owner)):
		giveOwner(tx, c, inbox.Team, owner, event)
		return true
	case access && rule == OwnerReassign && holdForWrapUp(tx, c, inbox, owner, event):
		return true
	case access && (rule != OwnerReassign || onlyWrapUpHolds(tx, inbox.Team, owner)): // even OwnerKeep does not exceed the owner's capacity
		give(tx, c,
			Assignment{State: StateManual, Cause: CauseOwnerAbsent, SinceMs: tx.NowMs, Team: inbox.Team, For: owner},
			Decision{Kind: DecidedWaiting, Trigger: event, Before: c.Assignment.Assignee, Cause: CauseOwnerAbsent}, event)
		return true
	case !access:
		tx.notes = append(tx.notes, OwnerNoAccess)
	default:
		tx.notes = append(tx.notes, OwnerAbsent)
	}
	return false
}

func giveOwner(tx *Tx, c *Conversation, team TeamHandle, owner AgentHandle, event Event) {
	give(tx, c,
		Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: team, Assignee: owner},
		Decision{Kind: DecidedOwner, Trigger: event, Before: c.Assignment.Assignee}, event)
}

// pickable reports whether the agent is available for a team, by the member's verdict or, for a
// non-member, by presence. A drain allowance is ignored, because a direct assignment uses no
// turn. Use crowded to check capacity.
func pickable(tx *Tx, team TeamHandle, handle AgentHandle) bool {
	return pickableIn(tx.State, team, handle)
}

func pickableIn(s *State, team TeamHandle, handle AgentHandle) bool {
	if m, member := s.Members.Of(team, handle); member {
		return m.Verdict == rotation.Eligible || m.Verdict == rotation.DrainAllowance
	}
	agent, ok := s.Agents.shown(handle)
	return ok && !agent.Pending && agent.Presence.Status == rotation.StatusAvailable
}

// ownerOf returns the contact's owner, or 0 if there is none or the owner was removed.
func ownerOf(s *State, contact Contact) AgentHandle {
	owner, _ := s.Agents.shown(contact.Owner)
	return owner.Handle
}

// giveLate assigns a conversation that was held for an owner or default assignee.
func giveLate(tx *Tx, c *Conversation, owner AgentHandle, trigger Event) {
	d := Decision{Kind: DecidedOwner, Trigger: trigger}
	switch cause := c.Assignment.Cause; {
	case cause == CauseMode:
		d.Kind = DecidedDefaultAssignee
	case (cause == CauseAccountOwnerAbsent || cause == CauseOwnerWrapUp) && customerOf(tx.State, *c).Owner != owner:
		d = reservedAccount(tx.State, c).decision(tx.State, trigger, 0)
	}
	give(tx, c, Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: owner}, d, ConversationAssigned)
}
