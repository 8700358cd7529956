package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// longestRequestDuring runs f under load through the given nodes and returns the highest latency. Each
// request has a long timeout and must succeed.
func longestRequestDuring(ctx context.Context, t *testing.T, w *testCluster, through []*simNode, f func()) time.Duration {
	t.Helper()
	load, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	var mu sync.Mutex
	longest := time.Duration(0)
	for _, n := range through {
		wg.Go(func() {
			for i := 0; load.Err() == nil; i++ {
				start := time.Now()
				id := store.ConversationID(n.name + string(conversationID(i)))
				if outcome, failed := propose(ctx, n, 5*time.Second, openConversation(id), string(id)); failed != nil || outcome.Rejection != nil {
					t.Errorf("%s: %v %v", n.name, failed, outcome.Rejection)
				}
				mu.Lock()
				longest = max(longest, time.Since(start))
				mu.Unlock()
				sleep(load, 2*time.Millisecond)
			}
		})
	}
	sleep(ctx, 100*time.Millisecond)
	f()
	sleep(ctx, 2*time.Second)
	stop()
	wg.Wait()
	return longest
}

// TestTransferBeforeAStop checks that clients do not notice a graceful stop, whereas a dead leader costs an
// election.
func TestTransferBeforeAStop(t *testing.T) {
	tier.Require(t, tier.All)
	withCluster(t, 61, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		handed := longestRequestDuring(ctx, t, w, w.nodesExcept(leader), func() {
			if err := leader.group().Transfer(ctx); err != nil {
				t.Error(err)
			}
			w.stop(leader)
		})
		if handed >= LANTiming.Heartbeat {
			t.Errorf("a transfer kept a call waiting for %s, an election takes %s", handed, LANTiming.Heartbeat)
		}
		w.boot(leader)
		w.healAndConverge(ctx)
		sleep(ctx, time.Second)
		leader = w.awaitLeader(ctx)
		// Send load through the followers only: only their requests must succeed.
		died := longestRequestDuring(ctx, t, w, w.nodesExcept(leader), func() { w.net.Isolate(leader.name) })
		if died < LANTiming.Heartbeat {
			t.Errorf("void: an election took only %s", died)
		}
		t.Logf("longest call: %s with a transfer, %s with an election", handed, died)
	})
}

// TestTransferPicksCaughtUpVoter checks that leadership never goes to a dead or lagging node, which Raft
// itself might choose.
func TestTransferPicksCaughtUpVoter(t *testing.T) {
	withCluster(t, 62, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		dead := w.nodesExcept(leader)[0]
		w.stop(dead)
		for range 6 {
			leader = w.awaitLeader(ctx)
			start := time.Now()
			if err := leader.group().Transfer(ctx); err != nil {
				t.Fatal(err)
			}
			next := w.awaitLeader(ctx, leader)
			if took := time.Since(start); took > LANTiming.Heartbeat {
				t.Errorf("from %s to %s took %s", leader.name, next.name, took)
			}
			sleep(ctx, time.Second)
		}
	})
	withCluster(t, 63, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		behind, able := w.nodesExcept(leader)[0], w.nodesExcept(leader)[1]
		w.net.Cut(leader.name, behind.name)
		for i := range 2 * maxTransferLag {
			w.mustProposeOn(ctx, leader, openConversation(conversationID(i)))
		}
		w.net.Heal() // it responds immediately but has not caught up yet
		successor, ok := leader.group().transfer.pickSuccessor(ctx, anySuccessor)
		if !ok || successor.id != able.name {
			t.Errorf("the successor is %q, want %s", successor.id, able.name)
		}
	})
}

// TestCloseOfACutOffNode checks that Close does not wait for requests that get no response.
func TestCloseOfACutOffNode(t *testing.T) {
	withCluster(t, 65, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		for _, n := range []*simNode{leader, w.nodesExcept(leader)[0]} {
			w.net.Isolate(n.name)
			sleep(ctx, 500*time.Millisecond)
			start := time.Now()
			w.stop(n)
			if took := time.Since(start); took > time.Second {
				t.Errorf("%s took %s to close", n.name, took)
			}
			w.net.Heal()
			w.boot(n)
			w.healAndConverge(ctx)
		}
	})
}

// TestTransferWithoutSuccessorFails expects an error, and that the node stays leader if it can.
func TestTransferWithoutSuccessorFails(t *testing.T) {
	withCluster(t, 64, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		if err := leader.group().transfer.transfer(ctx, func(voterStats) bool { return false }); !errors.Is(err, ErrNoSuccessor) {
			t.Errorf("got %v, want ErrNoSuccessor", err)
		}
		if w.leader() != leader {
			t.Error("it does not lead any more")
		}
		w.mustProposeOn(ctx, leader, openConversation("c"))
		follower := w.nodesExcept(leader)[0]
		if err := follower.group().Transfer(ctx); err != nil {
			t.Errorf("a follower has nothing to hand over: %v", err)
		}
		if !slices.Contains([]*simNode{leader}, w.leader()) {
			t.Error("leadership moved")
		}
	})
}

