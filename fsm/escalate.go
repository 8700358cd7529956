package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A climb is a due escalation step and its planned outcome.
type climb struct {
	store.EscalationStep
	number  uint8
	team    store.Team // the team that defines the step
	outcome store.EscalationOutcome
	tried   []store.AgentHandle // for EscalateNext: agents to skip
	choice  choice
	notes   []store.Note // for EscalateToAgent
}

// escalateDue runs one due escalation step for a conversation. Further due steps each need a
// step of the entry, like all timers.
func escalateDue(tx *Tx, handle store.ConversationHandle) {
	c, ok := tx.Conversations.Get(handle)
	if !ok || c.Escalated == nil {
		return
	}
	e := *c.Escalated
	e.DueMs = 0 // the timer has fired
	c.Escalated = &e
	step, number, dueMs, ok := NextEscalation(tx.State, c)
	if !ok || dueMs > tx.NowMs {
		armEscalation(tx, &c)
		tx.Conversations.Put(c)
		return
	}
	team, _ := tx.Teams.Get(e.Team)
	if q, _ := tx.Queues.Get(team.Handle); q.Unserved && step.Do == store.EscalateNext {
		// Earlier queued conversations that the same agents could take go first.
		e.DueMs = tx.NowMs + 1
		tx.Timers.Put(escalationTimer(c.Handle, e.DueMs))
		tx.Conversations.Put(c)
		return
	}
	plan := planClimb(tx, &c, climb{EscalationStep: step, number: number, team: team})
	e.Done = append(slices.Clip(e.Done), store.DoneEscalation{Team: team.Handle, Number: number, AtMs: tx.NowMs, Step: step, Outcome: plan.outcome})
	if step.Do == store.EscalateNext {
		e.Tried = plan.tried
	}
	tx.subject, tx.because = c.Handle, store.ConversationEscalated
	c.Revision = tx.Seq
	tx.emit(store.Record{Event: store.ConversationEscalated, Agent: waitedFor(&c),
		Telling: store.Telling{Escalation: number, Ruling: store.Ruling{Outcome: plan.outcome.String()}}}, &c)
	plan.carryOut(tx, &c)
}

// planClimb computes a step's outcome. It first serves the held-back conversations that need the
// slot which the step would take.
func planClimb(tx *Tx, c *store.Conversation, step climb) climb {
	for {
		plan := step
		if step.Do == store.EscalateToAgent {
			plan.Agent, plan.notes = standIn(tx, c, step.Agent)
		}
		plan.look(tx.State, c)
		if plan.outcome != store.EscalationDone || step.Do != store.EscalateNext && step.Do != store.EscalateToAgent {
			return plan
		}
		agent, placed := plan.Agent, *c
		if step.Do == store.EscalateNext {
			agent = store.AgentHandle(plan.choice.Next.Agent)
		}
		if placed.Assignment = placeIn(tx, c, step.team); !yieldFrom7(tx, step.team.Handle, &placed, agent) {
			return plan
		}
	}
}

// waitedFor returns the recipient of c's open offer, or else c's assignee.
func waitedFor(c *store.Conversation) store.AgentHandle {
	if c.Assignment.State == store.StateOffered {
		return c.Assignment.Offered
	}
	return c.Assignment.Assignee
}

// look computes the step's outcome without changing the state.
func (p *climb) look(s *store.State, c *store.Conversation) {
	if (p.Do == store.EscalateNext || p.Do == store.EscalateToTeam) && getsNoTurn(s, c) {
		p.outcome = store.EscalationUnnecessary
		return
	}
	switch p.Do {
	case store.EscalateNext:
		p.lookForNext(s, c)
	case store.EscalatePriority:
		if c.Priority >= p.Priority {
			p.outcome = store.EscalationUnnecessary
		}
	case store.EscalateToTeam:
		if team, _ := s.Teams.Get(p.EscalationStep.Team); s.Semantics >= 3 {
			p.outcome = inVain(noTaker(s, team, *c))
		}
	case store.EscalateToAgent:
		direct := directAssignment{route: routeEscalation, conversation: c, team: p.team.Handle, agent: p.Agent}
		switch failed := direct.failedChecks(s); {
		case failed&checkNotSuspended != 0:
			p.outcome = store.EscalationAgentSuspended
		case failed&checkAccessList != 0:
			p.outcome = store.EscalationNoAccess
		case failed&checkNotExcluded != 0:
			p.outcome = store.EscalationAgentExcluded
		case waitedFor(c) == p.Agent && c.Assignment.State == store.StateAssigned:
			p.outcome = store.EscalationUnnecessary
		case failed != 0:
			p.outcome = store.EscalationAtCapacity
		}
	}
}

