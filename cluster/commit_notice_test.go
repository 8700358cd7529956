package cluster

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestFollowerRespondsWithoutCommitDelay checks that on an idle cluster a follower responds without waiting
// for Raft's next commit index update.
func TestFollowerRespondsWithoutCommitDelay(t *testing.T) {
	tier.Require(t, tier.CI)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		w := newStoppedCluster(t, 3, 81)
		defer w.close()
		w.timing.Commit = 2 * time.Second
		for _, n := range w.nodes {
			w.boot(n)
		}
		w.setUpTeam(ctx, 3, nil)
		w.healAndConverge(ctx)
		leader := w.awaitLeader(ctx)
		for _, n := range w.nodesExcept(leader) {
			for i := range 5 {
				sleep(ctx, 20*time.Second) // no entries, and no traffic except heartbeats
				start := time.Now()
				w.mustProposeOn(ctx, n, openConversation(conversationID(i)))
				if took := time.Since(start); took > 20*time.Millisecond {
					t.Errorf("%s took %s for a call", n.name, took)
				}
			}
		}
	})
}

// TestCommitNoticeCoversOnlyCommittedEntries checks that only a leader issues a commit notice, that it covers
// only committed entries, and that a node with a different log rejects it.
func TestCommitNoticeCoversOnlyCommittedEntries(t *testing.T) {
	withCluster(t, 82, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		follower := w.nodesExcept(leader)[0]
		if n := follower.group().proposer.notice(); n != nil {
			t.Errorf("a follower says what is committed: %+v", n)
		}
		index := w.mustProposeOn(ctx, leader, openConversation("c")).Index
		notice := leader.group().proposer.notice()
		if notice == nil || notice.Index != index || notice.Term != leader.group().replica.raft.CurrentTerm() {
			t.Fatalf("after entry %d: %+v", index, notice)
		}
		if commit := leader.group().replica.raft.CommitIndex(); notice.Index > commit {
			t.Errorf("it says %d, committed is %d", notice.Index, commit)
		}
		before := follower.group().replica.raft.CommitIndex()
		for name, change := range map[string]func(*raft.AppendEntriesRequest){
			"another entry at this index": func(r *raft.AppendEntriesRequest) { r.PrevLogTerm += 7 },
			"an entry it lacks":           func(r *raft.AppendEntriesRequest) { r.PrevLogEntry += 7 },
		} {
			violations := notice.request()
			change(violations)
			violations.LeaderCommitIndex = before + 100
			result, err := follower.group().forwarder().injectRPC(ctx, violations)
			response, ok := result.(*raft.AppendEntriesResponse)
			if after := follower.group().replica.raft.CommitIndex(); err != nil || !ok || response.Success || after > index {
				t.Errorf("%s: answer %+v, %v, commit %d to %d", name, result, err, before, after)
			}
		}
		w.net.Isolate(leader.name)
		w.awaitLeader(ctx, leader)
		if n := leader.group().proposer.notice(); n != nil {
			t.Errorf("a node that lost leadership says what is committed: %+v", n)
		}
		w.healAndConverge(ctx)
	})
}

// TestConsecutiveRequestsHaveNoCommitDelay checks that when two requests finish in quick succession, neither
// waits for Raft's next commit index update.
func TestConsecutiveRequestsHaveNoCommitDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		w := newStoppedCluster(t, 3, 83)
		defer w.close()
		w.timing.Commit = 2 * time.Second
		for _, n := range w.nodes {
			w.boot(n)
		}
		w.setUpTeam(ctx, 3, nil)
		w.healAndConverge(ctx)
		leader := w.awaitLeader(ctx)
		n := w.nodesExcept(leader)[0]
		w.net.SetLatency(leader.name, n.name, 5*time.Millisecond)
		for step := range 60 {
			// gap separates two requests, after which the cluster is idle. The second finishes while its node
			// is learning that the first is committed.
			gap := 10*time.Millisecond + time.Duration(step-30)*10*time.Microsecond
			var wg sync.WaitGroup
			for i := range 2 {
				wg.Go(func() {
					sleep(ctx, time.Duration(i)*gap)
					start := time.Now()
					c := conversationID(2*step + i)
					if _, _, err := w.proposeWithRetry(ctx, always(n), 10*time.Second, constantCommand(openConversation(c)), string(c)); err != nil {
						t.Error(err)
					}
					if took := time.Since(start); took > 200*time.Millisecond {
						t.Errorf("call %d of two with %s between them took %s", i, gap, took)
					}
				})
			}
			wg.Wait()
		}
	})
}

// forwarder returns the forwarder that sends this node's proposals.
func (g *Group) forwarder() *forwarder { return g.proposer.batcher.sender.(*forwarder) }
