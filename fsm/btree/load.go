package btree

import (
	"cmp"
	"slices"
)

// A loader builds an empty map from the leaves upwards. A snapshot's rows arrive in handle order, so
// the keys of one partition, such as one agent's, mostly ascend. Those are appended to leaves with no
// search. The others are sorted and merged at the end.
type loader[K comparable, V any] struct {
	partitionOf func(K) uint64
	runs        []*leafRun[K, V] // by partition
	unsorted    [][]entry[K, V]  // in chunks, because growing one slice would leave much garbage
}

type leafRun[K comparable, V any] struct {
	partition uint64
	leaves    []*leaf[K, V]
}

type entry[K comparable, V any] struct {
	key   K
	value V
}

const unsortedChunkSize = 1024

// BeginLoad makes Set several times faster on an empty map. The map must not be read or copied until
// finish returns. partitionOf must not decrease as the key increases, and should have few distinct
// results; nil means one partition. A key may be set twice only with the same value.
func (t *Map[K, V]) BeginLoad(partitionOf func(K) uint64) (finish func()) {
	t.loader = &loader[K, V]{partitionOf: partitionOf}
	return t.finishLoad
}

func (d *loader[K, V]) runFor(key K, owner uint64) *leafRun[K, V] {
	partition := uint64(0)
	if d.partitionOf != nil {
		partition = d.partitionOf(key)
	}
	if len(d.runs) > 0 && d.runs[0].partition == partition {
		return d.runs[0]
	}
	at, found := slices.BinarySearchFunc(d.runs, partition, func(r *leafRun[K, V], p uint64) int { return cmp.Compare(r.partition, p) })
	if !found {
		d.runs = slices.Insert(d.runs, at, &leafRun[K, V]{partition, []*leaf[K, V]{{owner: owner}}})
	}
	return d.runs[at]
}

func (d *loader[K, V]) addUnsorted(e entry[K, V]) {
	if len(d.unsorted) == 0 || len(d.unsorted[len(d.unsorted)-1]) == unsortedChunkSize {
		d.unsorted = append(d.unsorted, make([]entry[K, V], 0, unsortedChunkSize))
	}
	last := len(d.unsorted) - 1
	d.unsorted[last] = append(d.unsorted[last], e)
}

func (t *Map[K, V]) loadEntry(key K, value V) {
	run := t.loader.runFor(key, t.owner)
	tail := run.leaves[len(run.leaves)-1]
	switch {
	case tail.n > 0 && !t.order.Less(tail.keys[tail.n-1], key):
		t.loader.addUnsorted(entry[K, V]{key, value})
		return
	case tail.n == leafSize:
		t.compact(tail)
		tail = &leaf[K, V]{owner: t.owner}
		run.leaves = append(run.leaves, tail)
	}
	tail.keys[tail.n], tail.values[tail.n] = key, value
	tail.n++
	tail.follows = int16(tail.n)
	t.size++
}

func (t *Map[K, V]) finishLoad() {
	if len(t.loader.unsorted) > 0 {
		t.mergeUnsorted()
	}
	var pages []splitResult[K, V]
	for _, run := range t.loader.runs {
		t.compact(run.leaves[len(run.leaves)-1])
		for _, l := range run.leaves {
			pages = append(pages, splitResult[K, V]{t.separator(l), l})
		}
	}
	t.loader = nil
	for len(pages) > 1 {
		pages = t.newParents(pages)
	}
	if len(pages) > 0 {
		t.root = pages[0].page
	}
}

// mergeUnsorted loads all entries again, in order. Inserting into the full leaves would split them,
// and leave them half empty. It drops repeated keys.
func (t *Map[K, V]) mergeUnsorted() {
	runs, rest := t.loader.runs, slices.Concat(t.loader.unsorted...)
	t.loader, t.size = &loader[K, V]{}, 0
	slices.SortFunc(rest, func(a, b entry[K, V]) int {
		if t.order.Less(a.key, b.key) {
			return -1
		}
		return 1
	})
	for _, run := range runs {
		for at, l := range run.leaves {
			for i, key := range l.keys[:l.n] {
				// An unsorted key is never greater than the last key of its run, so none is left at the end.
				for ; len(rest) > 0 && !t.order.Less(key, rest[0].key); rest = rest[1:] {
					t.loadEntry(rest[0].key, rest[0].value)
				}
				t.loadEntry(key, l.values[i])
			}
			run.leaves[at] = nil // for the garbage collector
		}
	}
}

func (t *Map[K, V]) newParents(children []splitResult[K, V]) (parents []splitResult[K, V]) {
	for siblings := range slices.Chunk(children, branchSize) {
		parent := newBranch(t)
		for at, child := range siblings {
			parent.insert(at, child)
		}
		parents = append(parents, splitResult[K, V]{siblings[0].lowest, parent})
	}
	return parents
}
