package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// How queues, reservations and blocked escalations competed for an agent below feature.LongestWaitingFirst, for replaying
// those entries.

// legacyServeEarliest is serveEarliest.
func (tx *Tx) legacyServeEarliest(team store.Team, c store.Conversation, ch turnPick, trigger store.EventType) {
	var m match
	for { // ends because each conversation precedes the last
		m = match{agent: store.AgentHandle(ch.Next.Agent), turn: ch}
		owner := queuedOwnerDecision(tx.State, &c, trigger).Assignee
		if owner != 0 && !tx.isBehindDeferredReservation(team.Handle, &c, owner) {
			m.agent, m.kind = owner, matchByOwner
		}
		earlier, found := tx.firstQueuedAhead(team, c.QueueKey(), m.agent)
		if !found {
			break
		}
		c = earlier
		team, _ = tx.Teams.Get(c.Assignment.Team)
		ch = pickNext(tx.State, team, &c)
	}
	if tx.fireColleagueTimerFirst(&c, m.agent) {
		return
	}
	if reserved, found := tx.firstReservedAhead(team, &c, m.agent); found {
		if !tx.retryEscalationAhead(&reserved, m.agent) {
			tx.assignReservedInOrder(&reserved, m.agent, trigger)
		}
		return
	}
	if tx.retryEscalationAhead(&c, m.agent) {
		return
	}
	if tx.applyPendingContactJobs(c) || !team.Rotation.ExcludesByTag(c) && tx.legacyTryAccountOwnerForQueued(team, c, trigger) ||
		tx.swapForHeldBackConversation(team, &c, m.agent, trigger) {
		return
	}
	tx.assignQueued(team, &c, m, trigger)
}

// firstReservedAhead returns the first conversation that is reserved for the agent, that the agent
// can take now, and that precedes c.
func (tx *Tx) firstReservedAhead(team store.Team, c *store.Conversation, agent store.AgentHandle) (store.Conversation, bool) {
	if !hasSharedLimits(tx.State, team) || tx.Conversations.Reserved.Len() == 0 {
		return store.Conversation{}, false
	}
	if !tx.Has(feature.Settling) {
		return tx.legacyFirstReservedAhead(c, agent)
	}
	return tx.firstReservedFor(agent, queueKeyOf(c))
}

// legacyRetryEscalations is retryEscalations. It visits the team's blocked conversations in order of arrival, from t.Ref on.
func (tx *Tx) legacyRetryEscalations(t store.Timer) {
	for {
		key, found := tx.Conversations.BlockedEscalations.Next(store.PhaseKey{Owner: uint32(t.Team), Handle: store.ConversationHandle(t.Ref)})
		if !found || key.Owner != uint32(t.Team) {
			return
		}
		retried := tx.retryEscalation(key.Handle)
		t.Ref = uint64(key.Handle) + 1
		if retried || !tx.spendBudgetStep() { // a decision ends the unit of work
			tx.Timers.Put(t)
			return
		}
	}
}

// retryEscalation runs the first blocked step of a conversation that would now succeed, and reports whether there was one.
func (tx *Tx) retryEscalation(handle store.ConversationHandle) bool {
	c, _ := tx.Conversations.Get(handle)
	team, _ := tx.Teams.Get(c.Assignment.Team)
	for _, step := range listBlockedSteps(tx.State, &c) {
		plan := escalationPlan{EscalationStep: step, team: team}
		plan.computeOutcome(tx.State, &c)
		if plan.outcome != store.EscalationDone {
			continue
		}
		if dueMs := max(earliestRetryMs(tx.State, &c, step), nextRetryAllowanceMs(team)); dueMs > tx.NowMs {
			tx.Timers.Put(store.Timer{DueMs: dueMs, Kind: store.TimerEscalationRetry, Team: team.Handle})
			continue
		}
		tx.spendRetryAllowance(team)
		tx.rerunBlockedStep(c, step)
		return true
	}
	return false
}

func (tx *Tx) rerunBlockedStep(c store.Conversation, step store.EscalationStep) {
	tx.unblockStep(&c, step)
	tx.Conversations.Put(c)
	tx.runDueEscalation(c.Handle)
}

