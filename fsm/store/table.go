package store

import (
	"iter"

	"github.com/rondohq/rondo/fsm/btree"
)

// A Table is an ordered map of rows, backed by a copy-on-write B-tree. Each table of the state
// wraps one in its own type, which adds indexes and a Put that maintains them.
//
// Invariant: rows are replaced, never modified in place. One goroutine may write or clone while
// others read clones. Cloning modifies the source, but only state that readers do not access.
type Table[K, V any] interface {
	// Len returns the number of rows.
	Len() int

	// Get returns the row under key.
	Get(key K) (row V, ok bool)

	// All yields the rows in the order of their keys.
	All() iter.Seq[V]

	// From yields the rows in ascending key order, starting at key (inclusive).
	From(key K) iter.Seq[V]

	// Descend yields the rows in descending key order, starting at key (inclusive).
	Descend(key K) iter.Seq[V]

	// Find returns the row under key, or nil.
	Find(key K) *V

	// set stores row and returns the one it replaced, or nil.
	set(key K, row *V) *V

	// Remove returns the row it removed, or nil.
	Remove(key K) *V

	cloneAny() any // a Table; see cloneTable
	version() any  // see btree.Map.Version
}

// A table stores each row as any, so that all tables share two instantiations of the B-tree. The
// stored value is a *V or a *PackedRow.
//
// Every method is compiled once per table. An operation that few tables need is therefore a
// function, which is compiled only for its callers.
type table[K, V any, P comparable] struct {
	rows       btree.Map[P, any]
	pack       func(K) P
	shouldPack func(*V) bool // reports whether a row is stored packed; nil: none is
}

func newTable[V, K any, P comparable](p keyPacking[K, P]) Table[K, V] {
	return &table[K, V, P]{rows: btree.NewMap[P, any](p.order, nil), pack: p.pack}
}

func cloneTable[K, V any](t Table[K, V]) Table[K, V] { return t.cloneAny().(Table[K, V]) }

func (t *table[K, V, P]) cloneAny() any { return &table[K, V, P]{t.rows.Copy(), t.pack, t.shouldPack} }

func (t *table[K, V, P]) version() any { return t.rows.Version() }

func (t *table[K, V, P]) Len() int { return t.rows.Len() }

func (t *table[K, V, P]) Get(key K) (row V, ok bool) {
	if found := t.Find(key); found != nil {
		return *found, true
	}
	return row, false
}

func (t *table[K, V, P]) Find(key K) *V {
	stored, _ := t.rows.Get(t.pack(key))
	return storedRow[V](stored)
}

// nextRow returns the first row that From would yield, or nil, without allocating. P is the
// packed type of the table's keys.
func nextRow[P comparable, K, V any](of Table[K, V], key K) *V {
	t := of.(*table[K, V, P])
	_, stored, _ := t.rows.Next(t.pack(key))
	return storedRow[V](stored)
}

// storedRow returns the row for a stored value, decoding it if necessary, or nil for nil.
func storedRow[V any](stored any) *V {
	row, ok := stored.(*V)
	if !ok && stored != nil {
		row = new(V)
		unpackRow(stored, row)
	}
	return row
}

func (t *table[K, V, P]) All() iter.Seq[V] {
	return func(yield func(V) bool) {
		var none P
		t.rows.Ascend(none, false, func(_ P, stored any) bool { return yield(*storedRow[V](stored)) })
	}
}

func (t *table[K, V, P]) From(key K) iter.Seq[V] {
	return func(yield func(V) bool) {
		t.rows.Ascend(t.pack(key), true, func(_ P, stored any) bool { return yield(*storedRow[V](stored)) })
	}
}

func (t *table[K, V, P]) Descend(key K) iter.Seq[V] {
	return func(yield func(V) bool) {
		t.rows.Descend(t.pack(key), true, func(_ P, stored any) bool { return yield(*storedRow[V](stored)) })
	}
}

func (t *table[K, V, P]) set(key K, row *V) *V {
	var stored any = row
	if t.shouldPack != nil && t.shouldPack(row) {
		stored = packRow(row)
	}
	old, _ := t.rows.Set(t.pack(key), stored)
	return storedRow[V](old)
}

func (t *table[K, V, P]) Remove(key K) *V {
	old, _ := t.rows.Delete(t.pack(key))
	return storedRow[V](old)
}
