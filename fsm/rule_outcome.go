package fsm

import "github.com/rondohq/rondo/fsm/store"

// updateResultAfterRules updates a command's result after rules have run. It reports the newest decision
// about the conversation or, for a contact, the newest decision that a rule made.
func (tx *Tx) updateResultAfterRules(r *store.Result) {
	decided := tx.rules.decided
	tx.rules.decided = store.RecordID{}
	switch r.Subject.Noun {
	case store.NounConversation:
		row, ok := tx.Conversations.Get(store.ConversationHandle(r.Subject.Handle))
		if newest := tx.LastDecision(row); ok && !newest.IsZero() {
			r.Decision = newest
		}
	case store.NounContact:
		if !decided.IsZero() {
			r.Decision = decided
		}
	default:
	}
}
