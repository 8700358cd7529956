package cluster

import (
	"bytes"
	"context"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

// A scriptedPeer takes the place of a stopped node, so that a test decides what the one real node
// receives and when. It sends requests unchanged, as an earlier release does.
type scriptedPeer struct {
	*raft.NetworkTransport
	header raft.RPCHeader
}

// replaceWithScriptedPeer stops a node and listens in its place until the test ends.
func replaceWithScriptedPeer(t *testing.T, w *testCluster, n *simNode) scriptedPeer {
	t.Helper()
	cluster := n.node.Load().disk.ClusterID()
	w.stop(n)
	host := w.net.Host(n.name)
	socket, err := host.Listen()
	if err != nil {
		t.Fatal(err)
	}
	listener, err := wire.Listen("", wire.Options{
		NodeID: n.name, ClusterID: func() string { return cluster }, Listener: socket, Dial: host.Dial,
		Find: func(id string) []string { return []string{id} },
	})
	if err != nil {
		t.Fatal(err)
	}
	transport := wire.NewTransport(listener.RaftLayer(advertisedAddr(n.name)), wire.TransportConfig{})
	t.Cleanup(func() { _, _ = transport.Close(), listener.Close() })
	return scriptedPeer{transport.NetworkTransport, raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.name), Addr: []byte(n.name)}}
}

// send returns when the node has processed the request.
func (p scriptedPeer) send(t *testing.T, to *simNode, request raft.AppendEntriesRequest) (accepted bool) {
	t.Helper()
	request.RPCHeader = p.header
	var response raft.AppendEntriesResponse
	if err := p.AppendEntries(raft.ServerID(to.name), "", &request, &response); err != nil {
		t.Fatal(err)
	}
	sleep(t.Context(), 20*time.Millisecond) // a heartbeat is processed after its response
	return response.Success
}

// nextRequest returns the next request of type T, and fails all others.
func nextRequest[T any](p scriptedPeer) (raft.RPC, *T) {
	for {
		rpc := <-p.Consumer()
		if request, ok := rpc.Command.(*T); ok {
			return rpc, request
		}
		rpc.Respond(nil, io.ErrClosedPipe)
	}
}

// withScriptedPeers runs f with one real follower and two scripted peers.
func withScriptedPeers(t *testing.T, seed uint64, f func(ctx context.Context, t *testing.T, w *testCluster, n *simNode, a, b scriptedPeer)) {
	t.Helper()
	withCluster(t, seed, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		n, other := w.nodesExcept(leader)[0], w.nodesExcept(leader)[1]
		w.net.Isolate(n.name) // so that it does not see the leader die
		a, b := replaceWithScriptedPeer(t, w, other), replaceWithScriptedPeer(t, w, leader)
		sleep(ctx, 15*time.Second)
		w.stop(n)
		w.net.Heal()
		w.boot(n)
		f(ctx, t, w, n, a, b)
	})
}

func lastEntry(t *testing.T, n *simNode) (entry raft.Log) {
	t.Helper()
	if err := n.node.Load().disk.Logs().GetLog(n.group().replica.raft.LastIndex(), &entry); err != nil {
		t.Fatal(err)
	}
	return entry
}

func TestLateVoteDoesNotWinALaterTerm(t *testing.T) {
	withScriptedPeers(t, 3201, func(_ context.Context, t *testing.T, _ *testCluster, n *simNode, a, b scriptedPeer) {
		rpc, preVote := nextRequest[raft.RequestPreVoteRequest](a)
		rpc.Respond(&raft.RequestPreVoteResponse{Term: preVote.Term, Granted: true}, nil)
		rpc, vote := nextRequest[raft.RequestVoteRequest](a)
		sleep(t.Context(), 20*time.Millisecond)
		b.send(t, n, raft.AppendEntriesRequest{Term: vote.Term + 1})
		rpc.Respond(&raft.RequestVoteResponse{Term: vote.Term, Granted: true}, nil)
		sleep(t.Context(), 20*time.Millisecond)
		if r := n.group().replica; r.isLeader() {
			t.Errorf("a vote of term %d made the node leader of term %d", vote.Term, r.raft.CurrentTerm())
		}
	})
}

func TestLatePreVoteDoesNotLowerTheTerm(t *testing.T) {
	withScriptedPeers(t, 3202, func(_ context.Context, t *testing.T, _ *testCluster, n *simNode, a, b scriptedPeer) {
		rpc, preVote := nextRequest[raft.RequestPreVoteRequest](a)
		b.send(t, n, raft.AppendEntriesRequest{Term: preVote.Term + 2})
		rpc.Respond(&raft.RequestPreVoteResponse{Term: preVote.Term + 1}, nil)
		sleep(t.Context(), 20*time.Millisecond)
		if term := n.group().replica.raft.CurrentTerm(); term != preVote.Term+2 {
			t.Errorf("term %d, want %d", term, preVote.Term+2)
		}
	})
}

