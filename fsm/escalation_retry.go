package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// An escalation is blocked if a step has found no colleague to take the conversation from its assignee, or if the agent whom
// it names cannot take it from the queue. The step runs again when somebody can.
// Two things keep that from doing harm in the morning: an assignee who has returned gets the step's time again,
// and the team's drain limit paces the retries. Where replies are reported, the customer also keeps their place before the queue.

// maxBlockedAhead limits the blocked conversations of a team that are read before each assignment. The first in queue order are.
const maxBlockedAhead = 256

// listBlockedSteps returns the steps that have found no colleague since c was assigned, and whose condition still holds.
func listBlockedSteps(s *store.State, c *store.Conversation) (steps []store.EscalationStep) {
	e := c.Escalation
	isQueued := c.Assignment.State == store.StateWaiting && servesLongestWaiting(s)
	if len(e.Completed) == 0 || c.Status != store.StatusOpen || c.CurrentAssignee() == 0 && !isQueued {
		return nil
	}
	team, _ := s.Teams.GetUnlessRemoved(c.Assignment.Team)
	for _, done := range e.Completed {
		_, holds := done.Step.ConditionSince(c)
		holds = holds && (!isQueued || done.Step.Do == store.EscalateToAgent) // the queue itself waits for the next member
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
	for _, team := range listBlockedTeamsOf(tx.State, agent) {
		tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerEscalationRetry, Team: team})
	}
}

// hasBlockedOverrides reports whether a blocked escalation has a rule's own policy, so that any change to an agent may unblock it.
func hasBlockedOverrides(s *store.State) bool {
	return s.Conversations.NamedWaits.EscalatedOverrides.Len() > 0 && servesLongestWaiting(s)
}

// scheduleRetryOf follows a change to c, such as a removed tag, that may let a colleague take it.
func (tx *Tx) scheduleRetryOf(c *store.Conversation) {
	if !c.HasBlockedEscalation() || !servesLongestWaiting(tx.State) {
		return
	}
	if m, dueMs := tx.matchBlocked(c, 0); m.conversation != nil {
		tx.Timers.Put(store.Timer{DueMs: dueMs, Kind: store.TimerEscalationRetry, Team: c.Assignment.Team})
	}
}

// scheduleRetriesOfContact follows the unblocking of a contact, whose conversations may take turns again.
func (tx *Tx) scheduleRetriesOfContact(change store.ContactChange) {
	if change.Old != nil && change.Old.Blocked {
		for _, handle := range liveConversationsOf(tx.State, change.Old.Handle) {
			tx.scheduleRetryOf(tx.Conversations.Find(handle))
		}
	}
}

// scheduleRetriesOfAssignee follows a change of presence, which decides how long a blocked step waits for its assignee.
func (tx *Tx) scheduleRetriesOfAssignee(agent store.AgentHandle) {
	if tx.Conversations.BlockedEscalations.Len() == 0 || !servesLongestWaiting(tx.State) {
		return
	}
	for key := range tx.Conversations.OpenByAssignee.From(store.AssigneeKey{Agent: agent}) {
		if key.Agent != agent {
			return
		}
		if c := tx.Conversations.Find(key.Handle); c.HasBlockedEscalation() {
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerEscalationRetry, Team: c.Assignment.Team})
		}
	}
}

// listBlockedTeamsOf returns the teams with a blocked escalation that may wait for an agent, or for any if agent is 0.
func listBlockedTeamsOf(s *store.State, agent store.AgentHandle) (teams []store.TeamHandle) {
	blocked := s.Conversations.BlockedEscalations
	if blocked.Len() == 0 {
		return nil
	}
	names := []store.AgentHandle{agent}
	if agent != 0 && servesLongestWaiting(s) {
		names = agentsRepresentedBy(s, agent)
	}
	key, found := blocked.Next(store.PhaseKey{})
	for found {
		team := s.Teams.Find(store.TeamHandle(key.Owner))
		isNamed := slices.ContainsFunc(team.Escalations, func(step store.EscalationStep) bool { return slices.Contains(names, step.Agent) })
		if agent == 0 || isNamed || s.Members.LookupRef(team.Handle, agent) != nil {
			teams = append(teams, team.Handle)
		}
		key, found = blocked.Next(store.PhaseKey{Owner: key.Owner + 1})
	}
	return teams
}

