package effect

import (
	"iter"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// ListOverridable returns, in id order, the only teams and inboxes that can have a finding that is OverriddenBy a rule.
//
// Invariant: a rule causes findings only for the teams to which it assigns, and for the inboxes that its trigger covers. For an inbox,
// it must run on new conversations without a condition, or wait for a reply.
func ListOverridable(s *store.State, id store.RuleID) (teams []store.Team, inboxes []store.Inbox) {
	rule, _ := s.Rules.ByID(id)
	if rule.Live == nil {
		return nil, nil
	}
	var assigned []store.TeamID
	for _, instruction := range store.NewRuleProgram(rule.Live.Steps) {
		if step := instruction.Step.Assign; step != nil {
			assigned = append(assigned, step.Team)
		}
	}
	slices.Sort(assigned)
	for _, teamID := range slices.Compact(assigned) {
		if team, exists := s.Teams.ByID(teamID); exists {
			teams = append(teams, team)
		}
	}
	on := rule.Live.On
	takesAll := on.On == store.OnOpened && rule.Live.When == nil
	if !takesAll && on.On != store.OnNoReply {
		return teams, nil
	}
	for inbox := range s.Inboxes.AscendByID("") {
		if on.Inbox == "" || on.Inbox == inbox.ID {
			inboxes = append(inboxes, inbox)
		}
	}
	return teams, inboxes
}

// findUnconditionalRule returns the first matching published rule that runs for new conversations without a condition.
func (s subject) findUnconditionalRule(matches func(*store.RuleBody) bool) (store.RuleID, bool) {
	return findUnconditional(s.state.Rules.PublishedFor(store.OnOpened), matches)
}

// findUnconditionalRuleIn is findUnconditionalRule without the rules of other inboxes and teams.
func (s subject) findUnconditionalRuleIn(inbox store.InboxID, matches func(*store.RuleBody) bool) (store.RuleID, bool) {
	return findUnconditional(s.state.Rules.PublishedIn(store.OnOpened, store.RuleScope{Inbox: inbox, Team: s.team.ID}), matches)
}

func findUnconditional(rules iter.Seq[store.Rule], matches func(*store.RuleBody) bool) (store.RuleID, bool) {
	for rule := range rules {
		if rule.Live.When == nil && matches(rule.Live) {
			return rule.ID, true
		}
	}
	return "", false
}

// findRuleAssigningAll returns a rule that assigns all new conversations of one of the team's inboxes.
func (s subject) findRuleAssigningAll(inbox store.InboxID) (store.RuleID, bool) {
	return s.findUnconditionalRuleIn(inbox, func(body *store.RuleBody) bool {
		return coversInbox(body.On, inbox, s.team.ID) && alwaysAssigns(body)
	})
}

// findInboxOverride returns a rule that assigns all of the inbox's new conversations with overriding steps, or with
// includePartial some of them.
func (s subject) findInboxOverride(includePartial bool, isOverride func(*store.AssignStep) bool) (store.RuleID, bool) {
	keepsSetting := func(step *store.AssignStep) bool { return !isOverride(step) }
	return s.findUnconditionalRuleIn(s.inbox.ID, func(body *store.RuleBody) bool {
		if !coversInbox(body.On, s.inbox.ID, s.team.ID) {
			return false
		}
		if includePartial {
			return hasAssignStep(body, isOverride)
		}
		return alwaysAssigns(body) && !hasAssignStep(body, keepsSetting)
	})
}

// isTeamUsedByRule reports whether a published rule has a matching step that assigns to the team.
func (s subject) isTeamUsedByRule(matches func(*store.AssignStep) bool) bool {
	usesTeam := func(step *store.AssignStep) bool { return step.Team == s.team.ID && matches(step) }
	for rule := range s.state.Rules.InOrder() {
		if rule.State == store.RulePublished && hasAssignStep(rule.Live, usesTeam) {
			return true
		}
	}
	return false
}

// isTeamUsedByInbox reports whether the rules leave an inbox any new conversations to assign to the team.
func (s subject) isTeamUsedByInbox() bool {
	for inbox := range s.state.Inboxes.AscendByID("") {
		if inbox.Team != s.team.Handle || inbox.Mode != store.ModeRotation {
			continue
		}
		if _, found := s.findRuleAssigningAll(inbox.ID); !found {
			return true
		}
	}
	return false
}

func coversInbox(on store.Trigger, inbox store.InboxID, team store.TeamID) bool {
	return (on.Inbox == "" || on.Inbox == inbox) && (on.Team == "" || on.Team == team)
}

func hasAssignStep(body *store.RuleBody, matches func(*store.AssignStep) bool) bool {
	for _, instruction := range store.NewRuleProgram(body.Steps) {
		if step := instruction.Step.Assign; step != nil && matches(step) {
			return true
		}
	}
	return false
}

// alwaysAssigns reports whether every run of a rule reaches an assignment, also through branches and fallbacks.
func alwaysAssigns(body *store.RuleBody) bool { return body.CatchAllAssignment() != nil }
