package fsm

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// The invariant of queue order has two parts. Nobody waits whom a route that is due would give to an agent who passes its
// checks. And no automatic assignment takes the slot of a customer with a higher priority, or an older one of the same.
//
// This file says which routes are due, and how old a customer is. It reads the rows and the history, and uses neither the
// indexes of named waits nor the code that serves them. The manual's page of guarantees lists each exception that it makes.

// checkNamedWaits checks that no queued or blocked conversation waits beside an agent who would get it without a turn.
func (k *routingChecker) checkNamedWaits() {
	s := k.tx.State
	for key := range s.Conversations.Queues.From(store.QueueKey{}) {
		c := s.Conversations.Find(key.Handle)
		if agent := dueRecipientOfQueued(s, c); agent != 0 {
			k.report("idle agent: %s is queued, although %s would get it without a turn", c.ID, s.Agents.IDOf(agent))
		}
		if UpdateAwaitedOwner(s, new(*c)) && !hasPendingContactJob(s, c) {
			k.report("stale owner: %s is queued for %s", c.ID, s.Agents.IDOf(c.QueuedOwner))
		}
	}
	for key := range s.Conversations.BlockedEscalations.From(store.PhaseKey{}) {
		c := s.Conversations.Find(key.Handle)
		if agents := dueRecipientsOfBlocked(s, c); len(agents) > 0 && !isRetryPaced(s, c) {
			k.report("idle agent: the escalation of %s is blocked, although %s can take it", c.ID, s.Agents.IDOf(agents[0]))
		}
	}
}

// dueRecipientOfQueued returns the owner, deputy or fallback agent who would get c, or 0.
func dueRecipientOfQueued(s *store.State, c *store.Conversation) store.AgentHandle {
	team := s.Teams.Find(c.Assignment.Team)
	if team.AutoAssignOff || team.Removed || team.Rotation.ExcludesByTag(*c) || hasPendingContactJob(s, c) {
		return 0
	}
	return cmp.Or(dueOwnerOf(s, c), dueFallbackAgentOf(s, c))
}

func dueOwnerOf(s *store.State, c *store.Conversation) store.AgentHandle {
	direct := returnRouteOf(s, c)
	direct.team = c.Assignment.Team
	isRuleFirst := c.ReplacesOwner || c.Constraints != nil && c.Constraints.Team == c.HomeTeam && !c.Constraints.OwnerFirst
	awaitsSuccessor := direct.route == routeAccountOwner && reservationsAwaitSuccessors(s, s.ContactOf(*c).Owner)
	hasOwnerToTry := direct.agent != 0 && direct.agent != c.TakenFrom
	if !hasOwnerToTry || isRuleFirst || awaitsSuccessor {
		return 0
	}
	failed, agent := direct.failedChecks(s), direct.agent
	switch {
	case failed&checkNotExcluded != 0, failed&checkServes != 0 && direct.route == routeOwner:
		return 0
	case !isAvailableIn(s, direct.team, agent):
		agent = dueDeputyOf(s, c, agent)
	case failed != 0:
		return 0
	}
	if wouldUndoReassignment(s, c, agent) {
		return 0
	}
	return agent
}

func dueDeputyOf(s *store.State, c *store.Conversation, absent store.AgentHandle) store.AgentHandle {
	inbox := servingInbox(s, *c)
	inbox.Team = c.Assignment.Team
	return deputyOf(s, c, inbox, absent)
}

// dueNamedAgent returns who would get c from a step that names an agent, or 0.
func dueNamedAgent(s *store.State, c *store.Conversation, route directAssignmentKind, named store.AgentHandle) store.AgentHandle {
	agent := cmp.Or(dueDeputyOf(s, c, named), named)
	if route == routeEscalation {
		named = agent // a fallback checks the named agent, and an escalation their deputy
	}
	if (directAssignment{route: route, conversation: c, team: c.Assignment.Team, agent: named}).failedChecks(s) != 0 {
		return 0
	}
	return agent
}

func dueFallbackAgentOf(s *store.State, c *store.Conversation) store.AgentHandle {
	progress := c.Assignment.FallbackProgress
	chain := s.Teams.Find(cmp.Or(progress.Chain, c.Assignment.Team))
	steps := chain.Rotation.NumberedSteps()
	hasLostChain := progress.Chain == 0 && !servesLongestWaiting(s)
	hasRunAllSteps := hasLostChain || int(progress.Step) >= store.MaxFallbackSteps
	if chain.Removed || len(steps) == 0 || !hasRunAllSteps || steps[len(steps)-1].To != store.FallbackAgent {
		return 0
	}
	return dueNamedAgent(s, c, routeFallback, steps[len(steps)-1].Agent)
}

// dueRecipientsOfBlocked returns the agents to whom a blocked step could give c now.
func dueRecipientsOfBlocked(s *store.State, c *store.Conversation) (agents []store.AgentHandle) {
	team := s.Teams.Find(c.Assignment.Team)
	for _, step := range listBlockedSteps(s, c) {
		switch {
		case earliestRetryMs(s, c, step) > s.NowMs:
		case step.Do == store.EscalateToAgent:
			if agent := dueNamedAgent(s, c, routeEscalation, step.Agent); !isDeputyFor(s, c.CurrentAssignee(), agent) {
				agents = append(agents, agent)
			}
		case followsSilence(s, c) && !hasMoveLeft(*team, c.Escalation, step):
		case !team.Rotation.ExcludesByTag(*c) && !isBlockedFromRotation(s, c):
			for _, m := range s.MembersOf(team.Handle) {
				isDrained := m.Draining && m.Allowance == 0
				if !isDrained && !slices.Contains(c.Escalation.TriedAgents, m.Agent) && canTakeQueuedUnlessDraining(s, c, m.Agent) {
					agents = append(agents, m.Agent)
				}
			}
		}
	}
	return slices.DeleteFunc(agents, func(agent store.AgentHandle) bool { return agent == 0 || agent == c.Assignment.Assignee })
}

