package store

import "github.com/rondohq/rondo/fsm/btree"

// A Counter counts a table's rows by a key that a pure function derives from each row. Like an
// Index, it is derived and never stored.
type Counter[K comparable, V any] interface {
	// Count returns how many rows have the key.
	Count(key K) uint32

	// Len returns the number of distinct keys.
	Len() int

	// Keys returns the distinct keys in order.
	Keys() []K

	// sum returns how many rows have a key that is at least from and less than before.
	sum(from, before K) uint32

	// reindex updates the counts after old was replaced by row. Either may be nil.
	reindex(old, row *V)
}

type counter[K comparable, V any] struct {
	counts  btree.Map[NumberKey, uint64]
	packing *indexPacking[K, NumberKey]
	of      func(*V) (K, bool) // false: the row is not counted
}

func newCounter[K numeric, V any](of func(*V) (K, bool)) Counter[K, V] {
	return newPackedCounter(numberKeys[K](), of)
}

func newPackedCounter[K comparable, V any](p indexPacking[K, NumberKey], of func(*V) (K, bool)) Counter[K, V] {
	return &counter[K, V]{btree.NewMap[NumberKey, uint64](numbersOrder, nil), &p, of}
}

func cloneCounter[K comparable, V any](t Counter[K, V]) Counter[K, V] {
	source := t.(*counter[K, V])
	return &counter[K, V]{source.counts.Copy(), source.packing, source.of}
}

func (t *counter[K, V]) Count(key K) uint32 {
	n, _ := t.counts.Get(t.packing.pack(key))
	return uint32(n)
}

func (t *counter[K, V]) Len() int { return t.counts.Len() }

func (t *counter[K, V]) Keys() []K {
	keys := make([]K, 0, t.Len())
	t.counts.Ascend(NumberKey{}, false, func(key NumberKey, _ uint64) bool {
		keys = append(keys, t.packing.unpack(key))
		return true
	})
	return keys
}

func (t *counter[K, V]) sum(from, before K) (n uint32) {
	end := t.packing.pack(before)
	t.counts.Ascend(t.packing.pack(from), true, func(key NumberKey, count uint64) bool {
		isBefore := key.less(end)
		if isBefore {
			n += uint32(count)
		}
		return isBefore
	})
	return n
}

func (t *counter[K, V]) reindex(old, row *V) {
	var before, after K
	var had, has bool
	if old != nil {
		before, had = t.of(old)
	}
	if row != nil {
		after, has = t.of(row)
	}
	if had && has && before == after {
		return
	}
	if had {
		if n := t.Count(before) - 1; n > 0 {
			t.counts.Set(t.packing.pack(before), uint64(n))
		} else {
			t.counts.Delete(t.packing.pack(before))
		}
	}
	if has {
		t.counts.Set(t.packing.pack(after), uint64(t.Count(after)+1))
	}
}
