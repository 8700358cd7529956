package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// This file implements the "assign" step of a rule. The step assigns to an agent, a team's
// rotation, the contact's owner or the agent named in a contact field, or it unassigns.
// Assigning to a team goes through the team's queue, like any other assignment.

// runAssignStep implements act. If the run has no conversation, the step opens a lead for the contact, and
// the lead's assignee becomes the contact's owner.
func runAssignStep(tx *Tx, co *execution, in store.Instruction) error {
	a := in.Step.Assign
	c, ok := co.conversation(tx)
	if !ok {
		return runAssignStepForContact(tx, a, co, in)
	}
	adoptLead(tx, co, &c)
	tx.subject, tx.because = c.Handle, co.run.Because
	switch {
	case co.about.named && !a.Nobody: // an explicit team or inbox takes precedence over rules
		return nil
	case announcesAgain(co, &c) && !a.Nobody:
		return nil
	case c.Status == store.StatusClosed && a.Nobody:
		letGoClosed(tx, &c)
		return nil
	case c.Status == store.StatusClosed, c.Status == store.StatusPending: // must be reopened or handed off first
		return otherwise(co, in, "conversation %q is %s", c.ID, c.Status)
	case c.LeftToRule() && !evenIfOwned(tx.State, co) && ownersFirst(tx, &c):
		return nil
	case c.Assignment.Cause == store.CauseNoRule && !a.Nobody && !evenIfOwned(tx.State, co):
		team, _ := tx.Teams.ByID(a.Team)
		if leadToOwners(tx, &c, cmp.Or(team.Handle, c.Assignment.Team), co.about.inbox, store.ConversationAssigned) {
			return nil
		}
	}
	return applyAssignStep(tx, a, co, in, &c, store.ConversationAssigned)
}

// otherwise continues with the step's otherwise branch, or fails the step if it has none.
func otherwise(co *execution, in store.Instruction, format string, args ...any) error {
	if in.Otherwise == in.Next {
		return store.Reject(store.NotFound, format, args...)
	}
	co.at = in.Otherwise
	return nil
}

// evenIfOwned reports whether the run's assignments take precedence over the contact's owner.
func evenIfOwned(s *store.State, co *execution) bool {
	if edition, kept := s.Editions.Get(store.EditionKey{Rule: co.run.Rule, Edition: co.run.Edition}); kept {
		return edition.Body.EvenIfOwned
	}
	return co.rule.Live != nil && co.rule.Live.EvenIfOwned
}

// ownersFirst routes a conversation that was left to a rule to the owner of the contact or of
// their account, as if there were no rule.
func ownersFirst(tx *Tx, c *store.Conversation) bool {
	owner := ownerOf(tx.State, store.CustomerOf(tx.State, *c))
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	return owner != 0 && toOwner(tx, c, inbox, owner, store.ConversationAssigned) || toAccountOwner(tx, c, inbox, store.ConversationAssigned)
}

// applyAssignStep applies the step to c, which is open, snoozed or a lead that is not stored yet.
func applyAssignStep(tx *Tx, a *store.AssignStep, co *execution, in store.Instruction, c *store.Conversation, event store.Event) error {
	switch {
	case a.Nobody:
		letGoHeld(tx, c)
		return nil
	case a.Team != "":
		team, ok := tx.Teams.ByID(a.Team)
		if !ok {
			return otherwise(co, in, "there is no team %q", a.Team)
		}
		if !assignStepAllowsTeam(a, tx.State, *c, team) {
			return otherwise(co, in, "no one in team %q can take the conversation", a.Team)
		}
		assignStepToTeam(tx, a, c, team, event)
		awaitAssignment(tx, a, co, in, c.Handle)
		return nil
	default:
		agent, kind := a.Target(tx.State, *c)
		var notes []store.Note
		if !worksOn(*c, agent) {
			var handle store.AgentHandle
			handle, notes = standIn(tx, c, agent.Handle)
			agent, _ = tx.Agents.Get(handle)
		}
		if !assignStepAllowsAgent(tx, a, *c, agent) || yieldSlots(tx, c.Assignment.Team, c, agent.Handle) && !assignStepAllowsAgent(tx, a, *c, agent) {
			return otherwise(co, in, "the named agent cannot take the conversation")
		}
		giveTo(tx, c, agent, store.Decision{Kind: kind, Notes: notes}, event)
		return nil
	}
}

