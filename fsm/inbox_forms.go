package fsm

import "github.com/rondohq/rondo/fsm/store"

// A catch-all form rule does nothing but assign all forms of one inbox to one team. It is a copy of the inbox's
// team, and while it is published, the inbox's own settings never get to route a lead.

// CatchAllFormTeam returns the team of a rule's published version, if that is a catch-all form rule of the inbox.
func CatchAllFormTeam(rule store.Rule, inbox store.InboxID) (store.TeamID, bool) {
	if rule.Live == nil || len(rule.Live.Steps) != 1 || rule.Live.Steps[0].Assign == nil {
		return "", false
	}
	team := rule.Live.Steps[0].Assign.Team
	catchAll := store.RuleBody{
		On:    store.Trigger{On: store.OnFormSubmitted, Inbox: inbox},
		Steps: []store.Step{{Assign: &store.AssignStep{Team: team, KeepOpen: true}}},

		OfficeHours: rule.Live.OfficeHours,
	}
	return team, store.IsSameRow(*rule.Live, catchAll)
}

// pauseCatchAllFormRules lets an inbox take over from the rules that stood in for it. Their leads stay as they are.
func (tx *Tx) pauseCatchAllFormRules(inbox store.Inbox) {
	var replaced []store.Rule
	for rule := range tx.Rules.PublishedFor(store.OnFormSubmitted) {
		if _, isCatchAll := CatchAllFormTeam(rule, inbox.ID); isCatchAll {
			replaced = append(replaced, rule)
		}
	}
	for _, rule := range replaced {
		rule.State = store.RulePaused
		tx.storeRule(rule, store.RuleIsPaused)
	}
}
