package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// withCluster runs f on a three-node cluster with a leader, in virtual time.
func withCluster(t *testing.T, seed uint64, f func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		w := newTestCluster(t, 3, seed)
		defer w.close()
		w.setUpTeam(ctx, 3, nil)
		w.healAndConverge(ctx)
		f(ctx, t, w, w.awaitLeader(ctx))
	})
}

// propose proposes a command once, without retrying.
func propose(ctx context.Context, n *simNode, timeout time.Duration, c fsm.Command, key string) (store.Outcome, *Error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	outcome, _, err := n.group().Propose(ctx, newItem(c, key))
	var failed *Error
	if err != nil && !errors.As(err, &failed) {
		failed = &Error{"not an *Error: " + err.Error(), "", 0, err}
	}
	return outcome, failed
}

// A requestFailureCase is a failure that hits a request.
type requestFailureCase struct {
	// before injects the failure and returns the node to send the request to.
	before  func(ctx context.Context, w *testCluster, leader *simNode) *simNode
	while   func(ctx context.Context, w *testCluster, leader *simNode) // runs while the request is in flight
	code    string                                                     // "" if the first attempt commits
	outcome string

	timeout time.Duration // the caller's; 0 means too short to see a new leader elected
}

var requestFailureCases = map[string]requestFailureCase{
	"none, on the leader": {before: onLeader},
	"none, on a follower": {before: onFollower},
	"the leader dies first": {before: func(ctx context.Context, w *testCluster, leader *simNode) *simNode {
		w.stop(leader)
		return w.nodesExcept(leader)[0]
	}},
	"the leader hands over first": {before: func(ctx context.Context, w *testCluster, leader *simNode) *simNode {
		if err := leader.group().Transfer(ctx); err != nil {
			w.t.Error(err)
		}
		return leader
	}},
	"the leader is cut off meanwhile": {before: func(ctx context.Context, w *testCluster, leader *simNode) *simNode {
		w.net.Isolate(leader.name)
		return leader
	}, code: CodeNoLeader, outcome: Unknown, timeout: 2 * LANTiming.Lease},
	"the follower is cut off first": {before: func(ctx context.Context, w *testCluster, leader *simNode) *simNode {
		n := w.nodesExcept(leader)[0]
		w.net.Isolate(n.name)
		w.await(ctx, "it to see that", func() bool { return !findHealthCheck(n, "leader").OK })
		return n
	}, code: CodeNoLeader, outcome: Rejected},
	"the leader's answer is lost": {before: func(ctx context.Context, w *testCluster, leader *simNode) *simNode {
		n := w.nodesExcept(leader)[0]
		w.net.CutOneWay(leader.name, n.name)
		return n
	}, code: CodeDeadline, outcome: Unknown},
	"the followers' acknowledgements are lost": {before: func(_ context.Context, w *testCluster, leader *simNode) *simNode {
		for _, n := range w.nodesExcept(leader) {
			w.net.CutOneWay(n.name, leader.name)
		}
		return leader
	}, code: CodeNoLeader, outcome: Unknown, timeout: 10 * time.Second},
	"no majority": {before: func(ctx context.Context, w *testCluster, leader *simNode) *simNode {
		for _, n := range w.nodesExcept(leader) {
			w.stop(n)
		}
		w.await(ctx, "it to see that", func() bool { return !leader.group().replica.isLeader() })
		return leader
	}, code: CodeNoLeader, outcome: Rejected},
	"the node stops meanwhile": {before: onIsolatedLeader, while: func(ctx context.Context, w *testCluster, leader *simNode) {
		w.stop(leader)
	}, code: CodeShuttingDown, outcome: Unknown},
}

func onLeader(_ context.Context, _ *testCluster, leader *simNode) *simNode { return leader }
func onFollower(_ context.Context, w *testCluster, leader *simNode) *simNode {
	return w.nodesExcept(leader)[0]
}
func onIsolatedLeader(_ context.Context, w *testCluster, leader *simNode) *simNode {
	w.net.Isolate(leader.name)
	return leader
}

