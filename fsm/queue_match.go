package fsm

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Customers wait for an agent in four places: the queues of the agent's teams, reservations, the queues of any team that has
// the agent as owner, deputy or fallback, and blocked escalations. Whichever of them finds a free agent, serveInOrder makes the
// assignment, and first asks firstWaitingFor whether somebody has waited longer for that agent.
//
// Invariant: every place is a store.QueueKey, so all four have one order. invariants_order.go checks the result.

// servesLongestWaiting reports whether the four places have one order.
func servesLongestWaiting(s *store.State) bool { return s.Has(feature.LongestWaitingFirst) }

// A matchKind is the route by which a waiting conversation reaches an agent.
type matchKind uint8

const (
	matchByTurn matchKind = iota
	matchByOwner
	matchByFallback
	matchByReservation
	matchByEscalation
)

// A match is a waiting conversation, and the agent who would get it now.
type match struct {
	conversation *store.Conversation // nil: there is no match
	place        store.QueueKey      // in the agent's order; see placeFor
	agent        store.AgentHandle
	kind         matchKind
	turn         turnPick        // for matchByTurn
	escalation   *escalationPlan // for matchByEscalation
}

// A claimant is a conversation that is about to take one of an agent's slots.
type claimant struct {
	conversation *store.Conversation // nil: none, so every match precedes it
	team         store.TeamHandle
	agent        store.AgentHandle
	place        store.QueueKey
	isQueuedTurn bool
}

func claimantOf(c *store.Conversation, team store.TeamHandle, agent store.AgentHandle) claimant {
	return claimant{conversation: c, team: team, agent: agent, place: queueKeyOf(c)}
}

// isBehind reports whether a conversation at the given place goes first.
func (l claimant) isBehind(place store.QueueKey) bool {
	return l.place.Handle == 0 || place.Precedes(l.place)
}

// serveInOrder makes one assignment: m, or one that m must not overtake. The caller pays the step.
func (tx *Tx) serveInOrder(m match, trigger store.EventType) {
	var last claimant
	for { // ends because each match precedes the last
		last = claimant{m.conversation, m.conversation.Assignment.Team, m.agent, m.place, m.kind == matchByTurn || last.isQueuedTurn}
		earlier := tx.firstWaitingFor(last)
		if earlier.conversation == nil {
			break
		}
		m = earlier
	}
	c := *m.conversation
	team, _ := tx.Teams.Get(c.Assignment.Team)
	switch m.kind {
	case matchByReservation:
		tx.assignReservedInOrder(&c, m.agent, trigger)
	case matchByEscalation:
		tx.retryEscalationInOrder(m, last.isQueuedTurn, trigger)
	case matchByTurn, matchByOwner, matchByFallback:
		if !tx.applyPendingContactJobs(c) && !tx.swapForHeldBackConversation(team, &c, m.agent, trigger) {
			tx.assignQueued(team, &c, m, trigger)
		}
	}
}

// firstWaitingFor returns the first conversation that the claimant's agent can take now, if it precedes the claimant.
func (tx *Tx) firstWaitingFor(l claimant) (first match) {
	team, _ := tx.Teams.Get(l.team)
	if queued, found := tx.firstQueuedAhead(team, l.place, l.agent); found {
		c := tx.Conversations.Find(queued.Handle)
		first = tx.matchQueued(c, pickNext(tx.State, *tx.Teams.Find(c.Assignment.Team), c))
		l.place = placeFor(tx.State, c, l.agent)
	}
	if named := tx.firstNamedFor(l); named.conversation != nil {
		return named
	}
	return first
}

