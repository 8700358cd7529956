package cluster

import (
	"context"
	"math"
	"testing"
	"time"
)

// TestStalenessBound checks that staleness is measured from the start of the node's newest completed request,
// regardless of later contact with the leader.
func TestStalenessBound(t *testing.T) {
	var m freshnessTracker
	if m.age() != math.MaxInt64 {
		t.Error("a node that knows nothing is not old without end")
	}
	withCluster(t, 44, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		follower := w.nodesExcept(leader)[0]
		start := time.Now()
		if _, err := follower.group().Fence(ctx); err != nil {
			t.Fatal(err)
		}
		if age := follower.group().Staleness(); age > time.Since(start) {
			t.Errorf("%s old right after a fence of %s", age, time.Since(start))
		}
		sleep(ctx, 5*time.Second) // heartbeats keep arriving
		if age := follower.group().Staleness(); age < 5*time.Second || age > time.Since(start) {
			t.Errorf("%s old, 5 s after a fence", age)
		}
		// An older request that completes later does not increase staleness.
		before := follower.group().Staleness()
		follower.group().proposer.freshness.recordCompleted(start.Add(-time.Second))
		if age := follower.group().Staleness(); age != before {
			t.Errorf("%s old, and %s a moment before", age, before)
		}
		if follower.group().AppliedIndex() < 3 {
			t.Error("nothing is applied")
		}
	})
}
