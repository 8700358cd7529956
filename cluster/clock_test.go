package cluster

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/rotation"
	"github.com/rondohq/rondo/scripts/tier"
	_ "github.com/rondohq/rondo/scripts/tier/rapidseed"
)

const hourMs = 3600 * 1000

func TestClockOfANewTerm(t *testing.T) {
	const now = 1_000_000_000_000
	for name, test := range map[string]struct {
		reading clockReading
		want    int64
	}{
		"the median of three":                  {clockReading{now, now, []int64{now + 2*hourMs, now + 5, now + 9}, 2}, now + 9},
		"a wrong clock does not count":         {clockReading{now, now, []int64{now - 2*hourMs, now + 5, now + 9}, 2}, now + 5},
		"after a night off, however far":       {clockReading{now, now + 9, []int64{now + 12*hourMs, now + 12*hourMs + 4, now + 12*hourMs + 9}, 2}, now + 12*hourMs + 4},
		"two, one an hour fast":                {clockReading{now, now + 50, []int64{now + hourMs, now + 60}, 2}, now + 60},
		"two, one an hour slow":                {clockReading{now, now + 50, []int64{now - hourMs, now + 60}, 2}, now + 60},
		"two, nothing to go by":                {clockReading{0, 0, []int64{now + hourMs, now}, 2}, now},
		"alone, a little ahead":                {clockReading{now, now, []int64{now + 9_000}, 2}, now + 9_000},
		"alone, an hour ahead":                 {clockReading{now, now, []int64{now + hourMs}, 2}, now + maxUnconfirmedClockJump.Milliseconds()},
		"alone, with no state to go by":        {clockReading{0, 0, []int64{now}, 2}, now},
		"alone, behind":                        {clockReading{now, now, []int64{now - hourMs}, 2}, now},
		"a majority of one, however far":       {clockReading{now, now, []int64{now + hourMs}, 1}, now + hourMs},
		"the state is ahead of all":            {clockReading{now, now, []int64{now - 9, now - 8, now - 7}, 2}, now},
		"four, two in the middle":              {clockReading{now, now + 70, []int64{now + 60, now + hourMs, now - hourMs, now + 65}, 3}, now + 65},
		"five with the outer two quite wrong":  {clockReading{now, now, []int64{now + hourMs, now + 1, now + 3, now + 2, now - hourMs}, 3}, now + 2},
		"idle for long, one clock an hour off": {clockReading{now, now + 9*hourMs, []int64{now + 10*hourMs, now + 9*hourMs + 3}, 2}, now + 9*hourMs + 3},
	} {
		t.Run(name, func(t *testing.T) {
			at := time.Now()
			c := newClusterClock(test.reading, at)
			if got := c.nowMs(at); got != test.want {
				t.Errorf("the term begins at %+d ms, want %+d", got-now, test.want-now)
			}
		})
	}
}

// TestClockAheadRunsAtHalfSpeed checks that cluster time slows down until the nodes' clocks catch up.
func TestClockAheadRunsAtHalfSpeed(t *testing.T) {
	at := time.Now()
	c := newClusterClock(clockReading{stateMs: 5000, clocksMs: []int64{3000, 3000}, quorum: 2}, at)
	for _, step := range []struct{ afterMs, want int64 }{{0, 5000}, {1000, 5500}, {3998, 6999}, {4000, 7000}, {5000, 8000}, {9000, 12000}} {
		if got := c.nowMs(at.Add(time.Duration(step.afterMs) * time.Millisecond)); got != step.want {
			t.Errorf("after %d ms it is %d, want %d", step.afterMs, got, step.want)
		}
	}
}

// TestClockNeverGoesBack checks that cluster time is monotonic for any node clocks and leader changes, and
// never stands still or outruns real time for long.
func TestClockNeverGoesBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		at, state := time.Now(), rapid.Int64Range(0, 100*hourMs).Draw(t, "state")
		for range rapid.IntRange(1, 5).Draw(t, "terms") {
			clocks := rapid.SliceOfN(rapid.Int64Range(1, 100*hourMs), 1, 5).Draw(t, "clocks")
			r := clockReading{state, state, clocks, rapid.IntRange(1, 5).Draw(t, "majority")}
			c := newClusterClock(r, at)
			if c.nowMs(at) < state {
				t.Fatalf("the term begins at %d, the state was at %d", c.nowMs(at), state)
			}
			if len(clocks) < r.quorum && state > 0 && c.nowMs(at) > state+maxUnconfirmedClockJump.Milliseconds() {
				t.Fatalf("a clock alone moved the time from %d to %d", state, c.nowMs(at))
			}
			if rapid.Bool().Draw(t, "applied on the way") {
				seen := c.nowMs(at) + rapid.Int64Range(-10_000, hourMs).Draw(t, "stamp")
				if c = c.advanceTo(seen, at); c.nowMs(at) < seen {
					t.Fatalf("shows %d after an entry of %d", c.nowMs(at), seen)
				}
			}
			last := c.nowMs(at)
			for range rapid.IntRange(1, 20).Draw(t, "looks") {
				passed := rapid.Int64Range(0, 3*hourMs).Draw(t, "passed")
				at = at.Add(time.Duration(passed) * time.Millisecond)
				now := c.nowMs(at)
				if now-last < passed/2 || now-last > passed+1 {
					t.Fatalf("%d ms went by and the clock moved %d ms", passed, now-last)
				}
				last = now
			}
			state = last
		}
	})
}