// inVain maps the reason why no member could ever take a conversation to an outcome, or returns
// EscalationDone if there is none.
func inVain(cause store.Cause) store.EscalationOutcome {
	if at := stageOf(cause); at >= 0 {
		return store.EscalationNoMembers + store.EscalationOutcome(at)
	}
	return store.EscalationDone
}

// lookForNext picks the next agent in turn, skipping those who did not respond in this lap. If
// all have been tried, it starts a new lap.
func (p *climb) lookForNext(s *store.State, c *store.Conversation) {
	if p.team.Rotation.Excludes(*c) {
		p.outcome = store.EscalationNobodyElse // excluded from the rotation
		return
	}
	row, holder := *c, waitedFor(c)
	for _, tried := range [][]store.AgentHandle{withAgent(c.Escalated.Tried, holder), withAgent(nil, holder)} {
		p.tried, row.Asked = tried, tried
		for _, agent := range c.Asked {
			row.Asked = withAgent(row.Asked, agent)
		}
		if p.choice = choose(s, p.team, &row); p.choice.Found {
			return
		}
	}
	p.outcome = store.EscalationNobodyElse
}

// withAgent returns the sorted list with agent added. It does not modify list.
func withAgent(list []store.AgentHandle, agent store.AgentHandle) []store.AgentHandle {
	at, has := slices.BinarySearch(list, agent)
	if has || agent == 0 {
		return list
	}
	return slices.Insert(slices.Clone(list), at, agent)
}

// carryOut applies the step. It always stores c.
func (p *climb) carryOut(tx *Tx, c *store.Conversation) {
	if p.outcome != store.EscalationDone {
		tx.Conversations.Put(*c)
		return
	}
	switch p.Do {
	case store.EscalateNext:
		at := placeIn(tx, c, p.team)
		leave(tx, c, p.team)
		if p.team.Rotation.OfferMs > 0 {
			c.Assignment = at // its position if the offer is declined
			for _, agent := range p.tried {
				c.Asked = withAgent(c.Asked, agent)
			}
		}
		p.choice.kind = store.DecidedEscalation
		award(tx, c, p.team, p.choice, decisionContext{trigger: store.ConversationEscalated, event: store.ConversationAssigned})
	case store.EscalateToTeam:
		p.passOn(tx, c)
	case store.EscalatePriority:
		c.Priority = p.Priority
		tx.emit(store.Record{Event: store.ConversationPrioritized, Telling: store.Telling{Priority: c.Priority}}, c)
		tx.Conversations.Put(*c)
	case store.EscalateToAgent:
		before := c.Assignment.Assignee
		cursor := cursorOf(tx.State, p.team, c)
		leave(tx, c, p.team)
		give(tx, c, store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: p.team.Handle, Assignee: p.Agent},
			store.Decision{Kind: store.DecidedEscalation, Trigger: store.ConversationEscalated, Before: before, Notes: p.notes,
				CursorBefore: cursor.Agent, CursorAfter: cursor.Agent, Restriction: cursor.Restriction}, store.ConversationAssigned)
	default: // the record notifies the supervisors
		tx.Conversations.Put(*c)
	}
}

// passOn moves c to another team's queue, like a manual transfer.
func (p *climb) passOn(tx *Tx, c *store.Conversation) {
	team, _ := tx.Teams.Get(p.EscalationStep.Team)
	at := placeIn(tx, c, team)
	at.Progress = store.Progress{Chain: team.Handle, StepMs: tx.NowMs}
	avoid(tx.State, c, waitedFor(c))
	leave(tx, c, p.team)
	c.Home = team.Handle
	if team.ByHand {
		leaveByHand(tx, c, team, decisionContext{trigger: store.ConversationTransferred, event: store.ConversationTransferred})
		return
	}
	arrive(tx, c, at, store.ConversationTransferred)
}

// placeIn returns c's position in a team's queue. A queued conversation keeps its position, and
// an assigned one is ordered by when it was opened.
func placeIn(tx *Tx, c *store.Conversation, team store.Team) store.Assignment {
	was := c.Assignment
	at := store.Assignment{SinceMs: tx.NowMs, Team: team.Handle, Assignee: was.Assignee, QueueSeq: openedSeq(tx.State, c),
		Progress: store.Progress{Chain: team.Handle, StepMs: tx.NowMs}}
	if was.State == store.StateWaiting || was.State == store.StateOffered {
		at.SinceMs, at.QueueSeq, at.Progress = was.SinceMs, was.QueueSeq, was.Progress
	}
	return at
}

// openedSeq returns the Seq at which c was opened, which orders it in a queue. If the opening
// record has been deleted, c sorts before all others.
func openedSeq(s *store.State, c *store.Conversation) uint64 {
	if seq := c.Escalated.Seq; seq != 0 {
		return seq
	}
	if rec, ok := s.Records.At(c.Opening); ok {
		return rec.Seq
	}
	return 1
}
