package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// An escalation is blocked if a step has found no colleague to take the conversation from its assignee. The step runs again
// when one can. Two things keep that from doing harm in the morning: an assignee who has returned gets the step's time again,
// and the team's drain limit paces the retries. Where replies are reported, the customer also keeps their place before the queue.

// maxBlockedAhead limits the blocked conversations of a team that compete with its queue. The oldest do.
const maxBlockedAhead = 32

// listBlockedSteps returns the steps that have found no colleague since c was assigned, and whose condition still holds.
func listBlockedSteps(s *store.State, c *store.Conversation) (steps []store.EscalationStep) {
	e := c.Escalation
	if len(e.Completed) == 0 || c.Status != store.StatusOpen || c.CurrentAssignee() == 0 {
		return nil
	}
	team, _ := s.Teams.GetUnlessRemoved(c.Assignment.Team)
	for _, done := range e.Completed {
		_, holds := done.Step.ConditionSince(c)
		if holds && hasFoundNoColleague(c, done) && slices.Contains(team.Escalations, done.Step) && s.Has(feature.EscalationRetries) {
			steps = append(steps, done.Step)
		}
	}
	return steps
}

func hasFoundNoColleague(c *store.Conversation, done store.CompletedEscalation) bool {
	failed := done.Outcome == store.EscalationNobodyElse || done.Outcome == store.EscalationAtCapacity
	return failed && done.Team == c.Assignment.Team && done.AtMs > c.Assignment.SinceMs
}

// scheduleEscalationRetries follows a change that may have freed an agent, or any agent if agent is 0.
func (tx *Tx) scheduleEscalationRetries(agent store.AgentHandle) {
	blocked := tx.Conversations.BlockedEscalations
	if blocked.Len() == 0 {
		return
	}
	key, found := blocked.Next(store.PhaseKey{})
	for found {
		team := tx.Teams.Find(store.TeamHandle(key.Owner))
		isNamed := slices.ContainsFunc(team.Escalations, func(step store.EscalationStep) bool { return step.Agent == agent })
		if agent == 0 || isNamed || tx.Members.LookupRef(team.Handle, agent) != nil {
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerEscalationRetry, Team: team.Handle})
		}
		key, found = blocked.Next(store.PhaseKey{Owner: key.Owner + 1})
	}
}

// retryEscalations handles TimerEscalationRetry. It visits the team's blocked conversations in order of arrival, from t.Ref on.
func (tx *Tx) retryEscalations(t store.Timer) {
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
	e := *c.Escalation
	tx.Timers.Delete(escalationTimer(c.Handle, e.DueMs))
	e.Completed = store.NilIfEmpty(slices.DeleteFunc(slices.Clone(e.Completed), func(done store.CompletedEscalation) bool {
		return done.Step == step && hasFoundNoColleague(&c, done)
	}))
	c.Escalation = &e
	c.Revision = tx.Seq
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
	command, actor, via, rule := tx.commandState, tx.actor, tx.via, tx.rules.current
	tx.resetCommandState()
	tx.actor, tx.via, tx.rules.current = timerPrincipal, "", nil
	tx.rerunBlockedStep(c, step)
	tx.actor, tx.via = actor, via
	// The former assignee's verdicts do not show the freed slot yet, so the caller could give it away out of order.
	tx.fillFreedSlots()
	tx.commandState, tx.rules.current = command, rule
	return true
}

// findBlockedAhead returns the first blocked conversation that precedes a queued one, with the step that would give it to the agent.
func findBlockedAhead(s *store.State, queued *store.Conversation, agent store.AgentHandle) (
	first store.Conversation, firstStep store.EscalationStep, found bool,
) {
	before := queueKeyOf(queued)
	for team := range s.Members.TeamsOf(agent) {
		left := maxBlockedAhead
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
			placed.Assignment.QueueSeq = max(oldestRequestSeq(s, &c), openedSeq(s, &c))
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

func earliestRetryMs(s *store.State, c *store.Conversation, step store.EscalationStep) int64 {
	dueMs := s.DeadlineOnClock(c, step.Clock, s.NowMs, 1) - 1 // when the step's clock runs
	if presence := s.Agents.Find(c.Assignment.Assignee).Presence; presence.Status == rotation.StatusAvailable {
		dueMs = max(dueMs, s.DeadlineOnClock(c, step.Clock, presence.SinceMs, step.AfterMs))
	}
	return dueMs
}

// nextRetryAllowanceMs returns when the team's drain limit allows another retry.
func nextRetryAllowanceMs(team store.Team) int64 {
	drain := team.Rotation
	if !drain.DrainsInBatches() {
		return 0
	}
	return team.RetriesPaidMs - int64(drain.DrainBurst-1)*drain.DrainIntervalMs
}

// spendRetryAllowance charges one drain interval, so that a burst of retries is followed by one per interval.
func (tx *Tx) spendRetryAllowance(team store.Team) {
	if team.Rotation.DrainsInBatches() {
		team.RetriesPaidMs = max(team.RetriesPaidMs, tx.NowMs) + team.Rotation.DrainIntervalMs
		tx.Teams.Put(team)
	}
}
