package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// runFallback runs the due fallback steps for c, which is not queued and has no eligible member in
// its team. turn lists the skipped members.
func (tx *Tx) runFallback(c *store.Conversation, turn rotation.Turn, o decisionContext) {
	for {
		team, _ := tx.Teams.Get(c.Assignment.Team)
		step, dueMs, ok := tx.NextFallbackStep(c.Assignment.FallbackProgress)
		if !ok || !o.allDeclined && (dueMs > tx.NowMs || tx.postponeFallbackForDrain(c, team, turn)) {
			if o.allDeclined {
				o.cause = store.CauseDeclined
			}
			tx.addToQueue(c, team, turn, o)
			return
		}
		o.step = &step.Number
		if step.To != store.FallbackTeam {
			tx.runFinalFallbackStep(c, team, step, turn, o)
			return
		}
		team, o.allDeclined = tx.moveToFallbackTeam(c, step), false
		switch {
		case team.Rotation.ExcludesByTag(*c):
			tx.excludeFromRotation(c, o.trigger, o.event, o.step)
			return
		case team.AutoAssignOff:
			tx.leaveInManualTeam(c, team, o)
			return
		}
		tx.serveBacklog(team, c.Handle, o.trigger)
		if hasBacklog(tx.State, team.Handle) {
			o.cause = store.QueueAhead
			tx.addToQueue(c, team, rotation.Turn{}, o)
			return
		}
		ch := tx.pickInQueueOrder(team, c)
		if ch.Found && tx.Has(feature.OverridesKeepOrder) {
			tx.assignTurnInQueueOrder(c, team, ch, o)
			return
		}
		if ch.Found {
			tx.assignTurn(c, team, ch, o)
			return
		}
		turn = ch.Turn
	}
}

// runFinalFallbackStep runs a final step, to an agent or the team inbox, without using a turn. If
// the step's agent may not take c, it stays queued for that agent and the members, whoever is free first.
func (tx *Tx) runFinalFallbackStep(c *store.Conversation, team store.Team, step store.NumberedFallbackStep, turn rotation.Turn, o decisionContext) {
	if step.To == store.FallbackAgent && failedFallbackChecks(tx.State, c, step) == 0 && tx.yieldToHeldBackForDeputy(c, step.Agent) {
		if ch := pickNext(tx.State, team, c); !ch.Found {
			turn = ch.Turn // the skip reasons may have changed
		} else if tx.Has(feature.Settling) { // the queue is now empty, which has ended a member's drain limit
			o.step = nil
			tx.assignOrQueue(c, team, o)
			return
		}
	}
	if failedFallbackChecks(tx.State, c, step) != 0 {
		tx.endFallbackChain(c, step, &turn)
		if o.allDeclined {
			o.cause = store.CauseDeclined
		}
		tx.addToQueue(c, team, turn, o)
		return
	}
	if agent, _ := tx.agentOrDeputy(c, step.Agent); tx.isBehindDeferredWork(team.Handle, c, agent) {
		o.step = nil // it stays due
		tx.queueUntilServed(c, team, o)
		return
	}
	tx.assignByFinalStep(c, team, step, turn, o)
}

// assignByFinalStep gives c, which is not queued, to the step's agent or the team inbox.
func (tx *Tx) assignByFinalStep(
	c *store.Conversation, team store.Team, step store.NumberedFallbackStep, turn rotation.Turn, o decisionContext,
) {
	cursor := cursorOf(tx.State, team, c)
	d := store.Decision{
		Kind: store.DecidedFallback, Trigger: o.trigger, PreviousAssignee: c.Assignment.Assignee, FallbackStep: o.step,
		CursorBefore: cursor.Agent, CursorAfter: cursor.Agent, Restriction: cursor.Restriction,
		Skipped: skippedMembers(turn), Counts: skipCounts(turn),
	}
	if o.allDeclined {
		d.Cause = store.CauseDeclined
	}
	next := store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: team.Handle}
	next.Assignee, d.Notes = tx.agentOrDeputy(c, step.Agent)
	if step.To == store.FallbackTeamInbox {
		next.State, next.Cause, d.Cause = store.StateManual, store.CauseFallback, cmp.Or(d.Cause, store.CauseFallback)
	}
	tx.setAssignment(c, next, d, o.event)
	tx.markTeamUnstaffed(team, next.Assignee)
}

