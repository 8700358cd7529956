package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestLeaderCutOff is the smallest end-to-end scenario: a command goes through a follower, the leader is
// partitioned, and the rotation continues where it left off.
func TestLeaderCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		w := newTestCluster(t, 3, 1)
		defer w.close()
		w.setUpTeam(ctx, 3, nil)

		old := w.awaitLeader(ctx)
		for i := range 6 {
			if i == 3 {
				w.net.Isolate(old.name)
			}
			n := w.nodes[i%3]
			if n == old && i >= 3 {
				n = w.nodes[(i+1)%3]
			}
			if outcome := w.mustProposeOn(ctx, n, openConversation(conversationID(i))); !outcome.Created {
				t.Fatalf("%s: %+v", conversationID(i), outcome)
			}
			if got := assigneeOf(n.group().Latest(), conversationID(i)); got != fmt.Sprintf("a%d", i%3) {
				t.Errorf("%s went to %s, want a%d", conversationID(i), got, i%3)
			}
		}
		w.healAndConverge(ctx)
	})
}

// slowTiming has such long timeouts that only fast failover can elect a leader within seconds.
var slowTiming = RaftTimeouts{10 * time.Minute, 10 * time.Minute, 10 * time.Minute, 50 * time.Millisecond}

func withSlowElectionCluster(t *testing.T, size int, seed uint64, f func(ctx context.Context, w *testCluster, leader *simNode)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 24*time.Hour)
		defer cancel()
		w := newStoppedCluster(t, size, seed)
		defer w.close()
		w.timing = slowTiming
		for _, n := range w.nodes {
			w.boot(n)
		}
		first := w.nodes[0] // an unprompted election takes over ten minutes, which is slow even here
		w.await(ctx, "a founder", func() bool { return len(first.group().replica.servers()) > 0 })
		if err := first.group().failover.connections.StartElection(ctx); err != nil {
			w.t.Fatal(err)
		}
		w.await(ctx, "a leader", func() bool { return w.leader() != nil })
		w.setUpTeam(ctx, 3, nil)
		w.healAndConverge(ctx)
		f(ctx, w, w.awaitLeader(ctx))
	})
}

func (n *simNode) term() uint64 { return n.group().replica.raft.CurrentTerm() }

// TestDeadLeaderIsReplacedAtOnce checks that the first-ranked follower wins in a single election, with no
// competing candidates. In a cluster of five, two leaders may die in succession.
func TestDeadLeaderIsReplacedAtOnce(t *testing.T) {
	for _, size := range []int{3, 5} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			withSlowElectionCluster(t, size, 84, func(ctx context.Context, w *testCluster, leader *simNode) {
				for range size / 2 {
					term, died := leader.term(), time.Now()
					leader.host.Crash()
					w.nodes = w.nodesExcept(leader)
					defer func(dead *simNode) { w.nodes = append(w.nodes, dead) }(leader)
					leader = w.awaitLeader(ctx)
					if leader != w.nodes[0] || leader.term() != term+1 || time.Since(died) > time.Second {
						w.t.Errorf("after %s %s leads in term %d; want %s in term %d", time.Since(died), leader.name, leader.term(), w.nodes[0].name, term+1)
					}
					w.mustProposeOn(ctx, leader, setPresence(0, "away"))
					w.await(ctx, "all to have it", func() bool { // otherwise the first candidate may lack the entry and lose
						return !slices.ContainsFunc(w.nodes, func(n *simNode) bool {
							return n.group().replica.raft.LastIndex() < leader.group().replica.raft.LastIndex()
						})
					})
				}
			})
		})
	}
}

// TestLatestLeaderFailureIsInvestigated checks that a leader's death is not dropped while the previous
// leader's death, reported by a second connection, is still being investigated.
func TestLatestLeaderFailureIsInvestigated(t *testing.T) {
	for _, notified := range [][]uint64{{2, 3}, {3, 2}, {2, 3, 2}, {3}} {
		h := &fastFailover{suspicions: make(chan deadLeaderSuspicion, 1)}
		for _, term := range notified {
			h.queueSuspicion(deadLeaderSuspicion{term: term})
		}
		if s := <-h.suspicions; s.term != 3 || len(h.suspicions) != 0 {
			t.Errorf("told of deaths in terms %d: looks into %d, and %d more", notified, s.term, len(h.suspicions))
		}
	}
}

// TestNextCandidateRunsWhenFirstLacksEntries checks that when the first candidate's log is too short to win,
// the second runs without waiting for the heartbeat timeout.
func TestNextCandidateRunsWhenFirstLacksEntries(t *testing.T) {
	tier.Require(t, tier.CI)
	withSlowElectionCluster(t, 3, 85, func(ctx context.Context, w *testCluster, leader *simNode) {
		others, term := w.nodesExcept(leader), leader.term()
		w.net.CutOneWay(leader.name, others[0].name)
		w.mustProposeOn(ctx, leader, setPresence(0, "away"))
		w.await(ctx, "the other to have it", func() bool {
			return others[1].group().replica.raft.LastIndex() == leader.group().replica.raft.LastIndex()
		})
		if others[0].group().replica.raft.LastIndex() >= leader.group().replica.raft.LastIndex() {
			t.Fatal("void: the first candidate lacks nothing")
		}
		leader.host.Crash()
		w.net.Heal()
		died := time.Now()
		w.nodes = others
		defer func() { w.nodes = append(w.nodes, leader) }()
		if next := w.awaitLeader(ctx); next != others[1] || next.term() != term+2 || time.Since(died) > time.Second {
			t.Errorf("after %s %s leads in term %d, want %s in term %d", time.Since(died), next.name, next.term(), others[1].name, term+2)
		}
	})
}

