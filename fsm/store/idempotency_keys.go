package store

import (
	"bytes"
	"crypto/sha256"
	"iter"
	"math"
)

// IdempotencyKeys is the table of idempotency keys. Nearly all keys are in the log. The others are in an
// ordinary table: those with a rejection or several results, and those that expire before a key
// that is already in the log.
//
// Invariant: a key is in exactly one of the two, and no result depends on which. A node that
// restored a snapshot divides the keys differently from a node that applied every entry.
type IdempotencyKeys struct {
	Log    *idempotencyKeyLog
	others Table[KeyHash, IdempotencyRow]
	Expiry Index[KeyExpiry, IdempotencyRow] // of others
}

// A KeyExpiry is a key in the index of idempotency keys by expiry.
type KeyExpiry struct {
	Ms   int64
	Hash KeyHash
}

func newIdempotencyKeys() IdempotencyKeys {
	return IdempotencyKeys{
		newIdempotencyKeyLog(),
		newTable[IdempotencyRow](hashKeys.keyPacking),
		newIndex(expiryKeys, func(k *IdempotencyRow) (KeyExpiry, bool) { return KeyExpiry{k.ExpiresMs, k.Hash}, true }),
	}
}

func (t IdempotencyKeys) clone() IdempotencyKeys {
	return IdempotencyKeys{t.Log.clone(), cloneTable(t.others), cloneIndex(t.Expiry)}
}

// Len returns the number of keys, including expired ones that are not deleted yet.
func (t IdempotencyKeys) Len() int { return t.Log.index.Len() + t.others.Len() }

// Get returns the row of a key.
func (t IdempotencyKeys) Get(hash KeyHash) (IdempotencyRow, bool) {
	if r, ok := t.Log.find(hash); ok {
		return t.Log.slot(r).Row(), true
	}
	return t.others.Get(hash)
}

// Put stores row under its hash.
func (t IdempotencyKeys) Put(row IdempotencyRow) {
	t.Delete(row.Hash)
	if !t.Log.add(&row) {
		t.PutOutsideKeyLog(row)
	}
}

// PutOutsideKeyLog stores a row outside the key log.
func (t IdempotencyKeys) PutOutsideKeyLog(row IdempotencyRow) {
	t.Expiry.reindex(t.others.set(row.Hash, &row), &row)
}

// Delete removes a key.
func (t IdempotencyKeys) Delete(hash KeyHash) {
	if r, ok := t.Log.find(hash); ok {
		t.Log.Remove(r)
		return
	}
	t.Expiry.reindex(t.others.Remove(hash), nil)
}

// All yields the rows in hash order.
func (t IdempotencyKeys) All() iter.Seq[IdempotencyRow] {
	return func(yield func(IdempotencyRow) bool) {
		for row := range t.SnapshotRows() {
			if !yield(*row.(*IdempotencyRow)) {
				return
			}
		}
	}
}

// SnapshotRows yields each row as a *IdempotencyRow, in hash order. A row is valid until the next is yielded.
func (t IdempotencyKeys) SnapshotRows() iter.Seq[any] {
	return func(yield func(any) bool) {
		row, more := new(IdempotencyRow), true
		other := nextRow[NumberKey](t.others, KeyHash{})
		t.Log.scan(func(slot *idempotencyKeySlot) bool {
			if other != nil && bytes.Compare(other.Hash[:], slot.hash[:]) < 0 {
				other, more = t.yieldOthersBetween(other.Hash, &slot.hash, yield)
			}
			*row = slot.Row()
			more = more && yield(row)
			return more
		})
		if more && other != nil {
			t.yieldOthersBetween(other.Hash, nil, yield)
		}
	}
}

// yieldOthersBetween yields the rows of others, starting at from and stopping before end, if there is
// one. It returns the row that it stopped at, and false if yield did.
func (t IdempotencyKeys) yieldOthersBetween(from KeyHash, end *KeyHash, yield func(any) bool) (next *IdempotencyRow, more bool) {
	more = true
	others := t.others.(*table[KeyHash, IdempotencyRow, NumberKey])
	others.rows.Ascend(others.pack(from), true, func(_ NumberKey, stored any) bool {
		row := stored.(*IdempotencyRow)
		if end != nil && bytes.Compare(row.Hash[:], end[:]) > 0 {
			next = row
			return false
		}
		more = yield(row)
		return more
	})
	return next, more
}

