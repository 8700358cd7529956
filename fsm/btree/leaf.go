package btree

// A leaf holds sorted keys and their values.
type leaf[K comparable, V any] struct {
	owner   uint64
	n       int32
	follows int16 // index after the last insert, to detect sequential inserts
	loose   int16 // writes since the leaf was compacted; see Compactor
	values  [leafSize]V
	keys    [leafSize]K
}

func (l *leaf[K, V]) len() int      { return int(l.n) }
func (l *leaf[K, V]) capacity() int { return leafSize }

// mutable returns a page that t may modify: l if t owns it, otherwise a copy.
func (l *leaf[K, V]) mutable(t *Map[K, V]) *leaf[K, V] {
	if l.owner == t.owner {
		return l
	}
	c := *l
	c.owner = t.owner
	return &c
}

func (l *leaf[K, V]) next(t *Map[K, V], from K) (key K, value V, ok bool) {
	at, _ := t.order.Find(l.keys[:l.n], from)
	if at == int(l.n) {
		return key, value, false
	}
	return l.keys[at], l.values[at], true
}

func (l *leaf[K, V]) ascend(t *Map[K, V], from K, bounded bool, each func(K, V) bool) bool {
	i := 0
	if bounded {
		i, _ = t.order.Find(l.keys[:l.n], from)
	}
	for ; i < int(l.n); i++ {
		if !each(l.keys[i], l.values[i]) {
			return false
		}
	}
	return true
}

func (l *leaf[K, V]) descend(t *Map[K, V], from K, bounded bool, each func(K, V) bool) bool {
	i := int(l.n) - 1
	if bounded {
		at, found := t.order.Find(l.keys[:l.n], from)
		if i = at; !found {
			i--
		}
	}
	for ; i >= 0; i-- {
		if !each(l.keys[i], l.values[i]) {
			return false
		}
	}
	return true
}

func (l *leaf[K, V]) set(t *Map[K, V], key K, value V) (self page[K, V], more splitResult[K, V], old V, replaced bool) {
	at, found := t.order.Find(l.keys[:l.n], key)
	l = l.mutable(t)
	if found || l.n < leafSize {
		old = putInLeaf(t, l, at, found, key, value)
		t.compactIfDue(l)
		return l, more, old, found
	}
	cut := leafSize / 2
	if at == int(l.follows) && at > 0 {
		cut = at // sequential inserts leave full pages
	}
	right := l.splitAt(cut)
	if at < cut {
		l.insert(at, key, value)
	} else {
		right.insert(at-cut, key, value)
	}
	t.compact(l)
	t.compact(right)
	return l, splitResult[K, V]{t.separator(right), right}, old, false
}

// putInLeaf replaces the value at index at if the key was found there, and otherwise inserts the entry.
func putInLeaf[K comparable, V any](t *Map[K, V], l *leaf[K, V], at int, found bool, key K, value V) (old V) {
	if found {
		old, l.values[at] = l.values[at], value
	} else {
		l.insert(at, key, value)
	}
	t.countWrite(l, value)
	return old
}

func (l *leaf[K, V]) insert(at int, key K, value V) {
	copy(l.keys[at+1:], l.keys[at:l.n])
	copy(l.values[at+1:], l.values[at:l.n])
	l.keys[at], l.values[at] = key, value
	l.n++
	l.follows = int16(at) + 1
}

// splitAt moves the entries from index at onwards to a new leaf.
func (l *leaf[K, V]) splitAt(at int) *leaf[K, V] {
	right := &leaf[K, V]{owner: l.owner}
	right.n = int32(copy(right.keys[:], l.keys[at:l.n]))
	copy(right.values[:], l.values[at:l.n])
	l.truncate(at)
	return right
}

// truncate drops the entries from index at onwards, and zeroes them for the garbage collector.
func (l *leaf[K, V]) truncate(at int) {
	clear(l.keys[at:l.n])
	clear(l.values[at:l.n])
	l.n = int32(at)
}

func (l *leaf[K, V]) remove(t *Map[K, V], key K) (self page[K, V], old V, removed bool) {
	at, found := t.order.Find(l.keys[:l.n], key)
	if !found {
		return l, old, false
	}
	l = l.mutable(t)
	old = l.values[at]
	copy(l.keys[at:], l.keys[at+1:l.n])
	copy(l.values[at:], l.values[at+1:l.n])
	l.truncate(int(l.n) - 1)
	return l, old, true
}

func (l *leaf[K, V]) mergeRight(t *Map[K, V], _ K, right page[K, V]) page[K, V] {
	r := right.(*leaf[K, V])
	l = l.mutable(t)
	copy(l.keys[l.n:], r.keys[:r.n])
	copy(l.values[l.n:], r.values[:r.n])
	l.n += r.n
	t.compact(l)
	return l
}
