package conversations

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// A missedRuleView is a rule that was evaluated and did not match.
type missedRuleView struct {
	Rule store.RuleID `json:"rule"` // The rule's id.
	Name string       `json:"name"` // The rule's name.
	// The part of the rule's condition that failed. Null if you may not read rules, or if that version is no longer retained.
	Condition *store.Condition `json:"condition"`
	// What the lead's submission gave for the condition's fields. Empty if you may not see its answers, or if they were deleted.
	Values []render.ComparedValueView `json:"values"`
}

// findVisibleMisses returns the misses of one of a conversation's records, as far as the caller may know them.
func findVisibleMisses(v *store.State, by fsm.Caller, row store.Conversation, rec store.Record) []explain.RuleMiss {
	if rec.Decision == nil || len(rec.Decision.UnmatchedRules) == 0 {
		return nil
	}
	submissions := v.SubmissionsOfLead(row)
	for i, submission := range submissions {
		if !by.SeesAnswers(v, row, submission.Inbox) { // it stays in the list, so that an older one does not take its place
			submissions[i] = store.Submission{Event: submission.Event}
		}
	}
	return explain.FindRuleMisses(v, rec, submissions, by.CheckPermission("rules.read") == nil)
}

func viewMissedRules(misses []explain.RuleMiss) (views []missedRuleView) {
	for _, miss := range misses {
		views = append(views, missedRuleView{miss.Rule.ID, miss.Rule.Name, miss.Condition, render.ViewComparedValues(miss.Values)})
	}
	return views
}
