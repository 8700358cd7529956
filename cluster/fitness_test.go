package cluster

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/sim"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

func TestFitterVoter(t *testing.T) {
	for name, c := range map[string]struct {
		leader faultSet
		a, b   voterFitness
		want   string
	}{
		"no fault":            {0, voterFitness{}, voterFitness{}, ""},
		"a shared fault":      {faultDiskFull, voterFitness{faults: faultDiskFull}, voterFitness{faults: faultDiskFull}, ""},
		"a lesser fault":      {faultDiskFull, voterFitness{faults: faultDiskFull}, voterFitness{faults: faultClock}, "b"},
		"a greater fault":     {faultClock, voterFitness{faults: faultDiskFull}, voterFitness{faults: faultSlowSyncs}, ""},
		"no fast quorum":      {faultSlowSyncs, voterFitness{faults: faultSlowSyncs}, voterFitness{}, ""},
		"no connected quorum": {faultUnreachable, voterFitness{unreachable: []string{"b"}}, voterFitness{}, ""},
		"preferred region":    {faultSlowSyncs, voterFitness{regionRank: 1}, voterFitness{}, "b"},
		"fitness over region": {faultDiskFull, voterFitness{regionRank: 1}, voterFitness{faults: faultClock}, "a"},
	} {
		c.a.id, c.b.id = "a", "b"
		c.a.mayLead, c.b.mayLead = true, true
		if got, _ := fitterVoter(c.leader, []voterFitness{c.a, c.b}, 2); got.id != c.want {
			t.Errorf("%s: the successor is %q, want %q", name, got.id, c.want)
		}
	}
}

func TestSharedOrBriefFaultsMoveNothing(t *testing.T) {
	tier.Require(t, tier.All)
	for name, inject := range map[string]func(ctx context.Context, w *testCluster, leader *simNode){
		"one slow sync": func(_ context.Context, _ *testCluster, leader *simNode) { leader.disk.DelayNextWrite(5 * time.Second) },
		"all disks are slow": func(_ context.Context, w *testCluster, _ *simNode) {
			for _, n := range w.nodes {
				n.disk.SetWriteDelay(2 * time.Second)
			}
		},
		"all nodes are overloaded": func(_ context.Context, w *testCluster, _ *simNode) {
			for _, n := range w.nodes {
				n.applyTime.Store(int64(1500 * time.Millisecond))
			}
		},
		"no follower can connect": func(_ context.Context, w *testCluster, leader *simNode) {
			for _, n := range w.nodesExcept(leader) {
				blockOutgoingConnections(w, n, leader)
			}
		},
		"160 ms and packet loss":       injectLossyLongLinks,
		"the leader pauses for 200 ms": injectBriefLeaderPauses,
	} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, tier.Seed(), func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
				inject(ctx, w, leader)
				term := leader.group().replica.raft.CurrentTerm()
				for _, round := range w.sampleWrites(ctx, 10*time.Minute, 500*time.Millisecond) {
					if !slices.ContainsFunc(round, func(write sampledWrite) bool { return write.wasReady }) {
						t.Errorf("no node is ready after %s", round[0].at)
						break
					}
				}
				if elections := leader.group().replica.raft.CurrentTerm() - term; elections > 0 {
					t.Errorf("%d elections", elections)
				}
				for _, n := range w.nodes {
					n.disk.SetWriteDelay(time.Millisecond)
					n.applyTime.Store(0)
				}
				w.healAndConverge(ctx)
			})
		})
	}
}

// injectBriefLeaderPauses holds the leader's packets, in both directions, during the first 200 ms of every second.
func injectBriefLeaderPauses(_ context.Context, w *testCluster, leader *simNode) {
	start := time.Now()
	w.net.SetPerConnectionDelay(func(s sim.Stream, _ int) time.Duration {
		if s.From != leader.name && s.To != leader.name {
			return 0
		}
		return max(0, 200*time.Millisecond-time.Since(start)%time.Second)
	})
}

