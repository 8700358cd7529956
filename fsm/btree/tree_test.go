package btree

import (
	"cmp"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

type row struct {
	key uint64
	n   uint32
}

var byNumber = &Order[uint64]{slices.BinarySearch[[]uint64], cmp.Less[uint64]}

// A modelledTree is a tree and the plain map that it must agree with.
type modelledTree struct {
	tree  Tree[row]
	plain map[uint64]uint32
}

func newModelledTree() modelledTree {
	return modelledTree{New(byNumber,
		func(r row) (uint64, uint32) { return r.key, r.n },
		func(key uint64, n uint32) row { return row{key, n} }), map[uint64]uint32{}}
}

func (p modelledTree) clone() modelledTree { return modelledTree{Copy(p.tree), maps.Clone(p.plain)} }

func (p modelledTree) set(t *rapid.T, key uint64, n uint32) {
	old, had := p.plain[key]
	if got, replaced := p.tree.Set(row{key, n}); replaced != had || got.n != old {
		t.Fatalf("set %d replaced %v, %v; want %d, %v", key, got, replaced, old, had)
	}
	p.plain[key] = n
}

// bulkSet sets many new keys, in no order.
func (p modelledTree) bulkSet(from, n uint64, value uint32) {
	for k := range n {
		if key := (from + k*997) % 2100; !hasKey(p.plain, key) {
			p.tree.Set(row{key, value})
			p.plain[key] = value
		}
	}
}

func hasKey(plain map[uint64]uint32, key uint64) bool { _, exists := plain[key]; return exists }

func (p modelledTree) remove(t *rapid.T, key uint64) {
	old, had := p.plain[key]
	if got, deleted := p.tree.Delete(row{key: key}); deleted != had || got.n != old {
		t.Fatalf("delete %d returned %v, %v; want %d, %v", key, got, deleted, old, had)
	}
	delete(p.plain, key)
}

func (p modelledTree) sorted() []row {
	list := make([]row, 0, len(p.plain))
	for _, key := range slices.Sorted(maps.Keys(p.plain)) {
		list = append(list, row{key, p.plain[key]})
	}
	return list
}

// check compares every kind of read with the map, starting from position and from both ends.
func (p modelledTree) check(t *rapid.T, position uint64) {
	all := p.sorted()
	if got := p.tree.Items(); !slices.Equal(got, all) || p.tree.Len() != len(all) {
		t.Fatalf("the tree has %d rows, %v; want %d, %v", p.tree.Len(), got, len(all), all)
	}
	from := row{key: position}
	at, found := slices.BinarySearchFunc(all, position, func(c row, key uint64) int { return int(c.key) - int(key) })
	if got, ok := p.tree.Get(from); ok != found || ok && got != all[at] {
		t.Fatalf("get %d: %v, %v", position, got, ok)
	}
	if got, ok := p.tree.Next(from); ok != (at < len(all)) || ok && got != all[at] {
		t.Fatalf("next from %d: %v, %v", position, got, ok)
	}
	falling := slices.Clone(all)
	slices.Reverse(falling)
	behind := len(all) - at
	if found {
		behind--
	}
	for name, walk := range map[string]struct {
		begin func(each func(row) bool)
		want  []row
	}{
		"ascend":  {func(each func(row) bool) { p.tree.Ascend(from, each) }, all[at:]},
		"descend": {func(each func(row) bool) { p.tree.Descend(from, each) }, falling[behind:]},
		"reverse": {p.tree.Reverse, falling},
	} {
		for _, limit := range []int{1, len(all) + 1} { // stop after the first row, then iterate to the end
			var got []row
			walk.begin(func(c row) bool { got = append(got, c); return len(got) < limit })
			if want := walk.want[:min(limit, len(walk.want))]; !slices.Equal(got, want) {
				t.Fatalf("%s from %d: %v, want %v", name, position, got, want)
			}
		}
	}
}

// TestTreeAgreesWithPlainMap checks that after any sequence of sets, deletes and clones a tree holds what a
// sorted map would, and that no clone sees another's writes.
func TestTreeAgreesWithPlainMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		trees := []modelledTree{newModelledTree()}
		for k := range rapid.SampledFrom([]uint64{0, 4 * leafSize * branchSize}).Draw(t, "at first") {
			trees[0].set(t, k, 0) // enough keys for two levels of branches
		}
		key := rapid.Uint64Range(0, 1500)
		for i := range rapid.IntRange(1, 60).Draw(t, "steps") {
			at := rapid.IntRange(0, len(trees)-1).Draw(t, "tree")
			p, from, n := trees[at], key.Draw(t, "from"), rapid.Uint64Range(1, 600).Draw(t, "keys")
			switch rapid.SampledFrom([]string{"rising", "rising", "falling", "scattered", "gathered", "remove", "thin out", "clone"}).Draw(t, "step") {
			case "rising":
				for k := range n {
					p.set(t, from+k, uint32(i))
				}
			case "falling":
				for k := range n {
					p.set(t, from+n-k, uint32(i))
				}
			case "scattered":
				for k := range n {
					p.set(t, (from+k*997)%2100, uint32(i))
				}
			case "gathered":
				p.bulkSet(from, n, uint32(i))
			case "remove":
				for k := range n {
					p.remove(t, from+k)
				}
			case "thin out":
				for k := range n {
					p.remove(t, (from+k*7)%2100)
				}
			case "clone":
				if len(trees) < 5 {
					trees = append(trees, p.clone())
				} else {
					trees[(at+1)%len(trees)] = p.clone()
				}
			}
			p.check(t, key.Draw(t, "place"))
		}
		for _, p := range trees {
			p.check(t, 0)
		}
	})
}

// TestTreeStaysSmall checks that a tree has no more pages than its rows need when it is used as several
// queues, with rows added at one end and deleted at the other.
func TestTreeStaysSmall(t *testing.T) {
	const queues, length, steps = 20, 500, 1_000_000
	tree := NewMap[uint64, uint32](byNumber, nil)
	for i := range uint64(steps) {
		queue := i % queues << 32
		tree.Set(queue+i, 0)
		if i >= queues*length {
			if _, removed := tree.Delete(queue + i - queues*length); !removed {
				t.Fatalf("row %d is not there", i-queues*length)
			}
		}
		if i%1000 == 0 {
			tree.Copy()
		}
	}
	var count func(p page[uint64, uint32]) int
	count = func(p page[uint64, uint32]) int {
		b, isBranch := p.(*branch[uint64, uint32])
		if !isBranch {
			return 1
		}
		n := 1
		for _, below := range b.pages[:b.n] {
			n += count(below)
		}
		return n
	}
	if n := count(tree.root); tree.size != queues*length || n > 2*queues*length/leafSize {
		t.Errorf("%d rows stand in %d pages", tree.size, n)
	}
}
