package store

import "iter"

// A NamedTable table holds rows that clients identify by id and the state by handle. Invariant: a row
// is not deleted while a record refers to its handle, except that a conversation leaves a
// tombstone instead.
type NamedTable[ID ~string, H numeric, V any] interface {
	// The methods of Table are repeated, because every importer would compile an embedded generic
	// interface again.
	Len() int
	Get(handle H) (row V, ok bool)
	All() iter.Seq[V]
	From(handle H) iter.Seq[V]
	Descend(handle H) iter.Seq[V]
	Find(handle H) *V
	version() any

	// ByID returns the row with the given id, unless it is marked as removed.
	ByID(id ID) (row V, ok bool)

	// IDOf returns the id of the row under a handle, or "". Unlike Get it copies no row, but it
	// decodes a packed one.
	IDOf(handle H) ID

	// AscendByID yields the rows in id order, starting at the first id that is >= id.
	AscendByID(id ID) iter.Seq[V]

	// DescendByID yields the rows in descending id order, starting before id, or at the end if id is
	// "".
	DescendByID(id ID) iter.Seq[V]

	// GetUnlessRemoved returns the row under a handle, unless it was removed.
	GetUnlessRemoved(handle H) (row V, ok bool)

	// ByIDIncludingRemoved is like ByID, but also returns removed rows.
	ByIDIncludingRemoved(id ID) (row V, ok bool)

	// put stores row and returns the one it replaced, or nil.
	put(handle H, row *V) (old *V)

	// drop deletes a row that no record refers to, and returns it or nil.
	drop(handle H) *V
}

type namedTable[ID ~string, H numeric, V any] struct {
	table[H, V, NumberKey]
	ids       index[idKey[ID, H], TextKey, struct{}, V]
	isRemoved func(*V) bool // reports a removed row, which is kept but not found by id
}

type idKey[ID ~string, H numeric] struct {
	id     ID
	handle H
}

// newNamedTable returns a table whose rows are never marked as removed.
func newNamedTable[ID ~string, H numeric, V any](of func(*V) (ID, H)) NamedTable[ID, H, V] {
	return newSoftDeleteTable(of, func(*V) bool { return false })
}

// newSoftDeleteTable returns a table in which gone identifies removed rows. They keep their handles,
// for old records and in case the id is created again.
func newSoftDeleteTable[ID ~string, H numeric, V any](of func(*V) (ID, H), isRemoved func(*V) bool) NamedTable[ID, H, V] {
	return addIDIndex(newTable[V](numberKeys[H]().keyPacking), of, isRemoved)
}

// addIDIndex adds an id index to an empty table.
func addIDIndex[ID ~string, H numeric, V any](rows Table[H, V], of func(*V) (ID, H), isRemoved func(*V) bool) NamedTable[ID, H, V] {
	ids := newIndex(idKeys[ID, H](), func(row *V) (idKey[ID, H], bool) {
		id, handle := of(row)
		return idKey[ID, H]{id, handle}, true
	})
	return &namedTable[ID, H, V]{*rows.(*table[H, V, NumberKey]), *ids.(*index[idKey[ID, H], TextKey, struct{}, V]), isRemoved}
}

func cloneNamedTable[ID ~string, H numeric, V any](t NamedTable[ID, H, V]) NamedTable[ID, H, V] {
	source := t.(*namedTable[ID, H, V])
	clone := *source
	clone.rows, clone.ids.keys = source.rows.Copy(), source.ids.keys.Copy()
	return &clone
}

func (t *namedTable[ID, H, V]) put(handle H, row *V) (old *V) {
	old = t.set(handle, row)
	t.ids.reindex(old, row)
	return old
}

func (t *namedTable[ID, H, V]) drop(handle H) *V {
	old := t.Remove(handle)
	t.ids.reindex(old, nil)
	return old
}

func (t *namedTable[ID, H, V]) ByID(id ID) (row V, ok bool) {
	if key, found := t.ids.Next(idKey[ID, H]{id: id}); found && key.id == id {
		return t.GetUnlessRemoved(key.handle)
	}
	return row, false
}

func (t *namedTable[ID, H, V]) IDOf(handle H) ID {
	if handle == 0 {
		return ""
	}
	row := t.Find(handle)
	if row == nil {
		return ""
	}
	key, _ := t.ids.of(row)
	return key.id
}

func (t *namedTable[ID, H, V]) ByIDIncludingRemoved(id ID) (row V, ok bool) {
	if key, found := t.ids.Next(idKey[ID, H]{id: id}); found && key.id == id {
		return t.Get(key.handle)
	}
	return row, false
}

func (t *namedTable[ID, H, V]) GetUnlessRemoved(handle H) (row V, ok bool) {
	if found := t.Find(handle); found != nil && !t.isRemoved(found) {
		return *found, true
	}
	return row, false
}

func (t *namedTable[ID, H, V]) AscendByID(id ID) iter.Seq[V] {
	return t.rowsForKeys(t.ids.From(idKey[ID, H]{id: id}))
}

func (t *namedTable[ID, H, V]) DescendByID(id ID) iter.Seq[V] {
	if id == "" {
		return t.rowsForKeys(t.ids.DescendAll())
	}
	// A handle is never 0, so this key sorts before the key of id itself.
	return t.rowsForKeys(t.ids.Descend(idKey[ID, H]{id: id}))
}

// rowsForKeys yields the rows for keys, skipping removed rows.
func (t *namedTable[ID, H, V]) rowsForKeys(keys iter.Seq[idKey[ID, H]]) iter.Seq[V] {
	return func(yield func(V) bool) {
		for key := range keys {
			if row, ok := t.GetUnlessRemoved(key.handle); ok && !yield(row) {
				return
			}
		}
	}
}
