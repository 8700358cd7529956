package effect

import "github.com/rondohq/rondo/fsm/store"

// CheckAgent reports an agent's capacity if a rule ignores it in one of the agent's teams.
func CheckAgent(s *store.State, agent store.Agent) []Finding {
	if agent.Limits.Open == 0 {
		return nil
	}
	ignoresCapacity := func(step *store.AssignStep) bool {
		team, _ := s.Teams.ByID(step.Team)
		_, isMember := s.Members.Lookup(team.Handle, agent.Handle)
		return isMember && step.IgnoreLimit
	}
	rule, found := subject{state: s}.findUnconditionalRule(func(body *store.RuleBody) bool { return hasAssignStep(body, ignoresCapacity) })
	if !found {
		return nil
	}
	return []Finding{newFinding("limits.open", noRuleForCapacity, describeOptionOverride(rule, "ignore_limits"))}
}