// TestFastFailoverNeedsADeadLeader checks that only a refused connection to the current leader triggers it, once.
func TestFastFailoverNeedsADeadLeader(t *testing.T) {
	withSlowElectionCluster(t, 3, 86, func(ctx context.Context, w *testCluster, leader *simNode) {
		others := w.nodesExcept(leader)
		var stood, probed atomic.Int64
		notified := func(on *simNode, lost string, response error) (int64, int64) {
			stood.Store(0)
			probed.Store(0)
			h := on.group().failover
			h.connections.Probe = func(_ context.Context, address string) error {
				if address != leader.name {
					t.Errorf("looked at %s, the leader is %s", address, leader.name)
				}
				probed.Add(1)
				return response
			}
			h.connections.StartElection = func(context.Context) error { stood.Add(1); return nil }
			h.onConnectionLost(lost)
			sleep(ctx, 5*time.Second)
			return probed.Load(), stood.Load()
		}
		rejected := fmt.Errorf("probe: %w", os.NewSyscallError("connect", syscall.ECONNREFUSED))
		for _, c := range []struct {
			name           string
			on             *simNode
			lost           string
			answer         error
			probed, stands int64
		}{
			{"the port is open", others[0], leader.name, nil, probeCount, 0},
			{"time-out", others[0], leader.name, context.DeadlineExceeded, 1, 0},
			{"reset", others[0], leader.name, syscall.ECONNRESET, 1, 0},
			{"no route", others[0], leader.name, syscall.EHOSTUNREACH, 1, 0},
			{"another follower is lost", others[0], others[1].name, rejected, 0, 0},
			{"the leader itself is told", leader, leader.name, rejected, 0, 0},
			{"the leader loses a follower", leader, others[0].name, rejected, 0, 0},
			{"dead", others[0], leader.name, rejected, 1, 1},
			{"dead, told again in the same term", others[0], leader.name, rejected, 0, 0},
			{"dead, the second candidate", others[1], leader.name, rejected, 1, 1},
		} {
			if probed, stands := notified(c.on, c.lost, c.answer); probed != c.probed || stands != c.stands {
				t.Errorf("%s: looked %d times and stood %d times, want %d and %d", c.name, probed, stands, c.probed, c.stands)
			}
		}
	})
}

// TestFastFailoverIgnoresOlderTerm covers a leadership transfer during the probe.
func TestFastFailoverIgnoresOlderTerm(t *testing.T) {
	withSlowElectionCluster(t, 3, 87, func(ctx context.Context, w *testCluster, leader *simNode) {
		var looked atomic.Bool // later probes come from the cluster's shutdown
		for _, n := range w.nodesExcept(leader) {
			h := n.group().failover
			h.connections.Probe = func(context.Context, string) error {
				if looked.Swap(true) {
					return nil
				}
				if err := leader.group().Transfer(ctx); err != nil {
					t.Error(err)
				}
				w.awaitLeader(ctx, leader)
				return syscall.ECONNREFUSED
			}
			h.connections.StartElection = func(context.Context) error {
				t.Errorf("%s stands against a leader that has followed", n.name)
				return nil
			}
		}
		term := leader.term()
		w.nodesExcept(leader)[1].group().failover.onConnectionLost(leader.name)
		next := w.awaitLeader(ctx, leader)
		sleep(ctx, 5*time.Second)
		if w.leader() != next || next.term() != term+1 {
			t.Errorf("term %d became %d", term, next.term())
		}
	})
}

// TestFalseSuspicionCostsOneElection makes both followers suspect a live leader. The leader must be deposed
// only once, and nothing may be lost.
func TestFalseSuspicionCostsOneElection(t *testing.T) {
	withSlowElectionCluster(t, 3, 88, func(ctx context.Context, w *testCluster, leader *simNode) {
		term := leader.term()
		for _, n := range w.nodesExcept(leader) {
			n.group().failover.connections.Probe = func(context.Context, string) error { return syscall.ECONNREFUSED }
			n.group().failover.onConnectionLost(leader.name)
		}
		next := w.awaitLeader(ctx, leader)
		w.mustProposeOn(ctx, leader, setPresence(0, "away"))
		sleep(ctx, 5*time.Second)
		if w.leader() != next || next.term() != term+1 || next != w.nodesExcept(leader)[0] {
			t.Errorf("%s leads in term %d after one mistake in term %d", next.name, next.term(), term)
		}
		w.healAndConverge(ctx)
	})
}

// TestFailoverCandidateRank checks a node's rank among the voters that can succeed the leader.
func TestFailoverCandidateRank(t *testing.T) {
	servers := []raft.Server{{ID: "d"}, {ID: "b", Suffrage: raft.Nonvoter}, {ID: "c"}, {ID: "a"}, {ID: "e"}}
	for id, want := range map[raft.ServerID]int{"d": 1, "c": 0, "e": 2} {
		if rank, voter := candidateRank(servers, id, "a"); rank != want || !voter {
			t.Errorf("%s: place %d, voter %t; want place %d", id, rank, voter, want)
		}
	}
	for _, id := range []raft.ServerID{"b", "z"} {
		if _, voter := candidateRank(servers, id, "a"); voter {
			t.Errorf("%s may stand and is no voter", id)
		}
	}
}

// TestStartElectionTimesOut covers a Raft that stays busy for too long, and a node that stops.
func TestStartElectionTimesOut(t *testing.T) {
	done := make(chan struct{})
	b := newRaftRPCFilter(wire.Transport{}, nil, nil, nil, done)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := b.startElection(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("busy: %v", err)
	}
	close(done)
	if err := b.startElection(t.Context()); !errors.Is(err, errStopping) {
		t.Errorf("stopping: %v", err)
	}
}