// TestRequestOutcomesUnderFailures checks that a request always ends as exactly one of committed, rejected or
// unknown, that a rejected request has no effect, and that a retry with the same idempotency key is applied
// once.
func TestRequestOutcomesUnderFailures(t *testing.T) {
	for name, m := range requestFailureCases {
		t.Run(name, func(t *testing.T) {
			withCluster(t, 31, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
				n := m.before(ctx, w, leader)
				timeout := cmp.Or(m.timeout, 250*time.Millisecond)
				if m.code == "" || m.while != nil {
					timeout = 10 * time.Second
				}
				var wg sync.WaitGroup
				if m.while != nil {
					wg.Go(func() {
						sleep(ctx, 20*time.Millisecond)
						m.while(ctx, w, leader)
					})
				}
				_, failed := propose(ctx, n, timeout, openConversation("c"), "key")
				wg.Wait()
				switch {
				case m.code == "" && failed != nil:
					t.Fatalf("got %v, want an outcome", failed)
				case m.code != "" && (failed == nil || failed.Code() != m.code || failed.Outcome() != m.outcome):
					t.Fatalf("got %v, want %s, %s", failed, m.code, m.outcome)
				}
				for _, n := range w.nodes {
					if n.node.Load() == nil {
						w.boot(n)
					}
				}
				state := w.healAndConverge(ctx)
				if m.outcome == Rejected && state.Conversations.Len() != 0 {
					t.Error("it was rejected and has happened")
				}
				outcome, failed := propose(ctx, w.nodes[0], 10*time.Second, openConversation("c"), "key")
				if failed != nil || outcome.Rejection != nil {
					t.Fatalf("asked again: %v %v", failed, outcome.Rejection)
				}
				if state = w.healAndConverge(ctx); state.Conversations.Len() != 1 {
					t.Errorf("%d conversations, want 1", state.Conversations.Len())
				}
			})
		})
	}
}

// TestRetryAfterUnknownOutcomeAppliesOnce loses the response to a command that is in the log. The retry must
// return the original outcome.
func TestRetryAfterUnknownOutcomeAppliesOnce(t *testing.T) {
	withCluster(t, 32, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		follower := w.nodesExcept(leader)[0]
		w.net.CutOneWay(leader.name, follower.name)
		if _, failed := propose(ctx, follower, 200*time.Millisecond, openConversation("c"), "key"); failed == nil || failed.Outcome() != Unknown {
			t.Fatalf("got %v, want unknown", failed)
		}
		w.net.Heal()
		again, failed := propose(ctx, follower, 10*time.Second, openConversation("c"), "key")
		if failed != nil || !again.Replayed || !again.Created {
			t.Errorf("got %+v %v, want the first outcome, replayed", again, failed)
		}
	})
}

// TestNodeThatDoesNotKnowTheTime checks that a node fetches cluster time before it stamps items, which would
// otherwise arrive expired. Its callers notice nothing.
func TestNodeThatDoesNotKnowTheTime(t *testing.T) {
	tier.Require(t, tier.CI)
	withCluster(t, 33, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		late := w.nodesExcept(leader)[0]
		w.stop(late)
		sleep(ctx, 10*time.Minute)
		w.mustProposeOn(ctx, leader, openConversation(conversationID(1)))
		w.boot(late)
		// Entries are slow and frames are fast, so the node knows the leader before it has caught up.
		late.disk.SetWriteDelay(200 * time.Millisecond)
		// Raft waits up to ten seconds before it retries a node that was down for long.
		outcome, failed := propose(ctx, late, 30*time.Second, openConversation(conversationID(2)), "key")
		if failed != nil || !outcome.Created {
			t.Errorf("got %+v %v, want a new conversation", outcome, failed)
		}
		late.disk.SetWriteDelay(time.Millisecond)
		// If the node's time is still wrong, the response corrects it.
		late.group().replica.machine.rewindClock(10 * time.Minute)
		outcome, failed = propose(ctx, late, 10*time.Second, openConversation(conversationID(4)), "another key")
		if failed != nil || !outcome.Created {
			t.Errorf("got %+v %v, want a new conversation", outcome, failed)
		}
		// If the node never learns the time, it returns an error instead of retrying forever.
		d := &proposer{machine: late.group().replica.machine}
		d.knowsTime.Store(true)
		tasks := newTaskGroup()
		c := &fakeBatchSender{respond: respondExpired}
		d.batcher = newBatcher(tasks, c)
		outcome, _, err := d.propose(ctx, newItem(openConversation(conversationID(3)), "other"))
		tasks.cancel()
		tasks.running.Wait()
		if err != nil || !isExpired(outcome) || c.batchCount() != maxRestamps+1 {
			t.Errorf("got %+v %v after %d tries", outcome, err, c.batchCount())
		}
	})
}

