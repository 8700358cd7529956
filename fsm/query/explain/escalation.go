package explain

import "fmt"

// escalationTriggerTexts describes each escalation condition, keyed by its API name. A duration follows.
var escalationTriggerTexts = map[string]string{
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

// escalationFailureTexts describes why an escalation had no effect, keyed by outcome.
var escalationFailureTexts = map[string]string{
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
	"exhausted":       "it had made all its moves",
}

// describeEscalation describes an escalation step, using the team's settings at the time.
func describeEscalation(s explainer) string {
	step, ok := s.state.RecordedEscalationStep(s.rec)
	if !ok {
		return s.expandTemplate("Escalated.")
	}
	counted := ""
	if step.Clock != 0 {
		counted = " of office hours"
	}
	phrase := fmt.Sprintf("Escalation step %d of %s (%s %s%s)", s.rec.Escalation, teamName(s), escalationTriggerTexts[step.When.String()], formatDuration(step.AfterMs), counted)
	if why, known := escalationFailureTexts[s.rec.Outcome]; known {
		return phrase + " had no effect: " + why + "."
	}
	return phrase + ": " + steps[step.Do.String()] + "."
}

// explainEscalatedAssignment explains an assignment made by an escalation, through the rotation or to a named
// agent.
func explainEscalatedAssignment(s explainer) string {
	if s.decision.Turn {
		return "{Conversation} was escalated. {Only} {Last} {Passed} {Next} and was assigned, using a turn."
	}
	return "{Conversation} was escalated and assigned to {assignee}, as configured for {team}. No turn was used."
}
