package fsm

import (
	"bytes"
	"iter"
	"math"
)

// Keys is the table of idempotency keys. Nearly all keys are in the log. The others are in an
// ordinary table: those with a rejection or several results, and those that expire before a key
// that is already in the log.
//
// Invariant: a key is in exactly one of the two, and no result depends on which. A node that
// restored a snapshot divides the keys differently from a node that applied every entry.
type Keys struct {
	log    *keyLog
	others Table[KeyHash, KeyRow]
	expiry Index[keyExpiry, KeyRow] // of others
}

type keyExpiry struct {
	ms   int64
	hash KeyHash
}

func newKeys() Keys {
	return Keys{
		newKeyLog(),
		newTable[KeyRow](hashKeys.packing),
		newIndex(expiryKeys, func(k *KeyRow) (keyExpiry, bool) { return keyExpiry{k.ExpiresMs, k.Hash}, true }),
	}
}

func (t Keys) clone() Keys { return Keys{t.log.clone(), cloneTable(t.others), cloneIndex(t.expiry)} }

// Len returns the number of keys, including expired ones that are not deleted yet.
func (t Keys) Len() int { return t.log.index.Len() + t.others.Len() }

// Get returns the row of a key.
func (t Keys) Get(hash KeyHash) (KeyRow, bool) {
	if r, ok := t.log.find(hash); ok {
		return t.log.slot(r).row(), true
	}
	return t.others.Get(hash)
}

// Put stores row under its hash.
func (t Keys) Put(row KeyRow) {
	t.Delete(row.Hash)
	if !t.log.add(&row) {
		t.putOther(row)
	}
}

func (t Keys) putOther(row KeyRow) { t.expiry.move(t.others.set(row.Hash, &row), &row) }

// Delete removes a key.
func (t Keys) Delete(hash KeyHash) {
	if r, ok := t.log.find(hash); ok {
		t.log.remove(r)
		return
	}
	t.expiry.move(t.others.remove(hash), nil)
}

// All yields the rows in hash order.
func (t Keys) All() iter.Seq[KeyRow] {
	return func(yield func(KeyRow) bool) {
		for row := range t.written() {
			if !yield(*row.(*KeyRow)) {
				return
			}
		}
	}
}

// written yields each row as a *KeyRow, in hash order. A row is valid until the next is yielded.
func (t Keys) written() iter.Seq[any] {
	return func(yield func(any) bool) {
		row, more := new(KeyRow), true
		other := nextRow[numbers](t.others, KeyHash{})
		t.log.scan(func(slot *keySlot) bool {
			if other != nil && bytes.Compare(other.Hash[:], slot.hash[:]) < 0 {
				other, more = t.othersBetween(other.Hash, &slot.hash, yield)
			}
			*row = slot.row()
			more = more && yield(row)
			return more
		})
		if more && other != nil {
			t.othersBetween(other.Hash, nil, yield)
		}
	}
}

// othersBetween yields the rows of others, starting at from and stopping before end, if there is
// one. It returns the row that it stopped at, and false if yield did.
func (t Keys) othersBetween(from KeyHash, end *KeyHash, yield func(any) bool) (next *KeyRow, more bool) {
	more = true
	others := t.others.(*table[KeyHash, KeyRow, numbers])
	others.rows.Ascend(others.pack(from), true, func(_ numbers, stored any) bool {
		row := stored.(*KeyRow)
		if end != nil && bytes.Compare(row.Hash[:], end[:]) > 0 {
			next = row
			return false
		}
		more = yield(row)
		return more
	})
	return next, more
}

// Expiring counts the keys that expire after fromMs and no later than toMs. fromMs must not be
// in the past, where the log can still hold slots of keys that were used again.
func (t Keys) Expiring(fromMs, toMs int64) int {
	n := t.log.after(toMs) - t.log.after(fromMs)
	t.expiry.each(keyExpiry{ms: fromMs + 1}, func(e keyExpiry) bool {
		if e.ms <= toMs {
			n++
		}
		return e.ms <= toMs
	})
	return n
}

// firstExpiry returns the earliest expiry time of any key.
func (t Keys) firstExpiry() (ms int64, ok bool) {
	other, ok := t.expiry.next(keyExpiry{})
	if slot := t.log.oldest(); slot != nil && (!ok || slot.expiresMs < other.ms) {
		return slot.expiresMs, true
	}
	return other.ms, ok
}

// forgetKeys deletes expired keys while the entry has steps left. Invariant: keys are deleted in
// order of expiry and then hash, so that every node is left with the same ones.
func (tx *Tx) forgetKeys() {
	t := tx.Keys
	for ms, ok := t.firstExpiry(); ok && ms < tx.NowMs && tx.steps > 0; ms, ok = t.firstExpiry() {
		other, found := t.expiry.next(keyExpiry{})
		if slot := t.log.oldest(); slot == nil || slot.expiresMs > ms {
			tx.step()
			t.Delete(other.hash)
			continue
		}
		// The log does not order the keys of one millisecond. Unless this entry deletes all of
		// them, they move to the table that does.
		all := t.log.after(ms)-t.log.skip <= tx.steps && (!found || other.ms > ms)
		for slot := t.log.oldest(); slot != nil && slot.expiresMs == ms; slot = t.log.oldest() {
			if all {
				tx.step()
			} else {
				t.putOther(slot.row())
			}
			t.log.remove(t.log.ref(t.log.skip))
		}
	}
}

// readKeys reads the table from a snapshot, where the rows are in hash order.
func readKeys(in *snapshotReader, s *State) {
	t, fromMs := s.Keys, s.NowMs-KeyLifeMs
	readRows(in, "keys", func(row KeyRow) {
		if slot, fits := slotOf(&row); fits && row.ExpiresMs >= fromMs && row.ExpiresMs-fromMs <= math.MaxUint32 {
			t.log.push(slot)
		} else {
			t.putOther(row)
		}
	})
	in.aside(func() { arrangeKeys(t.log, fromMs) })
}