// TestNoSecondTransferToASlowNode guards against a hang: Raft's transfer goroutine may block forever on a
// second transfer to a node that did not receive the end of the log in time.
func TestNoSecondTransferToASlowNode(t *testing.T) {
	withCluster(t, 66, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		slow := w.nodesExcept(leader)[0]
		to := func(r voterStats) bool { return r.peer.id == slow.name }
		handover := leader.group().transfer
		// The node responds in time but appends entries too slowly for a transfer. Only the connection that
		// Raft uses is slow.
		leader.disk.SetWriteDelay(0)
		slow.disk.SetWriteDelay(2 * LANTiming.Election)
		load, stop := context.WithCancel(ctx)
		var wg sync.WaitGroup
		wg.Go(func() {
			for load.Err() == nil {
				if _, err := leader.group().Fence(load); err != nil {
					return
				}
			}
		})
		_, first := handover.transferOnce(ctx, to)
		_, again := handover.pickSuccessor(ctx, func(r voterStats) bool {
			return to(r) && !handover.stuck.has(leader.group().replica.raft.CurrentTerm(), r.peer.id, true)
		})
		_, second := handover.transferOnce(ctx, to)
		stop()
		wg.Wait()
		if first == nil || errors.Is(first, ErrNoSuccessor) {
			t.Fatalf("void: the first transfer: %v", first)
		}
		if again || !errors.Is(second, ErrNoSuccessor) {
			t.Errorf("the second transfer: %v, want ErrNoSuccessor", second)
		}
		slow.disk.SetWriteDelay(time.Millisecond)
		w.healAndConverge(ctx)
	})
}

// TestTransfersAreSerialized checks that a transfer that begins during another one does not choose the
// successor that the first is about to find too slow.
func TestTransfersAreSerialized(t *testing.T) {
	withCluster(t, 67, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		slow := w.nodesExcept(leader)[0]
		slow.disk.SetWriteDelay(4 * LANTiming.Election)
		w.mustProposeOn(ctx, leader, openConversation(conversationID(0)))
		results := make(chan error, 2)
		for range 2 {
			go func() {
				_, err := leader.group().transfer.transferOnce(ctx, func(r voterStats) bool { return r.peer.id == slow.name })
				results <- err
			}()
		}
		if first, second := <-results, <-results; first == nil || errors.Is(first, ErrNoSuccessor) || !errors.Is(second, ErrNoSuccessor) {
			t.Errorf("the transfers ended with %v and %v, want a timeout and ErrNoSuccessor", first, second)
		}
		slow.disk.SetWriteDelay(time.Millisecond)
		w.healAndConverge(ctx)

		// A leader that keeps its term must not be left without a successor for ever.
		sleep(ctx, stalledTransferBackoff)
		if _, err := leader.group().Members.Transfer(ctx, slow.name); err != nil {
			t.Errorf("the transfer to the node that has recovered: %v", err)
		}
	})
}

// TestEveryHandoverAvoidsAFaultyVoter gives the fault to the follower that would otherwise win: the nearer one, with the lower id.
func TestEveryHandoverAvoidsAFaultyVoter(t *testing.T) {
	tier.Require(t, tier.CI)
	faults := map[string]func(*simNode){
		"full disk":   func(n *simNode) { n.disk.SetSpace(memdisk.Space{Free: 1 << 20, Total: 100 << 30, Known: true}) },
		"wrong clock": func(n *simNode) { n.skew.Store(int64(time.Hour)) },
		"slow syncs":  func(n *simNode) { n.disk.SetWriteDelay(1500 * time.Millisecond) },
	}
	handovers := map[string]func(context.Context, *simNode) error{
		"stop":    func(ctx context.Context, n *simNode) error { return n.group().Transfer(ctx) },
		"removal": func(ctx context.Context, n *simNode) error { return n.group().Members.Remove(ctx, n.name) },
		"transfer": func(ctx context.Context, n *simNode) error {
			_, err := n.group().Members.Transfer(ctx, "")
			return err
		},
	}
	for fault, inject := range faults {
		for reason, handOver := range handovers {
			t.Run(fault+"/"+reason, func(t *testing.T) {
				withCluster(t, 66, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
					faulty, healthy := w.nodesExcept(leader)[0], w.nodesExcept(leader)[1]
					w.net.SetLatency(leader.name, healthy.name, time.Millisecond)
					sleep(ctx, 2*time.Second) // the last entries of the setup are stored
					inject(faulty)
					sleep(ctx, 6*time.Second)
					term := leader.term()
					// The next leader postpones a removal while the slow voter is still storing its vote.
					if err := handOver(ctx, leader); err != nil && errorCode(err) != CodeNoQuorum {
						t.Fatal(err)
					}
					if next := w.awaitLeader(ctx); next != healthy || next.term() != term+1 {
						t.Errorf("%s leads after %d elections, want %s after one", next.name, next.term()-term, healthy.name)
					}
				})
			})
		}
	}
}

func TestSingleVoterDoesNotWaitForASuccessor(t *testing.T) {
	withLoadedCluster(t, []int{0}, 67, time.Second, func(ctx context.Context, w *testCluster) {
		start := time.Now()
		if err := w.nodes[0].group().Transfer(ctx); !errors.Is(err, ErrNoSuccessor) || time.Since(start) > 0 {
			w.t.Errorf("got %v after %s of virtual time, want ErrNoSuccessor at once", err, time.Since(start))
		}
	})
}
