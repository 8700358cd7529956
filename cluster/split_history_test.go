package cluster

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
)

// wantLogDivergenceStop expects the node to stop with ErrSplitHistory, which then is no test failure.
func wantLogDivergenceStop(t *testing.T, n *simNode) {
	t.Helper()
	select {
	case err := <-n.node.Load().Fatal():
		if !errors.Is(err, ErrSplitHistory) {
			t.Errorf("the node stopped with: %v", err)
		}
	case <-time.After(time.Second):
		t.Error("the node goes on")
	}
}

// withRolledBackLeader runs f with a follower that has applied its whole log, and a scripted leader of a
// later term, which a node with a rolled-back disk can become.
func withRolledBackLeader(t *testing.T, f func(t *testing.T, n *simNode, leader scriptedPeer, term uint64, applied savedSnapshot)) {
	t.Helper()
	withCluster(t, 3210, func(_ context.Context, t *testing.T, w *testCluster, leader *simNode) {
		n := w.nodesExcept(leader)[0]
		applied := saveSnapshot(t, n)
		w.stop(w.nodesExcept(leader)[1])
		f(t, n, replaceWithScriptedPeer(t, w, leader), n.group().replica.raft.CurrentTerm()+5, applied)
	})
}

func TestReplacingAnAppliedEntryIsFatal(t *testing.T) {
	withRolledBackLeader(t, func(t *testing.T, n *simNode, leader scriptedPeer, term uint64, applied savedSnapshot) {
		index, before := applied.meta.Index, lastEntry(t, n)
		if leader.send(t, n, raft.AppendEntriesRequest{
			Term: term, PrevLogEntry: index - 1, PrevLogTerm: applied.meta.Term, Entries: []*raft.Log{{Index: index, Term: term, Type: raft.LogNoop}},
		}) {
			t.Error("the entry was accepted")
		}
		wantLogDivergenceStop(t, n)
		if after := lastEntry(t, n); after.Index != before.Index || after.Term != before.Term {
			t.Errorf("the log ends with entry %d of term %d, and before with %d of term %d", after.Index, after.Term, before.Index, before.Term)
		}
	})
}

func TestSnapshotOfAnotherHistoryIsFatal(t *testing.T) {
	withRolledBackLeader(t, func(t *testing.T, n *simNode, leader scriptedPeer, term uint64, applied savedSnapshot) {
		other := *applied.meta
		other.Term = term
		if err := leader.install(n, term, savedSnapshot{&other, applied.data}); err == nil {
			t.Error("the snapshot was accepted")
		}
		wantLogDivergenceStop(t, n)
	})
}

func TestSecondLeaderOfATermIsFatal(t *testing.T) {
	for name, prev := range map[string]uint64{"heartbeat": 0, "entries": 1} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, 3211, func(_ context.Context, t *testing.T, w *testCluster, leader *simNode) {
				other := replaceWithScriptedPeer(t, w, w.nodesExcept(leader)[0])
				request := raft.AppendEntriesRequest{RPCHeader: other.header, Term: leader.group().replica.raft.CurrentTerm(), PrevLogEntry: prev}
				_ = other.AppendEntries(raft.ServerID(leader.name), "", &request, &raft.AppendEntriesResponse{})
				wantLogDivergenceStop(t, leader)
			})
		})
	}
}

// A corruptibleLog is a LogStore that is corrupt once damaged is set.
type corruptibleLog struct {
	raft.LogStore
	damaged atomic.Bool
	read    chan struct{}
}

func (l *corruptibleLog) GetLog(index uint64, entry *raft.Log) error {
	if l.damaged.Load() {
		close(l.read)
		return storage.ErrCorrupt
	}
	return l.LogStore.GetLog(index, entry)
}

// A new leader reads the entries of earlier terms when it commits them.
func TestDamagedEntryDoesNotPanicRaft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config, store, snapshots := raft.DefaultConfig(), raft.NewInmemStore(), raft.NewInmemSnapshotStore()
		config.LocalID, config.Logger = "n1", hclog.NewNullLogger()
		address, transport := raft.NewInmemTransport("n1")
		if err := raft.BootstrapCluster(config, store, store, snapshots, transport, raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: address}}}); err != nil {
			t.Fatal(err)
		}
		var running atomic.Pointer[raft.Raft]
		log := &corruptibleLog{LogStore: store, read: make(chan struct{})}
		r, err := raft.NewRaft(config, &raft.MockFSM{}, &logDivergenceGuard{LogStore: log, raft: running.Load}, store, snapshots, transport)
		if err != nil {
			t.Fatal(err)
		}
		running.Store(r)
		log.damaged.Store(true)
		<-log.read
		if err := r.Shutdown().Error(); err != nil || r.AppliedIndex() != 0 {
			t.Errorf("applied up to entry %d, shutdown: %v", r.AppliedIndex(), err)
		}
	})
}
