package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// This file implements the "assign" step of a rule. The step assigns to an agent, a team's
// rotation, the contact's owner or the agent named in a contact field, or it unassigns.
// Assigning to a team goes through the team's queue, like any other assignment.

// runAssignStep implements stepAction. If the run has no conversation, the step opens a lead for the contact, and
// the lead's assignee becomes the contact's owner.
func runAssignStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	a := in.Step.Assign
	c, ok := exec.conversation(tx)
	if !ok {
		return tx.runAssignStepForContact(a, exec, in)
	}
	tx.useAsFormLead(exec, &c)
	tx.subject, tx.triggerOverride = c.Handle, exec.run.Trigger
	switch {
	case exec.trigger.explicitlyRouted && !a.Nobody: // an explicit team or inbox takes precedence over rules
		return nil
	case staysOnQualifying(tx.State, exec, a, &c):
		return tx.openLeadBesideConversation(a, exec, in, &c)
	case leavesBotOnQualifying(tx.State, exec, a, &c):
		c.Status = store.StatusOpen
		c.ReplacesOwner = c.Lead && overridesOwner(tx.State, exec)
	case handsOverQualifiedLead(tx.State, exec, a, &c):
		c.ReplacesOwner = overridesOwner(tx.State, exec)
	case (isRepeatedFormLead(exec, &c) || keepsArrival(tx.State, exec, a, &c)) && !a.Nobody:
		return nil
	case c.Status == store.StatusClosed && a.Nobody:
		tx.unassignClosed(&c)
		return nil
	case c.Status == store.StatusClosed, c.Status == store.StatusPending: // must be reopened or handed off first
		return runOtherwiseOrFail(exec, in, "conversation %q is %s", c.ID, c.Status)
	case tx.tryHoldForOfficeHours(exec, in, &c):
		return nil
	case c.IsInboxLead() && exec.run.Trigger == store.FormSubmitted && overridesOwner(tx.State, exec):
		c.ReplacesOwner = !a.Nobody
	case (c.AwaitsRule() || isUntouchedArrival(exec, &c)) && !overridesOwner(tx.State, exec) &&
		tx.tryOwnersBeforeRule(&c, a, exec.run.Trigger):
		return nil
	case c.Assignment.Cause == store.CauseNoRule && !a.Nobody && !overridesOwner(tx.State, exec):
		team, _ := tx.Teams.ByID(a.Team)
		if tx.tryOwnersForLead(&c, cmp.Or(team.Handle, c.Assignment.Team), tx.formInboxOf(exec), store.ConversationAssigned) {
			return nil
		}
	}
	return tx.applyAssignStep(a, exec, in, &c, store.ConversationAssigned)
}

// runOtherwiseOrFail continues with the step's otherwise branch, or fails the step if it has none.
func runOtherwiseOrFail(exec *ruleExecution, in store.Instruction, format string, args ...any) error {
	if in.Otherwise == in.Next {
		return store.Reject(store.NotFound, format, args...)
	}
	exec.nextStep = in.Otherwise
	return nil
}

// overridesOwner reports whether the run's assignments take precedence over the contact's owner.
func overridesOwner(s *store.State, exec *ruleExecution) bool {
	return bodyOfRun(s, exec).EvenIfOwned
}

// bodyOfRun returns the version of the rule that a run follows.
func bodyOfRun(s *store.State, exec *ruleExecution) store.RuleBody {
	if version, kept := s.RuleVersions.Get(store.RuleVersionKey{Rule: exec.run.Rule, Version: exec.run.Version}); kept {
		return version.Body
	}
	if exec.rule.Live == nil {
		return store.RuleBody{}
	}
	return *exec.rule.Live
}

// tryOwnersBeforeRule routes a conversation that was left to a rule to the owner of the contact or of
// their account. Under a rule on forms, or if its inbox has no team, it still belongs to the step's team.
// That team's escalations and service level then apply, and it takes over if the owner loses the conversation.
func (tx *Tx) tryOwnersBeforeRule(c *store.Conversation, step *store.AssignStep, trigger store.EventType) bool {
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	if tx.skipOwnerForStep(c, inbox, step) {
		return false
	}
	team, hasTeam := tx.Teams.ByID(step.Team)
	if !hasTeam || trigger != store.FormSubmitted && inbox.Team != 0 || !tx.Has(feature.OwnersKeepRuleTeam) {
		return tx.tryOwnersInTeam(c, inbox, inbox.Team, store.ConversationAssigned)
	}
	homeTeam, constraints := c.HomeTeam, c.Constraints
	c.HomeTeam = team.Handle
	c.Constraints = &store.RuleConstraints{Team: team.Handle, OwnerFirst: true, BacksUpOwner: true}
	if !tx.tryOwnersInTeam(c, inbox, team.Handle, store.ConversationAssigned) {
		c.HomeTeam, c.Constraints = homeTeam, constraints
		return false
	}
	// The step's requirements are for the colleague who takes over, so they are added only now.
	row, _ := tx.Conversations.Get(c.Handle)
	recordStepConstraints(tx.State, &row, step, team)
	row.Constraints.OwnerFirst, row.Constraints.BacksUpOwner = true, true
	if row.Status != store.StatusClosed && !isReservationObsolete(tx.State, &row) {
		tx.Conversations.Put(row)
	}
	return true
}

