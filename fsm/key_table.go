package fsm

import "github.com/rondohq/rondo/fsm/store"

// deleteExpiredKeys deletes expired keys while the entry has steps left. Invariant: keys are deleted in
// order of expiry and then hash, so that every node is left with the same ones.
func (tx *Tx) deleteExpiredKeys() {
	t := tx.Keys
	for ms, ok := t.FirstExpiry(); ok && ms < tx.NowMs && tx.steps > 0; ms, ok = t.FirstExpiry() {
		other, found := t.Expiry.Next(store.KeyExpiry{})
		if slot := t.Log.Oldest(); slot == nil || slot.ExpiresMs > ms {
			tx.takeStep()
			t.Delete(other.Hash)
			continue
		}
		// The log does not order the keys of one millisecond. Unless this entry deletes all of
		// them, they move to the table that does.
		all := t.Log.After(ms)-t.Log.Skip <= tx.steps && (!found || other.Ms > ms)
		for slot := t.Log.Oldest(); slot != nil && slot.ExpiresMs == ms; slot = t.Log.Oldest() {
			if all {
				tx.takeStep()
			} else {
				t.PutOther(slot.Row())
			}
			t.Log.Remove(t.Log.Ref(t.Log.Skip))
		}
	}
}
