package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// How direct assignments differed at earlier feature levels, for replaying those entries.

// legacySkippedChecks returns the checks that a route does not make yet at the state's level.
func legacySkippedChecks(s *store.State, route directAssignmentKind) agentCheckSet {
	switch route {
	case routeFallback:
		return failIf(!s.Has(feature.FallbackChecksAccess), checkAccessList)
	case routeEscalation:
		return failIf(!s.Has(feature.EscalationChecksAccess), checkAccessList)
	case routeClaim:
		return failIf(!s.Has(feature.QuotaBindsClaims), checkQuota)
	case routeRule, routeTransferred, routeMoved:
		return failIf(!s.Has(feature.DirectRoutesCheckLimits), checkLimits)
	default:
		return 0
	}
}

// legacyIgnoresQueue reports whether a route does not let held-back conversations go first yet.
func legacyIgnoresQueue(s *store.State, route directAssignmentKind) bool {
	return !s.Has(feature.AllRoutesYieldToQueue) && (route == routeWriter || route == routeTransferred || route == routeMoved)
}

// legacyAbsentOwnerMayTake is yieldAndCheckAbsentOwner, which ignored held-back conversations.
func (tx *Tx) legacyAbsentOwnerMayTake(direct directAssignment) bool {
	return direct.failedChecks(tx.State) == 0
}

// legacyChecksSkippedAfterYield returns the checks that are not repeated after the queue has gone first, although
// it can have given the agent an offer.
func legacyChecksSkippedAfterYield(s *store.State) agentCheckSet {
	return failIf(!s.Has(feature.Settling), ^checkLimits)
}

// legacyTryAccountOwnerForQueued assigns c, which is next to be served from team's queue, to the owner
// that its account has gained while c waited. Otherwise colleagues who wait together would be split
// among agents. The owner must be a member who could take c now without overtaking anything.
func (tx *Tx) legacyTryAccountOwnerForQueued(team store.Team, c store.Conversation, trigger store.EventType) bool {
	if c.AwaitsAccount == 0 || tx.Has(feature.QueuesServeOwners) {
		return false
	}
	inbox, _ := tx.Inboxes.Get(c.AwaitsAccount)
	account, _ := accountOwnerOf(tx.State, &c, inbox)
	owner := account.agent
	m, member := tx.Members.Lookup(team.Handle, owner)
	direct := directAssignment{route: routeAccountOwner, conversation: &c, team: team.Handle, agent: owner}
	if !member || m.Verdict != rotation.Eligible || !isEligibleFor(tx.State, team, &c, owner) || direct.failedChecks(tx.State) != 0 ||
		tx.wouldOvertake(team, c, owner) || tx.firstHeldBackConversation(team.Handle, &c, owner) != 0 {
		return false
	}
	if _, reserved := tx.firstReservedAhead(team, &c, owner); reserved {
		return false
	}
	tx.removeFromQueue(&c, team)
	tx.setAssignment(&c,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: team.Handle, Assignee: owner},
		account.decision(tx.State, trigger, 0), store.ConversationAssigned)
	return true
}