// assignStepAllowsAgent reports whether the step may assign c to the agent, who must exist, pass the
// checks of routeRule and meet the step's condition on their load.
func assignStepAllowsAgent(tx *Tx, a *store.AssignStep, c store.Conversation, agent store.Agent) bool {
	holds := c.Holder() == agent.Handle && c.Status == store.StatusOpen // c is already part of the load
	if c.Status = store.StatusOpen; c.Narrowed != nil {
		c.Narrowed = &store.Narrowing{Team: c.Narrowed.Team, Requires: c.Narrowed.Requires} // ignore_limits of an earlier step does not apply
	}
	direct := directAssignment{route: routeRule, conversation: &c, team: c.Assignment.Team, agent: agent.Handle, waiveOptional: !a.OnlyAvailable}
	return agent.Handle != 0 && direct.failedChecks(tx.State) == 0 && (a.FewerThan == 0 || holds || tx.Conversations.Load.Of(agent.Handle) < a.FewerThan)
}

// giveTo assigns c to the agent without a turn. If the agent already has c, it records no
// decision.
func giveTo(tx *Tx, c *store.Conversation, agent store.Agent, d store.Decision, event store.Event) {
	if worksOn(*c, agent) {
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	d.Trigger, d.Before = event, c.Assignment.Assignee
	leave(tx, c, team)
	bringIn(tx, c, agent)
	give(tx, c,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: agent.Handle}, d, event)
}

// assignStepAllowsTeam reports whether the step should send c to team. With an otherwise branch, the team is
// skipped if no member could ever take c. With OnlyAvailable, it is skipped if no member is
// eligible now.
func assignStepAllowsTeam(a *store.AssignStep, s *store.State, c store.Conversation, team store.Team) bool {
	if !a.OnlyAvailable && len(a.Otherwise) == 0 {
		return true
	}
	narrow(s, &c, a, team)
	c.Assignment.Team = team.Handle
	if a.OnlyAvailable {
		if !c.Assignment.Queued() {
			c.Relaxed = nil // it would start a new wait
		}
		return !team.Rotation.Excludes(c) && choose(s, team, &c).Found
	}
	c.Relaxed = &store.Relaxation{Seconds: store.MaxRelaxSeconds}
	demand := demandOf(s, &c)
	for m := range s.Members.From(store.MemberKey{Team: team.Handle}) {
		if m.Team != team.Handle {
			return false
		}
		if demand.allows(m.Agent) {
			return true
		}
	}
	return false
}

// assignStepToTeam sends c to team, which assigns it by rotation or queues it. A conversation that is
// already queued keeps its age.
func assignStepToTeam(tx *Tx, a *store.AssignStep, c *store.Conversation, team store.Team, event store.Event) {
	was, next := c.Assignment, *c
	narrow(tx.State, &next, a, team)
	if was.Queued() && was.Team == team.Handle && store.OverrideOf(c) == store.OverrideOf(&next) && store.SameRow(store.StatedRequirement(c), store.StatedRequirement(&next)) {
		tx.Conversations.Put(next) // keeps its position in the queue
		return
	}
	from, _ := tx.Teams.Get(was.Team)
	leave(tx, c, from)
	unsnooze(tx, &next)
	next.Assignment = c.Assignment
	*c = next
	avoid(tx.State, c, cmp.Or(was.Assignee, was.Offered))
	arrive(tx, c, transferredTo(tx, was, team.Handle), event)
}

// awaitAssignment suspends the run until the conversation is assigned, if the step sets WithinSeconds.
// The run stays at this step, which determines what happens next.
func awaitAssignment(tx *Tx, a *store.AssignStep, co *execution, in store.Instruction, handle store.ConversationHandle) {
	c, _ := tx.Conversations.Get(handle)
	if a.WithinSeconds > 0 && c.Status != store.StatusClosed && c.Holder() == 0 {
		co.at = in.Number
		co.pending = &store.Pending{For: store.PendingAssignment, DueMs: tx.NowMs + int64(a.WithinSeconds)*1000}
	}
}

// letGoHeld unassigns c and puts it on hold until it is claimed or assigned. Because no person
// made this decision, a rule may also assign it.
func letGoHeld(tx *Tx, c *store.Conversation) {
	if c.Assignment.State == store.StateHeld {
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	before := c.Assignment.Assignee
	avoid(tx.State, c, c.Assignment.Offered)
	leave(tx, c, team)
	give(tx, c,
		store.Assignment{State: store.StateHeld, Cause: store.CauseUnassigned, SinceMs: tx.NowMs, Team: c.Assignment.Team},
		store.Decision{Kind: store.DecidedUnassign, Trigger: store.ConversationUnassigned, Before: before, Cause: store.CauseUnassigned},
		store.ConversationUnassigned)
}

// letGoClosed unassigns a closed conversation.
func letGoClosed(tx *Tx, c *store.Conversation) {
	if c.Assignment.Assignee == 0 {
		return
	}
	give(tx, c, store.Assignment{Cause: store.CauseClosed, SinceMs: tx.NowMs, Team: c.Assignment.Team},
		store.Decision{Kind: store.DecidedUnassign, Trigger: store.ConversationUnassigned, Before: c.Assignment.Assignee, Cause: store.CauseClosed},
		store.ConversationUnassigned)
}
