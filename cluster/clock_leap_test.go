package cluster

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

const testDay = 24 * time.Hour

// withLeapGuardedCluster runs f on a cluster that holds back leaps of more than three days.
func withLeapGuardedCluster(t *testing.T, size int, f func(ctx context.Context, t *testing.T, w *testCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 200*testDay)
		defer cancel()
		w := newStoppedCluster(t, size, 850)
		w.maxLeap = 3 * testDay
		defer w.close()
		for _, n := range w.nodes {
			w.boot(n)
		}
		w.setUpTeam(ctx, 1, nil)
		f(ctx, t, w)
	})
}

// restartAll stops all nodes for the given time, and starts them with clocks that are fast by skew.
func (w *testCluster) restartAll(ctx context.Context, off, skew time.Duration) {
	for _, n := range w.nodes {
		w.stop(n)
	}
	sleep(ctx, off)
	for _, n := range w.nodes {
		n.skew.Store(int64(skew))
		w.boot(n)
	}
}

// wantClusterTime checks that cluster time is ahead of the true time by offset, and that the leader's
// check fails with problem, or passes if that is "".
func (w *testCluster) wantClusterTime(ctx context.Context, offset time.Duration, problem string) {
	w.t.Helper()
	sleep(ctx, 4*clockCompareInterval)
	if got := time.Until(time.UnixMilli(w.healAndConverge(ctx).NowMs)); (got - offset).Abs() > time.Minute {
		w.t.Errorf("cluster time is ahead by %s, want %s", got, offset)
	}
	if c := findHealthCheck(w.awaitLeader(ctx), timeCheck); c.OK != (problem == "") || !strings.Contains(c.Detail, problem) {
		w.t.Errorf("got %v, want %q", c, problem)
	}
}

func TestWrongClocksDoNotMoveClusterTime(t *testing.T) {
	for _, size := range []int{1, 3} {
		withLeapGuardedCluster(t, size, func(ctx context.Context, t *testing.T, w *testCluster) {
			w.restartAll(ctx, 0, 400*testDay)
			w.wantClusterTime(ctx, 0, "400 days behind the nodes' clocks")
			w.mustPropose(ctx, openConversation("c"))
			if w.nodes[0].group().IsClockTrusted() {
				t.Error("the wrong clock is trusted")
			}
			w.restartAll(ctx, 0, 0)
			w.wantClusterTime(ctx, 0, "")
			for _, n := range w.nodes { // the clocks jump while the cluster runs
				n.skew.Store(int64(400 * testDay))
			}
			w.wantClusterTime(ctx, 0, "If they are right, run: rondo cluster accept-time")
		})
	}
}

func TestLongShutdownNeedsOneConfirmation(t *testing.T) {
	tier.Require(t, tier.CI)
	withLeapGuardedCluster(t, 3, func(ctx context.Context, t *testing.T, w *testCluster) {
		for range 3 { // the short shutdowns add up to more than the limit, and there is no snapshot
			w.restartAll(ctx, 2*testDay, 0)
			w.wantClusterTime(ctx, 0, "")
		}
		w.restartAll(ctx, 90*testDay, 0)
		w.wantClusterTime(ctx, -90*testDay, "90 days behind")
		for range 2 {
			if err := w.nodesExcept(w.awaitLeader(ctx))[0].group().Members.AcceptTime(ctx); err != nil {
				t.Fatal(err)
			}
			w.wantClusterTime(ctx, 0, "")
		}
		if !w.nodes[0].group().IsClockTrusted() {
			t.Error("the confirmed clock is not trusted")
		}
	})
}

func TestClusterTimeAheadIsReported(t *testing.T) {
	withLeapGuardedCluster(t, 1, func(ctx context.Context, t *testing.T, w *testCluster) {
		w.restartAll(ctx, 0, 5*time.Minute)
		w.healAndConverge(ctx)
		w.restartAll(ctx, 0, 0)
		w.wantClusterTime(ctx, 5*time.Minute, "0 h 5 min ahead")
		if err := w.nodes[0].group().Members.AcceptTime(ctx); errorCode(err) != CodeTimeAhead {
			t.Errorf("accepting an earlier time: %v", err)
		}
		sleep(ctx, 10*time.Minute)
		w.wantClusterTime(ctx, 0, "")
	})
}

func TestIdleLeaderStampsTheTime(t *testing.T) {
	withLeapGuardedCluster(t, 1, func(ctx context.Context, t *testing.T, w *testCluster) {
		m := w.nodes[0].group().replica.machine
		before, idle := m.applied.current(), *m.lastEntry.Load()
		idle.nowMs, idle.at = idle.nowMs-idleTimestampInterval.Milliseconds(), idle.at-idleTimestampInterval
		m.lastEntry.Store(&idle)
		sleep(ctx, 4*clockCompareInterval)
		if got := m.applied.current() - before; got != 1 {
			t.Errorf("%d entries after an idle half day, want 1", got)
		}
	})
}

func TestLeapsAreTakenDuringAnUpgrade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		w := newStoppedCluster(t, 1, 851)
		w.maxLeap, w.downgradeWindow, w.nodes[0].release = testDay, ManualUpgradeFinish, feature.ClockLeapGuard.Level()-1
		defer w.close()
		w.boot(w.nodes[0])
		w.healAndConverge(ctx)
		w.nodes[0].release = store.MaxFeatureLevel
		w.restartAll(ctx, 0, 9*testDay)
		w.wantClusterTime(ctx, 9*testDay, "")
	})
}

func TestClusterTimeIgnoresTheLeadersFastClock(t *testing.T) {
	withLeapGuardedCluster(t, 3, func(ctx context.Context, t *testing.T, w *testCluster) {
		w.awaitLeader(ctx).skew.Store(int64(time.Hour))
		for second := range 30 { // longer than the leader takes to transfer leadership
			for _, n := range w.nodes {
				if ahead := time.Until(n.group().ClusterTime()); ahead.Abs() > time.Second {
					t.Fatalf("after %d s, the cluster time of %s is %s ahead, want at most 1s", second, n.id, ahead)
				}
			}
			sleep(ctx, time.Second)
		}
	})
}
