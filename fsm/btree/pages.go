package btree

// pages is an ordered map, implemented as a copy-on-write B+ tree.
type pages[K comparable, V any] struct {
	root  page[K, V]
	size  int
	owner uint64 // a page with a different owner is shared, and is copied before a write
	*Order[K]
	compactor *Compactor[K, V] // nil: leaves are never compacted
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
	next(t *pages[K, V], from K) (K, V, bool) // the first entry with key >= from
	ascend(t *pages[K, V], from K, bounded bool, each func(K, V) bool) bool
	descend(t *pages[K, V], from K, bounded bool, each func(K, V) bool) bool

	// set and remove return the page that replaces the receiver.
	set(t *pages[K, V], key K, value V) (self page[K, V], more grown[K, V], old V, replaced bool)
	remove(t *pages[K, V], key K) (self page[K, V], old V, removed bool)

	// absorb appends the entries of the right sibling, whose lower bound is lowest, and returns
	// the merged page.
	absorb(t *pages[K, V], lowest K, right page[K, V]) page[K, V]
	len() int
	room() int
}

// grown is the result of a split: the new right page (nil if there was no split) and a lower
// bound of its keys.
type grown[K comparable, V any] struct {
	lowest K
	page   page[K, V]
}

// copy returns a copy that shares all pages with t. It increments t.owner, so neither tree owns
// any existing page.
//
// Invariant: a page whose owner equals the tree's was created by that tree and is not shared.
// Other goroutines may read t during copy, so readers must never read owner or copy the struct.
func (t *pages[K, V]) copy() pages[K, V] {
	t.owner++
	return *t
}

func (t *pages[K, V]) get(key K) (value V, ok bool) {
	p := t.root
	for b, is := p.(*branch[K, V]); is; b, is = p.(*branch[K, V]) {
		p = b.pages[b.way(t, key)]
	}
	l := p.(*leaf[K, V])
	if at, found := t.Find(l.keys[:l.n], key); found {
		return l.values[at], true
	}
	return value, false
}

func (t *pages[K, V]) set(key K, value V) (old V, replaced bool) {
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

func (t *pages[K, V]) remove(key K) (old V, removed bool) {
	t.root, old, removed = t.root.remove(t, key)
	if removed {
		t.size--
	}
	for root, ok := t.root.(*branch[K, V]); ok && root.n == 1; root, ok = t.root.(*branch[K, V]) {
		t.root = root.pages[0]
	}
	return old, removed
}
