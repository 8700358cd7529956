package fsm

import "cmp"

// This file implements the "assign" step of a rule. The step assigns to an agent, a team's
// rotation, the contact's owner or the agent named in a contact field, or it unassigns.
// Assigning to a team goes through the team's queue, like any other assignment.

// runAssignStep implements act. If the run has no conversation, the step opens a lead for the contact, and
// the lead's assignee becomes the contact's owner.
func runAssignStep(tx *Tx, co *execution, in instruction) error {
	a := in.step.Assign
	c, ok := co.conversation(tx)
	if !ok {
		return a.doForContact(tx, co, in)
	}
	adoptLead(tx, co, &c)
	tx.subject, tx.because = c.Handle, co.run.Because
	switch {
	case co.about.named && !a.Nobody: // an explicit team or inbox takes precedence over rules
		return nil
	case announcesAgain(co, &c) && !a.Nobody:
		return nil
	case c.Status == StatusClosed && a.Nobody:
		letGoClosed(tx, &c)
		return nil
	case c.Status == StatusClosed, c.Status == StatusPending: // must be reopened or handed off first
		return otherwise(co, in, "conversation %q is %s", c.ID, c.Status)
	case c.leftToRule() && !evenIfOwned(tx.State, co) && ownersFirst(tx, &c):
		return nil
	case c.Assignment.Cause == CauseNoRule && !a.Nobody && !evenIfOwned(tx.State, co):
		team, _ := tx.Teams.ByID(a.Team)
		if leadToOwners(tx, &c, cmp.Or(team.Handle, c.Assignment.Team), co.about.inbox, ConversationAssigned) {
			return nil
		}
	}
	return a.give(tx, co, in, &c, ConversationAssigned)
}

// otherwise continues with the step's otherwise branch, or fails the step if it has none.
func otherwise(co *execution, in instruction, format string, args ...any) error {
	if in.otherwise == in.next {
		return reject(NotFound, format, args...)
	}
	co.at = in.otherwise
	return nil
}

// evenIfOwned reports whether the run's assignments take precedence over the contact's owner.
func evenIfOwned(s *State, co *execution) bool {
	if edition, kept := s.Editions.Get(editionKey{co.run.Rule, co.run.Edition}); kept {
		return edition.Body.EvenIfOwned
	}
	return co.rule.Live != nil && co.rule.Live.EvenIfOwned
}

// ownersFirst routes a conversation that was left to a rule to the owner of the contact or of
// their account, as if there were no rule.
func ownersFirst(tx *Tx, c *Conversation) bool {
	owner := ownerOf(tx.State, customerOf(tx.State, *c))
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	return owner != 0 && toOwner(tx, c, inbox, owner, ConversationAssigned) || toAccountOwner(tx, c, inbox, ConversationAssigned)
}

// give applies the step to c, which is open, snoozed or a lead that is not stored yet.
func (a *AssignStep) give(tx *Tx, co *execution, in instruction, c *Conversation, event Event) error {
	switch {
	case a.Nobody:
		letGoHeld(tx, c)
		return nil
	case a.Team != "":
		team, ok := tx.Teams.ByID(a.Team)
		if !ok {
			return otherwise(co, in, "there is no team %q", a.Team)
		}
		if !a.mayReach(tx.State, *c, team) {
			return otherwise(co, in, "no one in team %q can take the conversation", a.Team)
		}
		a.bring(tx, c, team, event)
		a.awaits(tx, co, in, c.Handle)
		return nil
	default:
		agent, kind := a.target(tx.State, *c)
		var notes []Note
		if !worksOn(*c, agent) {
			var handle AgentHandle
			handle, notes = standIn(tx, c, agent.Handle)
			agent, _ = tx.Agents.Get(handle)
		}
		if !a.mayGive(tx, *c, agent) || yieldSlots(tx, c.Assignment.Team, c, agent.Handle) && !a.mayGive(tx, *c, agent) {
			return otherwise(co, in, "the named agent cannot take the conversation")
		}
		giveTo(tx, c, agent, Decision{Kind: kind, Notes: notes}, event)
		return nil
	}
}

// target returns the agent that the step names, or the zero Agent.
func (a *AssignStep) target(s *State, c Conversation) (Agent, DecisionKind) {
	contact := customerOf(s, c)
	switch {
	case a.Owner:
		agent, _ := s.Agents.shown(contact.Owner)
		return agent, DecidedOwner
	case a.Field != "":
		for _, field := range contact.Fields {
			if field.Name == a.Field {
				agent, _ := s.Agents.ByID(AgentID(field.Value))
				return agent, DecidedRule
			}
		}
		return Agent{}, DecidedRule
	default:
		agent, _ := s.Agents.ByID(a.Agent)
		return agent, DecidedRule
	}
}

// mayGive reports whether the step may assign c to the agent, who must exist, be onboarded, have
// access to the inbox, be within their limits and meet the step's availability and load
// conditions.
func (a *AssignStep) mayGive(tx *Tx, c Conversation, agent Agent) bool {
	switch {
	case agent.Handle == 0 || agent.Pending || excludesAgent(tx.State, &c, agent.Handle):
		return false
	case !c.Lead && !hasAccess(tx.State, servingInbox(tx.State, c), agent.Handle):
		return false
	case tx.Semantics >= 6 && beyondLimits(tx.State, c, agent.Handle):
		return false
	case a.OnlyAvailable && !pickable(tx, c.Assignment.Team, agent.Handle):
		return false
	default:
		holds := c.holder() == agent.Handle && c.Status == StatusOpen // c is already part of the load
		return a.FewerThan == 0 || holds || tx.Conversations.load.Of(agent.Handle) < a.FewerThan
	}
}