// retryEscalations handles TimerEscalationRetry. It visits the team's blocked conversations in queue order, from t's position on.
func (tx *Tx) retryEscalations(t store.Timer) {
	if !servesLongestWaiting(tx.State) {
		tx.legacyRetryEscalations(t)
		return
	}
	from := t.ReviewPosition()
	from.Team = t.Team
	for {
		place, found := tx.Conversations.NamedWaits.Escalated.Next(from)
		if !found || place.Team != t.Team {
			return
		}
		m, dueMs := tx.matchBlocked(tx.Conversations.Find(place.Handle), 0)
		dueMs = max(dueMs, nextRetryAllowanceMs(*tx.Teams.Find(t.Team)))
		isDue := m.conversation != nil && dueMs <= tx.NowMs
		from = place
		if isDue {
			tx.serveInOrder(m, store.QueueResumed)
		} else {
			from.Handle++
		}
		if m.conversation != nil && !isDue {
			tx.Timers.Put(store.Timer{DueMs: dueMs, Kind: store.TimerEscalationRetry, Team: t.Team})
		}
		if isDue || !tx.spendBudgetStep() { // a decision ends the unit of work
			next := store.ReviewTimer(t.DueMs, 0, from)
			next.Kind, next.Team = t.Kind, t.Team
			tx.Timers.Put(next)
			return
		}
	}
}

// matchBlocked returns who would get the blocked conversation c, by the step that is due first, and when that is. If
// only is not 0, it considers only the steps that would give the conversation to that agent.
func (tx *Tx) matchBlocked(c *store.Conversation, only store.AgentHandle) (first match, dueMs int64) {
	team, place := *tx.Teams.Find(c.Assignment.Team), c.QueueKeyAt(c.Priority, c.Escalation.Seq)
	for _, step := range listBlockedSteps(tx.State, c) {
		if only != 0 && step.Do == store.EscalateNext && !mayTakeEscalated(tx.State, team, c, only) {
			continue
		}
		plan := &escalationPlan{EscalationStep: step, number: uint8(slices.Index(team.Escalations, step) + 1), team: team}
		if step.Do == store.EscalateToAgent {
			plan.Agent, plan.notes = tx.agentOrDeputy(c, step.Agent)
		}
		if isDeputyFor(tx.State, c.CurrentAssignee(), plan.Agent) { // the retry would take the customer from a deputy to the absent agent
			continue
		}
		plan.computeOutcome(tx.State, c)
		agent := cmp.Or(plan.Agent, store.AgentHandle(plan.choice.Next.Agent))
		if plan.outcome != store.EscalationDone || cmp.Or(only, agent) != agent {
			continue
		}
		if stepMs := max(earliestRetryMs(tx.State, c, step), tx.NowMs); first.conversation == nil || stepMs < dueMs {
			first = match{conversation: c, place: place, agent: agent, kind: matchByEscalation, escalation: plan}
			dueMs = stepMs
		}
	}
	return first, dueMs
}

// isDeputyFor reports whether the absent agent's chain of deputies leads to deputy. Either may be 0.
func isDeputyFor(s *store.State, deputy, absent store.AgentHandle) bool {
	return deputy != 0 && absent != 0 && slices.Contains(agentsRepresentedBy(s, deputy)[1:], absent)
}

// mayTakeEscalated saves a walk through the team for an agent who cannot have the next turn for c.
func mayTakeEscalated(s *store.State, team store.Team, c *store.Conversation, agent store.AgentHandle) bool {
	m := s.Members.LookupRef(team.Handle, agent)
	isFree := m != nil && (m.Verdict == rotation.Eligible || c.PolicyOverride() != store.PolicyOverride{})
	return isFree && agent != c.Assignment.Assignee && isEligibleFor(s, team, c, agent)
}