// firstNamedFor is firstWaitingFor without the queues of the agent's own teams. Blocked escalations have their own timer, so
// they are left out unless there is a claimant.
func (tx *Tx) firstNamedFor(l claimant) (first match) {
	keep := func(m match) {
		if m.conversation != nil {
			first, l.place = m, m.place
		}
	}
	if team, _ := tx.Teams.Get(l.team); hasNamedWaits(tx.State) && (l.conversation == nil || hasSharedLimits(tx.State, team)) {
		if c, found := tx.firstReservedFor(l.agent, l.place); found {
			keep(match{conversation: new(c), place: c.QueueKey(), agent: l.agent, kind: matchByReservation})
		}
		for _, named := range agentsRepresentedBy(tx.State, l.agent) {
			keep(tx.firstQueuedForOwner(l, named))
			keep(tx.firstQueuedForFallback(l, named))
		}
	}
	// Suppose the drain limit delays a queued customer, and a younger one has gone first because a slot was left for both. A
	// blocked escalation that took the remaining slot would turn that into overtaking.
	mayEscalate := l.conversation != nil && !tx.servesHeldBack
	if mayEscalate && tx.Conversations.NamedWaits.Escalated.Len() > 0 && servesLongestWaiting(tx.State) {
		keep(tx.firstBlockedFor(l))
	}
	return first
}

// hasNamedWaits reports whether any conversation is reserved, or queued for an owner or a fallback agent.
func hasNamedWaits(s *store.State) bool {
	waits := &s.Conversations.NamedWaits
	return s.Conversations.Reserved.Len()+waits.ForOwner.Len()+waits.ForFallback.Len() > 0
}

// matchQueued returns who would get the queued conversation c: its owner, else the member with the turn, else the fallback.
func (tx *Tx) matchQueued(c *store.Conversation, turn turnPick) match {
	m := match{conversation: c, turn: turn}
	switch owner := queuedOwnerDecision(tx.State, c, store.QueueResumed).Assignee; {
	case owner != 0:
		m.agent, m.kind = owner, matchByOwner
	case turn.Found:
		m.agent, m.kind = store.AgentHandle(turn.Next.Agent), matchByTurn
	default:
		m.agent, m.kind = tx.awaitedFallbackAgent(c), matchByFallback
	}
	m.place = placeFor(tx.State, c, m.agent)
	return m
}

// assignQueued takes c out of its team's queue, and assigns it as m says.
func (tx *Tx) assignQueued(team store.Team, c *store.Conversation, m match, trigger store.EventType) {
	o := decisionContext{trigger: trigger, event: store.ConversationAssigned}
	var toOwner store.Decision
	switch m.kind {
	case matchByOwner:
		toOwner = queuedOwnerDecision(tx.State, c, trigger)
	case matchByFallback:
		m.turn = pickNext(tx.State, team, c) // for the skipped members
		defer tx.chargeTurn(c, team, m.turn.Turn, false)
	default:
	}
	tx.removeFromQueue(c, team)
	switch {
	case team.Rotation.ExcludesByTag(*c): // the tag was excluded after c was queued
		tx.excludeFromRotation(c, trigger, o.event, nil)
	case m.kind == matchByOwner:
		next := store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: team.Handle, Assignee: m.agent}
		tx.setAssignment(c, next, toOwner, o.event)
	case m.kind == matchByFallback:
		step, _ := tx.AwaitedFallbackStep(c.Assignment.FallbackProgress)
		o.step = &step.Number
		tx.assignByFinalStep(c, team, step, m.turn.Turn, o)
	default:
		tx.assignTurn(c, team, m.turn, o)
	}
}

// firstQueuedForOwner returns the first queued conversation that would go to the claimant's agent in the owner's place.
func (tx *Tx) firstQueuedForOwner(l claimant, owner store.AgentHandle) (first match) {
	index := tx.Conversations.NamedWaits.ForOwner
	for class := range store.NamedWaitClasses(index, uint32(owner), uint32(owner)) {
		if !mayTakeNamedWaitClass(tx.State, class, routeOwner, l.agent) {
			continue
		}
		isForAgent := func(c *store.Conversation) bool {
			return queuedOwnerDecision(tx.State, c, store.QueueResumed).Assignee == l.agent
		}
		if c := tx.firstOfClass(index, class, l, isForAgent); c != nil {
			first = tx.matchQueued(c, turnPick{})
			l.place = first.place
		}
	}
	return first
}

