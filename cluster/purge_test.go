package cluster

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

// isPurgedThrough reports whether a node says that it has purged through index, and checks that its
// disk then holds two snapshots and a log that are all newer.
func isPurgedThrough(t *testing.T, n *simNode, index uint64) bool {
	t.Helper()
	if mark := n.group().replica.purged.Load(); mark == nil || mark.Index < index {
		return false
	}
	list, err := n.disk.Snapshots().List()
	if err != nil || len(list) < 2 {
		t.Fatalf("%s has %d snapshots, %v", n.name, len(list), err)
	}
	if oldest, first := list[len(list)-1].Index, firstIndex(t, n); oldest < index || first <= index || first > oldest+1 {
		t.Fatalf("%s has purged through %d, and has a snapshot at %d and the log from %d", n.name, index, oldest, first)
	}
	return true
}

// An idle cluster purges within the deadline, also on a read replica and on a node that restarts
// more often than that. A node that was cut off purges when it returns.
func TestPurgeByAge(t *testing.T) {
	tier.Require(t, tier.CI)
	withGrowingCluster(t, 71, func(ctx context.Context, t *testing.T, w *testCluster) {
		const deadline = time.Minute
		ctx, cancel := context.WithTimeout(ctx, 4*deadline)
		defer cancel()
		w.snapshots.Deadline = deadline
		w.startEmptyNode("n2")
		w.startEmptyNode("n3")
		replica := w.startEmptyNodeAt("n4", placement{readReplica: true})
		w.await(ctx, "three voters and a read replica", func() bool {
			voters, others := configuredMembers(w.nodes[0])
			return len(voters) == 3 && len(others) == 1
		})
		for _, n := range w.nodes {
			n.group().SetSnapshotAndDiskPolicies(w.snapshots, DiskSpacePolicy{})
		}
		leader := w.awaitLeader(ctx)
		w.mustProposeOn(ctx, leader, fsm.PutContact{ID: "kim", Name: "Kim"})
		w.healAndConverge(ctx)
		away := w.nodesExcept(leader)[0] // a voter
		w.net.Isolate(away.name)
		erased := w.mustProposeOn(ctx, leader, fsm.EraseContact{Contact: "kim"}).Index
		for range 3 {
			sleep(ctx, deadline/3)
			w.crash(replica)
		}
		sleep(ctx, time.Second) // until the replica has read its mark
		for _, n := range w.nodes {
			if got := isPurgedThrough(t, n, erased); got != (n != away) {
				t.Errorf("%s has purged: %v", n.name, got)
			}
		}
		w.net.Heal()
		w.await(ctx, "the purge of the node that was away", func() bool { return isPurgedThrough(t, away, erased) })
		w.healAndConverge(ctx)
	})
}

func TestPurgeOnRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		w := newTestCluster(t, 3, 72)
		defer w.close()
		w.setUpTeam(ctx, 3, nil)
		requested := w.mustProposeOn(ctx, w.awaitLeader(ctx), fsm.RequestPurge{}).Index
		sleep(ctx, purgeGrace/2)
		w.crash(w.awaitLeader(ctx)) // between its two snapshots
		for _, n := range w.nodes {
			w.await(ctx, "the purge of "+n.name, func() bool { return isPurgedThrough(t, n, requested) })
		}
		mark := *w.nodes[0].group().replica.purged.Load()
		w.crash(w.nodes[0])
		sleep(ctx, 3*purgeGrace)
		if again := *w.nodes[0].group().replica.purged.Load(); again != mark {
			t.Errorf("a restart repeats the purge: %v, then %v", mark, again)
		}
		w.healAndConverge(ctx)
	})
}