// rewindClock sets a state machine's estimate of cluster time back by d.
func (m *stateMachine) rewindClock(d time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	later := *m.lastEntry.Load()
	later.at += d
	m.lastEntry.Store(&later)
}

// TestItemsDoNotOutliveTheirKeys checks that a node whose time is ahead cannot create an item that is applied
// after its idempotency key has expired.
func TestItemsDoNotOutliveTheirKeys(t *testing.T) {
	withCluster(t, 34, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		it := newItem(openConversation("c"), "key")
		it.NotAfterMs = math.MaxInt64
		response := serveItems(t, ctx, leader, it)
		if response.ErrorCode != "" {
			t.Fatal(response.ErrorText)
		}
		var done proposeResponse
		if err := frameDecoding.Unmarshal(response.Payload, &done); err != nil {
			t.Fatal(err)
		}
		_, entry, _ := commandAt(t, leader, done.Index)
		if got, limit := entry.Items[0].NotAfterMs, entry.TimeMs+store.GeneratedKeyLifetimeMs; got > limit {
			t.Errorf("the item lives until %d, its key until %d", got, limit)
		}
	})
}

func serveItems(t *testing.T, ctx context.Context, n *simNode, items ...fsm.Item) wire.Frame {
	t.Helper()
	payload, err := frameEncoding.Marshal(proposeRequest{Items: items})
	if err != nil {
		t.Fatal(err)
	}
	return n.group().Handler()(ctx, "n9", wire.Frame{Kind: wire.Propose, Payload: payload})
}

// commandAt returns the log entry at index, if it is a Rondo command.
func commandAt(t *testing.T, n *simNode, index uint64) (log raft.Log, entry fsm.Entry, ok bool) {
	t.Helper()
	if err := n.group().snapshotter.disk.Logs().GetLog(index, &log); err != nil {
		if errors.Is(err, raft.ErrLogNotFound) {
			return log, entry, false // installing a snapshot left a gap
		}
		t.Fatal(err)
	}
	if log.Type != raft.LogCommand {
		return log, entry, false
	}
	entry, err := fsm.DecodeEntry(log.Data)
	if err != nil {
		t.Fatal(err)
	}
	return log, entry, true
}

