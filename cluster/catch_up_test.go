package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

func TestNodeAt300MillisecondsCatchesUp(t *testing.T) {
	tier.Require(t, tier.All)
	const entries = 12_000
	withSites(t, "a a b", func(ctx context.Context, w *testCluster) {
		near, far := w.nodes[0], w.nodes[2]
		if _, err := near.group().Members.Transfer(ctx, near.name); err != nil {
			w.t.Fatal(err)
		}
		w.stop(far)
		for range entries {
			w.mustProposeOn(ctx, near, setPresence(0, "available"))
		}
		for _, n := range w.nodes[:2] {
			w.net.SetLatency(n.name, far.name, 150*time.Millisecond)
		}
		w.boot(far)
		before, last := far.group().replica.raft.LastIndex(), near.group().Latest().Index
		w.await(ctx, "the first entries", func() bool { return far.group().replica.raft.LastIndex() > before })
		start := time.Now()
		w.await(ctx, "the last entry", func() bool { return far.group().Latest().Index >= last })
		if perSecond := float64(last-before) / time.Since(start).Seconds(); last-before < entries || perSecond < 6000 {
			w.t.Errorf("%d entries arrived at %.0f a second, want 6,000", last-before, perSecond)
		}
		w.healAndConverge(ctx)
	})
}