// firstQueuedForFallback is firstQueuedForOwner for the agent whom a fallback names.
func (tx *Tx) firstQueuedForFallback(l claimant, named store.AgentHandle) (first match) {
	index := tx.Conversations.NamedWaits.ForFallback
	for class := range store.NamedWaitClasses(index, 0, math.MaxUint32) {
		if fallbackAgentOf(tx.State, class) != named || !mayTakeNamedWaitClass(tx.State, class, routeFallback, named) {
			continue
		}
		isForAgent := func(c *store.Conversation) bool {
			agent := tx.awaitedFallbackAgent(c)
			return agent == l.agent || agent != 0 && l.conversation == nil // the named agent's limits also bind their deputy
		}
		if c := tx.firstOfClass(index, class, l, isForAgent); c != nil {
			first = tx.matchQueued(c, pickIfAnyEligible(tx.State, *tx.Teams.Find(class.Team), c))
			l.place = first.place
		}
	}
	return first
}

// firstOfClass returns the first conversation of a class that precedes the claimant and is accepted, or nil.
func (tx *Tx) firstOfClass(
	index store.Index[store.NamedWaitKey, store.Conversation], class store.NamedWaitClass, l claimant, accepts func(*store.Conversation) bool,
) (first *store.Conversation) {
	for key := range index.From(store.NamedWaitKey{NamedWaitClass: class}) {
		if key.NamedWaitClass != class || !l.isBehind(key.Place) {
			break
		}
		c := tx.Conversations.Find(key.Place.Handle)
		if place := placeFor(tx.State, c, l.agent); c.Handle != tx.routing && l.isBehind(place) && accepts(c) {
			first, l.place = c, place
		}
	}
	return first
}

// mayTakeNamedWaitClass rules out a whole class by the agent's access, presence and limits, without reading its conversations.
func mayTakeNamedWaitClass(s *store.State, class store.NamedWaitClass, route directAssignmentKind, agent store.AgentHandle) bool {
	if team := s.Teams.Find(class.Team); team.AutoAssignOff || team.Removed {
		return false
	}
	sample := &store.Conversation{Inbox: class.Inbox, RepliesTo: store.ReplyDestination{Inbox: class.ReplyInbox}}
	failed := directAssignment{route: route, conversation: sample, team: class.Team, agent: agent}.failedChecks(s) &^ checkServes
	return failed == 0 || failed == checkCapacity && hasQueuedOverrides(s, class.Team)
}

// fallbackAgentOf returns the agent for whom a class of ForFallback waits, or 0 if its chain has changed.
func fallbackAgentOf(s *store.State, class store.NamedWaitClass) store.AgentHandle {
	step, _ := s.AwaitedFallbackStep(store.FallbackProgress{Chain: store.TeamHandle(class.Source), Step: store.AwaitingFallbackAgent})
	return step.Agent
}

// planNamedWaits plans to serve the agents for whom queued conversations wait by name, after a change to a team, or to any if
// team is 0.
func (tx *Tx) planNamedWaits(plan *servingPlan, team store.TeamHandle, trigger store.EventType) {
	var agents []store.AgentHandle
	for class := range store.NamedWaitClasses(tx.Conversations.NamedWaits.ForOwner, 0, math.MaxUint32) {
		if cmp.Or(team, class.Team) == class.Team {
			agents = append(agents, store.AgentHandle(class.Source))
		}
	}
	for class := range store.NamedWaitClasses(tx.Conversations.NamedWaits.ForFallback, 0, math.MaxUint32) {
		isAffected := cmp.Or(team, class.Team) == class.Team || uint32(team) == class.Source
		if agent := fallbackAgentOf(tx.State, class); isAffected && agent != 0 {
			agents = append(agents, agent)
		}
	}
	for _, agent := range slices.Compact(agents) {
		plan.agents = append(plan.agents, servingTarget{agent: agent, trigger: trigger})
	}
}

// serveNamedAgentsOf serves the agents who would get the queued conversation c without a turn, if there are any.
func (tx *Tx) serveNamedAgentsOf(c *store.Conversation, trigger store.EventType) {
	if agent := tx.matchQueued(c, turnPick{}).agent; agent != 0 {
		tx.serveReservations(agent, trigger)
	}
}
