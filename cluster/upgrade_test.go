package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// withOldReleaseCluster runs f with a cluster of the first release and a function that restarts a node with
// the current release.
func withOldReleaseCluster(t *testing.T, downgradeWindow time.Duration, f func(ctx context.Context, w *testCluster, upgrade func(*simNode))) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Hour)
		defer cancel()
		w := newStoppedCluster(t, 3, 91)
		defer w.close()
		w.downgradeWindow, w.timing = downgradeWindow, idleTiming
		for _, n := range w.nodes {
			n.release = store.FirstFeatureLevel
			w.boot(n)
		}
		w.setUpTeam(ctx, 2, nil)
		w.healAndConverge(ctx)
		f(ctx, w, func(n *simNode) {
			w.stop(n)
			n.release = 0
			w.boot(n)
			w.await(ctx, "it to announce itself", func() bool {
				row, _ := w.healAndConverge(ctx).Nodes.Announced(store.NodeID(n.name))
				return row.FeatureLevel == store.MaxFeatureLevel
			})
		})
	})
}

// newerLevelCommand is a command that the first release does not know.
var newerLevelCommand = fsm.RaiseSemantics{To: store.MaxFeatureLevel}

// TestUpgrade checks that nothing unreadable to the older version is written until the last node is upgraded
// and the rollback window has closed. A request that needs the new version is rejected with the nodes that
// are behind, or with the time at which the window closes.
func TestUpgrade(t *testing.T) {
	tier.Require(t, tier.CI)
	withOldReleaseCluster(t, 5*time.Minute, func(ctx context.Context, w *testCluster, upgrade func(*simNode)) {
		rejected := func(n *simNode, wantText string) {
			t.Helper()
			outcome, failed := propose(ctx, n, time.Minute, newerLevelCommand, wantText)
			if failed != nil || outcome.Rejection == nil || outcome.Rejection.Reason != store.UpgradeUnfinished || !strings.Contains(outcome.Rejection.Detail, wantText) {
				t.Fatalf("%v %+v, want a refusal that says %q", failed, outcome.Rejection, wantText)
			}
		}
		upgrade(w.nodes[0])
		rejected(w.nodes[0], "n2 runs v1, n3 runs v1")
		var no *MembershipError
		for _, n := range w.nodes {
			if err := n.group().Members.FinishUpgrade(ctx); !errors.As(err, &no) || no.Code() != CodeUpgradeUnfinished {
				t.Fatalf("%s finished with nodes behind: %v", n.name, err)
			}
		}
		upgrade(w.nodes[1])
		upgrade(w.nodes[2])
		if s := w.nodes[1].group().Upgrade(); s.Behind != "" || s.FeatureLevel != 1 || s.Next != store.MaxFeatureLevel || s.ClosesMs == 0 {
			t.Fatalf("all are upgraded: %+v", s)
		}
		rejected(w.nodes[2], "finish-upgrade")
		before := w.healAndConverge(ctx)
		sleep(ctx, 4*time.Minute)
		if after := w.healAndConverge(ctx); after.FeatureLevel != store.FirstFeatureLevel || after.Seq > before.Seq+10 {
			t.Fatalf("before the way back closes: semantics %d, %d more items", after.FeatureLevel, after.Seq-before.Seq)
		}

		// A node that is down at that moment may come back with the older version.
		away := w.nodesExcept(w.awaitLeader(ctx))[0]
		w.stop(away)
		sleep(ctx, 2*time.Minute)
		leader := w.awaitLeader(ctx, away)
		if s := leader.group().Upgrade(); s.FeatureLevel != store.FirstFeatureLevel {
			t.Fatalf("finished without %s: %+v", away.name, s)
		}
		if err := leader.group().Members.FinishUpgrade(ctx); !errors.As(err, &no) || !strings.Contains(err.Error(), "rondo cluster remove "+away.name) {
			t.Fatalf("finished without %s: %v", away.name, err)
		}
		w.boot(away)
		w.await(ctx, "the end of the upgrade", func() bool { return w.healAndConverge(ctx).FeatureLevel == store.MaxFeatureLevel })
		if outcome, failed := propose(ctx, away, time.Minute, newerLevelCommand, "again"); failed != nil || outcome.Rejection != nil {
			t.Fatalf("what is new is refused still: %v %+v", failed, outcome.Rejection)
		}
	})
}

// TestFinishUpgradeOnANodeThatHasJustStarted checks a node that has neither its state nor its announcement yet, while the
// leader runs the older release and sees nothing to finish.
func TestFinishUpgradeOnANodeThatHasJustStarted(t *testing.T) {
	withOldReleaseCluster(t, ManualUpgradeFinish, func(ctx context.Context, w *testCluster, _ func(*simNode)) {
		n := w.nodesExcept(w.awaitLeader(ctx))[0]
		w.stop(n)
		n.release = 0
		w.boot(n)
		if err := n.group().Members.FinishUpgrade(ctx); errorCode(err) != CodeUpgradeUnfinished {
			w.t.Errorf("got %v, want %s", err, CodeUpgradeUnfinished)
		}
	})
}

