package explain

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A RuleMiss is a rule that a decision lists as not matched, with what one reader may know about it.
type RuleMiss struct {
	Rule      store.Rule
	Condition *store.Condition      // the part that failed; nil if the reader may not read rules, or that version is gone
	Values    []store.ComparedValue // what the lead's submission gave for its fields
}

// FindRuleMisses returns the misses that the timeline entry of rec shows. submissions are those of its lead that the reader may
// see, oldest first.
func FindRuleMisses(state *store.State, rec store.Record, submissions []store.Submission, readsRules bool) (misses []RuleMiss) {
	if rec.Decision == nil || len(rec.Decision.UnmatchedRules) == 0 || newExplainer(state, rec).continuesEarlierEntry() {
		return nil
	}
	submission := submissionBefore(rec, submissions)
	for _, unmatched := range rec.Decision.UnmatchedRules[:min(maxListed, len(rec.Decision.UnmatchedRules))] {
		var miss RuleMiss
		miss.Rule, _ = state.Rules.Get(unmatched.Rule)
		if body := publishedAt(state, miss.Rule, rec.Seq); body != nil && body.When != nil {
			failed := body.When.NodeAt(unmatched.Failed)
			miss.Values = submission.ComparedValues(failed)
			if readsRules {
				miss.Condition = failed
			}
		}
		misses = append(misses, miss)
	}
	return misses
}

// submissionBefore returns the submission that led to rec, or the zero value if it is not kept.
func submissionBefore(rec store.Record, submissions []store.Submission) store.Submission {
	for _, row := range slices.Backward(submissions) {
		if row.Event > rec.Number {
			continue
		}
		isOwnCause := row.TimeMs == rec.TimeMs
		opensLead := rec.Decision.Trigger != store.ConversationReopened && row.DroppedAfter == 0
		if isOwnCause || opensLead {
			return row
		}
		break
	}
	return store.Submission{}
}

// publishedAt returns the version of a rule that was published when the command seq was applied, or nil if it is not retained.
func publishedAt(state *store.State, rule store.Rule, seq uint64) *store.RuleBody {
	if rule.Live != nil && rule.Version <= seq {
		return rule.Live
	}
	revision, isKept := state.Revisions.CurrentAt(store.ResourceRef{Kind: store.ResourceRule, Handle: uint64(rule.Handle)}, seq)
	if !isKept {
		return nil
	}
	row, _ := store.DecodeRevisionRow[store.Rule](revision)
	return row.Live
}

// TimelineEntryWithMisses is TimelineEntry with the result of FindRuleMisses.
func TimelineEntryWithMisses(state *store.State, rec store.Record, misses []RuleMiss) string {
	s := newExplainer(state, rec)
	s.misses = misses
	return strings.Join(strings.Fields(s.eventEntry()), " ")
}

// describe returns the failed condition and the values, or "".
func (m RuleMiss) describe() string {
	var parts []string
	if m.Condition != nil {
		parts = append(parts, "condition: "+isolateBidi(m.Condition.Describe()))
	}
	for _, value := range m.Values {
		value.Text = isolateBidi(value.Text)
		parts = append(parts, value.String())
	}
	return strings.Join(parts, "; ")
}
