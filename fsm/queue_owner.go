package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A conversation can be queued although its customer has an owner: the owner was absent or busy, or became the owner
// later. When the queue is about to give it a turn, the owner is tried again. As on arrival, the owner uses neither a
// turn nor a drain allowance.
//
// Invariant: an owner changes who gets a queued conversation, never its position. serveEarliest keeps queue order for an
// owner exactly as it does for the member whose turn it is.

// queuedOwnerDecision returns the decision that gives the queued conversation c to the owner of its contact or account, or
// to that owner's deputy. The decision has no assignee if the rotation is to assign c.
func (tx *Tx) queuedOwnerDecision(team store.Team, c *store.Conversation, trigger store.EventType) store.Decision {
	if !tx.Has(feature.QueuesServeOwners) || isQueuedDespiteOwner(c) || team.Rotation.ExcludesByTag(*c) {
		return store.Decision{}
	}
	if trigger == store.ContactChanged { // it would mark the decision as a person's; see Decision.IsAutomatic
		trigger = store.QueueResumed
	}
	d := store.Decision{Kind: store.DecidedOwner, Trigger: trigger}
	direct := directAssignment{route: routeOwner, conversation: c, team: team.Handle, agent: ownerFor(tx.State, c)}
	if direct.agent == 0 {
		account, _ := accountOwnerOf(tx.State, c, accountSettingsOf(tx.State, c))
		direct.route, direct.agent = routeAccountOwner, account.agent
		d = account.decision(tx.State, trigger, 0)
	}
	switch {
	case direct.agent == 0 || direct.agent == c.TakenFrom || tx.ExcludesAgent(c, direct.agent):
	case direct.route == routeOwner && failedOwnerChecks(tx.State, c, direct.agent) != 0:
	case !tx.isAvailableForTeam(team.Handle, direct.agent):
		inbox := servingInbox(tx.State, *c)
		inbox.Team = team.Handle
		d = deputyDecision(tx.State, c, direct.agent, trigger)
		d.Assignee = deputyOf(tx.State, c, inbox, direct.agent)
	case direct.failedChecks(tx.State) == 0:
		d.Assignee = direct.agent
	}
	if d.Assignee == 0 || wouldUndoReassignment(tx.State, c, d.Assignee) || tx.isBehindDeferredReservation(c, d.Assignee) {
		return store.Decision{}
	}
	return d
}

// isQueuedDespiteOwner reports whether a rule that takes precedence over owners has queued c.
func isQueuedDespiteOwner(c *store.Conversation) bool {
	return c.ReplacesOwner || isInTeamOfRule(c) && !c.Constraints.OwnerFirst
}

func isInTeamOfRule(c *store.Conversation) bool {
	return c.Constraints != nil && c.Constraints.Team == c.HomeTeam
}

// wouldUndoReassignment reports whether the queued conversation c was taken from the agent, or was sent to a team that the
// agent is not in.
func wouldUndoReassignment(s *store.State, c *store.Conversation, agent store.AgentHandle) bool {
	if agent == c.TakenFrom || c.WasOffered(agent) {
		return true
	}
	wasTransferred := c.HomeTeam != 0 && !isInTeamOfRule(c)
	hasReplyDestination := !c.Lead && c.RepliesTo != store.ReplyDestination{}
	_, isMember := s.Members.Lookup(c.Assignment.Team, agent)
	return (wasTransferred || hasReplyDestination) && !isMember
}
