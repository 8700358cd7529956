package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A direct assignment gives a conversation to a named agent, without a turn. directRoutes says what
// each route checks, and failedChecks is the only function that runs those checks. For the
// members of a rotation, see rotation_eligibility.go.

// An agentCheckSet is a set of conditions that a named agent can fail.
type agentCheckSet uint16

const (
	checkAccess      agentCheckSet = 1 << iota // is on the inbox's access list, or is an admin
	checkAdminAccess                           // is on that list, if an admin
	checkInboxMember                           // passes the inbox's members list
	checkTeamMember                            // is a member of the conversation's team, if it has one
	checkNotExcluded                           // is not in the conversation's requires.not
	checkSkills                                // has the required language, region and skills
	checkOnboarded
	checkAvailable // the team's rotation accepts their status
	checkCapacity
	checkQuota // the team's rate limit or quota
	checkWrapUp
	checkNotSuspended // here, at the issuer or, for a ticket, in its system; every route checks it

	checkAccessList = checkAccess | checkAdminAccess
	checkServes     = checkInboxMember | checkSkills
	checkPresence   = checkOnboarded | checkAvailable
	checkLimits     = checkCapacity | checkQuota | checkWrapUp
)

// A directAssignmentKind is a way for a conversation to reach a named agent.
type directAssignmentKind uint8

const (
	routeOwner directAssignmentKind = iota
	routeAccountOwner
	routeNewOwner // the contact's owner has changed, and its conversations follow
	routeLastAssignee
	routeWriter
	routeDeputy
	routeDefaultAssignee
	routeFallback
	routeEscalation
	routeRule
	routeReopened    // the assignee keeps a reopened conversation
	routeTransferred // the assignee keeps it in another team
	routeMoved       // the assignee keeps it in another inbox
	routeClaim       // also by replying or reopening
	directRouteCount
)

// routeChecks is a row of directRoutes. A route waives every check that is in neither set.
type routeChecks struct {
	always        agentCheckSet
	optional      agentCheckSet // a setting decides; see directAssignment.waiveOptional
	mayBeAssignee bool          // the agent may have the conversation already, so limits that it counts towards are ignored
}

// directRoutes is the table in the manual's section "Checks for a named agent". A test compares them.
var directRoutes = [directRouteCount]routeChecks{
	routeOwner:           {always: checkAccessList | checkServes | checkNotExcluded | checkLimits, optional: checkPresence},
	routeAccountOwner:    {always: checkAccessList | checkInboxMember | checkNotExcluded | checkSkills | checkLimits, optional: checkPresence},
	routeNewOwner:        {always: checkAccessList | checkServes | checkNotExcluded, optional: checkCapacity, mayBeAssignee: true},
	routeLastAssignee:    {always: checkAccessList | checkInboxMember | checkNotExcluded | checkSkills | checkPresence | checkLimits},
	routeWriter:          {always: checkAccessList | checkNotExcluded | checkPresence | checkLimits},
	routeDeputy:          {always: checkAccessList | checkInboxMember | checkNotExcluded | checkSkills | checkPresence | checkLimits},
	routeDefaultAssignee: {always: checkNotExcluded | checkLimits},
	routeFallback:        {always: checkAccess | checkNotExcluded | checkLimits},
	routeEscalation:      {always: checkAccessList | checkNotExcluded | checkLimits},
	routeRule:            {always: checkAccessList | checkNotExcluded | checkOnboarded | checkLimits, optional: checkAvailable, mayBeAssignee: true},
	routeReopened:        {always: checkAccessList | checkInboxMember | checkPresence | checkCapacity, optional: checkTeamMember},
	routeTransferred:     {always: checkTeamMember | checkCapacity, mayBeAssignee: true},
	routeMoved:           {always: checkAccessList | checkCapacity, mayBeAssignee: true},
	routeClaim:           {always: checkAccessList, optional: checkCapacity | checkQuota, mayBeAssignee: true},
}

// A directAssignment is a proposal to give a conversation to a named agent.
type directAssignment struct {
	route         directAssignmentKind
	conversation  *store.Conversation
	inbox         *store.Inbox     // whose access list applies; nil: the serving inbox
	team          store.TeamHandle // in which the agent would have the conversation
	agent         store.AgentHandle
	waiveOptional bool
}

// failedChecks returns the checks of the route that the agent fails. The agent may take the
// conversation if there are none.
func (a directAssignment) failedChecks(s *store.State) agentCheckSet {
	required := directRoutes[a.route].always | checkNotSuspended
	if !a.waiveOptional {
		required |= directRoutes[a.route].optional
	}
	required &^= legacySkippedChecks(s, a.route)
	return required & (a.failedStaticChecks(s, required) | a.failedPresenceChecks(s, required) | a.failedLimitChecks(s, required))
}

