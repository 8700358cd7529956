package btree

// pages are an ordered map: a copy-on-write B+ tree, whose rows stand in its leaves.
type pages[K comparable, V any] struct {
	root  page[K, V]
	size  int
	owner uint64 // a page with another number is shared, and copied before it is changed
	*Order[K]
}

// Pages are small enough that copying one after a clone stays cheap, and large enough
// that the tree stays flat at a million rows. 31 keys of 24 bytes take one of 768.
const (
	leafSize   = 31
	branchSize = 15
)

// A page is a leaf or a branch. Each method is told the tree it works for.
type page[K comparable, V any] interface {
	next(t *pages[K, V], from K) (K, V, bool) // the first that is not before from
	ascend(t *pages[K, V], from K, bounded bool, each func(K, V) bool) bool
	descend(t *pages[K, V], from K, bounded bool, each func(K, V) bool) bool

	// set and remove return the page that takes the place of this one.
	set(t *pages[K, V], key K, value V) (self page[K, V], more grown[K, V], old V, replaced bool)
	remove(t *pages[K, V], key K) (self page[K, V], old V, removed bool)

	// absorb returns the page with all that the next one has, which begins at lowest.
	absorb(t *pages[K, V], lowest K, right page[K, V]) page[K, V]
	len() int
	room() int
}

// grown is the page that comes behind one that was full, if there is one, and a key
// that is not behind any of its own.
type grown[K comparable, V any] struct {
	lowest K
	page   page[K, V]
}

// copy writes to its source: both go on under a number that none of their pages has,
// so a page with the number of its tree was made by that tree, and is its alone. Others may read
// the source meanwhile, so a reader must never look at that number, or copy the struct.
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
		root := &branch[K, V]{owner: t.owner, n: 2}
		root.pages[0], root.pages[1], root.keys[1] = self, more.page, more.lowest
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
