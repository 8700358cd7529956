package btree

// A Tree is an ordered set of small elements that are stored inline in a Map.
//
// Tree is an interface to reduce compile time: a generic type named in a struct field is
// instantiated, with all its methods, in every package that uses the struct.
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
	cloneAny() any // a Tree; naming the type here would also instantiate it in every package
}

// Copy returns a copy of t that is isolated from later changes; see Map.Copy.
func Copy[T any](t Tree[T]) Tree[T] { return t.cloneAny().(Tree[T]) }

// New returns an empty tree. split divides an element into a sort key and a value, and join is
// its inverse.
func New[T any, K comparable, V any](order *Order[K], split func(T) (K, V), join func(K, V) T) Tree[T] {
	return &tree[T, K, V]{NewMap[K, V](order, nil), split, join}
}

type tree[T any, K comparable, V any] struct {
	entries Map[K, V]
	split   func(T) (K, V)
	join    func(K, V) T
}

// toElement converts the result of a lookup to an element.
func toElement[T any, K comparable, V any](t *tree[T, K, V], key K, value V, ok bool) (found T, _ bool) {
	if !ok {
		return found, false
	}
	return t.join(key, value), true
}

func (t *tree[T, K, V]) Len() int { return t.entries.Len() }

func (t *tree[T, K, V]) Get(key T) (T, bool) {
	packed, _ := t.split(key)
	value, ok := t.entries.Get(packed)
	return toElement(t, packed, value, ok)
}

func (t *tree[T, K, V]) Set(row T) (T, bool) {
	packed, value := t.split(row)
	old, replaced := t.entries.Set(packed, value)
	return toElement(t, packed, old, replaced)
}

func (t *tree[T, K, V]) Delete(key T) (T, bool) {
	packed, _ := t.split(key)
	old, deleted := t.entries.Delete(packed)
	return toElement(t, packed, old, deleted)
}

func (t *tree[T, K, V]) Next(from T) (T, bool) {
	packed, _ := t.split(from)
	key, value, ok := t.entries.Next(packed)
	return toElement(t, key, value, ok)
}

func (t *tree[T, K, V]) Scan(each func(T) bool) {
	var none K
	t.entries.Ascend(none, false, func(key K, value V) bool { return each(t.join(key, value)) })
}

func (t *tree[T, K, V]) Reverse(each func(T) bool) {
	var none K
	t.entries.Descend(none, false, func(key K, value V) bool { return each(t.join(key, value)) })
}

func (t *tree[T, K, V]) Ascend(from T, each func(T) bool) {
	packed, _ := t.split(from)
	t.entries.Ascend(packed, true, func(key K, value V) bool { return each(t.join(key, value)) })
}

func (t *tree[T, K, V]) Descend(from T, each func(T) bool) {
	packed, _ := t.split(from)
	t.entries.Descend(packed, true, func(key K, value V) bool { return each(t.join(key, value)) })
}

func (t *tree[T, K, V]) Items() []T {
	list := make([]T, 0, t.Len())
	t.Scan(func(row T) bool { list = append(list, row); return true })
	return list
}

func (t *tree[T, K, V]) cloneAny() any { return &tree[T, K, V]{t.entries.Copy(), t.split, t.join} }
