package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// withGrowingCluster runs f on a one-node cluster, n1, that discovers every other machine.
func withGrowingCluster(t *testing.T, seed uint64, f func(ctx context.Context, t *testing.T, w *testCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Hour)
		defer cancel()
		w := newStoppedCluster(t, 1, seed)
		defer w.close()
		w.boot(w.nodes[0])
		w.enableDiscovery(w.nodes[0])
		w.setUpTeam(ctx, 3, nil)
		f(ctx, t, w)
	})
}

// enableDiscovery lets a node discover all running machines.
func (w *testCluster) enableDiscovery(n *simNode) {
	all := func() (list []nodeHint) {
		for _, other := range w.allNodes() {
			if other != n && other.node.Load() != nil {
				id := other.id
				if id == "" {
					id = other.name
				}
				list = append(list, nodeHint{id, other.name})
			}
		}
		return list
	}
	n.group().Members.setHintSource(all)
}

var nodesMu sync.Mutex // guards testCluster.nodes in tests that add nodes

func (w *testCluster) allNodes() []*simNode {
	nodesMu.Lock()
	defer nodesMu.Unlock()
	return slices.Clone(w.nodes)
}

// startEmptyNode starts an empty machine.
func (w *testCluster) startEmptyNode(name string) *simNode {
	n := &simNode{name: name, disk: memdisk.New(uint64(len(name)) + w.rng.Uint64())}
	n.disk.SetWriteDelay(time.Millisecond)
	w.bootAs(n, Bootstrap{})
	nodesMu.Lock()
	w.nodes = append(w.nodes, n)
	nodesMu.Unlock()
	w.enableDiscovery(n)
	return n
}

// removeNode removes a node through another node and discards its machine.
func (w *testCluster) removeNode(ctx context.Context, through, n *simNode) {
	w.t.Helper()
	if err := through.group().Members.Remove(ctx, n.name); err != nil {
		w.t.Fatalf("remove %s: %v", n.name, err)
	}
	w.await(ctx, n.name+" to know", func() bool { return errorCode(n.group().Members.CheckStillMember()) == CodeNotMember })
	nodesMu.Lock()
	w.nodes = slices.DeleteFunc(w.nodes, func(other *simNode) bool { return other == n })
	nodesMu.Unlock()
	w.stop(n)
}

func errorCode(err error) string {
	var no *MembershipError
	if errors.As(err, &no) {
		return no.Code()
	}
	return ""
}

// configuredMembers returns the voters and non-voters in a node's Raft configuration.
func configuredMembers(n *simNode) (voters, others []string) {
	for _, s := range n.group().replica.servers() {
		if s.Suffrage == raft.Voter {
			voters = append(voters, string(s.ID))
		} else {
			others = append(others, string(s.ID))
		}
	}
	return voters, others
}

func (w *testCluster) awaitVoters(ctx context.Context, n *simNode, count int) {
	w.t.Helper()
	w.await(ctx, fmt.Sprint(count, " voters"), func() bool {
		voters, others := configuredMembers(n)
		return len(voters) == count && len(others) == 0
	})
}

// TestGrowAndShrink resizes the cluster from 1 to 3, 5, 3 and 1 nodes under load through every member, and
// removes the founding node on the way. No retried request may fail, be lost or be applied twice.
func TestGrowAndShrink(t *testing.T) {
	tier.Require(t, tier.All)
	withGrowingCluster(t, 201, func(ctx context.Context, t *testing.T, w *testCluster) {
		load := startBackgroundWriter(ctx, w)
		w.startEmptyNode("n2")
		w.startEmptyNode("n3")
		w.awaitVoters(ctx, w.nodes[0], 3)
		w.startEmptyNode("n4")
		w.startEmptyNode("n5")
		w.awaitVoters(ctx, w.nodes[0], 5)
		checkNodeTable(t, w.healAndConverge(ctx), 5, 0)
		// Remove the leader first, through the leader itself.
		leader := w.awaitLeader(ctx)
		w.removeNode(ctx, leader, leader)
		w.removeNode(ctx, w.nodes[0], w.nodes[3])
		w.removeNode(ctx, w.nodes[1], w.nodes[0])
		w.removeNode(ctx, w.nodes[0], w.nodes[1])
		sleep(ctx, time.Minute)
		load.stop(t)
		s := w.healAndConverge(ctx)
		checkNodeTable(t, s, 1, 4)
		load.check(t, s)
		if voters, others := configuredMembers(w.nodes[0]); len(voters) != 1 || len(others) != 0 {
			t.Errorf("left are %v and %v", voters, others)
		}
	})
}

func checkNodeTable(t *testing.T, s *store.State, known, forgotten int) {
	t.Helper()
	if s.Nodes.CountAnnounced() != known || s.Nodes.Len() != known+forgotten {
		t.Errorf("the table has %d nodes and %d rows, want %d and %d", s.Nodes.CountAnnounced(), s.Nodes.Len(), known, known+forgotten)
	}
}

// A backgroundWriter is a client that opens conversations through any running node.
type backgroundWriter struct {
	quit context.CancelFunc
	done sync.WaitGroup
	mu   sync.Mutex
	acks map[store.ConversationID]store.RecordID
	errs []error
}

