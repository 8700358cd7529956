package cluster

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

// setRegionRTTs sets the round-trip times between three regions. Node i is in region regions[i].
func (w *testCluster) setRegionRTTs(regions []int, roundTrips [3][3]time.Duration) {
	for i, a := range w.nodes {
		for j, b := range w.nodes[:i] {
			w.net.SetLatency(a.name, b.name, roundTrips[regions[i]][regions[j]]/2)
		}
	}
}

func uniformRTTs(roundTrip time.Duration) (all [3][3]time.Duration) {
	for i := range all {
		for j := range all {
			if i != j {
				all[i][j] = roundTrip
			}
		}
	}
	return all
}

// TestLeaderIsStableAcrossDistantRegions checks that with default settings a leader is stable however far
// apart the regions are, and is replaced soon after it fails.
func TestLeaderIsStableAcrossDistantRegions(t *testing.T) {
	tier.Require(t, tier.All)
	for _, roundTrip := range []time.Duration{2 * time.Millisecond, 90 * time.Millisecond, 160 * time.Millisecond, 300 * time.Millisecond} {
		t.Run(roundTrip.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				w := newStoppedCluster(t, 3, 7)
				w.setRegionRTTs([]int{0, 1, 2}, uniformRTTs(roundTrip))
				for _, n := range w.nodes {
					w.boot(n)
				}
				defer w.close()
				w.setUpTeam(ctx, 3, nil)
				leader := w.awaitLeader(ctx)
				term := leader.group().replica.raft.CurrentTerm()
				for i := range 240 {
					w.mustProposeOn(ctx, w.nodes[i%3], openConversation(conversationID(i)))
					sleep(ctx, 500*time.Millisecond)
				}
				if now := leader.group().replica.raft.CurrentTerm(); now != term {
					t.Errorf("%d elections in two minutes without a failure", now-term)
				}
				w.net.Isolate(leader.name)
				start := time.Now()
				w.awaitLeader(ctx, leader)
				t.Logf("another node leads after %s", time.Since(start))
				if took := time.Since(start); took > 2*time.Second+2*roundTrip {
					t.Errorf("nobody leads for %s", took)
				}
				w.healAndConverge(ctx)
			})
		})
	}
}

// TestPartitionedNodeFailsFast checks that requests to a partitioned leader or follower fail within two
// seconds, that its state stays readable, and that it accepts requests again soon after the network heals.
func TestPartitionedNodeFailsFast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		w := newStoppedCluster(t, 3, 8)
		w.setRegionRTTs([]int{0, 1, 2}, uniformRTTs(160*time.Millisecond))
		for _, n := range w.nodes {
			w.boot(n)
		}
		defer w.close()
		w.setUpTeam(ctx, 3, nil)
		w.healAndConverge(ctx)
		leader := w.awaitLeader(ctx)
		for i, n := range []*simNode{w.nodesExcept(leader)[0], leader} {
			w.net.Isolate(n.name)
			for k := range 3 { // the first request still waits for the old leader
				start := time.Now()
				_, _, err := n.group().Propose(ctx, fsm.NewItem(openConversation(conversationID(10*i+k)), "test", "", newIdempotencyKey()))
				var failed *Error
				if took := time.Since(start); !errors.As(err, &failed) || failed.Code() != CodeNoLeader || took > 2*time.Second {
					t.Errorf("%s: call %d ended with %v after %s, want %s within two seconds", n.name, k, err, took, CodeNoLeader)
				}
			}
			if n.group().Latest().Index == 0 {
				t.Errorf("%s: its state cannot be read", n.name)
			}
			w.net.Heal()
			sleep(ctx, 20*time.Second)
			w.mustProposeOn(ctx, n, openConversation(conversationID(10*i+9)))
		}
		w.healAndConverge(ctx)
	})
}
