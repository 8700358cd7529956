package btree

import (
	"slices"
	"testing"
)

// A countedValue is a value that counts how often it was compacted.
type countedValue struct {
	key   uint64
	moves int
}

// TestCompaction checks that most entries are compacted, each only a few times, and that the leaves of a
// clone are never modified.
func TestCompaction(t *testing.T) {
	const rows = 5000
	entries := NewMap(byNumber, &Compactor[uint64, countedValue]{
		Loose: func(countedValue) bool { return true },
		Compact: func(_ []uint64, values []countedValue) {
			for i := range values {
				values[i].moves++
			}
		},
	})
	tree := &tree[countedValue, uint64, countedValue]{entries,
		func(s countedValue) (uint64, countedValue) { return s.key, s },
		func(_ uint64, s countedValue) countedValue { return s }}
	for i := range uint64(rows) {
		tree.Set(countedValue{key: i * 997 % rows * 2})
	}
	frozen := Copy(tree)
	before, loose, moves := frozen.Items(), 0, 0
	for _, s := range before {
		if moves += s.moves; s.moves == 0 {
			loose++
		}
	}
	if loose > rows/3 || moves > 6*rows {
		t.Errorf("%d of %d entries are loose after %d moves", loose, rows, moves)
	}

	for i := range uint64(rows) {
		tree.Set(countedValue{key: 2*i + 1})
	}
	for i := range uint64(2 * rows) {
		if i%20 != 0 { // the leaves merge
			tree.Delete(countedValue{key: i})
		}
	}
	if !slices.Equal(frozen.Items(), before) {
		t.Error("compacting the tree changed its copy")
	}
	if tree.Len() != rows/10 {
		t.Errorf("%d entries are left", tree.Len())
	}
}
