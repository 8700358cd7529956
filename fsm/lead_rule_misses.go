package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// The rules that a form does not match are listed in the next decision about its lead, like those for a message.
//
// Invariant: a miss names a rule and a condition, never a value. Readers get the value from the submission, so it
// disappears with the submission.

// addFormMisses returns both lists without repetitions, up to MaxUnmatchedRules.
func addFormMisses(s *store.State, earlier, missed []store.UnmatchedRule) []store.UnmatchedRule {
	if len(missed) == 0 || !s.Has(feature.FormMissesRecorded) {
		return earlier
	}
	for _, miss := range missed {
		if len(earlier) < MaxUnmatchedRules && !slices.Contains(earlier, miss) {
			earlier = append(earlier, miss)
		}
	}
	return earlier
}

// noteMissesOfForm keeps the misses of a form without a lead for openMissingLeads.
func (tx *Tx) noteMissesOfForm(f triggerFiring, missed []store.UnmatchedRule) {
	for i, form := range tx.rules.forms {
		if f.triggerName == store.OnFormSubmitted && form.contact == f.contact && form.inbox == f.inbox {
			tx.rules.forms[i].missed = addFormMisses(tx.State, form.missed, missed)
		}
	}
}