// endFallbackChain makes c wait for the agent of its chain's last step, who cannot take it now.
func (tx *Tx) endFallbackChain(c *store.Conversation, step store.NumberedFallbackStep, turn *rotation.Turn) {
	tx.fallbackChains = append(tx.fallbackChains, c.Assignment.Chain)
	progress := store.FallbackProgress{StepMs: tx.NowMs}
	if servesLongestWaiting(tx.State) {
		progress.Chain, progress.Step = c.Assignment.Chain, store.AwaitingFallbackAgent
	}
	c.Assignment.FallbackProgress = progress
	switch failed := failedFallbackChecks(tx.State, c, step); {
	case failed&checkNotExcluded != 0:
	case failed != 0 && !tx.CanHaveTicket(c, step.Agent):
		turn.Passed, turn.Counts = addSkipped(*turn, step.Agent, rotation.NoAccount)
	case failed != 0 && tx.Agents.Find(step.Agent).NotAdmitted:
		turn.Passed, turn.Counts = addSkipped(*turn, step.Agent, rotation.NotAdmitted)
	case failed&checkNotSuspended != 0:
		turn.Passed, turn.Counts = addSkipped(*turn, step.Agent, rotation.Suspended)
	case failed&checkAccess != 0:
		turn.Passed, turn.Counts = addSkipped(*turn, step.Agent, rotation.NoAccess)
	default:
		turn.Passed, turn.Counts = addSkipped(*turn, step.Agent, rotation.AtCapacity)
	}
}

// awaitedFallbackAgent returns the agent who would get the queued conversation c now, after its fallback had refused it, or 0.
func (tx *Tx) awaitedFallbackAgent(c *store.Conversation) store.AgentHandle {
	step, isAwaited := tx.AwaitedFallbackStep(c.Assignment.FallbackProgress)
	if !isAwaited || tx.Teams.Find(c.Assignment.Team).Rotation.ExcludesByTag(*c) || failedFallbackChecks(tx.State, c, step) != 0 {
		return 0
	}
	agent, _ := tx.agentOrDeputy(c, step.Agent)
	return agent
}

// failedFallbackChecks returns what keeps the step's agent, if it has one, from taking c.
func failedFallbackChecks(s *store.State, c *store.Conversation, step store.NumberedFallbackStep) agentCheckSet {
	if step.To != store.FallbackAgent {
		return 0
	}
	return directAssignment{route: routeFallback, conversation: c, team: c.Assignment.Team, agent: step.Agent}.failedChecks(s)
}

// moveToFallbackTeam moves c to the step's team, keeping its age. After a chain's last step, the
// new team's own chain starts.
func (tx *Tx) moveToFallbackTeam(c *store.Conversation, step store.NumberedFallbackStep) store.Team {
	home, _ := tx.Teams.Get(c.Assignment.Chain)
	team, _ := tx.Teams.Get(step.Team)
	p := &c.Assignment.FallbackProgress
	p.Step, p.StepMs = p.Step+1, tx.NowMs
	if int(p.Step) >= len(home.Rotation.NumberedSteps()) {
		p.Chain, p.Step = team.Handle, 0
	}
	c.Assignment.Team, c.OfferedTo = team.Handle, nil
	return team
}

// findInFallbackChain returns a conversation that the given team's chain has queued in another team.
func findInFallbackChain(s *store.State, chain store.TeamHandle) (store.Conversation, bool) {
	for at := range s.Conversations.ByFallbackProgress.From(store.FallbackProgressKey{FallbackProgress: store.FallbackProgress{Chain: chain}}) {
		if at.Chain != chain {
			break
		}
		if c, ok := s.Conversations.Get(at.Handle); ok && c.Assignment.Team != chain {
			return c, true
		}
	}
	return store.Conversation{}, false
}