// TestAddressChangeKeepsDowngradeDeadline checks that a new address, such as a container gets at each
// restart, does not count as an upgrade.
func TestAddressChangeKeepsDowngradeDeadline(t *testing.T) {
	tier.Require(t, tier.All)
	withOldReleaseCluster(t, 10*time.Minute, func(ctx context.Context, w *testCluster, upgrade func(*simNode)) {
		for _, n := range w.nodes {
			upgrade(n)
		}
		for i := range 5 {
			sleep(ctx, 4*time.Minute)
			leader := w.awaitLeader(ctx)
			moving := w.nodesExcept(leader)[0]
			w.stop(moving)
			w.restartAtAddress(moving, fmt.Sprint("pod-", i))
			w.awaitAddresses(ctx)
		}
		if s := w.healAndConverge(ctx); s.FeatureLevel != store.MaxFeatureLevel {
			t.Errorf("after 20 minutes semantics %d are in force: %+v", s.FeatureLevel, w.awaitLeader(ctx).group().Upgrade())
		}
	})
}

// TestManualUpgradeFinish checks that the upgrade finishes on an explicit request through any node, and not
// before.
func TestManualUpgradeFinish(t *testing.T) {
	tier.Require(t, tier.CI)
	withOldReleaseCluster(t, ManualUpgradeFinish, func(ctx context.Context, w *testCluster, upgrade func(*simNode)) {
		for _, n := range w.nodes {
			upgrade(n)
		}
		sleep(ctx, 10*time.Minute)
		if s := w.healAndConverge(ctx); s.FeatureLevel != store.FirstFeatureLevel {
			t.Fatalf("semantics %d are in force", s.FeatureLevel)
		}
		follower := w.nodesExcept(w.awaitLeader(ctx))[0]
		for range 2 {
			if err := follower.group().Members.FinishUpgrade(ctx); err != nil {
				t.Fatal(err)
			}
		}
		if s := w.healAndConverge(ctx); s.FeatureLevel != store.MaxFeatureLevel {
			t.Fatalf("semantics %d are in force", s.FeatureLevel)
		}
	})
}

// TestSecondUpgradeAttempt checks that the rollback window starts again when a node that was rolled back is
// upgraded a second time, even on a node that did not see the rollback.
func TestSecondUpgradeAttempt(t *testing.T) {
	tier.Require(t, tier.CI)
	const window = 3 * time.Minute
	withOldReleaseCluster(t, window, func(ctx context.Context, w *testCluster, upgradeNode func(*simNode)) {
		for _, n := range w.nodes {
			upgradeNode(n)
		}
		leader := w.awaitLeader(ctx)
		absent := &featureLevelUpgrader{self: leader.group().upgrade.self, downgradeWindow: window, replica: leader.group().replica}
		absent.status(w.healAndConverge(ctx))

		doubted := w.nodesExcept(leader)[0]
		w.stop(doubted)
		doubted.release = store.FirstFeatureLevel
		w.boot(doubted)
		w.await(ctx, "the rollback", func() bool { return leader.group().Upgrade().Behind != "" })
		if s := leader.group().Upgrade(); s.ClosesMs != 0 {
			t.Errorf("the window closes while a node is behind: %+v", s)
		}
		sleep(ctx, window+time.Minute)
		earliest := w.healAndConverge(ctx).NowMs + window.Milliseconds()
		upgradeNode(doubted)
		sleep(ctx, time.Minute)

		state := w.healAndConverge(ctx)
		for name, s := range map[string]UpgradeStatus{"leader": leader.group().Upgrade(), "absent node": absent.status(state)} {
			if s.FeatureLevel != store.FirstFeatureLevel || s.ClosesMs < earliest {
				t.Errorf("%s: %+v, want an open window until %d or later", name, s, earliest)
			}
		}
	})
}

// TestUpgradeWithTheSameVersionString checks that the feature level distinguishes an upgrade from an address
// change, because all development builds have the same version string.
func TestUpgradeWithTheSameVersionString(t *testing.T) {
	state, u := store.NewState(), &featureLevelUpgrader{}
	for i, step := range []struct {
		address string
		level   uint32
		wantMs  int64
	}{{"a:1", 1, 1000}, {"a:1", 2, 2000}, {"b:1", 2, 2000}, {"b:1", 1, 4000}, {"c:1", 2, 5000}} {
		nowMs := int64(i+1) * 1000
		it := newItem(fsm.AnnounceNode{ID: "n1", HTTP: step.address, Cluster: step.address, Version: "(devel)", Semantics: step.level}, fmt.Sprint(i))
		it.NotAfterMs = nowMs
		if _, err := fsm.Apply(state, state.Index+1, fsm.NewEntry(state.FeatureLevel, nowMs, []fsm.Item{it})); err != nil {
			t.Fatal(err)
		}
		if got := u.lastUpgradeMs(state); got != step.wantMs {
			t.Errorf("step %d: the last upgrade was at %d, want %d", i, got, step.wantMs)
		}
	}
}
