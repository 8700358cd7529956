package explain

import (
	"fmt"

	"github.com/rondohq/rondo/fsm/store"
)

// tooLong describes each escalation condition, keyed by its API name. A duration follows.
var tooLong = map[string]string{
	"waiting":        "queued for",
	"no_acceptance":  "not accepted, read or answered for",
	"no_first_reply": "no first reply for",
	"no_reply":       "no reply for",
}

// steps describes each escalation action, keyed by its API name.
var steps = map[string]string{
	"next":        "reassigned to the next agent",
	"team":        "transferred to another team",
	"supervisors": "supervisors notified",
	"priority":    "priority raised",
	"agent":       "reassigned to a specific agent",
}

// inVain describes why an escalation had no effect, keyed by outcome.
var inVain = map[string]string{
	"nobody_else":     "no other agent was available",
	"at_capacity":     "the agent was at capacity",
	"unnecessary":     "no change was needed",
	"no_members":      "the team has no members",
	"no_access":       "no member has access to the inbox",
	"no_language":     "no member speaks the required language",
	"no_region":       "no member covers the required region",
	"no_skill":        "no member has the required skill",
	"agent_excluded":  "the conversation excludes the agent",
	"agent_suspended": "the agent is suspended",
}

// escalated describes an escalation step, using the team's settings at the time.
func escalated(s story) string {
	step, ok := escalationThen(s)
	if !ok {
		return s.fill("Escalated.")
	}
	counted := ""
	if step.Clock != 0 {
		counted = " of office hours"
	}
	said := fmt.Sprintf("Escalation step %d of %s (%s %s%s)", s.rec.Escalation, teamName(s), tooLong[step.When.String()], length(step.AfterMs), counted)
	if why, known := inVain[s.rec.Outcome]; known {
		return said + " had no effect: " + why + "."
	}
	return said + ": " + steps[step.Do.String()] + "."
}

// escalationThen returns the escalation step that the record refers to.
func escalationThen(s story) (store.EscalationStep, bool) {
	list := teamThen(s.state, s.rec.Team, s.rec.Seq).Escalations
	if i := int(s.rec.Escalation) - 1; i >= 0 && i < len(list) {
		return list[i], true
	}
	return store.EscalationStep{}, false
}

// escalating explains an assignment made by an escalation, through the rotation or to a named
// agent.
func escalating(s story) string {
	if s.decision.Turn {
		return "{Conversation} was escalated. {Only} {Last} {Passed} {Next} and was assigned, using a turn."
	}
	return "{Conversation} was escalated and assigned to {assignee}, as configured for {team}. No turn was used."
}