// injectLossyLongLinks loses 2 % of the packets, which TCP sends again after a timeout that doubles.
func injectLossyLongLinks(ctx context.Context, w *testCluster, _ *simNode) {
	for _, roundTrip := range []time.Duration{40 * time.Millisecond, 160 * time.Millisecond} {
		w.setRegionRTTs([]int{0, 1, 2}, uniformRTTs(roundTrip))
		sleep(ctx, 10*time.Second) // the timeouts adapt
	}
	var mu sync.Mutex
	rng := rand.New(rand.NewPCG(tier.Seed(), 2))
	w.net.SetPerConnectionDelay(func(sim.Stream, int) (delay time.Duration) {
		mu.Lock()
		defer mu.Unlock()
		for rng.IntN(100) < 2 {
			delay = 2*delay + 360*time.Millisecond
		}
		return delay
	})
}

func TestReadinessNeedsNoLogEntry(t *testing.T) {
	withCluster(t, 1, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		sleep(ctx, 2*time.Second)
		last, victim := leader.group().replica.raft.LastIndex(), w.nodesExcept(leader)[0]
		blockOutgoingConnections(w, victim, leader)
		sleep(ctx, 5*time.Second)
		if passesReadiness(victim) {
			t.Error("a node that cannot forward is ready")
		}
		w.net.Heal()
		sleep(ctx, 5*time.Second)
		if appended := leader.group().replica.raft.LastIndex() - last; appended > 0 || !passesReadiness(victim) {
			t.Errorf("%d entries were appended; the node's checks are %v", appended, victim.group().Health())
		}
	})
}

// blockedDestinations is a node that reaches "crm" and "mail", except for the ones listed.
type blockedDestinations string

func (b blockedDestinations) Recent() map[string]error {
	return map[string]error{"crm": b.Probe(context.Background(), "crm"), "mail": b.Probe(context.Background(), "mail")}
}

func (b blockedDestinations) Probe(_ context.Context, name string) error {
	if strings.Contains(string(b), name) {
		return errors.New("timeout")
	}
	return nil
}

func TestLeaderMovesToReachDestinations(t *testing.T) {
	tier.Require(t, tier.CI)
	for name, c := range map[string]struct {
		blocked   [3]blockedDestinations
		want      string
		elections uint64
	}{
		"only the leader":     {[3]blockedDestinations{"crm", "", ""}, "n3", 1},
		"only one can":        {[3]blockedDestinations{"crm", "", "crm"}, "n2", 1},
		"down for all":        {[3]blockedDestinations{"crm", "crm", "crm"}, "n1", 0},
		"each lacks another":  {[3]blockedDestinations{"crm", "mail", "mail"}, "n1", 0},
		"one is down for all": {[3]blockedDestinations{"crm mail", "mail", "mail"}, "n3", 1},
	} {
		t.Run(name, func(t *testing.T) {
			withSites(t, "a b c", func(ctx context.Context, w *testCluster) {
				w.mustPropose(ctx, fsm.PreferRegions{Regions: []string{"a", "c"}})
				w.await(ctx, "n1 to lead", func() bool { return w.leader() == w.nodes[0] })
				term := w.nodes[0].group().replica.raft.CurrentTerm()
				for i, n := range w.nodes {
					n.group().AddDestinations(c.blocked[i])
				}
				// The preferred region must not take leadership back, even after manualTransferGrace.
				for _, wait := range []time.Duration{15 * time.Second, tier.Pick(0, time.Minute, 15*time.Minute)} {
					sleep(ctx, wait)
					leader := w.awaitLeader(ctx)
					if elections := leader.group().replica.raft.CurrentTerm() - term; leader.name != c.want || elections != c.elections {
						w.t.Fatalf("%s leads after %d elections, want %s after %d", leader.name, elections, c.want, c.elections)
					}
				}
			})
		})
	}
}
