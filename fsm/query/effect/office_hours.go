package effect

import (
	"iter"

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
