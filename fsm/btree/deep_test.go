package btree

import (
	"math/rand/v2"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestDeepTree builds a tree of four levels, so that branches of branches are emptied, refilled and merged.
// Keys are inserted in order and deleted in runs, as in a queue.
func TestDeepTree(t *testing.T) {
	tier.Require(t, tier.CI)
	const keys = 3 * leafSize * branchSize * branchSize
	for _, seed := range tier.Seeds(60) {
		random := rand.New(rand.NewPCG(seed, 0))
		tree, present := newModelledTree().tree, make([]bool, keys)
		change := func(key int, in bool) {
			do := tree.Delete
			if in {
				do = tree.Set
			}
			_, found := tree.Get(row{key: uint64(key)})
			if _, had := do(row{key: uint64(key)}); had != present[key] || found != present[key] {
				t.Fatalf("seed %d: key %d is there: %v; a read says %v, and a change %v", seed, key, present[key], found, had)
			}
			present[key] = in
		}
		for key := range keys {
			change(key, true)
		}
		for range 40 {
			from, n := random.IntN(keys), random.IntN(2000)
			for key := from; key < min(from+n, keys); key++ {
				change(key, false)
			}
			for range 10 {
				change(random.IntN(keys), true)
			}
		}
		for _, key := range random.Perm(keys) {
			change(key, false)
		}
	}
}
