package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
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