// retryEscalationAhead gives the agent a blocked conversation that precedes the queued one that they are about to get, and
// reports whether there was one. The caller pays the step. The retry needs no allowance, because it replaces that turn.
// It does not replace a held-back conversation, because younger ones may have gone first only while this slot was left for it.
func (tx *Tx) retryEscalationAhead(queued *store.Conversation, agent store.AgentHandle) bool {
	if tx.Conversations.BlockedEscalations.Len() == 0 || tx.routing != 0 || tx.servesHeldBack {
		return false
	}
	c, step, found := findBlockedAhead(tx.State, queued, agent)
	if !found || !tx.Has(feature.OwedKeepPlace) {
		return false
	}
	tx.runEscalationRetry(func() { tx.rerunBlockedStep(c, step) })
	return true
}

// legacyMaxBlockedAhead limits the blocked conversations of a team that compete with its queue. The oldest do.
const legacyMaxBlockedAhead = 32

// findBlockedAhead returns the first blocked conversation that precedes a queued one, with the step that would give it to the agent.
func findBlockedAhead(s *store.State, queued *store.Conversation, agent store.AgentHandle) (
	first store.Conversation, firstStep store.EscalationStep, found bool,
) {
	before := queueKeyOf(queued)
	for team := range s.Members.TeamsOf(agent) {
		left := legacyMaxBlockedAhead
		for key := range s.Conversations.BlockedEscalations.From(store.PhaseKey{Owner: uint32(team)}) {
			if key.Owner != uint32(team) || left == 0 {
				break
			}
			left--
			c, _ := s.Conversations.Get(key.Handle)
			step, isForAgent := findStepToAgent(s, &c, agent)
			if !isForAgent || !s.SeesReplies(&c) {
				continue
			}
			placed := c
			// A rule may have held c before it first joined the queue, and the escalation keeps that later place.
			placed.Assignment.QueueSeq = max(oldestRequestSeq(s, &c), legacyOpenedSeq(s, &c))
			if placed.QueueKey().Precedes(before) {
				first, firstStep, found = c, step, true
				before = placed.QueueKey()
			}
		}
	}
	return first, firstStep, found
}

// findStepToAgent returns a blocked step that would give c to the agent now.
func findStepToAgent(s *store.State, c *store.Conversation, agent store.AgentHandle) (store.EscalationStep, bool) {
	for _, step := range listBlockedSteps(s, c) {
		plan := escalationPlan{EscalationStep: step, team: *s.Teams.Find(c.Assignment.Team)}
		plan.computeOutcome(s, c)
		recipient := cmp.Or(step.Agent, store.AgentHandle(plan.choice.Next.Agent))
		if plan.outcome == store.EscalationDone && recipient == agent && earliestRetryMs(s, c, step) <= s.NowMs {
			return step, true
		}
	}
	return store.EscalationStep{}, false
}

// legacyOpenedSeq returns the Seq at which c was opened, which ordered it after an escalation. If the opening
// record has been deleted, c sorts before all others.
func legacyOpenedSeq(s *store.State, c *store.Conversation) uint64 {
	if seq := c.Escalation.Seq; seq != 0 {
		return seq
	}
	if rec, ok := s.Records.At(c.Opening); ok {
		return rec.Seq
	}
	return 1
}

// migrateNamedWaits runs when feature.LongestWaitingFirst becomes active. A refusal had erased a conversation's fallback chain, so
// it now waits for the agent of its present team's.
func (tx *Tx) migrateNamedWaits() {
	var queued []store.ConversationHandle
	for key := range tx.Conversations.Queues.From(store.QueueKey{}) {
		queued = append(queued, key.Handle)
	}
	for key := range tx.Offers.OpenByAgent.From(store.OfferKey{}) {
		offer, _ := tx.Offers.OpenOfferOfAgent(store.AgentHandle(key.Owner))
		queued = append(queued, offer.Conversation)
	}
	for _, handle := range queued {
		c, _ := tx.Conversations.Get(handle)
		awaiting := store.FallbackProgress{Chain: c.Assignment.Team, Step: store.AwaitingFallbackAgent, StepMs: c.Assignment.StepMs}
		if _, hasAgent := tx.AwaitedFallbackStep(awaiting); hasAgent && c.Assignment.Chain == 0 {
			c.Assignment.FallbackProgress = awaiting
			tx.Conversations.Put(c)
		}
	}
	tx.refreshQueuedOwners()
	for key := range tx.Conversations.BlockedEscalations.From(store.PhaseKey{}) {
		queued = append(queued, key.Handle)
	}
	for _, handle := range queued {
		if c, _ := tx.Conversations.Get(handle); c.Escalation != nil && len(c.Escalation.Completed) > 0 {
			tx.setEscalationTimer(&c)
			tx.Conversations.Put(c)
		}
	}
	tx.scheduleEscalationRetries(0)
}
