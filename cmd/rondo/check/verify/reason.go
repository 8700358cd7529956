package verify

import (
	"slices"
	"strings"
)

// An assignment that used no turn states its reason as its kind. Each check below returns why the events
// disprove that reason, or "". It also returns whether the choice of the agent is taken as given, because the
// events do not say whom the reason selects.

// assignmentOrigin is what a conversation's earlier events say about the reasons it can be assigned for.
type assignmentOrigin struct {
	openedInHistory bool     // the history has its opening, and it has not been closed since
	writers         []string // the agents who opened it or wrote to the customer
	undoKnown       bool     // the history has its latest decision
	undoTo          string   // the assignee before that decision
}

// checkReason checks the stated reason of a decision that gives c to an agent without a turn. previous is c before it.
func (v *Verifier) checkReason(e *Event, c, previous *conversation) {
	d := e.Data.Decision
	if d.advancesRingCursor() || d.Kind == "offer" || d.Kind == "account_owner" || d.Assignee == "" {
		return // see checkTurn, checkDecisionContinuity and checkAccountOwner
	}
	mismatch, given := v.disproveReason(e, c, previous)
	if a := v.agent(d.Assignee); mismatch == "" && a.config != nil && a.config.Removed && d.Assignee != d.PreviousAssignee {
		mismatch = "that agent was removed"
	}
	if mismatch != "" {
		v.addViolation(CheckReasons, e, "it went to %s without a turn, as %s, but %s", d.Assignee, d.Kind, mismatch)
	}
	switch {
	case !given || mismatch != "":
		v.countCheck(CheckReasons, "")
	case d.Kind != "owner" && d.Kind != "last_assignee":
		v.report.Check(CheckReasons).NotCheckable++ // no history says more, so the decision still counts as checked
	case !v.complete:
		v.countCheck(CheckReasons, missingStart)
	case v.foundedAt != 0 && mayBeRenamed(e.Data.Contact):
		v.countCheck(CheckReasons, hiddenContact)
	default: // a baseline has no contacts, and events before feature level 9 name no owner
		v.report.Check(CheckReasons).NotCheckable++
	}
}

func (v *Verifier) disproveReason(e *Event, c, previous *conversation) (mismatch string, given bool) {
	switch d := e.Data.Decision; d.Kind {
	case "owner":
		if d.hasNote("deputy_instead") && d.Rule == "" {
			return "only a rule names an owner's deputy in that way", false
		}
		return v.checkOwner(e)
	case "last_assignee":
		return v.checkLastAssignee(e, c)
	case "default_assignee":
		return v.checkDefaultAssignee(d, c)
	case "deputy":
		if len(d.Skipped) != 1 || d.Skipped[0].Agent == d.Assignee {
			return "passed_over does not name the one absent agent", false
		}
		return v.checkAbsence(d.Skipped[0].Agent), true
	case "writer":
		wrote := slices.Contains(c.writers, d.Assignee)
		return mismatchIf(!wrote && c.openedInHistory, "that agent neither opened the conversation nor wrote in it"), !wrote
	case "rule":
		return mismatchIf(d.Rule == "" || v.foundedAt != 0 && !v.publishedRules[d.Rule], "it names no rule that was published"), true
	case "fallback":
		return v.checkFallbackAgent(d)
	case "escalation":
		return v.checkEscalationAgent(e)
	case "bot":
		return mismatchIf(c.Status != "pending", "the conversation is not pending"), true
	case "claim", "manual", "transfer", "undo":
		return v.checkRequestedAssignment(e, c, previous)
	case "waiting", "unassign":
		return "a decision of that kind assigns nobody", false
	default:
		return "there is no such kind; if a newer release wrote these events, verify them with that release", false
	}
}

func mismatchIf(condition bool, mismatch string) string {
	if condition {
		return mismatch
	}
	return ""
}

// checkAbsence checks that an agent for whom a deputy stands in is absent. Events do not name deputies.
func (v *Verifier) checkAbsence(id string) string {
	a := v.agents[id]
	switch {
	case a == nil || a.status == "":
		return mismatchIf(id != "" && v.foundedAt != 0, "there is no agent "+id+" to stand in for")
	default:
		return mismatchIf(a.status == "available", id+" was available and needed no deputy")
	}
}

// checkLastAssignee checks that the agent had the contact before. Which of several such agents was the last
// also depends on retention, which leaves no event.
func (v *Verifier) checkLastAssignee(e *Event, c *conversation) (mismatch string, given bool) {
	d := e.Data.Decision
	if d.hasNote("ticket_reopened") && (e.Type != "conversation.reopened" || d.Assignee != d.PreviousAssignee) {
		return "no ticket of that agent was reopened", false
	}
	wasAssigned, certain := v.hasHadContact(d.Assignee, e.Data.Contact, c.inbox)
	return mismatchIf(!wasAssigned && certain, "that agent never had a conversation of contact "+e.Data.Contact+" in this inbox"), !wasAssigned
}

// checkDefaultAssignee checks the inbox's mode. Events do not name its default assignee, so the decisions
// between two changes of the inbox must agree.
func (v *Verifier) checkDefaultAssignee(d *Decision, c *conversation) (mismatch string, given bool) {
	in := v.inboxes[c.inbox]
	if c.ReplyInbox != "" { // either inbox can have routed it
		other := v.inboxes[c.ReplyInbox]
		neither := in != nil && other != nil && in.Mode != "default_assignee" && other.Mode != "default_assignee"
		return mismatchIf(neither, "neither its inbox nor that for its replies has a default assignee"), true
	}
	switch {
	case in == nil:
	case in.Mode != "default_assignee":
		return "the mode of inbox " + in.id + " is " + in.Mode, false
	case in.defaultAssignee == "":
		in.defaultAssignee = d.Assignee
	case in.defaultAssignee != d.Assignee:
		return "the default assignee of inbox " + in.id + " was " + in.defaultAssignee + ", and the inbox has not changed since", false
	}
	return "", true
}

