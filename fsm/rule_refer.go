package fsm

import "github.com/rondohq/rondo/fsm/store"

// RulesNaming returns the published rules that refer to a team, agent, inbox or schedule, in
// evaluation order. It is safe for concurrent use on a state that is not being modified.
func RulesNaming(s *store.State, resourceKind store.Noun, id string) (list []store.RuleID) {
	for row := range s.Rules.InOrder() {
		if row.State != store.RulePublished || row.Live == nil {
			continue
		}
		names := false
		row.Live.Refer(store.References{State: s, Compared: true, Found: func(name store.Reference) {
			names = names || name.Noun == resourceKind.String() && name.ID == id
		}})
		if names {
			list = append(list, row.ID)
		}
	}
	return list
}

// ruleReferenceWarnings warns if published rules still refer to a deleted resource.
func ruleReferenceWarnings(s *store.State, resourceKind store.Noun, id string) store.Warnings {
	if len(RulesNaming(s, resourceKind, id)) > 0 {
		return store.WarnNamedByRules
	}
	return 0
}