func startBackgroundWriter(ctx context.Context, w *testCluster) *backgroundWriter {
	run, quit := context.WithCancel(ctx)
	l := &backgroundWriter{quit: quit, acks: map[store.ConversationID]store.RecordID{}}
	for worker := range 3 {
		l.done.Go(func() {
			for i := 0; run.Err() == nil; i++ {
				turn := i
				pick := func() *simNode {
					turn++
					all := w.allNodes()
					return all[(turn+worker)%len(all)]
				}
				id := store.ConversationID(fmt.Sprintf("load%d-%d", worker, i))
				outcome, _, err := w.proposeWithRetry(ctx, skipStoppedNodes(pick), time.Second, constantCommand(openConversation(id)), string(id))
				l.recordResult(id, outcome, err)
				sleep(run, 30*time.Millisecond)
			}
		})
	}
	return l
}

// skipStoppedNodes skips machines that are being removed.
func skipStoppedNodes(pick func() *simNode) func() *simNode {
	return func() *simNode {
		for {
			if n := pick(); n.node.Load() != nil {
				return n
			}
		}
	}
}

func (l *backgroundWriter) recordResult(id store.ConversationID, outcome store.Outcome, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case err != nil:
		l.errs = append(l.errs, fmt.Errorf("%s: %w", id, err))
	case outcome.Rejection != nil:
		l.errs = append(l.errs, fmt.Errorf("%s: %w", id, outcome.Rejection))
	default:
		l.acks[id] = outcome.Decision
	}
}

func (l *backgroundWriter) stop(t *testing.T) {
	t.Helper()
	l.quit()
	l.done.Wait()
	for _, err := range l.errs {
		t.Error(err)
	}
}

func (l *backgroundWriter) check(t *testing.T, s *store.State) {
	t.Helper()
	if len(l.acks) < 100 {
		t.Errorf("void: only %d calls", len(l.acks))
	}
	decided := map[store.RecordID]store.ConversationID{}
	for id, decision := range l.acks {
		if _, ok := s.Conversations.ByID(id); !ok || decided[decision] != "" {
			t.Errorf("%s was acknowledged with %v (also %q); is it there: %v", id, decision, decided[decision], ok)
		}
		decided[decision] = id
	}
	if s.Conversations.Len() != len(l.acks) {
		t.Errorf("%d conversations, %d were acknowledged", s.Conversations.Len(), len(l.acks))
	}
}

// TestNoPromotionBeforeNodeIsStable checks that a joining node is not promoted while it is behind, nor before
// it has been stable for ten seconds.
func TestNoPromotionBeforeNodeIsStable(t *testing.T) {
	tier.Require(t, tier.CI)
	withGrowingCluster(t, 202, func(ctx context.Context, t *testing.T, w *testCluster) {
		leader := w.nodes[0]
		start := time.Now()
		w.startEmptyNode("n2")
		unhealthy := w.startEmptyNode("n3")
		w.await(ctx, "n3 to be added", func() bool { _, others := configuredMembers(leader); return slices.Contains(others, "n3") })
		w.net.Cut(leader.name, unhealthy.name)
		for i := range 400 {
			w.mustProposeOn(ctx, leader, openConversation(conversationID(i)))
		}
		sleep(ctx, time.Minute)
		if voters, _ := configuredMembers(leader); len(voters) != 1 {
			t.Fatalf("%v vote, and n3 hears nothing", voters)
		}
		w.net.Heal()
		healed := time.Now()
		w.await(ctx, "n3 to vote", func() bool {
			voters, _ := configuredMembers(leader)
			return slices.Contains(voters, "n3")
		})
		if behind := leader.group().replica.raft.LastIndex() - unhealthy.group().replica.machine.applied.current(); behind > 250 {
			t.Errorf("it votes and is %d entries behind", behind)
		}
		if since := time.Since(healed); since < 10*time.Second {
			t.Errorf("it votes %s after it could catch up, %s after it came", since, time.Since(start))
		}
	})
}

// TestUnreachableJoiner checks that an unreachable node is rejected, or stays a non-voter if it disappears
// after joining. The cluster keeps committing throughout.
func TestUnreachableJoiner(t *testing.T) {
	tier.Require(t, tier.CI)
	withGrowingCluster(t, 203, func(ctx context.Context, t *testing.T, w *testCluster) {
		leader := w.nodes[0]
		if _, err := leader.group().Members.Add(ctx, "n9", "n9"); errorCode(err) != CodeUnreachable {
			t.Errorf("a node that is not there: %v", err)
		}
		w.startEmptyNode("n2")
		ghost := w.startEmptyNode("n3")
		w.await(ctx, "n3 to be added", func() bool { _, others := configuredMembers(leader); return slices.Contains(others, "n3") })
		w.stop(ghost)
		sleep(ctx, 5*time.Minute)
		w.mustProposeOn(ctx, leader, openConversation("c"))
		if voters, others := configuredMembers(leader); len(voters) != 1 || len(others) != 2 {
			t.Errorf("voters %v, others %v", voters, others)
		}
		if err := leader.group().Members.Remove(ctx, "n3"); err != nil {
			t.Errorf("remove a dead node without a vote: %v", err)
		}
	})
}
