package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// checkDecision checks an automatic assignment or an offer. c has its new assignment, which is not stored yet.
func (k *routingChecker) checkDecision(c store.Conversation, d store.Decision, event store.EventType) {
	s := k.tx.State
	agent := responsibleAgent(&c)
	stored, _ := s.Conversations.Get(c.Handle)
	if k.checksNamedWaits {
		k.checkKeptPlace(&c, &stored, &d, event)
	}
	acceptsOffer := d.Kind == store.DecidedOffer && d.Assignee != 0 // it was checked when it was offered
	if agent == 0 || !d.IsAutomatic() || acceptsOffer || slices.Contains(d.Notes, store.ReopenedAtDesk) {
		return
	}
	isTurn := d.Turn || d.Kind == store.DecidedOffer
	k.checkLimits(&c, agent, agent == d.PreviousAssignee || agent == stored.Assignment.Offered || isReturnAfterBot(event, &d))
	if isTurn {
		k.checkTurnRecipient(&c, agent)
		k.checkUntried(&c, &stored, agent)
	} else {
		k.checkNamedRecipient(&c, &d)
	}
	isDeferring := k.tx.steps == 0 && !s.Has(feature.RoutesWaitForSteps) || isAwaitingFirstSettle(s) || hasDeferredReview(s)
	if isDeferring || !isCheckDue(s.Events, s.Conversations.Queues.Len()+s.Conversations.Reserved.Len()) {
		return
	}
	c.Assignment.QueueSeq = k.positionBeforeDecision(&c, &stored, &d)
	for _, earlier := range k.earlierConversationsFor(agent, &c) {
		isSameQueue := earlier.Assignment.State == store.StateWaiting && earlier.Assignment.Team == c.Assignment.Team
		if isTurn && isSameQueue && canTakeQueuedUnlessDraining(s, earlier, agent) {
			k.report("overtaking: %s goes to %s before %s of the same queue", c.ID, s.Agents.IDOf(agent), earlier.ID)
		}
		if isTurn || !mayHaveBeenDrained(s, &stored, earlier, agent) {
			k.noteOvertake(&c, &stored, earlier)
		}
	}
}

// checkLimits checks the recipient's capacity and, unless they had c already, their quota and wrap-up time.
func (k *routingChecker) checkLimits(c *store.Conversation, agent store.AgentHandle, hadIt bool) {
	s := k.tx.State
	if wouldExceedLimit(s, c, c.Assignment) {
		k.report("exceeded limit: %s goes to %s, who is at capacity", c.ID, s.Agents.IDOf(agent))
	}
	if hadIt || c.ClosesOnAssignment() && c.Assignment.Team == 0 { // such a lead only tells the owner of a form
		return
	}
	if m := s.Members.LookupRef(c.Assignment.Team, agent); m != nil && m.HasReachedRateLimit(s, *s.Teams.Find(m.Team)) {
		k.report("exceeded limit: %s goes to %s, who has reached the rate limit", c.ID, s.Agents.IDOf(agent))
	}
	if s.IsInWrapUp(agent) {
		k.report("exceeded limit: %s goes to %s, who is in wrap-up", c.ID, s.Agents.IDOf(agent))
	}
}

func (k *routingChecker) checkTurnRecipient(c *store.Conversation, agent store.AgentHandle) {
	s := k.tx.State
	team, _ := s.Teams.Get(c.Assignment.Team)
	m, isMember := s.Members.Lookup(team.Handle, agent)
	if !isMember || !assigneeCriteriaOf(s, team.Handle, c).allows(agent) {
		k.report("barred agent: %s goes to %s, who may not take it in team %s", c.ID, s.Agents.IDOf(agent), team.ID)
	} else if verdict := s.MemberVerdictFor(c.PolicyOverride().ApplyTo(team), c, m); verdict != rotation.Eligible {
		k.report("barred agent: %s goes to %s, who is %s", c.ID, s.Agents.IDOf(agent), verdict)
	}
}