// A leader that paused after a failed request sends the end of its log from before the pause with
// its commit index from after the pause.
func TestFollowerCommitsOnlyWhatMatches(t *testing.T) {
	withScriptedPeers(t, 3203, func(_ context.Context, t *testing.T, _ *testCluster, n *simNode, a, b scriptedPeer) {
		last, r := lastEntry(t, n), n.group().replica.raft
		term := r.CurrentTerm()
		uncommitted := &raft.Log{Index: last.Index + 1, Term: term + 1, Type: raft.LogCommand, Data: fsm.EncodeEntry(fsm.NewEntry(1, 1, nil))}
		if !a.send(t, n, raft.AppendEntriesRequest{Term: term + 1, PrevLogEntry: last.Index, PrevLogTerm: last.Term, Entries: []*raft.Log{uncommitted}}) ||
			!b.send(t, n, raft.AppendEntriesRequest{Term: term + 2, PrevLogEntry: last.Index, PrevLogTerm: last.Term, LeaderCommitIndex: last.Index + 1}) {
			t.Fatal("a request was rejected")
		}
		if r.CommitIndex() != last.Index {
			t.Errorf("commit index %d, want %d: the next entry is of an earlier leader", r.CommitIndex(), last.Index)
		}
	})
}

// A savedSnapshot is the payload of a leader's InstallSnapshot request.
type savedSnapshot struct {
	meta *raft.SnapshotMeta
	data []byte
}

func saveSnapshot(t *testing.T, n *simNode) savedSnapshot {
	t.Helper()
	if err := n.group().Snapshot(); err != nil {
		t.Fatal(err)
	}
	snapshots := n.node.Load().disk.Snapshots()
	list, err := snapshots.List()
	if err != nil {
		t.Fatal(err)
	}
	meta, reader, err := snapshots.Open(list[0].ID)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	data, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}
	return savedSnapshot{meta, data}
}

func (p scriptedPeer) install(to *simNode, term uint64, s savedSnapshot) error {
	var response raft.InstallSnapshotResponse
	err := p.InstallSnapshot(raft.ServerID(to.name), "", &raft.InstallSnapshotRequest{
		RPCHeader: p.header, SnapshotVersion: s.meta.Version, Term: term, LastLogIndex: s.meta.Index, LastLogTerm: s.meta.Term,
		Configuration: raft.EncodeConfiguration(s.meta.Configuration), ConfigurationIndex: s.meta.ConfigurationIndex, Size: s.meta.Size,
	}, &response, bytes.NewReader(s.data))
	if err == nil && !response.Success {
		return errors.New("rejected")
	}
	return err
}

// The snapshot is older than the node's state. It ends either inside the node's log or before it. In both
// cases the leader must be able to continue replicating after the snapshot.
func TestLateSnapshotIsNotInstalled(t *testing.T) {
	tier.Require(t, tier.CI)
	for name, writes := range map[string]int{"inside the log": 5, "before the log": 700} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, 3204, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
				n, old := w.nodesExcept(leader)[0], saveSnapshot(t, leader)
				w.mustPropose(ctx, openConversation(conversationID(0)))
				var next raft.Log
				if err := leader.node.Load().disk.Logs().GetLog(old.meta.Index+1, &next); err != nil {
					t.Fatal(err)
				}
				for i := range writes {
					w.mustPropose(ctx, openConversation(conversationID(i+1)))
				}
				before := w.healAndConverge(ctx).Index
				if first, _ := n.node.Load().disk.Logs().FirstIndex(); first > next.Index != (writes > 5) {
					t.Fatalf("the log begins at %d, and the snapshot ends at %d", first, old.meta.Index)
				}
				w.stop(w.nodesExcept(leader)[1])
				played := replaceWithScriptedPeer(t, w, leader)
				term := n.group().replica.raft.CurrentTerm() + 1
				if err := played.install(n, term, old); err != nil {
					t.Errorf("the leader would send the snapshot again: %v", err)
				}
				if !played.send(t, n, raft.AppendEntriesRequest{Term: term, PrevLogEntry: old.meta.Index, PrevLogTerm: old.meta.Term, Entries: []*raft.Log{&next}}) {
					t.Error("the entry behind the snapshot was rejected, so the leader would send the snapshot again")
				}
				if now := n.group().replica.raft.AppliedIndex(); now < before || n.group().Latest().Index < before {
					t.Errorf("the node went back from entry %d to %d", before, now)
				}
			})
		})
	}
}

