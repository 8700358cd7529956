package fsm

import "slices"

// A climb is a due escalation step and its planned outcome.
type climb struct {
	EscalationStep
	number  uint8
	team    Team // the team that defines the step
	outcome EscalationOutcome
	tried   []AgentHandle // for EscalateNext: agents to skip
	choice  choice
	notes   []Note // for EscalateToAgent
}

// escalateDue runs one due escalation step for a conversation. Further due steps each need a
// step of the entry, like all timers.
func escalateDue(tx *Tx, handle ConversationHandle) {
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
	if q, _ := tx.Queues.Get(team.Handle); q.Unserved && step.Do == EscalateNext {
		// Earlier queued conversations that the same agents could take go first.
		e.DueMs = tx.NowMs + 1
		tx.Timers.Put(escalationTimer(c.Handle, e.DueMs))
		tx.Conversations.Put(c)
		return
	}
	plan := planClimb(tx, &c, climb{EscalationStep: step, number: number, team: team})
	e.Done = append(slices.Clip(e.Done), DoneEscalation{team.Handle, number, tx.NowMs, step, plan.outcome})
	if step.Do == EscalateNext {
		e.Tried = plan.tried
	}
	tx.subject, tx.because = c.Handle, ConversationEscalated
	c.Revision = tx.Seq
	tx.emit(Record{Event: ConversationEscalated, Agent: waitedFor(&c),
		Telling: Telling{Escalation: number, Ruling: Ruling{Outcome: plan.outcome.String()}}}, &c)
	plan.carryOut(tx, &c)
}

// planClimb computes a step's outcome. It first serves the held-back conversations that need the
// slot which the step would take.
func planClimb(tx *Tx, c *Conversation, step climb) climb {
	for {
		plan := step
		if step.Do == EscalateToAgent {
			plan.Agent, plan.notes = standIn(tx, c, step.Agent)
		}
		plan.look(tx.State, c)
		if plan.outcome != EscalationDone || step.Do != EscalateNext && step.Do != EscalateToAgent {
			return plan
		}
		agent, placed := plan.Agent, *c
		if step.Do == EscalateNext {
			agent = AgentHandle(plan.choice.Next.Agent)
		}
		if placed.Assignment = placeIn(tx, c, step.team); !yieldFrom7(tx, step.team.Handle, &placed, agent) {
			return plan
		}
	}
}

// waitedFor returns the recipient of c's open offer, or else c's assignee.
func waitedFor(c *Conversation) AgentHandle {
	if c.Assignment.State == StateOffered {
		return c.Assignment.Offered
	}
	return c.Assignment.Assignee
}

// look computes the step's outcome without changing the state.
func (p *climb) look(s *State, c *Conversation) {
	if (p.Do == EscalateNext || p.Do == EscalateToTeam) && getsNoTurn(s, c) {
		p.outcome = EscalationUnnecessary
		return
	}
	switch p.Do {
	case EscalateNext:
		p.lookForNext(s, c)
	case EscalatePriority:
		if c.Priority >= p.Priority {
			p.outcome = EscalationUnnecessary
		}
	case EscalateToTeam:
		if team, _ := s.Teams.Get(p.EscalationStep.Team); s.Semantics >= 3 {
			p.outcome = inVain(noTaker(s, team, *c))
		}
	case EscalateToAgent:
		switch {
		case s.Semantics >= 3 && !hasAccess(s, servingInbox(s, *c), p.Agent):
			p.outcome = EscalationNoAccess
		case excludesAgent(s, c, p.Agent):
			p.outcome = EscalationAgentExcluded
		case waitedFor(c) == p.Agent && c.Assignment.State == StateAssigned:
			p.outcome = EscalationUnnecessary
		case crowded(s, c, p.team.Handle, p.Agent):
			p.outcome = EscalationAtCapacity
		}
	}
}

// inVain maps the reason why no member could ever take a conversation to an outcome, or returns
// EscalationDone if there is none.
func inVain(cause Cause) EscalationOutcome {
	if at := stageOf(cause); at >= 0 {
		return EscalationNoMembers + EscalationOutcome(at)
	}
	return EscalationDone
}

// lookForNext picks the next agent in turn, skipping those who did not respond in this lap. If
// all have been tried, it starts a new lap.
func (p *climb) lookForNext(s *State, c *Conversation) {
	if p.team.Rotation.excludes(*c) {
		p.outcome = EscalationNobodyElse // excluded from the rotation
		return
	}
	row, holder := *c, waitedFor(c)
	for _, tried := range [][]AgentHandle{withAgent(c.Escalated.Tried, holder), withAgent(nil, holder)} {
		p.tried, row.Asked = tried, tried
		for _, agent := range c.Asked {
			row.Asked = withAgent(row.Asked, agent)
		}
		if p.choice = choose(s, p.team, &row); p.choice.Found {
			return
		}
	}
	p.outcome = EscalationNobodyElse
}

