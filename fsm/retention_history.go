package fsm

import (
	"crypto/sha256"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Limits of the retention period of the event history, in days. The minimum is well above the 24
// hours in which a decision can be undone or returned for an idempotency key.
const (
	MinHistoryDays = 7
	MaxHistoryDays = 36500
)

// PutHistoryRetention sets the retention period of the event history.
type PutHistoryRetention struct {
	// How long events, decisions and presence history are kept, from 7 to 36500 days. With null
	// there is no retention period, and only the size limit of the history applies. A turn can be
	// refunded only while its decision is kept, so fewer than 30 days shorten the refund period.
	Days uint32 `json:"days" cbor:"1,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutHistoryRetention) Validate() error {
	var check store.Validator
	if c.Days != 0 && (c.Days < MinHistoryDays || c.Days > MaxHistoryDays) {
		check.Add("/days", "out_of_range", "%d is out of range; it must be from %d to %d days, or null for no time limit", c.Days, MinHistoryDays, MaxHistoryDays)
	}
	return check.Err()
}

func (PutHistoryRetention) isAllowed(*Tx, store.Agent) bool { return false }

func (PutHistoryRetention) target(s *store.State) Target {
	return Target{"history retention", "days", s.Settings.History.Revision > 0, s.Settings.History.Revision, true}
}

func (c PutHistoryRetention) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.History
	if old.Days != c.Days {
		tx.Settings.History = store.HistoryRetention{Days: c.Days, Revision: tx.Seq}
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.History.Revision != 0}, nil
}

// expireOldestSegment deletes the expired records of the oldest segment, whose first record has
// expired. A quiet cluster can take years to fill a segment, so a segment may lose only its front.
func expireOldestSegment(r *store.Records, expired func(recordMs int64) bool) {
	if len(r.Full) > 0 && expired(r.RetainedSegment(1).FirstMs) {
		r.DeleteOldestSegment(false)
		return
	}
	// The records of an entry have one time. An entry that continues in the next segment has
	// therefore not expired, and the cut falls between two entries.
	stored, f := r.RetainedSegment(0), r.Deleted
	oldest := store.Segment{First: stored.First, FirstMs: stored.FirstMs, Data: stored.ReadAll(new([]byte))}
	for len(oldest.Data) > 0 {
		head, _, err := store.UnpackRecord(oldest.Data)
		if err != nil {
			return // VerifyChain reports it
		}
		if !expired(head.TimeMs) {
			oldest.First, oldest.FirstMs = head.ID, head.TimeMs
			break
		}
		last, size := measureEntryRecords(oldest.Data, head.ID.Index)
		if last.Compare(f.Last) > 0 { // otherwise it is the rest of an entry that DeleteOldestSegment has hashed
			f.Last, f.Chain = last, sha256.Sum256(slices.Concat(f.Chain[:], oldest.Data[:size]))
		}
		oldest.Data, f.Offset = oldest.Data[size:], f.Offset+uint32(size)
	}
	if len(oldest.Data) == 0 {
		oldest, f.Segments, f.Offset = store.Segment{}, f.Segments+1, 0
	}
	r.Deleted = f
	switch { // clones share the list
	case len(r.Full) == 0:
		r.Tail = oldest
	case len(oldest.Data) == 0:
		r.Full = slices.Clone(r.Full[1:])
	default:
		r.Full = append([]store.Segment{oldest}, r.Full[1:]...)
	}
}

// measureEntryRecords measures the records of one entry at the start of data.
func measureEntryRecords(data []byte, index uint64) (last store.RecordID, size int) {
	for {
		id, n, ok := store.PeekNextRecord(data[size:])
		if !ok || id.Index != index {
			return last, size
		}
		last, size = id, size+n
	}
}

// deleteExpiredRecords applies the size and age limits. It must run before the entry writes any
// records, while the chain hash covers all existing ones.
func (tx *Tx) deleteExpiredRecords() {
	for range store.DeleteBatchSize {
		due, early, ok := tx.State.OversizeHistoryDeletionTime()
		tooLarge := ok && (early || due <= tx.NowMs)
		expiry, expires := tx.State.NextHistoryRetentionTime()
		if !tooLarge && (!expires || expiry > tx.NowMs) || !tx.spendBudgetStep() {
			return
		}
		before := tx.Records
		if tooLarge {
			tx.Records.DeleteOldestSegment(due > tx.NowMs)
		} else {
			expireOldestSegment(&tx.Records, func(ms int64) bool { return tx.Settings.History.ExpiresMs(ms) <= tx.NowMs })
		}
		tx.Deleted = tx.Records.Deleted
		tx.countMissedEvents(&before, tx.Deleted.Last)
		tx.Texts.DeleteThrough(tx.Deleted.Last)
		tx.Revisions.DeleteThrough(tx.Deleted.Last)
		tx.deleteExpiredStartingPoints()
	}
}
