package fsm

import (
	"crypto/sha256"
	"slices"
)

// Limits of the retention period of the event history, in days. The minimum is well above the 24
// hours in which a decision can be undone or returned for an idempotency key.
const (
	MinHistoryDays = 7
	MaxHistoryDays = 36500
)

// expiryStepMs batches expiry: records are deleted on the hour, not with every entry.
const expiryStepMs = 3600 * 1000

// HistoryRetention is how long records are kept: events, decisions and presence history.
type HistoryRetention struct {
	Days     uint32 `cbor:"1,keyasint,omitempty" since:"6"` // 0: only Settings.RecordBytes limits them
	Revision uint64 `cbor:"2,keyasint,omitempty" since:"6"` // Seq of the last change; 0: never
}

// PutHistoryRetention sets the retention period of the event history.
type PutHistoryRetention struct {
	// How long events, decisions and presence history are kept, from 7 to 36500 days. With null
	// there is no retention period, and only the size limit of the history applies. A turn can be
	// refunded only while its decision is kept, so fewer than 30 days shorten the refund period.
	Days uint32 `json:"days" cbor:"1,keyasint,omitempty"`
}

// Check implements Command.
func (c PutHistoryRetention) Check() error {
	var check checker
	if c.Days != 0 && (c.Days < MinHistoryDays || c.Days > MaxHistoryDays) {
		check.add("/days", "out_of_range", "%d is out of range; it must be from %d to %d days, or null for no time limit", c.Days, MinHistoryDays, MaxHistoryDays)
	}
	return check.err()
}

func (PutHistoryRetention) allowed(*Tx, Agent) bool { return false }

func (PutHistoryRetention) target(s *State) Target {
	return Target{"history retention", "days", s.Settings.History.Revision > 0, s.Settings.History.Revision, true}
}

func (c PutHistoryRetention) apply(tx *Tx) (Result, error) {
	old := tx.Settings.History
	if old.Days != c.Days {
		tx.Settings.History = HistoryRetention{c.Days, tx.Seq}
	}
	return Result{Created: old.Revision == 0 && tx.Settings.History.Revision != 0}, nil
}

// expiresMs returns when a record of the given time is deleted.
func (h HistoryRetention) expiresMs(recordMs int64) int64 {
	return (recordMs + int64(h.Days)*dayMs + expiryStepMs - 1) / expiryStepMs * expiryStepMs
}

// historyDue returns the history retention deadline for NextDue.
func historyDue(s *State) (ms int64, ok bool) {
	oldest := s.Records.kept(0)
	return s.Settings.History.expiresMs(oldest.firstMs), s.Settings.History.Days != 0 && oldest.blockCount() > 0
}

// expireOldest deletes the expired records of the oldest segment, whose first record has expired.
// A quiet cluster can take years to fill a segment, so a segment may lose only its front.
func expireOldest(r *Records, expired func(recordMs int64) bool) {
	if len(r.full) > 0 && expired(r.kept(1).firstMs) {
		forgetOldest(r, false)
		return
	}
	// The records of an entry have one time. An entry that continues in the next segment has
	// therefore not expired, and the cut falls between two entries.
	stored, f := r.kept(0), r.forgotten
	oldest := segment{first: stored.first, firstMs: stored.firstMs, data: stored.whole(new([]byte))}
	for len(oldest.data) > 0 {
		head, _, err := unpack(oldest.data)
		if err != nil {
			return // VerifyChain reports it
		}
		if !expired(head.TimeMs) {
			oldest.first, oldest.firstMs = head.ID, head.TimeMs
			break
		}
		last, size := entryAt(oldest.data, head.ID.Index)
		if last.Compare(f.Last) > 0 { // otherwise it is the rest of an entry that forgetOldest has hashed
			f.Last, f.Chain = last, sha256.Sum256(slices.Concat(f.Chain[:], oldest.data[:size]))
		}
		oldest.data, f.Offset = oldest.data[size:], f.Offset+uint32(size)
	}
	if len(oldest.data) == 0 {
		oldest, f.Segments, f.Offset = segment{}, f.Segments+1, 0
	}
	r.forgotten = f
	switch { // clones share the list
	case len(r.full) == 0:
		r.tail = oldest
	case len(oldest.data) == 0:
		r.full = slices.Clone(r.full[1:])
	default:
		r.full = append([]segment{oldest}, r.full[1:]...)
	}
}

// entryAt measures the records of one entry at the start of data.
func entryAt(data []byte, index uint64) (last RecordID, size int) {
	for {
		id, n, ok := nextRecord(data[size:])
		if !ok || id.Index != index {
			return last, size
		}
		last, size = id, size+n
	}
}