// yieldAndCheck assigns the queued conversations that would lose a slot to a, and returns the
// checks that the agent then fails. It assigns nothing if the agent already fails a check.
func (tx *Tx) yieldAndCheck(a directAssignment) agentCheckSet {
	failed := a.failedChecks(tx.State)
	if failed == 0 && !directRoutes[a.route].mayBeAssignee && tx.isBehindDeferredReservation(a.team, a.conversation, a.agent) {
		return checkCapacity
	}
	if failed == 0 && !legacyIgnoresQueue(tx.State, a.route) && tx.yieldToHeldBack(a.team, a.conversation, a.agent) {
		failed = a.failedChecks(tx.State) &^ legacyChecksSkippedAfterYield(tx.State)
	}
	return failed | failIf(failed == 0 && tx.isBehindDeferredWork(a.team, a.conversation, a.agent), checkCapacity)
}

// failedStaticChecks runs the checks that depend only on configuration.
func (a directAssignment) failedStaticChecks(s *store.State, required agentCheckSet) (failed agentCheckSet) {
	serving := servingInbox(s, *a.conversation)
	agent, _ := s.Agents.Get(a.agent)
	barredFromForm := a.conversation.IsStandaloneLead() && !s.AgentHasAccess(formAccessOf(s, a.conversation), a.agent)
	if barredFromForm || !s.AgentHasAccess(*cmp.Or(a.inbox, &serving), a.agent) {
		if failed = checkAccess; agent.Role == store.RoleAdmin {
			failed = checkAdminAccess
		}
	}
	keepsOwn := a.agent == a.conversation.Assignment.Assignee
	failed |= failIf(!keepsOwn && !s.CanHaveTicket(a.conversation, a.agent), checkNotSuspended)
	_, member := s.Members.Lookup(a.team, a.agent)
	if a.route == routeOwner || a.route == routeNewOwner {
		failed |= failedOwnerChecks(s, a.conversation, a.agent)
	} else {
		failed |= failIf(!s.InboxAllowsInTeam(serving, a.team, a.agent), checkInboxMember)
		failed |= failIf(required&checkSkills != 0 && !assigneeCriteriaOf(s, a.team, a.conversation).allows(a.agent), checkSkills)
	}
	return failed |
		failIf(a.team != 0 && !member, checkTeamMember) |
		failIf(s.ExcludesAgent(a.conversation, a.agent), checkNotExcluded) |
		failIf(agent.NotOnboarded, checkOnboarded) | failIf(agent.IsLockedOut(), checkNotSuspended)
}

// failedOwnerChecks returns the checks of checkServes that a contact's owner fails. Regions and the inbox's excluded list only
// divide new customers, so they do not take an owner's own. A standalone lead has no inbox to serve.
func failedOwnerChecks(s *store.State, c *store.Conversation, owner store.AgentHandle) agentCheckSet {
	if c.IsStandaloneLead() || !s.Has(feature.OwnersServeInbox) {
		return 0
	}
	inbox := servingInbox(s, *c)
	isMember := len(inbox.People.Members) == 0 || s.IsOnInboxList(inbox.Handle, store.ListMembers, owner)
	required := c.EffectiveRequirement()
	required.Region, required.Not = "", nil
	agent, _ := s.Agents.Get(owner)
	hasSkills := required.IsZero() || s.MeetsRequirement(agent, required, 0)
	return failIf(!isMember, checkInboxMember) | failIf(!hasSkills, checkSkills)
}

// failedPresenceChecks checks availability. A member's verdict may name a limit that the route
// waives.
func (a directAssignment) failedPresenceChecks(s *store.State, required agentCheckSet) agentCheckSet {
	if required&checkAvailable == 0 || isAvailableIn(s, a.team, a.agent) {
		return 0
	}
	m, member := s.Members.Lookup(a.team, a.agent)
	limit := failIf(member && m.Verdict.KeepsOwnConversation(), checkQuota)
	if m.Verdict == rotation.WrapUp {
		limit = checkWrapUp
	}
	return failIf(limit&^directRoutes[a.route].always == 0, checkAvailable)
}

func (a directAssignment) failedLimitChecks(s *store.State, required agentCheckSet) (failed agentCheckSet) {
	if required&checkLimits == 0 || s.HasNoCapacityLimits() {
		return 0
	}
	c, mayBeAssignee := a.conversation, directRoutes[a.route].mayBeAssignee
	if mayBeAssignee {
		failed = failIf(wouldExceedLimit(s, c, store.Assignment{Team: a.team, Assignee: a.agent}), checkCapacity)
	} else {
		failed = failIf(s.IsAtCapacityFor(c, a.team, a.agent), checkCapacity)
	}
	if mayBeAssignee && (c.Assignment.Assignee == a.agent || c.Assignment.Offered == a.agent) {
		return failed
	}
	m, member := s.Members.Lookup(a.team, a.agent)
	return failed | failIf(member && s.IsRateLimited(m), checkQuota) | failIf(s.IsInWrapUp(a.agent), checkWrapUp)
}

func failIf(condition bool, check agentCheckSet) agentCheckSet {
	if condition {
		return check
	}
	return 0
}