// mayHaveBeenDrained reports whether the agent can have lacked the allowance for a blocked conversation until just now. Taking the
// last conversation that is queued for them ends their drain limit before its decision is checked.
func mayHaveBeenDrained(s *store.State, dequeued, blocked *store.Conversation, agent store.AgentHandle) bool {
	isSameTeam := dequeued.Assignment.State == store.StateWaiting && dequeued.Assignment.Team == blocked.Assignment.Team
	if !isSameTeam || blocked.CurrentAssignee() == 0 || s.Members.LookupRef(blocked.Assignment.Team, agent) == nil {
		return false
	}
	team := *s.Teams.Find(blocked.Assignment.Team)
	return team.Rotation.DrainsInBatches() && !hasQueuedFor(s, team, agent, dequeued.Handle)
}

func isRetryPaced(s *store.State, c *store.Conversation) bool {
	return nextRetryAllowanceMs(*s.Teams.Find(c.Assignment.Team)) > s.NowMs
}

// earlierNamedWaitsFor returns the queued and blocked conversations that precede a position, and depend on this agent.
func earlierNamedWaitsFor(s *store.State, agent store.AgentHandle, position store.QueueKey) (earlier []*store.Conversation) {
	for key := range s.Conversations.Queues.From(store.QueueKey{}) {
		if c := s.Conversations.Find(key.Handle); key.Precedes(position) && dueRecipientOfQueued(s, c) == agent {
			earlier = append(earlier, c)
		}
	}
	for key := range s.Conversations.BlockedEscalations.From(store.PhaseKey{}) {
		c := s.Conversations.Find(key.Handle)
		agents := slices.Compact(dueRecipientsOfBlocked(s, c))
		isUnproven := c.CurrentAssignee() != 0 && !s.SeesReplies(c)
		if isUnproven || !slices.Equal(agents, []store.AgentHandle{agent}) {
			continue
		}
		if _, latest := boundsOfAge(s, c); c.QueueKeyAt(c.Priority, cmp.Or(c.Assignment.QueueSeq, latest)).Precedes(position) {
			earlier = append(earlier, c)
		}
	}
	return earlier
}

// boundsOfAge returns the earliest and the latest Seq that the oldest unanswered message of c can have. Several of its records
// can have the time of that message, and a message to a closed conversation counts from the reopening.
func boundsOfAge(s *store.State, c *store.Conversation) (earliest, latest uint64) {
	earliest, latest = s.Seq, s.Seq
	var reopenedSeq uint64
	hasSeenThatTime := false
	rec, isRetained := s.Records.At(c.Latest)
	for read := 1; isRetained; read++ {
		if rec.Event == store.ConversationIsClosed {
			return max(earliest, reopenedSeq), max(latest, reopenedSeq)
		}
		if rec.Event == store.ConversationReopened {
			reopenedSeq = rec.Seq
		}
		isLastOfThatTime := rec.TimeMs == c.Messages.SinceMs && !hasSeenThatTime
		if rec.TimeMs > c.Messages.SinceMs || isLastOfThatTime && rec.Event != store.MessageSent {
			latest = rec.Seq
		}
		if rec.TimeMs >= c.Messages.SinceMs {
			earliest = rec.Seq
		}
		hasSeenThatTime = hasSeenThatTime || rec.TimeMs == c.Messages.SinceMs
		if rec.Previous == 0 {
			return earliest, latest
		}
		if read == maxRequestRecords-4 { // routing also reads the records of the present command
			break
		}
		rec, isRetained = s.Records.At(rec.Previous)
	}
	return 1, math.MaxUint64 - 1
}

// mayKeepPlace reports whether a conversation that is routed again is owed a reply, and was not closed.
func mayKeepPlace(s *store.State, stored *store.Conversation) bool {
	return stored.Latest != 0 && stored.Status != store.StatusClosed && stored.IsOwedResponse() && s.SeesReplies(stored)
}

// checkKeptPlace checks the position with which c joins a queue after it has had an agent.
func (k *routingChecker) checkKeptPlace(c, stored *store.Conversation, d *store.Decision, event store.EventType) {
	s := k.tx.State
	hadAgent := stored.Status == store.StatusOpen && stored.CurrentAssignee() != 0
	if !hadAgent || !c.Assignment.IsQueued() || k.tx.undoes != (store.RecordID{}) {
		return
	}
	trigger := d.Trigger
	if c.Handle == k.tx.subject {
		trigger = cmp.Or(k.tx.triggerOverride, trigger)
	}
	earliest, latest := boundsOfAge(s, stored)
	by := k.tx.caller().Agent
	isByAgent := by.Handle != 0 && by.Role == store.RoleAgent && !slices.Contains(s.Teams.Find(c.Assignment.Team).Supervisors, by.Handle)
	isRequeue := trigger == store.ConversationRequeued && event == store.ConversationRequeued && k.tx.rule == nil && !isByAgent
	mustKeep := trigger == store.ConversationEscalated || (isRequeue || trigger == store.AgentReleased) && mayKeepPlace(s, stored)
	seq := c.Assignment.QueueSeq
	if seq < earliest || mustKeep && seq > latest {
		k.report("wrong place: %s is queued at %d, but its oldest unanswered message is between %d and %d", c.ID, seq, earliest, latest)
	}
}
