package btree

// A Compactor moves the data that a leaf's entries point to into one allocation. The garbage
// collector misses the CPU cache once for every small object that it marks, so a tree of millions
// of strings is marked several times faster if neighbouring strings share an allocation.
//
// Invariant: compacting changes no key and no value, only where their bytes are stored.
type Compactor[K, V any] struct {
	Loose   func(V) bool               // reports whether an entry with this value points to data to move
	Compact func(keys []K, values []V) // replaces the entries in place
}

// maxLoose is the number of loose writes after which a leaf is compacted.
const maxLoose = 10

// countWrite counts a write of value to l, which t must own.
func (t *Map[K, V]) countWrite(l *leaf[K, V], value V) {
	if t.compactor != nil && t.compactor.Loose(value) {
		l.loose++
	}
}

// compactIfDue compacts l, which t must own, if it has had enough loose writes.
func (t *Map[K, V]) compactIfDue(l *leaf[K, V]) {
	if l.loose >= maxLoose {
		t.compact(l)
	}
}

// compact must also follow every split and merge. An entry keeps its whole allocation alive, so
// a few entries could otherwise hold on to the data of many that are gone.
func (t *Map[K, V]) compact(l *leaf[K, V]) {
	if t.compactor != nil {
		t.compactor.Compact(l.keys[:l.n], l.values[:l.n])
		l.loose = 0
	}
}

// separator returns the lowest key of l for a branch, sharing no allocation with the leaf.
func (t *Map[K, V]) separator(l *leaf[K, V]) K {
	if t.compactor == nil {
		return l.keys[0]
	}
	key := []K{l.keys[0]}
	t.compactor.Compact(key, nil)
	return key[0]
}