func (k *routingChecker) checkNamedRecipient(c *store.Conversation, d *store.Decision) {
	s := k.tx.State
	direct := directAssignment{route: routeOfDecision(d), conversation: c, team: c.Assignment.Team, agent: d.Assignee, waiveOptional: true}
	failed := direct.failedChecks(s) &^ checkLimits
	if d.Kind == store.DecidedOwner && k.tx.rule != nil && namesOwner(bodyOfRun(s, k.tx.rule).Steps) {
		failed &^= checkServes // a step that names the owner has the checks of routeRule
	}
	if failed != 0 && d.Kind == store.DecidedLastAssignee && (d.Assignee == d.PreviousAssignee || d.Trigger == store.ConversationReopened) {
		direct.route = routeReopened // both routes lead to this kind
		direct.waiveOptional = k.tx.message.continuesDialogue && s.Conversations.Find(c.Handle).Assignment.ReturnsToOwner
		failed = direct.failedChecks(s) &^ checkLimits
	}
	if failed != 0 || !isActiveAgent(s, d.Assignee) {
		k.report("barred agent: %s goes to %s as %s, who fails the checks %b", c.ID, s.Agents.IDOf(d.Assignee), d.Kind, failed)
	}
}

func namesOwner(steps []store.Step) bool {
	return slices.ContainsFunc(steps, func(step store.Step) bool {
		then, otherwise := step.NestedSteps()
		return step.Assign != nil && step.Assign.Owner || namesOwner(then) || namesOwner(otherwise)
	})
}

func routeOfDecision(d *store.Decision) directAssignmentKind {
	switch d.Kind {
	case store.DecidedOwner:
		return routeOwner
	case store.DecidedAccountOwner:
		return routeAccountOwner
	case store.DecidedLastAssignee:
		return routeLastAssignee
	case store.DecidedWriter:
		return routeWriter
	case store.DecidedDeputy:
		return routeDeputy
	case store.DecidedDefaultAssignee:
		return routeDefaultAssignee
	case store.DecidedFallback:
		return routeFallback
	case store.DecidedEscalation:
		return routeEscalation
	default:
		return routeRule
	}
}

// hasDeferredReview reports whether reservations are waiting for an entry with steps.
func hasDeferredReview(s *store.State) bool {
	for timer := range s.Timers.All() {
		if timer.DueMs > s.NowMs {
			return false
		}
		if timer.Kind == store.TimerOwner || timer.Kind == store.TimerReview {
			return true
		}
	}
	return false
}

// positionBeforeDecision returns the QueueSeq with which c competed for its recipient, or 0 for an arrival.
func (k *routingChecker) positionBeforeDecision(c, stored *store.Conversation, d *store.Decision) uint64 {
	trigger := d.Trigger
	if c.Handle == k.tx.subject {
		trigger = cmp.Or(k.tx.triggerOverride, trigger)
	}
	if trigger == store.ConversationEscalated && !stored.Assignment.IsQueued() {
		if !servesLongestWaiting(k.tx.State) {
			return legacyOpenedSeq(k.tx.State, stored)
		}
		earliest, _ := boundsOfAge(k.tx.State, stored)
		return earliest
	}
	if trigger == store.DecisionUndone && c.Handle == k.tx.subject && d.Turn {
		undone, isRetained := k.tx.Records.ByID(k.tx.undoes)
		if isRetained && undone.Decision.PreviousState != nil {
			return undone.Decision.PreviousState.QueueSeq
		}
	}
	position := cmp.Or(c.Assignment.QueueSeq, stored.Assignment.QueueSeq)
	comesFromQueue := d.Turn || d.Kind == store.DecidedFallback
	if position == 0 && comesFromQueue && mayKeepPlace(k.tx.State, stored) {
		position, _ = boundsOfAge(k.tx.State, stored)
	}
	return position
}

// An overtakingAssignment is an assignment that passed an earlier conversation which the same agent could take. Across
// queues, that is harmless if the agent has a slot for both.
type overtakingAssignment struct {
	by          store.ConversationID
	earlier     *store.Conversation
	slot        store.LoadKey // the limit under which both need a slot
	wasLastSlot bool
}

// earlierConversationsFor returns the queued and reserved conversations that precede c, and that the agent can take.
func (k *routingChecker) earlierConversationsFor(agent store.AgentHandle, c *store.Conversation) (earlier []*store.Conversation) {
	s, position := k.tx.State, queueKeyOf(c)
	for team := range s.Members.TeamsOf(agent) {
		for key := range s.Conversations.Queues.From(store.QueueKey{Team: team}) {
			if key.Team != team || !key.Precedes(position) {
				break
			}
			if queued := s.Conversations.Find(key.Handle); canTakeQueuedUnlessDraining(s, queued, agent) {
				earlier = append(earlier, queued)
			}
		}
	}
	for key := range s.Conversations.ReservedByPriority.From(store.ReservedQueueKey{}) {
		if !key.Place.Precedes(position) || key.Agent != agent && s.Agents.Find(key.Agent).Presence.Deputy == 0 {
			continue
		}
		if reserved := s.Conversations.Find(key.Place.Handle); reservationRecipient(s, reserved) == agent {
			earlier = append(earlier, reserved)
		}
	}
	if k.checksNamedWaits {
		earlier = append(earlier, earlierNamedWaitsFor(s, agent, position)...)
	}
	return slices.DeleteFunc(earlier, func(row *store.Conversation) bool {
		isOutOfDate := row.Handle == c.Handle || row.Handle == k.tx.routing
		yieldsToDrainLimit := k.tx.servesHeldBack && row.HasBlockedEscalation()
		return isOutOfDate || yieldsToDrainLimit || row.IsPassedOverBy(agent)
	})
}

