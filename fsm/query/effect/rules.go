package effect

import (
	"slices"

	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
)

// OverriddenCode is the warning code for a setting that a rule without a condition overrides. The warning stays while
// no new conversation uses the setting. A partial override can be intended, so only a change of the setting reports it.
// Weights are the exception; see findWeightsOverride.
const OverriddenCode = "overridden_by_rule"

// NeedsNoAssigningRule is Finding.Needs for an inbox's setting that has no effect because a rule assigns first.
const NeedsNoAssigningRule = "no_assigning_rule"

var (
	noRuleForStrategy = requireNoTeamOverride("strategy", overridesStrategy,
		func(s subject) bool { return s.team.Rotation.Strategy != s.previousTeam.Rotation.Strategy })
	noRuleForWeights     = Condition{Name: "no_rule_override", code: OverriddenCode, checksWrite: isTeamWrite, check: findWeightsOverride}
	noRuleForEligibility = requireNoTeamOverride("assign_to", overridesEligibility,
		func(s subject) bool { return s.team.Rotation.AssignTo != s.previousTeam.Rotation.AssignTo })
	noRuleForCapacity = requireNoTeamOverride("ignore_limits", overridesCapacity,
		func(s subject) bool { return s.team.Capacity.Open != s.previousTeam.Capacity.Open })
	noRuleForAgentCapacity = requireNoTeamOverride("ignore_limits", overridesAgentCapacity,
		func(s subject) bool { return !slices.Equal(s.team.Capacity.Agents, s.previousTeam.Capacity.Agents) })

	noRuleForInboxCapacity = requireNoInboxLimitOverride(
		func(s subject) bool {
			return s.inbox.Capacity.Open > 0 && s.inbox.Capacity.Open != s.previous.Capacity.Open
		})
	noRuleForInboxAgentCapacity = requireNoInboxLimitOverride(
		func(s subject) bool { return !slices.Equal(s.inbox.Capacity.Agents, s.previous.Capacity.Agents) })

	noRuleForMode = requireNoAssigningRule(
		func(s subject) bool { return s.inbox.Mode != s.previous.Mode })
	noRuleForTeam = requireNoAssigningRule(
		func(s subject) bool { return s.inbox.Mode == s.previous.Mode && s.inbox.Team != s.previous.Team })
	noRuleForAssignee = requireNoAssigningRule(
		func(s subject) bool {
			return s.inbox.Mode == s.previous.Mode && s.inbox.Rules.DefaultAssignee != s.previous.Rules.DefaultAssignee
		})
)

// routingByInbox is for the settings that apply only if no rule assigns, even if the rule uses the inbox's team.
var routingByInbox = Condition{Name: NeedsNoAssigningRule, code: OverriddenCode, check: func(s subject) *unmetCondition {
	rule, found := s.findRuleAssigningAll(s.inbox.ID)
	if !found {
		return nil
	}
	return describeAssigningRule(rule)
}}

func overridesStrategy(team store.Team, step *store.AssignStep) bool {
	return step.Strategy != "" && step.Strategy != team.Rotation.Strategy.String()
}

func overridesWeights(step *store.AssignStep) bool {
	return step.Strategy != "" && step.Strategy != store.Weighted.String()
}

// findWeightsOverride also reports a rule that takes only some conversations, because reports then show no unfairness although
// the members do not get their shares.
func findWeightsOverride(s subject) *unmetCondition {
	if len(s.team.Weights) == 0 {
		return nil
	}
	isOverride := func(step *store.AssignStep) bool { return step.Team == s.team.ID && overridesWeights(step) }
	for rule := range s.state.Rules.InOrder() {
		if rule.State == store.RulePublished && hasAssignStep(rule.Live, isOverride) {
			return describeOptionOverride(rule.ID, "strategy")
		}
	}
	return nil
}

func overridesEligibility(team store.Team, step *store.AssignStep) bool {
	return step.AssignTo != "" && step.AssignTo != team.Rotation.AssignTo.String()
}

func overridesCapacity(team store.Team, step *store.AssignStep) bool {
	return team.Capacity.Open > 0 && step.IgnoreLimit
}

func overridesAgentCapacity(team store.Team, step *store.AssignStep) bool {
	return len(team.Capacity.Agents) > 0 && step.IgnoreLimit
}

func requireNoTeamOverride(option string, overrides func(store.Team, *store.AssignStep) bool, isChanged func(subject) bool) Condition {
	return Condition{Name: "no_rule_override", code: OverriddenCode, checksWrite: isTeamWrite, check: func(s subject) *unmetCondition {
		isOverride := func(step *store.AssignStep) bool { return step.Team == s.team.ID && overrides(s.team, step) }
		rule, found := s.findUnconditionalRule(func(body *store.RuleBody) bool { return hasAssignStep(body, isOverride) })
		if !found {
			return nil
		}
		keepsSetting := func(step *store.AssignStep) bool { return !isOverride(step) }
		if !isChanged(s) && (s.isTeamUsedByRule(keepsSetting) || s.isTeamUsedByInbox()) {
			return nil
		}
		return describeOptionOverride(rule, option)
	}}
}

func requireNoInboxLimitOverride(isChanged func(subject) bool) Condition {
	return Condition{Name: "no_rule_override", code: OverriddenCode, checksWrite: isChanged, check: func(s subject) *unmetCondition {
		rule, found := s.findInboxOverride(isChanged(s), func(step *store.AssignStep) bool { return step.IgnoreLimit })
		if !found {
			return nil
		}
		return describeOptionOverride(rule, "ignore_limits")
	}}
}

func requireNoAssigningRule(isChanged func(subject) bool) Condition {
	return Condition{Name: NeedsNoAssigningRule, code: OverriddenCode, checksWrite: isChanged, check: func(s subject) *unmetCondition {
		rule, found := s.findInboxOverride(isChanged(s), func(step *store.AssignStep) bool {
			return s.inbox.Mode != store.ModeRotation || step.Team != s.team.ID
		})
		if !found {
			return nil
		}
		return describeAssigningRule(rule)
	}}
}

func describeAssigningRule(rule store.RuleID) *unmetCondition {
	return describeOverride(rule, "rules run first", "to let the inbox assign them, pause the rule")
}

func describeOptionOverride(rule store.RuleID, option string) *unmetCondition {
	const fix = "remove that option from the rule, or let the inbox's mode decide by pausing the rule"
	return describeOverride(rule, "the rule sets "+option, fix)
}

func describeOverride(rule store.RuleID, reason, fix string) *unmetCondition {
	return &unmetCondition{
		rule:    rule,
		scope:   mention.Sprintf(" on the conversations that rule %q assigns", rule),
		reason:  reason,
		fix:     fix,
		command: mention.Sprintf("rondo rule pause %s", rule),
	}
}
