package store

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
)

// The hash chain links the event history. Each entry that writes records sets Meta.Chain to
// SHA-256(Meta.Chain, the entry's records with their length prefixes). Forgotten.Chain is the
// value after the newest deleted entry, so verification starts there.

// ErrChain means that the event history was changed after it was written.
var ErrChain = errors.New("the event history does not match its hash chain")

// A hashChainVerifier recomputes the chain from segments that it is given in order.
type hashChainVerifier struct {
	want    [32]byte
	deleted RecordID  // records up to this one may remain in a segment, but nobody reads them
	last    RecordID  // of the previous record
	link    [32]byte  // the chain before the current entry
	entry   hash.Hash // of the current entry; nil before the first
	err     error     // the first
}

// NewHashChainVerifier returns a verifier that recomputes the hash chain from the retained records.
func NewHashChainVerifier(m Meta) *hashChainVerifier {
	return &hashChainVerifier{want: m.Chain, deleted: m.Deleted.Last, link: m.Deleted.Chain}
}

func (v *hashChainVerifier) Add(s SnapshotSegment) {
	for data := s.Data; len(data) > 0 && v.err == nil; {
		id, size, ok := PeekNextRecord(data)
		if !ok || id.Compare(v.last) <= 0 || len(data) == len(s.Data) && id != s.First {
			v.err = fmt.Errorf("%w: the record after %s is unreadable or out of order", ErrChain, v.last)
			return
		}
		if id.Compare(v.deleted) > 0 {
			if v.entry == nil || id.Index != v.last.Index {
				v.finishEntry()
				v.entry = sha256.New()
				v.entry.Write(v.link[:])
			}
			v.entry.Write(data[:size])
		}
		v.last, data = id, data[size:]
	}
}

func (v *hashChainVerifier) finishEntry() {
	if v.entry != nil {
		v.entry.Sum(v.link[:0])
	}
}

func (v *hashChainVerifier) Finish() error {
	if v.finishEntry(); v.err == nil && v.link != v.want {
		return fmt.Errorf("%w: the records hash to %x, but the stored chain is %x", ErrChain, v.link[:8], v.want[:8])
	}
	return v.err
}

// PeekNextRecord returns the id of the record at the start of data, and its size including the
// length prefix.
func PeekNextRecord(data []byte) (id RecordID, size int, ok bool) {
	frame, ok := firstFrame(data)
	if !ok {
		return id, 0, false
	}
	if id, ok = PeekRecordID(stripLengthPrefix(frame)); ok {
		return id, len(frame), true
	}
	record, _, err := UnpackRecord(frame) // not in the deterministic encoding
	return record.ID, len(frame), err == nil
}

// VerifyChain recomputes the hash chain from the records that s keeps. It hashes the whole
// history, so call it on a clone and never from Apply. The error is ErrChain.
func (s *State) VerifyChain() error {
	v := NewHashChainVerifier(s.Meta)
	for segment := range s.Records.AllSegments() {
		v.Add(segment)
	}
	return v.Finish()
}
