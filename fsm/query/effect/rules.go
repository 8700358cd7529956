package effect

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// OverriddenCode is the warning code for a changed setting that a rule overrides. Rules exist to override settings, so
// reads do not repeat the warning, and a rule with a condition causes none.
const OverriddenCode = "overridden_by_rule"

var (
	noRuleForStrategy = requireNoTeamOverride("strategy", overridesStrategy,
		func(s subject) bool { return s.team.Rotation.Strategy != s.previousTeam.Rotation.Strategy })
	noRuleForWeights = requireNoTeamOverride("strategy", overridesWeights,
		func(s subject) bool { return !slices.Equal(s.team.Weights, s.previousTeam.Weights) })
	noRuleForEligibility = requireNoTeamOverride("assign_to", overridesEligibility,
		func(s subject) bool { return s.team.Rotation.AssignTo != s.previousTeam.Rotation.AssignTo })
	noRuleForCapacity = requireNoTeamOverride("ignore_limits", overridesLimits,
		func(s subject) bool {
			return s.team.Capacity.Open > 0 && s.team.Capacity.Open != s.previousTeam.Capacity.Open
		})
	noRuleForAgentCapacity = requireNoTeamOverride("ignore_limits", overridesLimits,
		func(s subject) bool { return !slices.Equal(s.team.Capacity.Agents, s.previousTeam.Capacity.Agents) })

	noRuleForMode = requireNoAssigningRule(
		func(s subject) bool { return s.inbox.Mode != s.previous.Mode })
	noRuleForTeam = requireNoAssigningRule(
		func(s subject) bool { return s.inbox.Mode == s.previous.Mode && s.inbox.Team != s.previous.Team })
	noRuleForAssignee = requireNoAssigningRule(
		func(s subject) bool {
			return s.inbox.Mode == s.previous.Mode && s.inbox.Rules.DefaultAssignee != s.previous.Rules.DefaultAssignee
		})
)

func overridesStrategy(team store.Team, step *store.AssignStep) bool {
	return step.Strategy != "" && step.Strategy != team.Rotation.Strategy.String()
}

func overridesWeights(team store.Team, step *store.AssignStep) bool {
	return len(team.Weights) > 0 && step.Strategy != "" && step.Strategy != store.Weighted.String()
}

func overridesEligibility(team store.Team, step *store.AssignStep) bool {
	return step.AssignTo != "" && step.AssignTo != team.Rotation.AssignTo.String()
}

func overridesLimits(_ store.Team, step *store.AssignStep) bool { return step.IgnoreLimit }

func requireNoTeamOverride(option string, overrides func(store.Team, *store.AssignStep) bool, isChanged func(subject) bool) Condition {
	return Condition{Name: "no_rule_override", code: OverriddenCode, isChanged: isChanged, check: func(s subject) *unmetCondition {
		rule, found := s.findUnconditionalRule(func(_ store.Trigger, step *store.AssignStep) bool {
			return step.Team == s.team.ID && overrides(s.team, step)
		})
		if !found {
			return nil
		}
		return &unmetCondition{
			scope:   fmt.Sprintf(" on the conversations that rule %q assigns", rule),
			reason:  "the rule sets " + option,
			fix:     "remove that option from the rule, or pause the rule",
			command: fmt.Sprintf("rondo rule pause %q", rule), // isolation masks only quoted ids
		}
	}}
}

func requireNoAssigningRule(isChanged func(subject) bool) Condition {
	return Condition{Name: "no_assigning_rule", code: OverriddenCode, isChanged: isChanged, check: func(s subject) *unmetCondition {
		rule, found := s.findUnconditionalRule(func(on store.Trigger, step *store.AssignStep) bool {
			coversInbox := (on.Inbox == "" || on.Inbox == s.inbox.ID) && (on.Team == "" || on.Team == s.team.ID)
			agreesWithInbox := s.inbox.Mode == store.ModeRotation && step.Team == s.team.ID
			return coversInbox && !agreesWithInbox
		})
		if !found {
			return nil
		}
		return &unmetCondition{
			scope:   fmt.Sprintf(" on the conversations that rule %q assigns", rule),
			reason:  "rules run first",
			fix:     "to let the inbox assign them, pause the rule",
			command: fmt.Sprintf("rondo rule pause %q", rule),
		}
	}}
}

// findUnconditionalRule returns the first published rule that runs for every new conversation and has a matching step.
func (s subject) findUnconditionalRule(matches func(store.Trigger, *store.AssignStep) bool) (store.RuleID, bool) {
	for rule := range s.state.Rules.PublishedFor(store.OnOpened) {
		if rule.Live.When != nil {
			continue
		}
		for _, instruction := range store.NewRuleProgram(rule.Live.Steps) {
			if step := instruction.Step.Assign; step != nil && matches(rule.Live.On, step) {
				return rule.ID, true
			}
		}
	}
	return "", false
}
