// Package btree holds what the tables and indexes of package fsm stand on: an ordered
// set that is copied in no time, whatever its size. A copy shares all pages with its
// source, and whoever changes a page first copies it.
package btree

// A Tree is an ordered set of elements. One goroutine may write or copy while others
// read copies; Copy writes to its source, but nothing that its readers look at.
//
// It is an interface so that the pages stay inside this package: a generic type that a
// field names is compiled anew, with all its methods, by every package that knows the
// field's struct, and a state has dozens of them.
type Tree[T any] interface {
	Len() int
	Get(key T) (T, bool)
	Set(row T) (old T, replaced bool)
	Delete(key T) (old T, deleted bool)
	Next(from T) (T, bool) // the first that is not before from
	Scan(each func(T) bool)
	Reverse(each func(T) bool)
	Ascend(from T, each func(T) bool)
	Descend(from T, each func(T) bool)
	Items() []T
	Copy() Tree[T]

	// Gather has Set keep rows, until Gather(false) puts them all in their order: many at once
	// take a tenth of the time. They are new to the tree, and nobody reads it meanwhile.
	Gather(on bool)
}

// An Order says how packed keys are sorted.
type Order[K any] struct {
	Find   func(keys []K, key K) (at int, found bool) // the first that is not before key
	Before func(a, b K) bool
}

// New returns an empty tree. Each element is split into a packed key, by which
// it is found and sorted, and a value that stands behind the key; join makes an
// element of both. The pages see only these two. They are of few types, so they are
// compiled for those, and not for each tree.
func New[T any, K comparable, V any](order *Order[K], split func(T) (K, V), join func(K, V) T) Tree[T] {
	t := NewPacked(order, split, join)
	return &t
}

// NewPacked is New for whoever puts the tree into a struct: each clone of the state copies
// some two hundred of them, and so each is one object and not two.
func NewPacked[T any, K comparable, V any](order *Order[K], split func(T) (K, V), join func(K, V) T) Packed[T, K, V] {
	return Packed[T, K, V]{pages: pages[K, V]{root: &leaf[K, V]{}, Order: order}, split: split, join: join}
}

// CopyOf is Copy for a tree that stands in a struct.
func CopyOf[T any, K comparable, V any](t *Packed[T, K, V]) Packed[T, K, V] {
	return Packed[T, K, V]{pages: t.pages.copy(), split: t.split, join: t.join}
}

// A Packed is a Tree.
type Packed[T any, K comparable, V any] struct {
	pages    pages[K, V]
	split    func(T) (K, V)
	join     func(K, V) T
	gathered *[]entry[K, V] // nil: Set puts rows at once
}

// element returns what a search in the pages has found.
func element[T any, K comparable, V any](t *Packed[T, K, V], key K, value V, ok bool) (found T, _ bool) {
	if !ok {
		return found, false
	}
	return t.join(key, value), true
}

// Len implements Tree.
func (t *Packed[T, K, V]) Len() int { return t.pages.size }

// Get implements Tree.
func (t *Packed[T, K, V]) Get(key T) (T, bool) {
	packed, _ := t.split(key)
	value, ok := t.pages.get(packed)
	return element(t, packed, value, ok)
}

// Set implements Tree.
func (t *Packed[T, K, V]) Set(row T) (T, bool) {
	packed, value := t.split(row)
	if t.gathered != nil {
		*t.gathered = append(*t.gathered, entry[K, V]{packed, value})
		return row, false
	}
	old, replaced := t.pages.set(packed, value)
	return element(t, packed, old, replaced)
}

// Delete implements Tree.
func (t *Packed[T, K, V]) Delete(key T) (T, bool) {
	packed, _ := t.split(key)
	old, deleted := t.pages.remove(packed)
	return element(t, packed, old, deleted)
}

// Next implements Tree.
func (t *Packed[T, K, V]) Next(from T) (T, bool) {
	packed, _ := t.split(from)
	key, value, ok := t.pages.root.next(&t.pages, packed)
	return element(t, key, value, ok)
}

// Scan implements Tree.
func (t *Packed[T, K, V]) Scan(each func(T) bool) {
	var none K
	t.pages.root.ascend(&t.pages, none, false, func(key K, value V) bool { return each(t.join(key, value)) })
}

// Reverse implements Tree.
func (t *Packed[T, K, V]) Reverse(each func(T) bool) {
	var none K
	t.pages.root.descend(&t.pages, none, false, func(key K, value V) bool { return each(t.join(key, value)) })
}

// Ascend implements Tree.
func (t *Packed[T, K, V]) Ascend(from T, each func(T) bool) {
	packed, _ := t.split(from)
	t.pages.root.ascend(&t.pages, packed, true, func(key K, value V) bool { return each(t.join(key, value)) })
}

// Descend implements Tree.
func (t *Packed[T, K, V]) Descend(from T, each func(T) bool) {
	packed, _ := t.split(from)
	t.pages.root.descend(&t.pages, packed, true, func(key K, value V) bool { return each(t.join(key, value)) })
}

// Items implements Tree.
func (t *Packed[T, K, V]) Items() []T {
	list := make([]T, 0, t.Len())
	t.Scan(func(row T) bool { list = append(list, row); return true })
	return list
}

// Copy implements Tree.
func (t *Packed[T, K, V]) Copy() Tree[T] {
	c := CopyOf(t)
	return &c
}

// Gather implements Tree.
func (t *Packed[T, K, V]) Gather(on bool) {
	if on {
		t.gathered = new([]entry[K, V])
		return
	}
	t.pages.setAll(*t.gathered)
	t.gathered = nil
}
