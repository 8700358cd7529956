package cluster

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/scripts/tier"
)

func withSettledLeader(t *testing.T, size int, roundTrip time.Duration, test func(context.Context, *testCluster, *simNode)) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		w := newStoppedCluster(t, size, 7)
		w.setRegionRTTs([]int{0, 1, 2}, uniformRTTs(roundTrip))
		for _, n := range w.nodes {
			w.boot(n)
		}
		defer w.close()
		w.setUpTeam(ctx, 3, nil)
		sleep(ctx, 3*time.Second)
		test(ctx, w, w.awaitLeader(ctx))
	})
}

func hasQuorumContact(n *simNode) bool {
	_, isRecent := n.group().QuorumContact()
	return isRecent
}

// TestHealthyLeaderKeepsQuorumContact loads a cluster whose disks are slow, and which has lost a voter if it can.
func TestHealthyLeaderKeepsQuorumContact(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, c := range []struct {
		size      int
		roundTrip time.Duration
	}{{1, 0}, {3, 2 * time.Millisecond}, {3, 300 * time.Millisecond}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			withSettledLeader(t, c.size, c.roundTrip, func(ctx context.Context, w *testCluster, leader *simNode) {
				for _, n := range w.nodes {
					n.disk.SetWriteDelay(100 * time.Millisecond)
				}
				var writers sync.WaitGroup
				defer writers.Wait()
				for i := range 500 {
					writers.Go(func() {
						open := constantCommand(openConversation(conversationID(i)))
						if _, _, err := w.proposeWithRetry(ctx, always(leader), 3*time.Second, open, fmt.Sprint("open-", i)); err != nil {
							t.Errorf("write %d: %v", i, err)
						}
					})
					if i == 250 && c.size > 1 {
						w.net.Isolate(w.nodesExcept(leader)[0].name)
					}
					sleep(ctx, 10*time.Millisecond)
					for _, n := range w.nodes {
						if got := hasQuorumContact(n); got != (n == leader) {
							t.Fatalf("step %d: contact of %s is %t, and %s leads", i, n.name, got, leader.name)
						}
					}
				}
			})
		})
	}
}

// TestQuorumContactEndsBeforeRaftNotices cuts off a leader whose main loop waits for its disk.
func TestQuorumContactEndsBeforeRaftNotices(t *testing.T) {
	for _, roundTrip := range []time.Duration{2 * time.Millisecond, 300 * time.Millisecond} {
		withSettledLeader(t, 3, roundTrip, func(ctx context.Context, w *testCluster, leader *simNode) {
			changed := leader.group().LeaderChanged()
			leader.disk.DelayNextWrite(2 * time.Second)
			go func() { _, _ = leader.group().Fence(ctx) }()
			sleep(ctx, 10*time.Millisecond)
			w.net.Isolate(leader.name)
			sleep(ctx, LANTiming.Heartbeat+roundTrip)
			if !leader.group().HasAppliedOwnTerm() {
				t.Fatal("Raft has noticed, so the test proves nothing")
			}
			if hasQuorumContact(leader) {
				t.Errorf("round trip %s: the leader has contact after the window", roundTrip)
			}
			select {
			case <-changed:
			case <-time.After(5 * time.Second):
				t.Error("the end of leadership was not announced")
			}
		})
	}
}

// TestVoterConfirmsNoEarlierTerm sends the heartbeat that a paused leader sends when it resumes.
func TestVoterConfirmsNoEarlierTerm(t *testing.T) {
	withSettledLeader(t, 3, 2*time.Millisecond, func(ctx context.Context, w *testCluster, former *simNode) {
		term, _ := former.group().QuorumContact()
		if err := former.group().Transfer(ctx); err != nil {
			t.Fatal(err)
		}
		voter := raft.ServerID(w.awaitLeader(ctx, former).name)
		sleep(ctx, time.Second)
		heartbeat := &raft.AppendEntriesRequest{Term: term}
		heartbeat.RPCHeader = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(former.name), Addr: []byte(former.name)}
		connections := former.group().connections
		if err := connections.Transport.AppendEntries(voter, "", heartbeat, &raft.AppendEntriesResponse{}); err != nil {
			t.Fatal(err)
		}
		sleep(ctx, 50*time.Millisecond)
		if connections.hasConfirmedTerm(voter, term, LANTiming.Heartbeat) {
			t.Error("a voter in a later term has confirmed the former leader")
		}
	})
}