// skipOwnerForStep reports whether the owner of c's contact or account cannot serve c with the language and skills that the
// step requires, and notes that for the decision.
func (tx *Tx) skipOwnerForStep(c *store.Conversation, inbox store.Inbox, step *store.AssignStep) bool {
	owner, note := ownerFor(tx.State, c), store.OwnerCannotServe
	if owner == 0 {
		account, _ := accountOwnerOf(tx.State, c, inbox)
		owner, note = account.agent, store.AccountOwnerSkipped
	}
	if owner == 0 || failedOwnerChecks(tx.State, withStepRequirements(tx.State, c, step), owner)&checkSkills == 0 {
		return false
	}
	tx.addNote(note)
	return true
}

// withStepRequirements returns a copy of c that also has the requirements of the step.
func withStepRequirements(s *store.State, c *store.Conversation, step *store.AssignStep) *store.Conversation {
	wanted := *c
	if team, ok := s.Teams.ByID(step.Team); ok {
		recordStepConstraints(s, &wanted, step, team)
	}
	return &wanted
}

// applyAssignStep applies the step to c, which is open, snoozed or a lead that is not stored yet.
func (tx *Tx) applyAssignStep(a *store.AssignStep, exec *ruleExecution, in store.Instruction, c *store.Conversation, event store.EventType) error {
	switch {
	case a.Nobody:
		tx.unassignAndHold(c)
		return nil
	case a.Team != "":
		team, ok := tx.Teams.ByID(a.Team)
		if !ok {
			return runOtherwiseOrFail(exec, in, "there is no team %q", a.Team)
		}
		if !assignStepAllowsTeam(a, tx.State, *c, team) {
			return runOtherwiseOrFail(exec, in, "no one in team %q can take the conversation", a.Team)
		}
		tx.assignStepToTeam(a, c, team, event)
		tx.awaitAssignment(a, exec, in, c.Handle)
		return nil
	default:
		agent, kind := a.Target(tx.State, *c, tx.Submissions.RuleFieldsOf(exec.run.Submission)...)
		var notes []store.DecisionNote
		if !isAlreadyAssignedTo(*c, agent) {
			var handle store.AgentHandle
			handle, notes = tx.agentOrDeputy(c, agent.Handle)
			agent, _ = tx.Agents.Get(handle)
		}
		if !tx.assignStepAllowsAgent(a, *c, agent) || tx.yieldToHeldBack(c.Assignment.Team, c, agent.Handle) && !tx.assignStepAllowsAgent(a, *c, agent) {
			return runOtherwiseOrFail(exec, in, "the named agent cannot take the conversation")
		}
		tx.assignWithoutTurn(c, agent, store.Decision{Kind: kind, Notes: notes}, event)
		return nil
	}
}

// assignStepAllowsAgent reports whether the step may assign c to the agent, who must exist, pass the
// checks of routeRule and meet the step's condition on their load.
func (tx *Tx) assignStepAllowsAgent(a *store.AssignStep, c store.Conversation, agent store.Agent) bool {
	if isInboxBot(tx.State, &c, agent) && !isBotAvailable(tx.State, agent.Handle) {
		return false // the handoff would follow at once, and could trigger the rule again
	}
	holds := c.CurrentAssignee() == agent.Handle && c.Status == store.StatusOpen // c is already part of the load
	if c.Status = store.StatusOpen; c.Constraints != nil {
		c.Constraints = &store.RuleConstraints{Team: c.Constraints.Team, Requires: c.Constraints.Requires} // ignore_limits of an earlier step does not apply
	}
	direct := directAssignment{route: routeRule, conversation: &c, team: c.Assignment.Team, agent: agent.Handle, waiveOptional: !a.OnlyAvailable}
	if tx.isBehindDeferredWork(direct.team, &c, agent.Handle) {
		return false
	}
	return agent.Handle != 0 && direct.failedChecks(tx.State) == 0 && (a.FewerThan == 0 || holds || tx.Conversations.Load.Count(agent.Handle) < a.FewerThan)
}