// firstBlockedFor returns the first blocked conversation that precedes the claimant, and would go to the same agent now. Where
// replies are not reported, an escalation does not show that the customer waits, so it takes nobody's slot.
func (tx *Tx) firstBlockedFor(l claimant) (first match) {
	for _, team := range listBlockedTeamsOf(tx.State, l.agent) {
		isPaced := !l.isQueuedTurn && nextRetryAllowanceMs(*tx.Teams.Find(team)) > tx.NowMs
		left := maxBlockedAhead
		for place := range tx.Conversations.NamedWaits.Escalated.From(store.QueueKey{Team: team}) {
			if place.Team != team || left == 0 || !l.isBehind(place) {
				break
			}
			left--
			c := tx.Conversations.Find(place.Handle)
			isOutOfDate := c.Handle == tx.routing || c.Handle == l.conversation.Handle
			mayBeAnswered := c.CurrentAssignee() != 0 && !tx.SeesReplies(c)
			if isOutOfDate || mayBeAnswered || isPaced && !takesLastSlotOf(tx.State, l, c) {
				continue
			}
			if m, dueMs := tx.matchBlocked(c, l.agent); m.conversation != nil && dueMs <= tx.NowMs {
				first, l.place = m, place
			}
		}
	}
	return first
}

// takesLastSlotOf reports whether the claimant would leave its agent no slot for c.
func takesLastSlotOf(s *store.State, l claimant, c *store.Conversation) bool {
	isLast := func(at store.LoadKey) bool { return s.OpenConversationLoad(at)+1 == s.CapacityLimit(at) }
	return isLast(store.LoadKey{Agent: l.agent}) ||
		l.team == c.Assignment.Team && isLast(store.LoadKey{Agent: l.agent, Team: l.team}) ||
		l.conversation.Inbox == c.Inbox && isLast(store.LoadKey{Agent: l.agent, Inbox: c.Inbox})
}

// retryEscalationInOrder runs the blocked step of m, or serves a held-back conversation that needs the same slot. A retry that
// replaces a turn from the queue needs no allowance, because the drain limit has paced that turn.
func (tx *Tx) retryEscalationInOrder(m match, replacesTurn bool, trigger store.EventType) {
	c, plan := *m.conversation, m.escalation
	placed := c
	placed.Assignment.QueueSeq = c.Escalation.Seq
	if served, _ := tx.serveHeldBackConversation(plan.team.Handle, &placed, m.agent, trigger); served {
		return
	}
	if !replacesTurn && nextRetryAllowanceMs(plan.team) <= tx.NowMs {
		tx.spendRetryAllowance(plan.team)
	}
	tx.runEscalationRetry(func() {
		step := plan.team.Escalations[plan.number-1] // the plan may name a deputy instead
		tx.unblockStep(&c, step)
		c.Escalation.DueMs = 0
		tx.runEscalationPlan(&c, plan)
	})
}

// runEscalationRetry runs retry as its timer would, and then refills the slot that it has freed. The former assignee's verdicts
// do not show that slot yet, so the caller could give it away out of order.
func (tx *Tx) runEscalationRetry(retry func()) {
	tx.runInFrame(ownRule|ownCommand, frame{}, func() {
		tx.runInFrame(ownActor, frame{actor: timerPrincipal}, retry)
		if tx.routing == 0 {
			tx.fillFreedSlots()
		}
	})
}

// unblockStep makes a step of c pending again, in a new copy of c.Escalation. The caller stores c.
func (tx *Tx) unblockStep(c *store.Conversation, step store.EscalationStep) {
	e := *c.Escalation
	tx.Timers.Delete(escalationTimer(c.Handle, e.DueMs))
	e.Completed = store.NilIfEmpty(slices.DeleteFunc(slices.Clone(e.Completed), func(done store.CompletedEscalation) bool {
		return done.Step == step && hasFoundNoColleague(c, done)
	}))
	c.Escalation = &e
	c.Revision = tx.Seq
}

func earliestRetryMs(s *store.State, c *store.Conversation, step store.EscalationStep) int64 {
	dueMs := s.DeadlineOnClock(c, step.Clock, s.NowMs, 1) - 1 // when the step's clock runs
	if assignee := s.Agents.Find(c.Assignment.Assignee); assignee != nil && assignee.Presence.Status == rotation.StatusAvailable {
		dueMs = max(dueMs, s.DeadlineOnClock(c, step.Clock, assignee.Presence.SinceMs, step.AfterMs))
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