// TestBadFramesReachNoLog checks that frames from other nodes are validated first, because one bad item in
// the log would stop every node.
func TestBadFramesReachNoLog(t *testing.T) {
	withCluster(t, 35, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		unknown, garbage := newItem(openConversation("c"), "a"), newItem(openConversation("c"), "b")
		unknown.Kind = 60000
		garbage.Body = []byte{0x61, 0xff} // not UTF-8
		many := make([]fsm.Item, fsm.MaxEntryItems+1)
		for i := range many {
			many[i] = newItem(openConversation(conversationID(i)), fmt.Sprint(i))
		}
		w.healAndConverge(ctx)
		before := leader.group().replica.raft.LastIndex()
		for name, got := range map[string]wire.Frame{
			"an unknown kind":  serveItems(t, ctx, leader, unknown),
			"a wrong body":     serveItems(t, ctx, leader, garbage),
			"too many items":   serveItems(t, ctx, leader, many...),
			"one of two wrong": serveItems(t, ctx, leader, newItem(openConversation("d"), "d"), unknown),
			"not CBOR":         leader.group().Handler()(ctx, "n9", wire.Frame{Kind: wire.Propose, Payload: []byte("hello")}),
			"an unknown frame": leader.group().Handler()(ctx, "n9", wire.Frame{Kind: 200}),
		} {
			if got.ErrorCode != codeBadFrame || got.ErrorText == "" {
				t.Errorf("%s: %q %q, want %q", name, got.ErrorCode, got.ErrorText, codeBadFrame)
			}
		}
		follower := w.nodesExcept(leader)[0]
		if got := serveItems(t, ctx, follower, newItem(openConversation("c"), "e")); got.ErrorCode != codeNotLeader {
			t.Errorf("a follower answers %q, want %q", got.ErrorCode, codeNotLeader)
		}
		if after := leader.group().replica.raft.LastIndex(); after != before {
			t.Errorf("the log went from %d to %d", before, after)
		}
		// The same applies to local callers.
		for _, n := range []*simNode{leader, follower} {
			_, _, err := n.group().Propose(ctx, unknown)
			var failed *Error
			if !errors.As(err, &failed) || failed.Code() != CodeNotUnderstood || failed.Outcome() != Rejected {
				t.Errorf("%s: %v, want not_understood", n.name, err)
			}
		}
		large := openConversation("c").(fsm.OpenConversation)
		large.Attributes = map[string]string{"a": strings.Repeat("x", fsm.MaxEntryBytes)}
		if _, failed := propose(ctx, follower, time.Second, large, "large"); failed == nil || failed.Code() != CodeTooLarge || failed.Outcome() != Rejected {
			t.Errorf("got %v, want too_large", failed)
		}
	})
}

// TestSlowDiskOfTheLeader checks that the leader waits for a slow append and does not append the item a
// second time.
func TestSlowDiskOfTheLeader(t *testing.T) {
	withCluster(t, 36, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		before := leader.group().replica.raft.LastIndex()
		leader.disk.SetWriteDelay(7 * time.Second)
		outcome, failed := propose(ctx, leader, 30*time.Second, openConversation("c"), "key")
		leader.disk.SetWriteDelay(time.Millisecond)
		if failed != nil || !outcome.Created {
			t.Fatalf("got %+v %v", outcome, failed)
		}
		copies := 0
		for index := before + 1; index <= leader.group().replica.raft.LastIndex(); index++ {
			_, entry, _ := commandAt(t, leader, index)
			copies += len(entry.Items)
		}
		if copies != 1 {
			t.Errorf("the item is in the log %d times", copies)
		}
	})
}

// TestGroupCommit checks that queued proposals are batched, on the leader and on a follower.
func TestGroupCommit(t *testing.T) {
	for _, where := range []string{"leader", "follower"} {
		t.Run(where, func(t *testing.T) {
			withCluster(t, 37, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
				n := leader
				if where == "follower" {
					n = w.nodesExcept(leader)[0]
				}
				before := leader.group().replica.raft.LastIndex()
				var wg sync.WaitGroup
				for i := range 500 {
					wg.Go(func() {
						if outcome, failed := propose(ctx, n, 10*time.Second, openConversation(conversationID(i)), fmt.Sprint(i)); failed != nil || !outcome.Created {
							t.Errorf("%+v %v", outcome, failed)
						}
					})
					wg.Go(func() {
						if _, err := n.group().Fence(ctx); err != nil {
							t.Error(err)
						}
					})
				}
				wg.Wait()
				// The first proposal may go alone, then 256, then the rest. A frame's items enter the
				// leader's queue one by one, so each frame may be split once more.
				if n := leader.group().replica.raft.LastIndex() - before; n > 8 {
					t.Errorf("500 proposals and 500 fences took %d entries", n)
				}
				if got := w.healAndConverge(ctx).Conversations.Len(); got != 500 {
					t.Errorf("%d conversations", got)
				}
			})
		})
	}
}
