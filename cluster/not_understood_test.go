package cluster

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestFollowerForwardsDeepCommands checks that a frame holds any command that an entry holds.
func TestFollowerForwardsDeepCommands(t *testing.T) {
	withCluster(t, 53, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		when := store.Condition{Field: "conversation.priority", Op: "is", Value: "1"}
		for depth := range store.MaxEntryNesting / 2 {
			results := map[*simNode][]string{}
			for _, n := range []*simNode{leader, w.nodesExcept(leader)[0]} {
				rule := fsm.PutRule{ID: "deep", Name: "Deep", RuleBody: store.RuleBody{When: &when}}
				results[n] = proposeAllInOrder(ctx, n, []fsm.Item{newItem(rule, fmt.Sprint(n.name, depth))})
			}
			if direct, forwarded := results[leader], results[w.nodesExcept(leader)[0]]; !slices.Equal(direct, forwarded) {
				t.Fatalf("at depth %d, the leader returns %q and a follower %q", depth, direct, forwarded)
			}
			when = store.Condition{All: []store.Condition{when}}
		}
	})
}

// TestNotUnderstoodFailsOnlyItsSequence sends an item that the leader rejects together with
// other callers' items. Those must succeed, and sequences must stay whole.
func TestNotUnderstoodFailsOnlyItsSequence(t *testing.T) {
	const bad = 99 // the size of the rejected item
	sequences := [][]int{{1}, {2, 3, 4}, {5, bad, 6}, {7}, {bad}, {8, 9}}
	c := &fakeBatchSender{respond: func(ctx context.Context, try int, items []fsm.Item) (batchResult, error) {
		switch {
		case slices.ContainsFunc(items, func(it fsm.Item) bool { return len(it.Body) == bad }):
			return batchResult{}, errNotUnderstood
		case try%3 == 0:
			return batchResult{}, errUncertain
		}
		return acceptAfter(time.Millisecond)(ctx, try, items)
	}}
	withBatcher(t, c, func(t *testing.T, b *batcher) {
		b.submit(newProposal(t.Context(), nil)) // the others queue up behind this fence
		synctest.Wait()
		sent := make([]batch, len(sequences))
		for i, sizes := range sequences {
			for k, size := range sizes {
				if sent[i] = append(sent[i], newProposal(t.Context(), itemOfSize(size))); k > 0 {
					sent[i][k-1].linkNext(sent[i][k])
				}
			}
			b.submit(sent[i][0])
		}
		for i, sizes := range sequences {
			indexes := map[uint64]bool{}
			for k, p := range sent[i] {
				r := b.await(p)
				indexes[r.index] = true
				if fails := slices.Contains(sizes, bad); fails != (r.err != nil) || fails != r.blocksLaterItems() || !fails && r.outcome.Seq != uint64(sizes[k]) {
					t.Errorf("item %d of %v: command %d, error %v, blocks later items: %t", k, sizes, r.outcome.Seq, r.err, r.blocksLaterItems())
				}
			}
			if len(indexes) != 1 {
				t.Errorf("%v was split over the entries %v", sizes, indexes)
			}
		}
	})
}