// noteOvertake notes each limit under which c, which replaces the row stored, takes a slot that earlier needs. If c brings
// an ownership, a slot that is left may rightly go to a still older customer who has just become the agent's own.
func (k *routingChecker) noteOvertake(c, stored, earlier *store.Conversation) {
	s := k.tx.State
	inbox, _ := s.Inboxes.Get(c.Inbox)
	bringsOwnership := (c.Lead || inbox.Rules.SetOwner != store.NeverSetOwner) && ownerOf(s, s.ContactOf(*c)) == 0
	needed := limitKeys(store.LoadKey{Agent: responsibleAgent(c), Team: earlier.Assignment.Team, Inbox: earlier.Inbox})
	for _, slot := range limitKeys(c.LoadKey()) {
		if slices.Contains(needed, slot) && !slices.Contains(limitKeys(stored.LoadKey()), slot) {
			isLastSlot := s.OpenConversationLoad(slot)+1 == s.CapacityLimit(slot)
			keepsNoSlot := bringsOwnership || earlier.HasBlockedEscalation() && isRetryPaced(s, earlier)
			if isLastSlot || !keepsNoSlot {
				k.overtakes = append(k.overtakes, overtakingAssignment{c.ID, earlier, slot, isLastSlot})
			}
		}
	}
}

// canTakeQueuedUnlessDraining goes by the computed verdict, because the stored one may be the mistake.
func canTakeQueuedUnlessDraining(s *store.State, c *store.Conversation, agent store.AgentHandle) bool {
	team := c.PolicyOverride().ApplyTo(*s.Teams.Find(c.Assignment.Team))
	m, _ := s.Members.Lookup(team.Handle, agent)
	m.Draining = m.Draining && c.ClosesOnAssignment() // such a lead needs no slot, so it cannot lose one
	return !team.AutoAssignOff && !c.WasOffered(agent) && s.VerdictUnderOverride(team, c, m) == rotation.Eligible &&
		assigneeCriteriaOf(s, team.Handle, c).allowsWithCapacity(agent)
}

// checkUnitOfWork reports the earlier conversations that still wait, and whose slot is gone. If a slot was left
// for one, and something else has kept the agent from taking it, it was not overtaken.
func (k *routingChecker) checkUnitOfWork() {
	s := k.tx.State
	for _, o := range takeAll(&k.overtakes) {
		now := s.Conversations.Find(o.earlier.Handle)
		agent := o.slot.Agent
		isFull := s.IsLimitReached(o.slot) && s.IsAtCapacityFor(now, now.Assignment.Team, agent)
		if now.Latest == o.earlier.Latest && isFull && (o.wasLastSlot || !hasOtherObstacle(s, now, o.slot)) {
			k.report("overtaking: %s took the slot of %s from %s (%s)", o.by, s.Agents.IDOf(agent), now.ID, now.Assignment.Cause)
		}
	}
}

// hasOtherObstacle reports whether an offer, a rate limit, a rule's fewer_than or a limit other than slot keeps
// slot's agent from taking c.
func hasOtherObstacle(s *store.State, c *store.Conversation, slot store.LoadKey) bool {
	if limit := c.PolicyOverride().FewerThan; limit > 0 && s.OpenConversationLoad(store.LoadKey{Agent: slot.Agent}) >= limit {
		return true
	}
	m, isMember := s.Members.Lookup(c.Assignment.Team, slot.Agent)
	limits := limitKeys(store.LoadKey{Agent: slot.Agent, Team: c.Assignment.Team, Inbox: c.Inbox})
	isOtherAndReached := func(limit store.LoadKey) bool { return limit != slot && s.IsLimitReached(limit) }
	return s.HasOpenOffer(slot.Agent) || isMember && s.IsRateLimited(m) || slices.ContainsFunc(limits, isOtherAndReached)
}
