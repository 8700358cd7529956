package effect

import (
	"iter"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
)

// modeForHours is automaticMode, unless a rule applies the office hours of a manual inbox.
var modeForHours = Condition{Name: automaticMode.Name, check: func(s subject) *unmetCondition {
	for rule := range s.rulesRoutingArrivals() {
		if rule.Live.OfficeHours == store.RespectOfficeHours {
			return nil
		}
	}
	return automaticMode.check(s)
}}

// noRuleForHours is routingByInbox, unless the rule applies the office hours itself, or ignores them on purpose.
var noRuleForHours = Condition{Name: routingByInbox.Name, code: OverriddenCode, check: func(s subject) *unmetCondition {
	missing := routingByInbox.check(s)
	if missing == nil {
		return nil
	}
	if rule, _ := s.state.Rules.ByID(missing.rule); rule.Live.OfficeHours != "" {
		return nil
	}
	missing.fix = "set the rule's office_hours to respect (or to ignore if this is intended) or, " + missing.fix
	return missing
}}

// rulesRespectHours finds a rule that assigns at night without a sign that this is intended.
var rulesRespectHours = Condition{Name: "rule_office_hours", code: OverriddenCode, check: func(s subject) *unmetCondition {
	if s.inbox.Rules.Hours == 0 || noRuleForHours.check(s) != nil {
		return nil
	}
	for rule := range s.rulesRoutingArrivals() {
		if rule.Live.OfficeHours != "" || s.namesSchedule(rule.Live) {
			continue
		}
		fix := "set the rule's office_hours to respect, or to ignore if this is intended"
		if !s.state.Has(feature.RulesRespectHours) {
			fix = "finish the upgrade, and then " + fix
		}
		missing := describeOverride(rule.ID, "the rule assigns at any time", fix)
		missing.command = mention.Sprintf("rondo rule set %s --office-hours respect && rondo rule publish %s", rule.ID, rule.ID)
		return missing
	}
	return nil
}}

// rulesRoutingArrivals yields the published rules that can assign a conversation as it arrives in the inbox.
func (s subject) rulesRoutingArrivals() iter.Seq[store.Rule] {
	triggers := []string{store.OnOpened, store.OnReopened, store.OnFirstInbound, store.OnReply}
	if s.inbox.Rules.Forms == store.FormsByInbox {
		triggers = append(triggers, store.OnFormSubmitted)
	}
	assigns := func(step *store.AssignStep) bool { return !step.Nobody }
	return func(yield func(store.Rule) bool) {
		for _, on := range triggers {
			for rule := range s.state.Rules.PublishedIn(on, store.RuleScope{Inbox: s.inbox.ID, Team: s.team.ID}) {
				if coversInbox(rule.Live.On, s.inbox.ID, s.team.ID) && hasAssignStep(rule.Live, assigns) && !yield(rule) {
					return
				}
			}
		}
	}
}

func (s subject) namesSchedule(body *store.RuleBody) (names bool) {
	body.VisitReferences(store.ReferenceVisitor{State: s.state, Compared: true, Found: func(reference store.Reference) {
		names = names || reference.Kind == store.ResourceSchedule.String()
	}})
	return names
}
