package fsm

import "github.com/rondohq/rondo/fsm/store"

// What earlier feature levels rejected, and in which words, for replaying those entries.

// legacyRejectRepeatedOrLateRefund is rejectRepeatedOrLateRefund. Only its credit showed that a turn
// had been refunded, so a refund was too late once that could have expired.
func (tx *Tx) legacyRejectRepeatedOrLateRefund(rec store.Record) error {
	if tx.Credits.IsRefunded(rec.ID) {
		return alreadyRefundedRejection(rec.ID)
	}
	if tx.NowMs-rec.TimeMs >= CreditLifeMs {
		return store.Reject(store.RefundTooLate, "decision %s was made at %s; a turn can only be refunded within 24 hours", rec.ID, formatTime(rec.TimeMs))
	}
	return nil
}

// legacyCountUnusedRefunds is countUnusedRefunds. Return credits counted too, and the limit left
// room for one per member.
func (tx *Tx) legacyCountUnusedRefunds(team store.TeamHandle) (pending, limit int) {
	for range tx.Credits.UnspentOfTeam(team) {
		pending++
	}
	return pending, MaxRefunds + store.MaxMembers
}

// legacyKeyLimitRejection is the rejection of any command at the limit of idempotency keys.
func legacyKeyLimitRejection(limit uint64) *store.Rejection {
	return store.Reject(store.TooManyKeys, "idempotency key limit reached (%d keys); retry after older keys have expired", limit)
}

func (c DeleteTag) legacyMissingTagRejection(id store.ConversationID) error {
	return store.Reject(store.NotFound, "conversation %q has no tag %q", id, c.Tag)
}

// legacyCancelUnusedRefund is cancelRefund before feature.JunkUndoRestores. The turn stays out of quotas and reports.
func (tx *Tx) legacyCancelUnusedRefund(turn store.RecordID) {
	credit, found := tx.Credits.RefundOf(turn)
	if !found || credit.Spent {
		return
	}
	tx.dropCredit(credit)
	details := store.EventDetails{Turns: 1, UntilMs: credit.ExpiresMs}
	tx.emit(store.Record{Event: store.CreditCancelled, Team: credit.Team, Agent: credit.Agent, Refunds: turn, EventDetails: details}, nil)
}
