package btree

// A branch is an interior page.
//
// Invariant: for i > 0, keys[i] is at most every key in pages[i] and greater than every key in
// the earlier pages. keys[0] is unused: only the parent knows the branch's lower bound, which
// changes when the preceding page is dropped.
type branch[K comparable, V any] struct {
	owner uint64
	n     int
	pages [branchSize]page[K, V]

	// Most writes replace a child and leave the keys alone, so a copy of a branch shares them
	// until it calls unshareKeys.
	keys   *[branchSize]K
	shared bool
}

func newBranch[K comparable, V any](t *Map[K, V]) *branch[K, V] {
	return &branch[K, V]{owner: t.owner, keys: new([branchSize]K)}
}

// unshareKeys must be called before the keys are modified, on a branch that the tree owns.
func unshareKeys[K comparable, V any](b *branch[K, V]) {
	if b.shared {
		b.keys, b.shared = new(*b.keys), false
	}
}

func (b *branch[K, V]) len() int      { return b.n }
func (b *branch[K, V]) capacity() int { return branchSize }

// mutable returns a page that t may modify: b if t owns it, otherwise a copy.
func (b *branch[K, V]) mutable(t *Map[K, V]) *branch[K, V] {
	if b.owner == t.owner {
		return b
	}
	c := *b
	c.owner, c.shared = t.owner, true
	return &c
}

// childIndex returns the index of the child page that holds, or would hold, key.
func (b *branch[K, V]) childIndex(t *Map[K, V], key K) int {
	at, found := t.order.Find(b.keys[1:b.n], key)
	if found {
		at++
	}
	return at
}

func (b *branch[K, V]) next(t *Map[K, V], from K) (key K, value V, ok bool) {
	for i := b.childIndex(t, from); i < b.n && !ok; i++ {
		key, value, ok = b.pages[i].next(t, from)
	}
	return key, value, ok
}

func (b *branch[K, V]) ascend(t *Map[K, V], from K, bounded bool, each func(K, V) bool) bool {
	i := 0
	if bounded {
		i = b.childIndex(t, from)
	}
	for ; i < b.n; i++ {
		if !b.pages[i].ascend(t, from, bounded, each) {
			return false
		}
		bounded = false
	}
	return true
}

func (b *branch[K, V]) descend(t *Map[K, V], from K, bounded bool, each func(K, V) bool) bool {
	i := b.n - 1
	if bounded {
		i = b.childIndex(t, from)
	}
	for ; i >= 0; i-- {
		if !b.pages[i].descend(t, from, bounded, each) {
			return false
		}
		bounded = false
	}
	return true
}

func (b *branch[K, V]) set(t *Map[K, V], key K, value V) (self page[K, V], more splitResult[K, V], old V, replaced bool) {
	at := b.childIndex(t, key)
	below, split, old, replaced := b.pages[at].set(t, key, value)
	b = b.mutable(t)
	b.pages[at] = below
	if split.page == nil {
		return b, more, old, replaced
	}
	at++
	unshareKeys(b)
	if b.n < branchSize {
		b.insert(at, split)
		return b, more, old, replaced
	}
	cut := branchSize / 2
	if at == branchSize {
		cut = at // sequential inserts leave full pages
	}
	right := newBranch(t)
	right.n = copy(right.keys[:], b.keys[cut:])
	copy(right.pages[:], b.pages[cut:])
	clear(b.keys[cut:])
	clear(b.pages[cut:])
	b.n = cut
	if at < cut {
		b.insert(at, split)
	} else {
		right.insert(at-cut, split)
	}
	return b, splitResult[K, V]{right.keys[0], right}, old, replaced
}

func (b *branch[K, V]) insert(at int, split splitResult[K, V]) {
	copy(b.keys[at+1:], b.keys[at:b.n])
	copy(b.pages[at+1:], b.pages[at:b.n])
	b.keys[at], b.pages[at] = split.lowest, split.page
	b.n++
}

func (b *branch[K, V]) remove(t *Map[K, V], key K) (self page[K, V], old V, removed bool) {
	at := b.childIndex(t, key)
	below, old, removed := b.pages[at].remove(t, key)
	if !removed {
		return b, old, false
	}
	b = b.mutable(t)
	b.pages[at] = below
	switch {
	case below.len() == 0:
		removeChild(b, at)
	case below.len() < below.capacity()/4:
		if !b.merge(t, at) {
			b.merge(t, at-1)
		}
	}
	return b, old, true
}

// merge joins the children at and at+1 if both exist and the result is at most three quarters
// full.
func (b *branch[K, V]) merge(t *Map[K, V], at int) bool {
	if at < 0 || at+1 >= b.n {
		return false
	}
	left, right := b.pages[at], b.pages[at+1]
	if left.len()+right.len() > left.capacity()*3/4 {
		return false
	}
	b.pages[at] = left.mergeRight(t, b.keys[at+1], right)
	removeChild(b, at+1)
	return true
}

// removeChild removes a child page. Empty pages must be dropped: a table used as a queue would
// otherwise accumulate thousands, and every search would have to skip them.
func removeChild[K comparable, V any](b *branch[K, V], at int) {
	unshareKeys(b)
	copy(b.keys[at:], b.keys[at+1:b.n])
	copy(b.pages[at:], b.pages[at+1:b.n])
	b.n--
	clear(b.keys[b.n : b.n+1])
	clear(b.pages[b.n : b.n+1])
}

func (b *branch[K, V]) mergeRight(t *Map[K, V], lowest K, right page[K, V]) page[K, V] {
	r := right.(*branch[K, V])
	b = b.mutable(t)
	unshareKeys(b)
	b.keys[b.n] = lowest
	copy(b.keys[b.n+1:], r.keys[1:r.n])
	copy(b.pages[b.n:], r.pages[:r.n])
	b.n += r.n
	return b
}
