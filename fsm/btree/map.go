// Package btree implements the copy-on-write ordered map behind the tables and indexes of
// package fsm. Copying a map takes constant time: the copy shares all pages with its source,
// and a page is copied on its first write.
package btree

// A Map is an ordered map, implemented as a copy-on-write B+ tree. One goroutine may write to or
// copy a map while others read its copies. Copy modifies its source, but only state that readers
// do not access.
//
// The compiler emits every method once for each pair of K and V, so callers convert their keys
// and values to a few shared types.
type Map[K comparable, V any] struct {
	root      page[K, V]
	size      int
	owner     uint64 // a page with a different owner is shared, and is copied before a write
	order     *Order[K]
	compactor *Compactor[K, V] // nil: leaves are never compacted
	loader    *loader[K, V]    // nil except after BeginLoad
}

// An Order defines how keys are sorted.
type Order[K any] struct {
	Find func(keys []K, key K) (at int, found bool) // index of the first element >= key
	Less func(a, b K) bool
}

// NewMap returns an empty map. compactor may be nil. The result is a value to store in a struct,
// which saves one allocation for each of the roughly 200 maps that a clone of the state copies.
func NewMap[K comparable, V any](order *Order[K], compactor *Compactor[K, V]) Map[K, V] {
	return Map[K, V]{root: &leaf[K, V]{}, order: order, compactor: compactor}
}

// Pages are small enough to be cheap to copy after a clone, and large enough to keep the tree
// shallow at a million rows. 31 keys of 24 bytes fit the 768-byte allocation size class, and
// a branch with 16 children the 288-byte class.
const (
	leafSize   = 31
	branchSize = 16
)

// A page is a leaf or a branch. Pages are shared between trees, so methods take the calling
// tree.
type page[K comparable, V any] interface {
	next(t *Map[K, V], from K) (K, V, bool) // the first entry with key >= from
	ascend(t *Map[K, V], from K, bounded bool, each func(K, V) bool) bool
	descend(t *Map[K, V], from K, bounded bool, each func(K, V) bool) bool

	// set and remove return the page that replaces the receiver.
	set(t *Map[K, V], key K, value V) (self page[K, V], more splitResult[K, V], old V, replaced bool)
	remove(t *Map[K, V], key K) (self page[K, V], old V, removed bool)

	// mergeRight appends the entries of the right sibling, whose lower bound is lowest, and returns
	// the merged page.
	mergeRight(t *Map[K, V], lowest K, right page[K, V]) page[K, V]
	len() int
	capacity() int
}

// splitResult is the result of a split: the new right page (nil if there was no split) and a lower
// bound of its keys.
type splitResult[K comparable, V any] struct {
	lowest K
	page   page[K, V]
}

// Copy returns a copy that shares all pages with t. It increments t.owner, so neither tree owns
// any existing page.
//
// Invariant: a page whose owner equals the tree's was created by that tree and is not shared.
// Other goroutines may read t during Copy, so readers must never read owner or copy the struct.
func (t *Map[K, V]) Copy() Map[K, V] {
	t.owner++
	return *t
}

// Version returns a value that is equal for a map and its copy until either is modified. The
// first write after a copy always replaces the root page.
func (t *Map[K, V]) Version() any { return t.root }

// Len returns the number of entries.
func (t *Map[K, V]) Len() int { return t.size }

// Next returns the first entry whose key is >= from.
func (t *Map[K, V]) Next(from K) (K, V, bool) { return t.root.next(t, from) }

// Ascend calls each in ascending key order until it returns false. It starts at the first key that
// is >= from if bounded is set, and otherwise at the first key.
func (t *Map[K, V]) Ascend(from K, bounded bool, each func(K, V) bool) {
	t.root.ascend(t, from, bounded, each)
}

// Descend is like Ascend in descending order, starting at the last key that is <= from.
func (t *Map[K, V]) Descend(from K, bounded bool, each func(K, V) bool) {
	t.root.descend(t, from, bounded, each)
}

// Get returns the value under key.
func (t *Map[K, V]) Get(key K) (value V, ok bool) {
	p := t.root
	for b, is := p.(*branch[K, V]); is; b, is = p.(*branch[K, V]) {
		p = b.pages[b.childIndex(t, key)]
	}
	l := p.(*leaf[K, V])
	if at, found := t.order.Find(l.keys[:l.n], key); found {
		return l.values[at], true
	}
	return value, false
}

// Set stores value under key and returns the value that it replaced.
func (t *Map[K, V]) Set(key K, value V) (old V, replaced bool) {
	if t.loader != nil {
		t.loadEntry(key, value)
		return old, false
	}
	self, more, old, replaced := t.root.set(t, key, value)
	t.root = self
	if more.page != nil {
		root := newBranch(t)
		root.n, root.pages[0], root.pages[1], root.keys[1] = 2, self, more.page, more.lowest
		t.root = root
	}
	if !replaced {
		t.size++
	}
	return old, replaced
}

// Delete removes key and returns its value.
func (t *Map[K, V]) Delete(key K) (old V, removed bool) {
	t.root, old, removed = t.root.remove(t, key)
	if removed {
		t.size--
	}
	for root, ok := t.root.(*branch[K, V]); ok && root.n == 1; root, ok = t.root.(*branch[K, V]) {
		t.root = root.pages[0]
	}
	return old, removed
}