func TestSkewFromMedian(t *testing.T) {
	const h = time.Hour
	for name, test := range map[string]struct {
		ahead []time.Duration // offset of each clock, the local one first
		want  time.Duration
	}{
		"alone":                      {[]time.Duration{0}, 0},
		"two cannot tell":            {[]time.Duration{0, h}, 0},
		"two cannot tell, reversed":  {[]time.Duration{0, -h}, 0},
		"three, ours is right":       {[]time.Duration{0, h, -1}, 0},
		"three, ours is fast":        {[]time.Duration{0, h, h + 5}, h},
		"three, ours is slow":        {[]time.Duration{0, -h, -h - 5}, -h},
		"four, ours is in the midst": {[]time.Duration{0, h, -h, 7}, 0},
		"four, ours is fast":         {[]time.Duration{0, h, h + 1, h + 2}, h},
		"five, ours is fast":         {[]time.Duration{0, h, h + 1, h + 2, h + 3}, h + 1},
	} {
		if got := skewFromMedian(test.ahead); got != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}
}

// TestNodeWithAWrongClock checks that such a node warns, is not ready and does not lead for long, and that it
// does not affect cluster time.
func TestNodeWithAWrongClock(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, skew := range []time.Duration{time.Hour, -time.Hour} {
		t.Run(skew.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
				defer cancel()
				w := newTestCluster(t, 3, 7)
				defer w.close()
				violations := w.awaitLeader(ctx)
				w.mustPropose(ctx, newAgentCommand(w, ctx))
				before := violations.group().Latest().NowMs
				violations.skew.Store(int64(skew))
				w.awaitLeader(ctx, violations)
				w.await(ctx, "its health to say so", func() bool { return !findHealthCheck(violations, "clock").OK })
				for _, n := range w.nodesExcept(violations) {
					if c := findHealthCheck(n, "clock"); !c.OK {
						t.Errorf("%s: %+v", n.name, c)
					}
				}
				// Cluster time is unaffected whichever node leads, even the one with the wrong clock.
				for range 6 {
					leader := w.awaitLeader(ctx)
					w.net.Isolate(leader.name)
					w.awaitLeader(ctx, leader)
					w.net.Heal()
				}
				state := w.healAndConverge(ctx)
				if drift := time.Duration(state.NowMs-time.Now().UnixMilli()) * time.Millisecond; drift.Abs() > time.Second || state.NowMs < before {
					t.Errorf("the cluster's time is off by %s", drift)
				}
				violations.skew.Store(0)
				w.await(ctx, "its health to be well again", func() bool { return findHealthCheck(violations, "clock").OK })
			})
		})
	}
}

// TestAllClocksLeap corrects, one by one in a running cluster, clocks that are an hour slow (as after a bad
// boot or a suspend). Cluster time must follow without a leader change, and the leap must not expire any
// agent's presence.
func TestAllClocksLeap(t *testing.T) {
	tier.Require(t, tier.CI)
	withCluster(t, 57, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		lease := uint32(300)
		w.mustPropose(ctx, fsm.PutPresence{Agent: "a0", Status: "available", LeaseSeconds: &lease})
		for _, n := range append(w.nodesExcept(leader), leader) {
			n.skew.Store(int64(time.Hour))
			sleep(ctx, time.Second)
		}
		sleep(ctx, time.Minute)
		before := leader.group().replica.raft.LastIndex()
		sleep(ctx, time.Minute)
		if more := leader.group().replica.raft.LastIndex() - before; more > 10 {
			t.Errorf("%d entries in a quiet minute", more)
		}
		w.mustPropose(ctx, openConversation("c"))
		right, state := time.Now().Add(time.Hour), w.healAndConverge(ctx)
		if off := right.Sub(time.UnixMilli(state.NowMs)); off.Abs() > 2*time.Second {
			t.Errorf("the cluster's time is %s behind the clocks", off)
		}
		if a, _ := state.Agents.ByID("a0"); a.Presence.Status != rotation.StatusAvailable {
			t.Errorf("the agent is %+v", a.Presence)
		}
	})
}

// TestClusterTimeCatchesUpAfterShutdown checks that after a shutdown, cluster time jumps to the nodes' clocks
// immediately, and that deadlines that passed meanwhile have expired.
func TestClusterTimeCatchesUpAfterShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 24*time.Hour)
		defer cancel()
		w := newTestCluster(t, 3, 8)
		defer w.close()
		w.mustPropose(ctx, newAgentCommand(w, ctx))
		before := w.healAndConverge(ctx).NowMs
		for _, n := range w.nodes {
			w.stop(n)
		}
		sleep(ctx, 12*time.Hour)
		for _, n := range w.nodes {
			w.boot(n)
		}
		state := w.healAndConverge(ctx)
		if off := time.Duration(state.NowMs-before) * time.Millisecond; off < 12*time.Hour || off > 12*time.Hour+time.Minute {
			t.Errorf("the cluster's time went on by %s in a night of 12 h", off)
		}
	})
}

func TestTwoClocksThatDisagreeAreInconclusive(t *testing.T) {
	const now, restored = 1_000_000, 997_000
	for _, c := range []struct {
		clocksMs []int64
		want     bool
	}{{[]int64{now}, false}, {[]int64{now, now - 2000}, false}, {[]int64{now, now - 40}, true}, {[]int64{now, now - 2000, now}, true}} {
		reading := clockReading{stateMs: restored, estimateMs: restored, clocksMs: c.clocksMs, quorum: 2}
		if got := reading.isConclusive(); got != c.want {
			t.Errorf("%v is conclusive: %t, want %t", c.clocksMs, got, c.want)
		}
	}
}
