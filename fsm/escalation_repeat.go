package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// An escalation ends with an answer or an alert. The colleague who gets a conversation from `next` may be at lunch too, so
// where replies are reported, the step runs again for each silent assignee. When it has no move left, or has tried everyone
// at work, the customer is listed as waiting and supervisors are notified.
//
// A step counts from the start of the assignment, so each move would postpone the other steps. Their time is therefore carried
// over: that of a `supervisors` step at every move, and that of the other actions at a repeated one. For the same reason, `next`
// goes after a `supervisors` step that is due at the same time, and its repetition goes after any other step.

// maxNextMoves limits the moves by `next` in one episode and team, unless the team lists more such steps.
const maxNextMoves = 3

// followsSilence reports whether a missing reply in c says that its assignee is not responding.
func followsSilence(s *store.State, c *store.Conversation) bool {
	return s.Has(feature.NextRepeats) && s.SeesReplies(c)
}

// hasMoveLeft reports whether a `next` step may move a conversation again. Its repetition does not take the conversation from an
// agent whom another step has named, because that agent is the end of the ladder.
func hasMoveLeft(team store.Team, e *store.Escalation, next store.EscalationStep) bool {
	listed, moves := 0, 0
	for _, step := range team.Escalations {
		if step.Do == store.EscalateNext {
			listed++
		}
	}
	hasRun := false
	for _, done := range e.Completed {
		hasRun = hasRun || done.Team == team.Handle && done.Step == next
		switch {
		case done.Team != team.Handle || done.Outcome != store.EscalationDone:
		case done.Step.Do == store.EscalateNext:
			moves++
		case done.Step.Do == store.EscalateToAgent && hasRun:
			return false
		}
	}
	return moves < max(listed, maxNextMoves)
}

// findRunToRepeat returns the time of a step's latest run, and whether the step has yet to run again for c's assignee. The run
// says if it repeats, so that an upgrade moves no conversation whose escalation has ended.
func findRunToRepeat(c *store.Conversation, step store.EscalationStep) (atMs int64, found bool) {
	for _, done := range slices.Backward(c.Escalation.Completed) {
		if done.Team == c.Assignment.Team && done.Step == step {
			return done.AtMs, done.Repeats && c.CurrentAssignee() != 0 && done.AtMs <= c.Assignment.SinceMs
		}
	}
	return 0, false
}

func alertsBeforeMove(s *store.State, alert, move store.EscalationStep) bool {
	return alert.Do == store.EscalateSupervisors && move.Do == store.EscalateNext && s.Has(feature.MovesKeepAlertTime)
}

// recordRun adds the step to c.Escalation, which the caller has copied. The step has yet to be executed.
func (p *escalationPlan) recordRun(s *store.State, c *store.Conversation) {
	e := c.Escalation
	configured := p.team.Escalations[p.number-1] // the plan may name a deputy instead
	done := store.CompletedEscalation{Team: p.team.Handle, Number: p.number, AtMs: s.NowMs, Step: configured, Outcome: p.outcome}
	moves := p.outcome == store.EscalationDone && p.Do != store.EscalateSupervisors && p.Do != store.EscalatePriority
	if moves && s.Has(feature.MovesKeepAlertTime) {
		e.Carried = p.listCarriedTimes(c)
	}
	switch isNext := p.Do == store.EscalateNext; {
	case isNext && followsSilence(s, c):
		done.Repeats = !p.OnlyFirst
		done.LeavesWaiting = p.givesUp || moves && p.goesToSilentAgent(s)
		if p.tried != nil {
			e.TriedAgents = p.tried
		}
	case isNext:
		e.TriedAgents = p.tried
	case moves && followsSilence(s, c):
		e.TriedAgents = withAgent(e.TriedAgents, c.CurrentAssignee())
	case p.outcome == store.EscalationAtCapacity: // a move ends the wait for the step's agent
		done.Repeats = !p.OnlyFirst && followsSilence(s, c)
	}
	e.Completed = append(slices.Clip(e.Completed), done)
}

func (p *escalationPlan) listCarriedTimes(c *store.Conversation) (carried []store.CarriedTime) {
	_, isFirstRun := c.Escalation.PendingSince(p.team, int(p.number)-1, 0)
	for _, step := range p.team.Escalations {
		sinceMs, holds := step.ConditionSince(c)
		goesOn := step.Do == store.EscalateSupervisors || !isFirstRun && step.Do != store.EscalateNext
		if holds && goesOn && step.When != store.WhenWaiting {
			carried = append(carried, store.CarriedTime{When: step.When, Do: step.Do, SinceMs: sinceMs})
		}
	}
	return carried
}

// goesToSilentAgent reports whether `next` assigns to an agent who has left another escalated customer unanswered. When two
// agents are at lunch, one free slot swaps their customers, who must not leave the list of those who wait.
func (p *escalationPlan) goesToSilentAgent(s *store.State) bool {
	waits := s.Conversations.Waits.OldestOfAgent(store.AgentHandle(p.choice.Next.Agent))
	isEscalated := func(w store.Wait) bool { return w.Reason == store.WaitEscalation }
	return p.team.Rotation.OfferMs == 0 && slices.ContainsFunc(waits, isEscalated)
}

// isLeftWaiting reports whether a step has left c with a silent assignee, and its condition still holds.
func isLeftWaiting(s *store.State, c *store.Conversation) bool {
	return slices.ContainsFunc(c.Escalation.Completed, func(done store.CompletedEscalation) bool {
		isCurrent := done.Team == c.Assignment.Team && done.AtMs >= c.Assignment.SinceMs
		if !done.LeavesWaiting || !isCurrent || c.Status != store.StatusOpen || c.CurrentAssignee() == 0 {
			return false
		}
		team, _ := s.Teams.GetUnlessRemoved(done.Team)
		_, holds := done.Step.ConditionSince(c)
		return holds && slices.Contains(team.Escalations, done.Step)
	})
}

// hasGivenUp reports whether another step has already told the supervisors of c's assignee.
func hasGivenUp(c *store.Conversation) bool {
	return slices.ContainsFunc(c.Escalation.Completed, func(done store.CompletedEscalation) bool {
		return done.LeavesWaiting && done.AtMs > c.Assignment.SinceMs
	})
}

// hasTriedEveryoneAtWork reports whether `next` has found nobody after an earlier move, and no free slot would change that.
func (p *escalationPlan) hasTriedEveryoneAtWork(s *store.State, c *store.Conversation) bool {
	if p.outcome != store.EscalationNobodyElse || len(p.tried) < 2 || !followsSilence(s, c) {
		return false
	}
	criteria := assigneeCriteriaOf(s, p.team.Handle, c)
	return !slices.ContainsFunc(s.MembersOf(p.team.Handle), func(m store.Member) bool {
		return !slices.Contains(p.tried, m.Agent) && criteria.allows(m.Agent) && s.IsAtWork(s.Agents.Find(m.Agent), m.Team)
	})
}
