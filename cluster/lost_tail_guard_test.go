package cluster

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
)

// truncateLogTail removes a stopped node's entries from an index on, and leaves a torn last record in its
// write-ahead log. With index 0, the node loses only the torn record.
func truncateLogTail(ctx context.Context, t *testing.T, n *simNode, from uint64) {
	t.Helper()
	for doubt := ""; doubt == ""; {
		disk, err := storage.OpenMem(n.disk, storage.Options{NodeID: n.name})
		if err != nil {
			t.Fatal(err)
		}
		last, _ := disk.Logs().LastIndex()
		if from == 0 {
			from = last + 1
		}
		if from <= last {
			if err := disk.Logs().DeleteRange(from, last); err != nil {
				t.Fatal(err)
			}
		}
		if doubt = disk.TailDoubt(); doubt == "" {
			go func() { _ = disk.Logs().StoreLog(&raft.Log{Index: from, Term: 1, Data: make([]byte, 20000)}) }()
			sleep(ctx, time.Millisecond/2) // the power fails during the sync
			n.disk = n.disk.Crash()
		}
		_ = disk.Close() // reports the crash
	}
}

// An entry is acknowledged by the leader and one follower, which then loses it. That follower and
// the third node are a quorum, and neither has the entry.
func TestDoubtfulTailDoesNotOutvoteAGoodCopy(t *testing.T) {
	withCluster(t, 3220, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		damaged, away := w.nodesExcept(leader)[0], w.nodesExcept(leader)[1]
		w.stop(away)
		w.mustProposeOn(ctx, leader, openConversation(conversationID(0)))
		index := leader.group().Latest().Index
		w.stop(damaged)
		w.stop(leader)
		truncateLogTail(ctx, t, damaged, index)

		w.boot(away)
		for range 2 { // the doubt outlasts a restart
			w.boot(damaged)
			sleep(ctx, 10*time.Second)
			for _, n := range []*simNode{damaged, away} { // an early candidate skips the pre-vote
				if err := n.group().failover.connections.StartElection(ctx); err != nil {
					t.Fatal(err)
				}
				sleep(ctx, time.Second)
			}
			if damaged.group().replica.isLeader() || away.group().replica.isLeader() {
				t.Fatal("a node without the acknowledged entry was elected")
			}
			if c := findHealthCheck(damaged, logCheck); c.OK || !strings.Contains(c.Detail, "Start "+leader.name+", which may have the missing entries") {
				t.Errorf("the node's health says %+v", c)
			}
			for _, status := range away.group().Nodes(ctx) {
				if status.ID == damaged.name && !strings.Contains(status.Reason, "may be missing") {
					t.Errorf("the cluster's status says %q", status.Reason)
				}
			}
			w.stop(damaged)
		}

		w.boot(damaged)
		w.boot(leader)
		if s := w.healAndConverge(ctx); s.Conversations.Len() != 1 {
			t.Error("the acknowledged conversation is lost")
		}
		w.await(ctx, "the doubt to end", func() bool { return findHealthCheck(damaged, logCheck).Name == "" })
		w.stop(leader)
		w.awaitLeader(ctx) // the repaired node votes again
		w.boot(leader)
	})
}

// Every node doubts its log, and the logs differ in length.
func TestClusterRestartsWhenEveryTailIsDoubtful(t *testing.T) {
	withCluster(t, 3221, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		damaged, away := w.nodesExcept(leader)[0], w.nodesExcept(leader)[1]
		w.stop(away)
		w.mustProposeOn(ctx, leader, openConversation(conversationID(0)))
		index := leader.group().Latest().Index
		w.stop(damaged)
		w.stop(leader)
		truncateLogTail(ctx, t, damaged, index)
		truncateLogTail(ctx, t, away, 0)
		truncateLogTail(ctx, t, leader, 0)
		for _, n := range []*simNode{away, damaged, leader} {
			w.boot(n)
			sleep(ctx, 3*time.Second)
		}
		if s := w.healAndConverge(ctx); s.Conversations.Len() != 1 {
			t.Error("the acknowledged conversation is lost")
		}
	})
}
