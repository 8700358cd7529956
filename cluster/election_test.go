package cluster

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

var benchmarkRTTs = [3][3]time.Duration{
	{0, 40 * time.Millisecond, 160 * time.Millisecond},
	{40 * time.Millisecond, 0, 90 * time.Millisecond},
	{160 * time.Millisecond, 90 * time.Millisecond, 0},
}

// withLoadedCluster runs f while n1 leads, and the last node causes an entry at each interval. Node i is in
// region regions[i] of the benchmarks' layout.
func withLoadedCluster(t *testing.T, regions []int, seed uint64, interval time.Duration, f func(context.Context, *testCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		w := newStoppedCluster(t, len(regions), seed)
		w.setRegionRTTs(regions, benchmarkRTTs)
		w.snapshots = SnapshotPolicy{}
		for _, n := range w.nodes {
			w.boot(n)
		}
		defer w.close()
		defer cancel()
		w.setUpTeam(ctx, 3, nil)
		w.healAndConverge(ctx)
		w.transferTo(ctx, w.nodes[0])
		loaded := w.nodes[len(regions)-1].group()
		go func() {
			for ; ctx.Err() == nil; sleep(ctx, interval) {
				_, _ = loaded.Fence(ctx) // fails during elections
			}
		}()
		f(ctx, w)
	})
}

func (w *testCluster) transferTo(ctx context.Context, n *simNode) {
	w.t.Helper()
	w.await(ctx, n.name+" to lead", func() bool {
		_, err := n.group().Members.Transfer(ctx, n.nodeID())
		return err == nil && w.leader() == n
	})
}

// TestSlowDisksElectALeader asserts the bound of the availability guarantee.
func TestSlowDisksElectALeader(t *testing.T) {
	tier.Require(t, tier.All)
	losses := map[string]func(context.Context, *testCluster){
		"crash":     func(_ context.Context, w *testCluster) { w.powerOff(w.nodes[0]) },
		"isolation": func(_ context.Context, w *testCluster) { w.net.Isolate(w.nodes[0].name) },
		"partition of all": func(ctx context.Context, w *testCluster) {
			for _, n := range w.nodes {
				w.net.Isolate(n.name)
			}
			sleep(ctx, 5*time.Second)
			w.net.Heal()
		},
	}
	for name, loseLeader := range losses {
		for _, sync := range []time.Duration{150 * time.Millisecond, 800 * time.Millisecond, 2 * time.Second} {
			for _, seed := range tier.Seeds(20) {
				t.Run(fmt.Sprint(name, "/", sync, "/", seed), func(t *testing.T) {
					withLoadedCluster(t, make([]int, 3+2*(seed%2)), seed, sync, func(ctx context.Context, w *testCluster) {
						for _, n := range w.nodes {
							n.disk.SetWriteDelay(sync)
							n.disk.SyncVotesTwice()
						}
						sleep(ctx, randomDuration(w.rng, 2*time.Second, 10*time.Second))
						term := w.nodes[0].term()
						loseLeader(ctx, w)
						lost := time.Now()
						soon, cancel := context.WithTimeout(ctx, 5*time.Second+60*sync)
						defer cancel()
						w.await(soon, "a new leader", func() bool { return w.leader() != nil && w.leader().term() > term })
						w.t.Logf("a leader is ready after %d syncs and %d terms", time.Since(lost)/sync, w.leader().term()-term)
						if _, failed := propose(ctx, w.leader(), time.Minute, openConversation("c"), "c"); failed != nil {
							w.t.Error(failed)
						}
						for _, n := range w.nodes {
							n.disk.SetWriteDelay(time.Millisecond)
						}
					})
				})
			}
		}
	}
}

// TestSilentLeaderIsReplacedInTime asserts, in virtual time, 300 ms of silence plus three round trips.
func TestSilentLeaderIsReplacedInTime(t *testing.T) {
	tier.Require(t, tier.CI)
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		regions []int
		lost    int
		limit   time.Duration
	}{
		"three in one site": {[]int{0, 0, 0}, 1, 350 * ms},
		"five in one site":  {[]int{0, 0, 0, 0, 0}, 1, 350 * ms},
		"a region":          {[]int{0, 0, 1, 1, 2}, 2, 600 * ms},
	} {
		t.Run(name, func(t *testing.T) {
			withLoadedCluster(t, c.regions, tier.Seed(), 50*ms, func(ctx context.Context, w *testCluster) {
				var outages []time.Duration
				for round := range 5 {
					w.transferTo(ctx, w.nodes[0])
					sleep(ctx, 6*time.Second)
					for _, n := range w.nodes[:c.lost] {
						w.net.Isolate(n.name)
					}
					lost := time.Now()
					w.mustProposeOn(ctx, w.nodes[2], openConversation(conversationID(round)))
					outages = append(outages, time.Since(lost))
					w.net.Heal()
					sleep(ctx, time.Second) // the old leader learns of the election
				}
				slices.Sort(outages)
				w.t.Log(outages)
				if outages[len(outages)/2] > c.limit {
					w.t.Errorf("writes stopped for %v, want a median of at most %s", outages, c.limit)
				}
			})
		})
	}
}

