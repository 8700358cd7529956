package cluster

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// These tests detect changes in the Raft library; see "Upgrade the libraries" in README.md.

func TestMissingKeyOfRaftStatsIsAnError(t *testing.T) {
	complete := map[string]string{"last_log_term": "1", "last_log_index": "2", "last_snapshot_term": "0", "last_snapshot_index": "0"}
	for key := range complete {
		stats := maps.Clone(complete)
		delete(stats, key)
		_, _, err := parseRaftStats(stats)
		wantDetail(t, fmt.Sprint(err), key)
	}
}

func TestRequestOfTermZeroChangesNothing(t *testing.T) {
	withCluster(t, 35, func(ctx context.Context, t *testing.T, _ *testCluster, leader *simNode) {
		response, err := leader.group().overview.fitness.mainLoop.injectRPC(ctx, newIgnoredAppend())
		if err != nil {
			t.Fatal(err)
		}
		if response.(*raft.AppendEntriesResponse).Success {
			t.Error("the request was accepted")
		}
		if !leader.group().replica.isLeader() {
			t.Error("the leader has stepped down")
		}
	})
}

func TestPreVoteStoresNothing(t *testing.T) {
	withScriptedPeers(t, 38, func(_ context.Context, t *testing.T, _ *testCluster, n *simNode, a, _ scriptedPeer) {
		term, last := n.group().replica.raft.CurrentTerm(), lastEntry(t, n)
		request := &raft.RequestPreVoteRequest{RPCHeader: a.header, Term: term + 1, LastLogIndex: last.Index, LastLogTerm: last.Term}
		var response raft.RequestPreVoteResponse
		if err := a.RequestPreVote(raft.ServerID(n.name), "", request, &response); err != nil {
			t.Fatal(err)
		}
		if !response.Granted {
			t.Error("the pre-vote was denied")
		}
		if got := n.group().replica.raft.CurrentTerm(); got != term {
			t.Errorf("term %d, want %d", got, term)
		}
	})
}

func TestRestartedVoterCostsNoElection(t *testing.T) {
	withCluster(t, 36, func(ctx context.Context, t *testing.T, w *testCluster, _ *simNode) {
		for _, restarted := range w.nodes[:2] {
			for _, n := range w.nodes {
				w.transferTo(ctx, n)
				sleep(ctx, time.Second)
			}
			w.stop(restarted)
			w.boot(restarted)
			sleep(ctx, 5*time.Second)
			leader := w.awaitLeader(ctx)
			before := leader.group().replica.raft.CurrentTerm()
			w.net.Isolate(leader.name)
			if got := w.awaitLeader(ctx, leader).group().replica.raft.CurrentTerm() - before; got != 1 {
				t.Errorf("after a restart of %s, the failover used %d terms, want 1", restarted.name, got)
			}
			w.healAndConverge(ctx)
		}
	})
}

// If the library learns to campaign until a demotion commits, remove the exception from the guarantees.
func TestUnfinishedDemotionBlocksTheElection(t *testing.T) {
	withCluster(t, 37, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		leaving, staying := w.nodesExcept(leader)[0], w.nodesExcept(leader)[1]
		w.net.Cut(leader.name, staying.name)
		leader.group().replica.raft.DemoteVoter(raft.ServerID(leaving.name), 0, 0)
		sleep(ctx, 50*time.Millisecond)
		w.net.Isolate(leader.name)
		sleep(ctx, 20*time.Second)
		for _, n := range []*simNode{leaving, staying} {
			wantDetail(t, fmt.Sprint(n.group().overview.nodeStatuses(ctx)), "#unfinished-demotion")
		}
		w.net.Heal()
		w.mustPropose(ctx, openConversation("after"))
	})
}