// withAgent returns the sorted list with agent added. It does not modify list.
func withAgent(list []AgentHandle, agent AgentHandle) []AgentHandle {
	at, has := slices.BinarySearch(list, agent)
	if has || agent == 0 {
		return list
	}
	return slices.Insert(slices.Clone(list), at, agent)
}

// carryOut applies the step. It always stores c.
func (p *climb) carryOut(tx *Tx, c *Conversation) {
	if p.outcome != EscalationDone {
		tx.Conversations.Put(*c)
		return
	}
	switch p.Do {
	case EscalateNext:
		at := placeIn(tx, c, p.team)
		leave(tx, c, p.team)
		if p.team.Rotation.OfferMs > 0 {
			c.Assignment = at // its position if the offer is declined
			for _, agent := range p.tried {
				c.Asked = withAgent(c.Asked, agent)
			}
		}
		p.choice.kind = DecidedEscalation
		award(tx, c, p.team, p.choice, decisionContext{trigger: ConversationEscalated, event: ConversationAssigned})
	case EscalateToTeam:
		p.passOn(tx, c)
	case EscalatePriority:
		c.Priority = p.Priority
		tx.emit(Record{Event: ConversationPrioritized, Telling: Telling{Priority: c.Priority}}, c)
		tx.Conversations.Put(*c)
	case EscalateToAgent:
		before := c.Assignment.Assignee
		cursor := cursorOf(tx.State, p.team, c)
		leave(tx, c, p.team)
		give(tx, c, Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: p.team.Handle, Assignee: p.Agent},
			Decision{Kind: DecidedEscalation, Trigger: ConversationEscalated, Before: before, Notes: p.notes,
				CursorBefore: cursor.Agent, CursorAfter: cursor.Agent, Restriction: cursor.Restriction}, ConversationAssigned)
	default: // the record notifies the supervisors
		tx.Conversations.Put(*c)
	}
}

// passOn moves c to another team's queue, like a manual transfer.
func (p *climb) passOn(tx *Tx, c *Conversation) {
	team, _ := tx.Teams.Get(p.EscalationStep.Team)
	at := placeIn(tx, c, team)
	at.Progress = Progress{Chain: team.Handle, StepMs: tx.NowMs}
	avoid(tx.State, c, waitedFor(c))
	leave(tx, c, p.team)
	c.Home = team.Handle
	if team.ByHand {
		leaveByHand(tx, c, team, decisionContext{trigger: ConversationTransferred, event: ConversationTransferred})
		return
	}
	arrive(tx, c, at, ConversationTransferred)
}

// placeIn returns c's position in a team's queue. A queued conversation keeps its position, and
// an assigned one is ordered by when it was opened.
func placeIn(tx *Tx, c *Conversation, team Team) Assignment {
	was := c.Assignment
	at := Assignment{SinceMs: tx.NowMs, Team: team.Handle, Assignee: was.Assignee, QueueSeq: openedSeq(tx.State, c),
		Progress: Progress{Chain: team.Handle, StepMs: tx.NowMs}}
	if was.State == StateWaiting || was.State == StateOffered {
		at.SinceMs, at.QueueSeq, at.Progress = was.SinceMs, was.QueueSeq, was.Progress
	}
	return at
}

// openedSeq returns the Seq at which c was opened, which orders it in a queue. If the opening
// record has been deleted, c sorts before all others.
func openedSeq(s *State, c *Conversation) uint64 {
	if seq := c.Escalated.Seq; seq != 0 {
		return seq
	}
	if rec, ok := s.Records.At(c.Opening); ok {
		return rec.Seq
	}
	return 1
}

// escalated notifies the supervisors of the record's team if the step says to, or if it failed
// because no one at its destination could ever take the conversation.
func (n *notices) escalated() {
	team, _ := n.state.Teams.Get(n.rec.Team)
	outcome, _ := numberOf(escalationOutcomes, n.rec.Outcome)
	i := int(n.rec.Escalation) - 1
	if i >= 0 && i < len(team.Escalations) && (team.Escalations[i].Do == EscalateSupervisors || EscalationOutcome(outcome) >= EscalationNoMembers) {
		inbox, _ := n.state.Inboxes.Get(n.rec.Inbox)
		n.leaders(n.rec.Team, NoticeEscalated, &inbox)
	}
}
