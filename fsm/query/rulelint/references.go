package rulelint

import "github.com/rondohq/rondo/fsm/store"

// references finds ids that do not exist.
func references(rule *judge) {
	j := naming{rule}
	j.inbox("/on/inbox", j.body.On.Inbox)
	j.team("/on/team", j.body.On.Team)
	j.schedule("/on/schedule", j.body.On.Schedule)
	j.shift("/on/shift", j.body.On.Schedule, j.body.On.Shift)
	j.steps(func(s store.Step, at place) { j.named(s, at.pointer) })
	j.trees(func(c *store.Condition, pointer string) { leaves(c, pointer, j.compared) })
}

// naming checks the ids that a rule refers to.
type naming struct{ *judge }

func (j naming) named(s store.Step, at string) {
	switch {
	case s.Assign != nil:
		j.agent(at+"/assign/agent", s.Assign.Agent)
		j.team(at+"/assign/team", s.Assign.Team)
		j.schedule(at+"/assign/on_shift", s.Assign.Schedule)
	case s.Move != nil:
		j.inbox(at+"/move/inbox", s.Move.Inbox)
		j.team(at+"/move/team", s.Move.Team)
	case s.Notify != nil:
		j.agent(at+"/notify/agent", s.Notify.Agent)
		j.team(at+"/notify/supervisors", s.Notify.Supervisors)
	case s.Follow != nil:
		j.agent(at+"/follow/agent", s.Follow.Agent)
	case s.Wait != nil:
		j.schedule(at+"/wait/schedule", s.Wait.Schedule)
	case s.TriggerRule != nil:
		j.triggered(at+"/trigger_rule/rule", s.TriggerRule.Rule)
	}
}

func (j naming) team(pointer string, id store.TeamID) {
	if _, ok := j.state.Teams.ByID(id); id != "" && !ok {
		j.err(UnknownTeam, pointer, "team %q does not exist: create it, or choose another team", id)
	}
}

func (j naming) agent(pointer string, id store.AgentID) {
	if _, ok := j.state.Agents.ByID(id); id != "" && !ok {
		j.err(UnknownAgent, pointer, "agent %q does not exist: create the agent, or choose another one", id)
	}
}

func (j naming) inbox(pointer string, id store.InboxID) {
	if _, ok := j.state.Inboxes.ByID(id); id != "" && !ok {
		j.err(UnknownInbox, pointer, "inbox %q does not exist: create it, or choose another inbox", id)
	}
}

func (j *judge) scheduleOf(id store.ScheduleID) (Schedule, bool) {
	if j.world.Schedule == nil || id == "" {
		return Schedule{}, false
	}
	return j.world.Schedule(id)
}

func (j naming) schedule(pointer string, id store.ScheduleID) {
	if _, ok := j.scheduleOf(id); id != "" && !ok {
		j.err(UnknownSchedule, pointer, "schedule %q does not exist: create it, or choose another schedule", id)
	}
}

func (j naming) shift(pointer string, of store.ScheduleID, name string) {
	if row, ok := j.scheduleOf(of); ok && name != "" && !row.has(name) {
		j.err(UnknownShift, pointer, "schedule %q has no shift %q: choose one of its shifts", of, name)
	}
}

// triggered checks a rule that this rule triggers.
func (j naming) triggered(pointer string, id store.RuleID) {
	row, ok := j.state.Rules.ByID(id)
	if id == j.id {
		return // reported by ruleCycles
	}
	switch body := bodyInForce(row); {
	case !ok || row.Removed:
		j.err(UnknownRule, pointer, "rule %q does not exist: create it, or choose another rule", id)
	case body == nil:
		j.warn(NotPublished, pointer, "rule %q is %s, so this step has no effect: publish that rule", id, row.State)
		if row.Draft.On.On != store.OnRule {
			j.err(NotOnRule, pointer, "rule %q runs on %s, so another rule cannot trigger it: set its trigger to %q", id, row.Draft.On.On, store.OnRule)
		}
	case body.On.On != store.OnRule:
		j.err(NotOnRule, pointer, "rule %q runs on %s, so another rule cannot trigger it: set its trigger to %q", id, body.On.On, store.OnRule)
	}
}

// bodyInForce returns the rule's active body, or nil if it has none.
func bodyInForce(row store.Rule) *store.RuleBody {
	if row.Removed || row.State != store.RulePublished {
		return nil
	}
	return row.Live
}

// compared checks the subject and the values of a comparison.
func (j naming) compared(c *store.Condition, pointer string) {
	switch noun, _, _ := cutField(c.Field); noun {
	case "team":
		j.team(pointer+"/of", store.TeamID(c.Of))
	case "agent":
		j.agent(pointer+"/of", store.AgentID(c.Of))
	case "schedule":
		j.schedule(pointer+"/of", store.ScheduleID(c.Of))
	}
	for _, v := range values(c) {
		if noun, gone := j.gone(c, v); gone {
			j.warn(ValueUnknown, pointer, "%s %q does not exist, so this value never matches: remove or replace it", noun, v)
		}
	}
}

// gone reports whether value is an id that does not exist.
func (j naming) gone(c *store.Condition, value string) (noun string, gone bool) {
	ok := true
	switch c.Field {
	case fieldInbox:
		noun = "inbox"
		_, ok = j.state.Inboxes.ByID(store.InboxID(value))
	case fieldTeam:
		noun = "team"
		_, ok = j.state.Teams.ByID(store.TeamID(value))
	case fieldOwner, fieldAssignee:
		noun = "agent"
		_, ok = j.state.Agents.ByID(store.AgentID(value))
	case fieldShift:
		noun = "shift"
		row, known := j.scheduleOf(store.ScheduleID(c.Of))
		ok = !known || row.has(value)
	}
	return noun, !ok
}