// restartFallbackChain restarts c at the first step of its current team's chain.
func (tx *Tx) restartFallbackChain(c *store.Conversation) {
	c.Assignment.FallbackProgress = store.FallbackProgress{Chain: c.Assignment.Team, StepMs: tx.NowMs}
	tx.Conversations.Put(*c)
	tx.fallbackChains = append(tx.fallbackChains, c.Assignment.Chain)
}

// runDueFallbacks runs the due steps of a team's chain: for at least one conversation, and for more
// while the entry has steps.
func (tx *Tx) runDueFallbacks(chain store.TeamHandle, trigger store.EventType) {
	for paid := true; ; paid = false {
		handle, dueMs, ok := nextDueFallback(tx.State, chain)
		if !ok || dueMs > tx.NowMs || !paid && !tx.spendBudgetStep() {
			return
		}
		c, _ := tx.Conversations.Get(handle)
		team, _ := tx.Teams.Get(c.Assignment.Team)
		if hasBacklog(tx.State, team.Handle) {
			tx.serveBacklog(team, 0, trigger)
			if hasBacklog(tx.State, team.Handle) {
				return
			}
			continue // c may have been assigned meanwhile
		}
		turn, o := pickNext(tx.State, team, &c).Turn, decisionContext{trigger: trigger, event: store.ConversationAssigned}
		if team.Rotation.ExcludesByTag(c) { // the exclusion was added after c was queued
			tx.removeFromQueue(&c, team)
			tx.excludeFromRotation(&c, trigger, store.ConversationAssigned, nil)
			continue
		}
		if tx.postponeFallbackForDrain(&c, team, turn) {
			c.Revision = tx.Seq
			tx.Conversations.Put(c)
			continue
		}
		tx.runFallbackOfQueued(&c, team, turn, o)
	}
}

// runFallbackOfQueued is runFallback for a queued conversation. If the next step's agent may not take c, it does not
// leave the queue. Leaving could end a member's draining, and c would return to wait beside an eligible member.
func (tx *Tx) runFallbackOfQueued(c *store.Conversation, team store.Team, turn rotation.Turn, o decisionContext) {
	step, _, _ := tx.NextFallbackStep(c.Assignment.FallbackProgress)
	if failedFallbackChecks(tx.State, c, step) == 0 || o.allDeclined && !tx.Has(feature.DeclinedStayQueued) {
		tx.removeFromQueue(c, team)
		tx.runFallback(c, turn, o)
		return
	}
	o.step = &step.Number
	if o.allDeclined {
		o.cause = store.CauseDeclined
	}
	tx.endFallbackChain(c, step, &turn)
	tx.recordQueued(c, team, turn, o)
}

// nextDueFallback returns the conversation in a team's chain that is due first.
func nextDueFallback(s *store.State, chain store.TeamHandle) (handle store.ConversationHandle, dueMs int64, ok bool) {
	from := store.FallbackProgressKey{FallbackProgress: store.FallbackProgress{Chain: chain}}
	for {
		at, found := s.Conversations.ByFallbackProgress.Next(from)
		if !found || at.Chain != chain {
			return handle, dueMs, ok
		}
		if _, ms, hasFallback := s.NextFallbackStep(at.FallbackProgress); hasFallback && (!ok || ms < dueMs) {
			handle, dueMs, ok = at.Handle, ms, true
		}
		from.Step = at.Step + 1
	}
}

// resetFallbackTimers resets the timers of the fallback chains that have changed.
func (tx *Tx) resetFallbackTimers() {
	for _, chain := range tx.fallbackChains {
		_, dueMs, ok := nextDueFallback(tx.State, chain)
		if tx.visits.isExhausted() { // a step waits for its team's backlog, and must not hold up all later timers meanwhile
			dueMs = max(dueMs, tx.NowMs)
		}
		old, armed := tx.Timers.OfFallback(chain)
		if armed && (!ok || old.DueMs != dueMs) {
			tx.Timers.Delete(old)
		}
		if ok {
			tx.Timers.Put(store.Timer{DueMs: dueMs, Kind: store.TimerFallback, Team: chain})
		}
	}
	tx.fallbackChains = tx.fallbackChains[:0]
}
