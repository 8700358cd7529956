package fsm

import "github.com/rondohq/rondo/fsm/store"

// A rule that respects office hours picks the team for an arrival at once, and the inbox holds it like any other. At the opening
// it goes to its owner or to that team. A step whose result depends on who is at work waits for the opening instead.

// tryHoldForOfficeHours applies the inbox's outside_hours setting in place of an assign step, and reports whether it did.
func (tx *Tx) tryHoldForOfficeHours(exec *ruleExecution, in store.Instruction, c *store.Conversation) bool {
	step := in.Step.Assign
	if bodyOfRun(tx.State, exec).OfficeHours != store.RespectOfficeHours || step.Nobody || !isAwaitingRouting(exec, c) {
		return false
	}
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	action := tx.outsideHoursActionInAnyMode(c, inbox)
	team, hasTeam := tx.Teams.ByID(step.Team)
	account, _ := accountOwnerOf(tx.State, c, inbox) // the step's requirements must not bind this owner
	onlyPicksTeam := hasTeam && !step.OnlyAvailable && step.WithinSeconds == 0 && account.agent == 0
	switch {
	case action == store.OutsideAssign:
		return false
	case action == store.OutsideTeamInbox && !hasTeam:
		tx.holdForRule(c, inbox.Team, store.CauseAfterHours)
	case action == store.OutsideTeamInbox:
		tx.pickTeamForHold(exec, step, c, team)
		tx.holdForRule(c, team.Handle, store.CauseAfterHours)
	case onlyPicksTeam && assignStepAllowsTeam(step, tx.State, *c, team):
		tx.pickTeamForHold(exec, step, c, team)
		tx.holdForRule(c, team.Handle, store.CauseOutsideHours)
	case inbox.Rules.Hours == 0 || tx.IsScheduleOpen(inbox.Rules.Hours):
		return false // only the night's backlog is ahead
	case isDeferredToRun(tx.State, c.Handle): // an earlier form's run will route it
	default:
		exec.nextStep = in.Number
		exec.pending = &store.RunWait{For: store.PendingOpened, Schedule: inbox.Rules.Hours}
	}
	return true
}

func isAwaitingRouting(exec *ruleExecution, c *store.Conversation) bool {
	isArrival := c.AwaitsRule() || isUntouchedArrival(exec, c) || exec.arrival == arrivalKept && c.CurrentAssignee() != 0
	return c.Inbox != 0 && c.Status == store.StatusOpen && (isArrival || isHeldForRuleTeam(c))
}

// isHeldForRuleTeam reports whether a rule has routed c, and only the office hours keep it from the rule's team.
func isHeldForRuleTeam(c *store.Conversation) bool {
	isHeld := c.Assignment.Cause == store.CauseOutsideHours || c.Assignment.Cause == store.CauseAfterHours
	return isHeld && isInTeamOfRule(c) && c.Constraints.PickedOutsideHours
}

func (tx *Tx) pickTeamForHold(exec *ruleExecution, step *store.AssignStep, c *store.Conversation, team store.Team) {
	overrides := overridesOwner(tx.State, exec)
	recordStepConstraints(tx.State, c, step, team)
	c.Constraints.OwnerFirst, c.Constraints.BacksUpOwner = !overrides, !overrides
	c.Constraints.PickedOutsideHours = true
	c.ReplacesOwner = c.ReplacesOwner || overrides && c.IsInboxLead() && exec.run.Trigger == store.FormSubmitted
}

// holdForRule leaves c unassigned in a team. If it is held there already, it keeps its position.
func (tx *Tx) holdForRule(c *store.Conversation, team store.TeamHandle, cause store.AssignmentCause) {
	if c.Assignment.Cause == cause && c.Assignment.Team == team {
		tx.Conversations.Put(*c)
		return
	}
	deprioritizeAgent(tx.State, c, c.Assignment.Assignee)
	tx.leaveUnassigned(c, team, cause, store.ConversationAssigned)
}