func TestDropCompactedEntries(t *testing.T) {
	for _, c := range []struct{ prev, entries, first, wantPrev, wantEntries uint64 }{
		{0, 3, 0, 0, 3}, {0, 3, 1, 0, 3}, {5, 3, 5, 5, 3}, {5, 3, 6, 6, 2}, {5, 3, 8, 8, 0}, {5, 3, 9, 0, 0}, {0, 3, 2, 2, 1},
	} {
		request := raft.AppendEntriesRequest{PrevLogEntry: c.prev, PrevLogTerm: 10 * c.prev}
		for i := c.prev + 1; i <= c.prev+c.entries; i++ {
			request.Entries = append(request.Entries, &raft.Log{Index: i, Term: 10 * i})
		}
		dropCompactedEntries(&request, c.first)
		if request.PrevLogEntry != c.wantPrev || request.PrevLogTerm != 10*c.wantPrev || uint64(len(request.Entries)) != c.wantEntries {
			t.Errorf("%+v: got %+v", c, request)
		}
	}
}

func TestStalledFollowersCauseNoElection(t *testing.T) {
	withCluster(t, 3205, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		term := leader.group().replica.raft.CurrentTerm()
		for _, n := range w.nodesExcept(leader) {
			n.disk.SetWriteDelay(time.Second)
		}
		for i := range 5 {
			w.mustProposeOn(ctx, leader, openConversation(conversationID(i)))
		}
		if r := leader.group().replica; !r.isLeader() || r.raft.CurrentTerm() != term {
			t.Errorf("the term went from %d to %d", term, r.raft.CurrentTerm())
		}
		for _, n := range w.nodesExcept(leader) {
			n.disk.SetWriteDelay(time.Millisecond)
		}
	})
}

// An address can change hands within a term. Raft by itself would take the second candidate for the first.
func TestOneVotePerTermWhateverTheAddress(t *testing.T) {
	withScriptedPeers(t, 3206, func(_ context.Context, t *testing.T, _ *testCluster, n *simNode, a, b scriptedPeer) {
		last, term := lastEntry(t, n), n.group().replica.raft.CurrentTerm()+1
		for i, from := range []scriptedPeer{a, a, b} {
			request := raft.RequestVoteRequest{RPCHeader: from.header, Term: term, LastLogIndex: last.Index, LastLogTerm: last.Term}
			request.Addr = a.header.Addr
			var response raft.RequestVoteResponse
			if err := from.RequestVote(raft.ServerID(n.name), "", &request, &response); err != nil || response.Granted != (i < 2) {
				t.Errorf("request %d: granted %v, %v", i+1, response.Granted, err)
			}
		}
	})
}

// Raft's pause between failed requests grows to 10 s. The outages end at different points of it.
func TestReturningFollowerGetsEntriesAtOnce(t *testing.T) {
	tier.Require(t, tier.CI)
	withCluster(t, 3207, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		n := w.nodesExcept(leader)[0]
		for i, away := range []time.Duration{23 * time.Second, 27 * time.Second, 5 * time.Minute} {
			w.stop(n)
			w.mustProposeOn(ctx, leader, openConversation(conversationID(i)))
			sleep(ctx, away)
			w.boot(n)
			sleep(ctx, LANTiming.Heartbeat)
			if has, want := n.group().Latest().Conversations.Len(), i+1; has != want {
				t.Errorf("after %s away, the follower has %d of %d conversations", away, has, want)
			}
		}
	})
}

// With a heartbeat timeout of ten minutes, the leader's next heartbeat is a minute away.
func TestReturningFollowerDoesNotWaitForAHeartbeat(t *testing.T) {
	withCluster(t, 3209, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		for _, n := range w.nodes {
			w.stop(n)
		}
		w.timing = slowTiming
		n := w.nodesExcept(leader)[0]
		w.boot(leader)
		w.boot(w.nodesExcept(leader)[1])
		electBootstrapNode(ctx, t, leader.node.Load())
		w.mustProposeOn(ctx, leader, openConversation(conversationID(0)))
		sleep(ctx, 25*time.Second)
		w.boot(n)
		sleep(ctx, time.Second)
		if n.group().Latest().Conversations.Len() != 1 {
			t.Error("the follower has not caught up")
		}
	})
}

// A leader rejects writes until its successor has responded to TimeoutNow.
func TestFrozenSuccessorDoesNotBlockWrites(t *testing.T) {
	withCluster(t, 3208, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		frozen, r := w.nodesExcept(leader)[0], leader.group().replica.raft
		w.net.Isolate(frozen.name)
		if err := r.LeadershipTransferToServer(raft.ServerID(frozen.name), "").Error(); err == nil {
			t.Fatal("the transfer succeeded")
		}
		sleep(ctx, time.Second)
		if err := r.Barrier(time.Second).Error(); err != nil {
			t.Errorf("the leader does not write: %v", err)
		}
	})
}