// CountExpiring counts the keys that expire after fromMs and no later than toMs. fromMs must not be
// in the past, where the log can still hold slots of keys that were used again.
func (t IdempotencyKeys) CountExpiring(fromMs, toMs int64) int {
	n := t.Log.FirstExpiringAfter(toMs) - t.Log.FirstExpiringAfter(fromMs)
	t.Expiry.Each(KeyExpiry{Ms: fromMs + 1}, func(e KeyExpiry) bool {
		if e.Ms <= toMs {
			n++
		}
		return e.Ms <= toMs
	})
	return n
}

// FirstExpiry returns the earliest expiry time of any key.
func (t IdempotencyKeys) FirstExpiry() (ms int64, ok bool) {
	other, ok := t.Expiry.Next(KeyExpiry{})
	if slot := t.Log.Oldest(); slot != nil && (!ok || slot.ExpiresMs() < other.Ms) {
		return slot.ExpiresMs(), true
	}
	return other.Ms, ok
}

// readKeys reads the table from a snapshot, where the rows are in hash order.
func (in *snapshotReader) readKeys(s *State) {
	t, fromMs := s.Keys, s.NowMs-KeyLifetimeMs
	readRows(in, "keys", func(row IdempotencyRow) {
		if slot, fits := slotFromRow(&row); fits && row.ExpiresMs >= fromMs && row.ExpiresMs-fromMs <= math.MaxUint32 {
			t.Log.push(slot)
		} else {
			t.PutOutsideKeyLog(row)
		}
	})
	in.finishInParallel(func() { t.Log.sortAndIndexKeys(fromMs) })
}

// A KeySource is the origin of an idempotency key. The numbers are stored in the log.
type KeySource uint8

// Key sources. Keys with different sources or scopes never collide.
const (
	KeyMessage   KeySource = 1 // a message id; scope: the inbox
	KeyClient    KeySource = 2 // an Idempotency-Key; scope: the principal
	KeyGenerated KeySource = 3 // generated by a node for one request; no scope
	KeyContent   KeySource = 4 // the digest of a submission without an id; scope: the connector
)

// Lifetimes of idempotency keys, in replicated time. Records are kept at least as long as the
// longest.
const (
	KeyLifetimeMs          = 24 * 3600 * 1000
	GeneratedKeyLifetimeMs = 60 * 1000
	ContentKeyLifetimeMs   = 10 * 60 * 1000 // covers a double click or a reload

	// DefaultMaxKeys is the default of Settings.MaxKeys.
	DefaultMaxKeys = 10_000_000
)

// An IdempotencyKey makes a command apply at most once. A later item with the same key gets the
// outcome of the first.
type IdempotencyKey struct {
	Source KeySource
	Scope  string
	Text   string
}

// Bytes returns the key as stored in an item: the source byte, the scope, a zero byte (which no
// id or header value contains) and the text.
func (k IdempotencyKey) Bytes() []byte {
	b := make([]byte, 0, 2+len(k.Scope)+len(k.Text))
	b = append(b, byte(k.Source))
	b = append(b, k.Scope...)
	b = append(b, 0)
	return append(b, k.Text...)
}

// Hash returns the key's primary key in the Keys table.
func (k IdempotencyKey) Hash() KeyHash { return HashOf(k.Bytes()) }

// A KeyHash is 128 bits of SHA-256.
type KeyHash [16]byte

// HashOf returns the first 16 bytes of the SHA-256 hash of b.
func HashOf(b []byte) KeyHash {
	sum := sha256.Sum256(b)
	return KeyHash(sum[:16])
}

// An IdempotencyRow stores an item's outcome under its idempotency key.
type IdempotencyRow struct {
	Hash      KeyHash     `cbor:"1,keyasint"`
	Request   KeyHash     `cbor:"2,keyasint"` // hash of the kind, the request and the precondition; see requestHash
	ExpiresMs int64       `cbor:"3,keyasint"`
	Created   bool        `cbor:"4,keyasint,omitempty"`
	Subject   ResourceRef `cbor:"5,keyasint"`
	Decision  RecordID    `cbor:"6,keyasint,omitzero"`
	Rejection *Rejection  `cbor:"7,keyasint,omitempty"`
	Seq       uint64      `cbor:"8,keyasint"` // of the item
	Index     uint64      `cbor:"9,keyasint"` // of its entry
	Warnings  Warnings    `cbor:"10,keyasint,omitempty"`
	Each      []Result    `cbor:"11,keyasint,omitempty" since:"4"`
}

// Outcome returns the stored outcome, marked as replayed.
func (k IdempotencyRow) Outcome() Outcome {
	return Outcome{
		Seq: k.Seq, Index: k.Index, Replayed: true,
		Result:    Result{Created: k.Created, Subject: k.Subject, Decision: k.Decision, Warnings: k.Warnings, Each: k.Each},
		Rejection: k.Rejection.ForClient(),
	}
}