// checkFallbackAgent looks for the step in every team, because a chain can have begun in another one.
func (v *Verifier) checkFallbackAgent(d *Decision) (mismatch string, given bool) {
	if d.FallbackStep == nil {
		return "it names no fallback step", false
	}
	certain := v.complete
	for _, t := range v.teams {
		if t.id != "" && t.unknownConfigReason() != "" {
			certain = false
		} else if t.config != nil {
			for step := t.config.Rotation.Fallback; step != nil; step = step.Then {
				if step.Agent != "" && v.isNamedAgentOrDeputy(d, step.Agent) {
					return "", d.hasNote("deputy_instead")
				}
			}
		}
	}
	return mismatchIf(certain, "no team's fallback leads to that agent"), true
}

// checkEscalationAgent checks the step that the preceding conversation.escalated names.
func (v *Verifier) checkEscalationAgent(e *Event) (mismatch string, given bool) {
	d, t := e.Data.Decision, v.team(e.Data.Team)
	switch ran := v.escalated; {
	case ran == nil || ran.Data.Conversation != e.Data.Conversation || ran.Data.Seq != e.Data.Seq || ran.Data.Escalation == nil:
		return mismatchIf(v.complete, "no escalation step ran"), true
	case t.unknownConfigReason() != "":
		return "", true
	default:
		at, steps := ran.Data.Escalation.Step-1, t.config.Escalations
		named := at >= 0 && at < len(steps) && steps[at].Agent != "" && v.isNamedAgentOrDeputy(d, steps[at].Agent)
		return mismatchIf(!named, "the step of team "+t.id+" does not lead to that agent"), d.hasNote("deputy_instead")
	}
}

// isNamedAgentOrDeputy reports whether d can have resulted from a setting that names an agent.
func (v *Verifier) isNamedAgentOrDeputy(d *Decision, named string) bool {
	if d.hasNote("deputy_instead") {
		return v.checkAbsence(named) == ""
	}
	return d.Assignee == named
}

// checkRequestedAssignment checks that a decision which is exempt from limits came with the event of a request
// that can make it. Whom a person picks is their choice.
func (v *Verifier) checkRequestedAssignment(e *Event, c, previous *conversation) (mismatch string, given bool) {
	d, assigned := e.Data.Decision, e.Type == "conversation.assigned"
	switch d.Kind {
	case "manual": // a help desk's ticket can also arrive or reopen with an assignee
		return mismatchIf(d.Trigger != e.Type, "its trigger was "+d.Trigger), !assigned
	case "claim":
		reopened := e.Type == "conversation.reopened" && d.hasNote("reopened_it")
		switch {
		case !assigned && !reopened:
			return "nobody claims a conversation with " + e.Type, false
		case (reopened || d.hasNote("answered")) && e.Data.Actor != "agent:"+d.Assignee:
			return "the actor is " + e.Data.Actor, false
		}
		mayHaveBeenPending := previous.Status == "pending" || previous.Status == ""
		isFree := d.PreviousAssignee == "" || d.PreviousAssignee == d.Assignee || mayHaveBeenPending && v.mayHave(peopleTakeOver)
		return mismatchIf(assigned && !isFree, d.PreviousAssignee+" had it"), false
	case "transfer":
		if assigned {
			return mismatchIf(previous.decided && previous.team == c.team, "it stayed in its team"), false
		}
		isBotsOwn := e.Type == "conversation.transferred" && c.Status == "pending" && e.Data.Actor == "agent:"+d.Assignee
		if isBotsOwn && c.team != "" && v.has(peopleTakeOver) {
			return "a bot's transfer hands the conversation off", false
		}
		return mismatchIf(d.Assignee != d.PreviousAssignee, "a transfer only lets the assignee keep a conversation"), false
	default:
		if e.Type != "decision.undone" || !c.undoKnown {
			return mismatchIf(e.Type != "decision.undone", "no decision was undone"), true
		}
		return mismatchIf(c.undoTo != d.Assignee, "the assignee before the undone decision was "+agentOrNobody(c.undoTo)), false
	}
}

// trackReasons notes, after e was checked, the facts that the reasons of later assignments rest on.
func (v *Verifier) trackReasons(e *Event) {
	d := &e.Data
	switch e.Type {
	case "rule.published":
		v.publishedRules[d.Rule] = true
	case "conversation.escalated":
		v.escalated = e
	}
	v.checkRepeatedMove(e)
	if d.Decision != nil && d.Decision.Assignee != "" {
		v.pastAssignments[pastAssignmentOf(d.Contact, d.Inbox, d.Decision.Assignee)] = struct{}{}
	}
	c := v.conversations[d.Conversation]
	if c == nil {
		return
	}
	if d.Decision != nil {
		c.undoKnown, c.undoTo = true, d.Decision.PreviousAssignee
	}
	if writer, byAgent := strings.CutPrefix(d.Actor, "agent:"); byAgent && !slices.Contains(c.writers, writer) &&
		(e.Type == "conversation.opened" || e.Type == "message.sent") {
		c.writers = append(c.writers, writer)
	}
}