// TestOneVoteForUnknownCandidates matters because Raft sees all unknown candidates under one id.
func TestOneVoteForUnknownCandidates(t *testing.T) {
	withCluster(t, 73, func(_ context.Context, t *testing.T, w *testCluster, leader *simNode) {
		voter, sender := w.nodesExcept(leader)[0], w.nodesExcept(leader)[1]
		w.stop(leader)
		sender.group().overview.fitness.resignation.begin(peer{}) // neither node campaigns meanwhile
		voter.group().overview.fitness.resignation.begin(peer{})
		transport := sender.group().failover.connections.Transport.(*raftRPCFilter).Transport
		end := logEndOf(voter.group().replica.raft)
		for _, c := range []struct {
			candidate    string
			extraEntries uint64
			want         bool
		}{{"n4", 0, false}, {"n4", 1, true}, {"n5", 2, false}, {"n4", 1, true}} {
			request := &raft.RequestVoteRequest{
				RPCHeader:          raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(c.candidate), Addr: []byte("reused")},
				Term:               end.Term + 10,
				LastLogTerm:        end.Term,
				LastLogIndex:       end.Index + c.extraEntries,
				LeadershipTransfer: true,
			}
			var response raft.RequestVoteResponse
			if err := transport.RequestVote(raft.ServerID(voter.name), "", request, &response); err != nil || response.Granted != c.want {
				t.Errorf("%+v: granted %t, error %v", c, response.Granted, err)
			}
		}
	})
}

// TestElectionTimerShrinksWhenDisksRecover checks that a passing slowness of the disks causes no long outage.
func TestElectionTimerShrinksWhenDisksRecover(t *testing.T) {
	withCluster(t, 74, func(ctx context.Context, _ *testing.T, w *testCluster, _ *simNode) {
		for _, n := range w.nodes {
			n.disk.SetWriteDelay(5 * time.Second)
		}
		sleep(ctx, 2*timeoutTuneInterval)
		for _, n := range w.nodes {
			w.net.Isolate(n.name)
		}
		sleep(ctx, time.Minute)
		for _, n := range w.nodes {
			n.disk.SetWriteDelay(time.Millisecond)
		}
		w.net.Heal()
		soon, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		w.awaitLeader(soon)
	})
}

func TestChooseCandidate(t *testing.T) {
	silent := memberStats{HasLeaderContact: true, Leader: "old", ContactMs: 250}
	for name, c := range map[string]struct {
		change func(a, b *memberStats)
		want   string
	}{
		"equal voters":          {func(_, _ *memberStats) {}, "a"},
		"a full disk":           {func(a, _ *memberStats) { a.DiskFull = true }, "b"},
		"a later log":           {func(_, b *memberStats) { b.LogEnd.Index, b.DiskFull = 1, true }, "b"},
		"one hears the leader":  {func(_, b *memberStats) { b.ContactMs = 100 }, ""},
		"an election has begun": {func(_, b *memberStats) { b.HasLeaderContact, b.Leader = false, "" }, ""},
	} {
		reports := []voterStats{{peer: peer{id: "a"}, stats: Stats{Member: silent}}, {peer: peer{id: "b"}, stats: Stats{Member: silent}}}
		c.change(&reports[0].stats.Member, &reports[1].stats.Member)
		if got := chooseCandidate(reports, "old", 2, store.NewState()); got != c.want {
			t.Errorf("%s: the candidate is %q, want %q", name, got, c.want)
		}
	}
}

// TestEarlyWritesFollowUnappliedTimestamps gives the new leader a slow clock, and entries that it has not applied.
func TestEarlyWritesFollowUnappliedTimestamps(t *testing.T) {
	withLoadedCluster(t, []int{2, 0, 1}, 75, 10*time.Millisecond, func(ctx context.Context, w *testCluster) {
		sleep(ctx, 6*time.Second)
		for _, n := range w.nodes[1:] {
			n.skew.Store(int64(-3 * time.Second))
		}
		_, _ = propose(ctx, w.nodes[0], 5*time.Millisecond, openConversation("uncommitted"), "uncommitted")
		w.net.Isolate(w.nodes[0].name)
		w.mustProposeOn(ctx, w.nodes[1], openConversation("early"))
		leader := w.awaitLeader(ctx, w.nodes[0])
		var previousMs int64
		for index := leader.group().AppliedIndex() - 10; index <= leader.group().AppliedIndex(); index++ {
			if _, entry, ok := commandAt(w.t, leader, index); ok {
				if entry.TimeMs < previousMs {
					w.t.Errorf("entry %d is stamped %d, after %d", index, entry.TimeMs, previousMs)
				}
				previousMs = entry.TimeMs
			}
		}
	})
}
