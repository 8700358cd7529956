package fsm

import "github.com/rondohq/rondo/fsm/store"

// deleteExpiredRecords applies the size and age limits. It must run before the entry writes any
// records, while the chain hash covers all existing ones.
func (tx *Tx) deleteExpiredRecords() {
	for range store.ForgottenAtOnce {
		due, early, ok := store.SurplusRecordsDue(tx.State)
		tooLarge := ok && (early || due <= tx.NowMs)
		expiry, expires := store.HistoryDue(tx.State)
		if !tooLarge && (!expires || expiry > tx.NowMs) || !tx.takeStep() {
			return
		}
		before := tx.Records
		if tooLarge {
			store.ForgetOldest(&tx.Records, due > tx.NowMs)
		} else {
			expireOldestSegment(&tx.Records, func(ms int64) bool { return tx.Settings.History.ExpiresMs(ms) <= tx.NowMs })
		}
		tx.Forgotten = tx.Records.Forgotten
		tx.countMissedEvents(&before, tx.Forgotten.Last)
		tx.Texts.DeleteThrough(tx.Forgotten.Last)
		tx.Revisions.DeleteThrough(tx.Forgotten.Last)
	}
}
