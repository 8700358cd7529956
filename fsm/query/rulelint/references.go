package rulelint

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// checkReferences finds ids that do not exist.
func checkReferences(rule *linter) {
	j := referenceChecker{rule}
	j.checkInbox("/on/inbox", j.body.On.Inbox)
	j.checkTeam("/on/team", j.body.On.Team)
	j.checkSchedule("/on/schedule", j.body.On.Schedule)
	j.checkShift("/on/shift", j.body.On.Schedule, j.body.On.Shift)
	j.eachStep(func(s store.Step, at stepLocation) { j.checkStep(s, at.pointer) })
	j.eachCondition(func(c *store.Condition, pointer string) { eachComparison(c, pointer, j.checkComparison) })
}

// referenceChecker checks the ids that a rule refers to.
type referenceChecker struct{ *linter }

func (j referenceChecker) checkStep(s store.Step, at string) {
	switch {
	case s.Assign != nil:
		j.checkAgent(at+"/assign/agent", s.Assign.Agent)
		j.checkTeam(at+"/assign/team", s.Assign.Team)
		j.checkSchedule(at+"/assign/on_shift", s.Assign.Schedule)
	case s.Move != nil:
		j.checkInbox(at+"/move/inbox", s.Move.Inbox)
		j.checkTeam(at+"/move/team", s.Move.Team)
	case s.Notify != nil:
		j.checkAgent(at+"/notify/agent", s.Notify.Agent)
		j.checkTeam(at+"/notify/supervisors", s.Notify.Supervisors)
	case s.Follow != nil:
		j.checkAgent(at+"/follow/agent", s.Follow.Agent)
	case s.Wait != nil:
		j.checkSchedule(at+"/wait/schedule", s.Wait.Schedule)
	case s.TriggerRule != nil:
		j.checkTriggeredRule(at+"/trigger_rule/rule", s.TriggerRule.Rule)
	}
}

func (j referenceChecker) checkTeam(pointer string, id store.TeamID) {
	if _, ok := j.state.Teams.ByID(id); id != "" && !ok {
		j.addReferenceError(UnknownTeam, pointer, string(id), "team %q does not exist: create it, or choose another team", id)
	}
}

func (j referenceChecker) checkAgent(pointer string, id store.AgentID) {
	if _, ok := j.state.Agents.ByID(id); id != "" && !ok {
		j.addReferenceError(UnknownAgent, pointer, string(id), "agent %q does not exist: create the agent, or choose another one", id)
	}
}

func (j referenceChecker) checkInbox(pointer string, id store.InboxID) {
	if _, ok := j.state.Inboxes.ByID(id); id != "" && !ok {
		j.addReferenceError(UnknownInbox, pointer, string(id), "inbox %q does not exist: create it, or choose another inbox", id)
	}
}

func (j *linter) scheduleOf(id store.ScheduleID) (Schedule, bool) {
	if j.env.Schedule == nil || id == "" {
		return Schedule{}, false
	}
	return j.env.Schedule(id)
}

func (j referenceChecker) checkSchedule(pointer string, id store.ScheduleID) {
	if _, ok := j.scheduleOf(id); id != "" && !ok {
		j.addReferenceError(UnknownSchedule, pointer, string(id), "schedule %q does not exist: create it, or choose another schedule", id)
	}
}

func (j referenceChecker) checkShift(pointer string, of store.ScheduleID, name string) {
	if row, ok := j.scheduleOf(of); ok && name != "" && !row.hasShift(name) {
		j.addReferenceError(UnknownShift, pointer, name, "schedule %q has no shift %q: choose one of its shifts", of, name)
	}
}

// checkTriggeredRule checks a rule that this rule triggers.
func (j referenceChecker) checkTriggeredRule(pointer string, id store.RuleID) {
	row, ok := j.state.Rules.ByID(id)
	if id == j.id {
		return // reported by checkRuleCycles
	}
	switch body := activeBody(row); {
	case !ok || row.Removed:
		j.addReferenceError(UnknownRule, pointer, string(id), "rule %q does not exist: create it, or choose another rule", id)
	case body == nil:
		j.addWarning(NotPublished, pointer, "rule %q is %s, so this step has no effect: publish that rule", id, row.State)
		if trigger := cmp.Or(row.Live, &row.Draft).On.On; trigger != store.OnRule { // a paused rule resumes with its published version
			j.addReferenceError(NotOnRule, pointer, string(id),
				"rule %q runs on %s, so another rule cannot trigger it: set its trigger to %q", id, trigger, store.OnRule)
		}
	case body.On.On != store.OnRule:
		j.addReferenceError(NotOnRule, pointer, string(id),
			"rule %q runs on %s, so another rule cannot trigger it: set its trigger to %q", id, body.On.On, store.OnRule)
	}
}

// activeBody returns the rule's active body, or nil if it has none.
func activeBody(row store.Rule) *store.RuleBody {
	if row.Removed || row.State != store.RulePublished {
		return nil
	}
	return row.Live
}

// checkComparison checks the subject and the values of a comparison.
func (j referenceChecker) checkComparison(c *store.Condition, pointer string) {
	switch resource, _, _ := cutField(c.Field); resource {
	case "team":
		j.checkTeam(pointer+"/of", store.TeamID(c.Of))
	case "agent":
		j.checkAgent(pointer+"/of", store.AgentID(c.Of))
	case "schedule":
		j.checkSchedule(pointer+"/of", store.ScheduleID(c.Of))
	}
	for _, v := range operands(c) {
		if resource, gone := j.isUnknownID(c, v); gone {
			j.addWarning(ValueUnknown, pointer, "%s %q does not exist, so this value never matches: remove or replace it", resource, v)
		}
	}
}

// isUnknownID reports whether value is an id that does not exist.
func (j referenceChecker) isUnknownID(c *store.Condition, value string) (resource string, gone bool) {
	ok := true
	switch c.Field {
	case fieldInbox:
		resource = "inbox"
		_, ok = j.state.Inboxes.ByID(store.InboxID(value))
	case fieldTeam:
		resource = "team"
		_, ok = j.state.Teams.ByID(store.TeamID(value))
	case fieldOwner, fieldAssignee:
		resource = "agent"
		_, ok = j.state.Agents.ByID(store.AgentID(value))
	case fieldShift:
		resource = "shift"
		row, known := j.scheduleOf(store.ScheduleID(c.Of))
		ok = !known || row.hasShift(value)
	}
	return resource, !ok
}
