package cluster

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func TestEarlySnapshotNeedsIdleCPU(t *testing.T) {
	withCluster(t, 5, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		var idle atomic.Bool
		leader.group().snapshotter.setPolicy(SnapshotPolicy{HasIdleCPU: idle.Load})
		leader.applyTime.Store(int64(minReplayTime))
		w.mustProposeOn(ctx, leader, openConversation("c1"))
		leader.applyTime.Store(0)
		for _, want := range []int{0, 1, 1} {
			sleep(ctx, 2*time.Second)
			if taken, _ := w.log.snapshots(); taken != want {
				t.Errorf("%d snapshots with idle CPU %t, want %d", taken, idle.Load(), want)
			}
			idle.Store(true)
		}
	})
}

func TestGracefulStopLeavesNothingToReplay(t *testing.T) {
	withCluster(t, 6, func(ctx context.Context, t *testing.T, w *testCluster, n *simNode) {
		n.group().snapshotter.setPolicy(SnapshotPolicy{})
		if n.group().SnapshotBeforeStop() {
			t.Error("a short log got a snapshot")
		}
		var items []fsm.Item
		for i := range minCommandsAtStop {
			items = append(items, newItem(setPresence(0, "available"), fmt.Sprint(i)))
		}
		n.group().ProposeInOrder(ctx, items, func(store.Outcome, uint64, error) {})
		applied := n.group().AppliedIndex()
		n.group().SnapshotBeforeStop()
		w.stop(n)
		w.boot(n)
		if restored := n.group().replica.restored; restored < applied {
			t.Errorf("the node starts at entry %d of %d", restored, applied)
		}
		w.healAndConverge(ctx)
	})
}

func TestSnapshotAtStopMustSaveTime(t *testing.T) {
	log := logSinceSnapshot{commands: 100_000, applyTime: 4 * time.Second}
	for name, c := range map[string]struct {
		rows uint64
		took time.Duration
		want bool
	}{
		"a small state":                        {300_000, time.Second, true},
		"a large state that was only restored": {3_000_000, 0, false},
		"a disk that writes snapshots slowly":  {300_000, 5 * time.Second, false},
	} {
		if got := log.isWorthSnapshotAtStop(c.rows, c.took); got != c.want {
			t.Errorf("%s: takes a snapshot: %t, want %t", name, got, c.want)
		}
	}
}
