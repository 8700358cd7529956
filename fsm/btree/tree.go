// Package btree implements the copy-on-write ordered set behind the tables and indexes of
// package fsm. Copying a tree takes constant time: the copy shares all pages with its source,
// and a page is copied on its first write.
package btree

// A Tree is an ordered set. One goroutine may write to or copy a tree while others read its
// copies. Copy modifies its source, but only state that readers do not access.
//
// Tree is an interface to reduce compile time: a generic type named in a struct field is
// instantiated, with all its methods, in every package that uses the struct, and fsm.State has
// dozens of trees.
type Tree[T any] interface {
	Len() int
	Get(key T) (T, bool)
	Set(row T) (old T, replaced bool)
	Delete(key T) (old T, deleted bool)
	Next(from T) (T, bool) // the first element >= from
	Scan(each func(T) bool)
	Reverse(each func(T) bool)
	Ascend(from T, each func(T) bool)
	Descend(from T, each func(T) bool)
	Items() []T
	Copy() Tree[T]

	// Gather(true) makes Set buffer rows, and Gather(false) inserts them in bulk, which is about
	// ten times faster. The rows must have distinct keys, and the tree must not be read in
	// between.
	Gather(on bool)
}

// An Order defines how packed keys are sorted.
type Order[K any] struct {
	Find   func(keys []K, key K) (at int, found bool) // index of the first element >= key
	Before func(a, b K) bool
}

// New returns an empty tree. split divides an element into a packed sort key and a value, and
// join is its inverse. Pages store only keys and values, which have few distinct types, so the
// page code is instantiated a few times rather than once per tree.
func New[T any, K comparable, V any](order *Order[K], split func(T) (K, V), join func(K, V) T) Tree[T] {
	t := NewPacked(order, split, join)
	return &t
}

// NewPacked is like New, but returns a value to embed in a struct. That saves one allocation for
// each of the roughly 200 trees that a clone of the state copies.
func NewPacked[T any, K comparable, V any](order *Order[K], split func(T) (K, V), join func(K, V) T) Packed[T, K, V] {
	return Packed[T, K, V]{pages: pages[K, V]{root: &leaf[K, V]{}, Order: order}, split: split, join: join}
}

// CopyOf is like Copy, but returns a value to embed in a struct.
func CopyOf[T any, K comparable, V any](t *Packed[T, K, V]) Packed[T, K, V] {
	return Packed[T, K, V]{pages: t.pages.copy(), split: t.split, join: t.join}
}

// Packed implements Tree.
type Packed[T any, K comparable, V any] struct {
	pages    pages[K, V]
	split    func(T) (K, V)
	join     func(K, V) T
	gathered *[]entry[K, V] // rows buffered by Gather; nil if Set inserts immediately
}

// element converts the result of a page lookup to an element.
func element[T any, K comparable, V any](t *Packed[T, K, V], key K, value V, ok bool) (found T, _ bool) {
	if !ok {
		return found, false
	}
	return t.join(key, value), true
}

// Version returns a value that is equal for a tree and its copy until either is modified. The
// first write after a copy always replaces the root page.
func Version[T any, K comparable, V any](t *Packed[T, K, V]) any { return t.pages.root }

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
