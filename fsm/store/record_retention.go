package store

import (
	"crypto/sha256"
	"hash"
	"iter"
)

// The event history is limited in size. Apply deletes whole segments, oldest first, so every
// node retains the same records.
//
// Above Settings.RecordBytes, only records older than the longest idempotency key lifetime are
// deleted, because a retried request is answered with its original decision. That alone is not a
// bound, since a busy day can produce any number of records. Above twice the limit, the oldest
// segments are therefore deleted regardless of age. Forgotten.Early counts them, and a retried
// request then gets its outcome without the decision.
//
// Records also expire by age if Settings.History is set; see retention_history.go.

// DefaultRecordBytes is the default of Settings.RecordBytes. Records are held in memory and in
// every snapshot. At about 200 bytes per uncompressed decision, this is room for five million.
const DefaultRecordBytes = 1 << 30

// DeleteBatchSize limits the segments deleted per entry. Each must be hashed, which takes up to
// a millisecond.
const DeleteBatchSize = 4

// DeletedRecords describes the deleted prefix of the event history.
//
// Invariant: the retained records start at an entry boundary.
type DeletedRecords struct {
	Segments uint64   `cbor:"1,keyasint"`           // segments deleted; numbering continues after them
	Last     RecordID `cbor:"2,keyasint"`           // newest deleted record
	Chain    [32]byte `cbor:"3,keyasint"`           // chain hash after Last's entry, from which the rest is verified
	Early    uint64   `cbor:"4,keyasint,omitempty"` // segments deleted before their idempotency keys expired

	Offset uint32 `cbor:"5,keyasint,omitempty" since:"6"` // bytes that have expired at the front of the oldest segment
}

// HasAny reports whether any record has been deleted.
func (f DeletedRecords) HasAny() bool { return !f.Last.IsZero() }

// FirstRetained returns the position of the first byte that is kept.
func (f DeletedRecords) FirstRetained() RecordPosition {
	return RecordPosition((f.Segments+1)<<SegmentBits | uint64(f.Offset))
}

// HasDeletedAfter reports whether any record after id has been deleted.
func (f DeletedRecords) HasDeletedAfter(id RecordID) bool { return id.Compare(f.Last) < 0 }

// OldestRecordID returns the id of the oldest retained record, or the zero id.
func (r *Records) OldestRecordID() RecordID {
	rec, _ := First(r.From(RecordID{}))
	return rec.ID
}

// IsHistoryTruncated reports whether the start of a conversation's history has been deleted.
func (s *State) IsHistoryTruncated(row Conversation) bool {
	rec, ok := s.Records.At(row.Opening)
	for ok && rec.Previous != 0 { // earlier records exist if a rule held the conversation first
		rec, ok = s.Records.At(rec.Previous)
	}
	return !ok
}

// OversizeHistoryDeletionTime reports whether the history is over its size limit (ok), when the oldest segment will
// have outlived every idempotency key (dueMs), and whether it must be deleted before then
// (early).
func (s *State) OversizeHistoryDeletionTime() (dueMs int64, early, ok bool) {
	limit := s.Settings.HistoryLimit()
	size := uint64(s.Records.Bytes())
	if size <= limit || len(s.Records.Full) == 0 {
		return 0, false, false
	}
	// No record in a segment is newer than the first record of the next.
	return s.Records.RetainedSegment(1).FirstMs + KeyLifetimeMs + 1, size/2 > limit, true
}

// NextRecordDeletionTime returns when the size limit next requires a deletion. See NextDueTime.
func (s *State) NextRecordDeletionTime() (ms int64, ok bool) {
	due, early, ok := s.OversizeHistoryDeletionTime()
	if early {
		return 0, true
	}
	return due, ok
}

// DeleteOldestSegment deletes the oldest segment. If its last entry continues in the next segment,
// those records are hidden too, because a partial entry cannot be verified.
func (r *Records) DeleteOldestSegment(early bool) {
	f := r.Deleted
	var link hash.Hash
	seal := func() {
		if link != nil {
			link.Sum(f.Chain[:0])
		}
	}
	open := f.Last.Index
	for segmentIndex, rec := range r.PackedRecords() {
		if rec.ID.Compare(r.Deleted.Last) <= 0 {
			continue
		}
		if rec.ID.Index != open {
			if segmentIndex > 0 {
				break
			}
			seal()
			open, link = rec.ID.Index, sha256.New()
			link.Write(f.Chain[:])
		}
		link.Write(rec.Framed)
		f.Last = rec.ID
	}
	seal()
	f.Segments, f.Offset = f.Segments+1, 0
	if early {
		f.Early++
	}
	r.Deleted = f
	r.Full = append(make([]Segment, 0, len(r.Full)), r.Full[1:]...) // reslicing would keep the deleted segment in memory
}

// A packedRecord is a record in its hashed form: length prefix and encoding.
type packedRecord struct {
	ID     RecordID
	Framed []byte
}

// PackedRecords yields all stored records, each with the index of its segment. A record is valid until
// the next is yielded.
func (r *Records) PackedRecords() iter.Seq2[int, packedRecord] {
	return func(yield func(int, packedRecord) bool) {
		var buffer []byte
		for i := range r.SegmentCount() {
			s := r.RetainedSegment(uint64(i))
			for k := range s.blockCount() {
				if !eachFrameIn(s.readBlock(k, &buffer), func(frame []byte) bool {
					id, ok := PeekRecordID(stripLengthPrefix(frame))
					return ok && yield(i, packedRecord{id, frame})
				}) {
					return
				}
			}
		}
	}
}