// assignWithoutTurn assigns c to the agent without a turn. If the agent already has c, it records no
// decision.
func (tx *Tx) assignWithoutTurn(c *store.Conversation, agent store.Agent, d store.Decision, event store.EventType) {
	if isAlreadyAssignedTo(*c, agent) {
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	d.Trigger, d.PreviousAssignee = event, c.Assignment.Assignee
	tx.removeFromQueue(c, team)
	tx.openForAssignee(c, agent)
	tx.setAssignment(c,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: agent.Handle}, d, event)
}

// assignStepAllowsTeam reports whether the step should send c to team. With an otherwise branch, the team is
// skipped if no member could ever take c. With OnlyAvailable, it is skipped if no member is
// eligible now.
func assignStepAllowsTeam(a *store.AssignStep, s *store.State, c store.Conversation, team store.Team) bool {
	if !a.OnlyAvailable && len(a.Otherwise) == 0 {
		return true
	}
	recordStepConstraints(s, &c, a, team)
	c.Assignment.Team = team.Handle
	if a.OnlyAvailable {
		if !c.Assignment.IsQueued() {
			c.Relaxation = nil // it would start a new wait
		}
		return !team.Rotation.ExcludesByTag(c) && pickNext(s, team, &c).Found
	}
	c.Relaxation = &store.Relaxation{Seconds: store.MaxRelaxSeconds}
	criteria := assigneeCriteriaOf(s, team.Handle, &c)
	for m := range s.Members.From(store.MemberKey{Team: team.Handle}) {
		if m.Team != team.Handle {
			return false
		}
		if criteria.allows(m.Agent) {
			return true
		}
	}
	return false
}

// assignStepToTeam sends c to team, which assigns it by rotation or queues it. A conversation that is
// already queued keeps its age.
func (tx *Tx) assignStepToTeam(a *store.AssignStep, c *store.Conversation, team store.Team, event store.EventType) {
	was, next := c.Assignment, *c
	recordStepConstraints(tx.State, &next, a, team)
	next.Constraints.OwnerFirst = tx.Has(feature.QueuesServeOwners) && was.Assignee == 0 && !overridesOwner(tx.State, tx.rule)
	if was.IsQueued() && was.Team == team.Handle && c.PolicyOverride() == next.PolicyOverride() && store.IsSameRow(c.StatedRequirement(), next.StatedRequirement()) {
		tx.Conversations.Put(next) // keeps its position in the queue
		return
	}
	from, _ := tx.Teams.Get(was.Team)
	tx.removeFromQueue(c, from)
	tx.unsnooze(&next)
	next.Assignment = c.Assignment
	*c = next
	deprioritizeAgent(tx.State, c, cmp.Or(was.Assignee, was.Offered))
	tx.routeToTeamAt(c, tx.assignmentAfterTransfer(was, team.Handle), event)
}

// awaitAssignment suspends the run until the conversation is assigned, if the step sets WithinSeconds.
// The run stays at this step, which determines what happens next.
func (tx *Tx) awaitAssignment(a *store.AssignStep, exec *ruleExecution, in store.Instruction, handle store.ConversationHandle) {
	c, _ := tx.Conversations.Get(handle)
	if a.WithinSeconds > 0 && c.Status != store.StatusClosed && c.CurrentAssignee() == 0 {
		exec.nextStep = in.Number
		exec.pending = &store.RunWait{For: store.PendingAssignment, DueMs: tx.NowMs + int64(a.WithinSeconds)*1000}
	}
}

// unassignAndHold unassigns c and puts it on hold until it is claimed or assigned. Because no person
// made this decision, a rule may also assign it.
func (tx *Tx) unassignAndHold(c *store.Conversation) {
	if c.Assignment.State == store.StateHeld {
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	before := c.Assignment.Assignee
	deprioritizeAgent(tx.State, c, c.Assignment.Offered)
	tx.removeFromQueue(c, team)
	tx.setAssignment(c,
		store.Assignment{State: store.StateHeld, Cause: store.CauseUnassigned, SinceMs: tx.NowMs, Team: c.Assignment.Team},
		store.Decision{Kind: store.DecidedUnassign, Trigger: store.ConversationUnassigned, PreviousAssignee: before, Cause: store.CauseUnassigned},
		store.ConversationUnassigned)
}

// unassignClosed unassigns a closed conversation.
func (tx *Tx) unassignClosed(c *store.Conversation) {
	if c.Assignment.Assignee == 0 {
		return
	}
	tx.setAssignment(c, store.Assignment{Cause: store.CauseClosed, SinceMs: tx.NowMs, Team: c.Assignment.Team},
		store.Decision{Kind: store.DecidedUnassign, Trigger: store.ConversationUnassigned, PreviousAssignee: c.Assignment.Assignee, Cause: store.CauseClosed},
		store.ConversationUnassigned)
}