// beyondLimits reports whether opening c and assigning it to the agent would exceed a capacity or
// rate limit. Limits that c already counts towards are ignored.
func beyondLimits(s *State, c Conversation, agent AgentHandle) bool {
	at := c.Assignment
	m, member := s.Members.Of(at.Team, agent)
	c.Status, c.Narrowed = StatusOpen, nil // ignore_limits of an earlier step does not apply
	return at.Assignee != agent && at.Offered != agent && (member && atRate(s, m) || inWrapUp(s, agent)) || exceeds(s, &c, Assignment{Team: at.Team, Assignee: agent})
}

// giveTo assigns c to the agent without a turn. If the agent already has c, it records no
// decision.
func giveTo(tx *Tx, c *Conversation, agent Agent, d Decision, event Event) {
	if worksOn(*c, agent) {
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	d.Trigger, d.Before = event, c.Assignment.Assignee
	leave(tx, c, team)
	bringIn(tx, c, agent)
	give(tx, c,
		Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: agent.Handle}, d, event)
}

// mayReach reports whether the step should send c to team. With an otherwise branch, the team is
// skipped if no member could ever take c. With OnlyAvailable, it is skipped if no member is
// eligible now.
func (a *AssignStep) mayReach(s *State, c Conversation, team Team) bool {
	if !a.OnlyAvailable && len(a.Otherwise) == 0 {
		return true
	}
	narrow(s, &c, a, team)
	c.Assignment.Team = team.Handle
	if a.OnlyAvailable {
		if !c.Assignment.queued() {
			c.Relaxed = nil // it would start a new wait
		}
		return !team.Rotation.excludes(c) && choose(s, team, &c).Found
	}
	c.Relaxed = &Relaxation{Seconds: MaxRelaxSeconds}
	demand := demandOf(s, &c)
	for m := range s.Members.From(memberKey{team: team.Handle}) {
		if m.Team != team.Handle {
			return false
		}
		if demand.allows(m.Agent) {
			return true
		}
	}
	return false
}

// bring sends c to team, which assigns it by rotation or queues it. A conversation that is
// already queued keeps its age.
func (a *AssignStep) bring(tx *Tx, c *Conversation, team Team, event Event) {
	was, next := c.Assignment, *c
	narrow(tx.State, &next, a, team)
	if was.queued() && was.Team == team.Handle && overrideOf(c) == overrideOf(&next) && same(statedRequirement(c), statedRequirement(&next)) {
		tx.Conversations.Put(next) // keeps its position in the queue
		return
	}
	from, _ := tx.Teams.Get(was.Team)
	leave(tx, c, from)
	unsnooze(tx, &next)
	next.Assignment = c.Assignment
	*c = next
	at := Assignment{SinceMs: tx.NowMs, Team: team.Handle, Assignee: was.Assignee, QueueSeq: tx.Seq,
		Progress: Progress{Chain: team.Handle, StepMs: tx.NowMs}}
	if was.queued() {
		at.SinceMs, at.QueueSeq = was.SinceMs, was.QueueSeq
	}
	avoid(tx.State, c, cmp.Or(was.Assignee, was.Offered))
	arrive(tx, c, at, event)
}

// awaits suspends the run until the conversation is assigned, if the step sets WithinSeconds.
// The run stays at this step, which determines what happens next.
func (a *AssignStep) awaits(tx *Tx, co *execution, in instruction, handle ConversationHandle) {
	c, _ := tx.Conversations.Get(handle)
	if a.WithinSeconds > 0 && c.Status != StatusClosed && c.holder() == 0 {
		co.at = in.number
		co.pending = &Pending{For: PendingAssignment, DueMs: tx.NowMs + int64(a.WithinSeconds)*1000}
	}
}

// letGoHeld unassigns c and puts it on hold until it is claimed or assigned. Because no person
// made this decision, a rule may also assign it.
func letGoHeld(tx *Tx, c *Conversation) {
	if c.Assignment.State == StateHeld {
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	before := c.Assignment.Assignee
	avoid(tx.State, c, c.Assignment.Offered)
	leave(tx, c, team)
	give(tx, c,
		Assignment{State: StateHeld, Cause: CauseUnassigned, SinceMs: tx.NowMs, Team: c.Assignment.Team},
		Decision{Kind: DecidedUnassign, Trigger: ConversationUnassigned, Before: before, Cause: CauseUnassigned},
		ConversationUnassigned)
}

// letGoClosed unassigns a closed conversation.
func letGoClosed(tx *Tx, c *Conversation) {
	if c.Assignment.Assignee == 0 {
		return
	}
	give(tx, c, Assignment{Cause: CauseClosed, SinceMs: tx.NowMs, Team: c.Assignment.Team},
		Decision{Kind: DecidedUnassign, Trigger: ConversationUnassigned, Before: c.Assignment.Assignee, Cause: CauseClosed},
		ConversationUnassigned)
}
