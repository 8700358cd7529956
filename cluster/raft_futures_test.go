package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A stuckFSM applies nothing until it is released.
type stuckFSM struct{ entered, release chan struct{} }

func (f *stuckFSM) Apply(*raft.Log) any {
	select {
	case f.entered <- struct{}{}:
	default:
	}
	<-f.release
	return nil
}
func (*stuckFSM) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.New("none") }
func (*stuckFSM) Restore(io.ReadCloser) error         { return errors.New("none") }

// newSingleNodeRaft returns a plain single-server Raft leader, without any Rondo code.
func newSingleNodeRaft(t *testing.T, m raft.FSM) *raft.Raft {
	t.Helper()
	logStore := raft.NewInmemStore()
	address, transport := raft.NewInmemTransport("")
	c := raft.DefaultConfig()
	c.LocalID, c.Logger = "a", hclog.NewNullLogger()
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = 50*time.Millisecond, 50*time.Millisecond, 50*time.Millisecond
	led := make(chan bool, 8)
	c.NotifyCh = led
	snapshots := raft.NewInmemSnapshotStore()
	first := raft.Configuration{Servers: []raft.Server{{ID: "a", Address: address}}}
	if err := raft.BootstrapCluster(c, logStore, logStore, snapshots, transport, first); err != nil {
		t.Fatal(err)
	}
	r, err := raft.NewRaft(c, m, logStore, logStore, snapshots, transport)
	if err != nil {
		t.Fatal(err)
	}
	select {
	case <-led:
	case <-time.After(10 * time.Second):
		t.Fatal("no leader")
	}
	return r
}

// TestFuturesOfRaftMayHang demonstrates the pitfall: futures of entries that are committed but not yet
// applied never complete after a shutdown. The test cannot use synctest, because the goroutines that wait for
// those futures never exit.
func TestFuturesOfRaftMayHang(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	f := &stuckFSM{entered: make(chan struct{}, 1), release: make(chan struct{})}
	r := newSingleNodeRaft(t, f)
	responses := make(chan struct{}, 50)
	for i := range cap(responses) {
		future := r.Apply([]byte("x"), time.Second)
		go func() {
			_ = future.Error()
			responses <- struct{}{}
		}()
		if i == 0 {
			<-f.entered // the other entries queue up behind this one
		}
	}
	for r.AppliedIndex() < uint64(cap(responses)) && ctx.Err() == nil {
		sleep(ctx, time.Millisecond) // until Raft has handed them all to the FSM
	}
	down := r.Shutdown()
	close(f.release)
	if err := down.Error(); err != nil {
		t.Fatal(err)
	}
	// Raft has stopped, so a future that is incomplete now never completes. The completed ones need a moment
	// to report.
	hanging := cap(responses)
	for responded := true; responded && hanging > 0; {
		select {
		case <-responses:
			hanging--
		case <-time.After(300 * time.Millisecond):
			responded = false
		}
	}
	if hanging == 0 {
		t.Error("all futures were answered: the library may have been mended, and the pendingFutures may be simpler")
	}
	t.Logf("%d of %d futures were never answered", hanging, cap(responses))
}

// A blockingFuture completes only when the test says so.
type blockingFuture chan error

func (f blockingFuture) Error() error { return <-f }

func TestPendingFuturesDoNotBlockShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stopping := make(chan struct{})
		l := &pendingFutures{stopping: stopping}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		silent := make(blockingFuture)
		if err := l.await(ctx, silent); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the deadline", err)
		}
		if l.awaitNonePending(time.Second) {
			t.Error("settled though an answer is owed")
		}
		close(stopping)
		other := make(blockingFuture, 1)
		if err := l.await(t.Context(), other); !errors.Is(err, raft.ErrRaftShutdown) {
			t.Errorf("got %v, want the shutdown", err)
		}
		go func() {
			silent <- nil
			sleep(t.Context(), 100*time.Millisecond)
			other <- nil
		}()
		start := time.Now()
		if !l.awaitNonePending(time.Second) || time.Since(start) != 100*time.Millisecond {
			t.Errorf("settled after %s", time.Since(start))
		}
		responded := make(blockingFuture, 1)
		responded <- fmt.Errorf("no: %w", raft.ErrNotLeader)
		if err := l.await(t.Context(), responded); !errors.Is(err, raft.ErrNotLeader) && !errors.Is(err, raft.ErrRaftShutdown) {
			t.Errorf("got %v", err)
		}
	})
}

// TestCloseWithAStuckMachine checks that requests still reach the log while entries are committed but not
// applied. Closing the node must succeed and complete those requests.
// The test runs in real time, because a held lock stops virtual time.
func TestCloseWithAStuckMachine(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	w := newTestCluster(t, 1, 3)
	n := w.awaitLeader(ctx)
	w.mustPropose(ctx, newAgentCommand(w, ctx))
	g := n.group()

	last := g.replica.raft.LastIndex()
	g.replica.machine.mu.Lock()
	responses := make(chan error, 20)
	for i := range cap(responses) {
		it := newItem(setPresence(0, "away"), fmt.Sprint(i))
		go func() {
			_, _, err := g.Propose(context.Background(), it)
			responses <- err
		}()
	}
	for g.replica.raft.LastIndex() == last && ctx.Err() == nil {
		sleep(ctx, time.Millisecond)
	}
	closed := make(chan error, 1)
	go func() { closed <- n.node.Load().Close() }()
	for range cap(responses) {
		select {
		case err := <-responses:
			var failed *Error
			if !errors.As(err, &failed) || failed.Code() != CodeShuttingDown {
				t.Errorf("got %v, want shutting_down", err)
			}
		case <-ctx.Done():
			t.Fatal("a call was not answered")
		}
	}
	for g.replica.raft.State() != raft.Shutdown && ctx.Err() == nil {
		sleep(ctx, time.Millisecond)
	}
	g.replica.machine.mu.Unlock()
	select {
	case err := <-closed:
		if err != nil {
			t.Error(err)
		}
	case <-ctx.Done():
		t.Fatal("the node did not close")
	}
	var late *Error
	if _, _, err := g.Propose(ctx, newItem(setPresence(0, "away"), "late")); !errors.As(err, &late) || late.Code() != CodeShuttingDown || late.Outcome() != Rejected {
		t.Errorf("a call after the end: %v", err)
	}
	if _, err := g.Fence(ctx); err == nil {
		t.Error("a fence after the end succeeded")
	}
}

// TestMachineStopsAtWhatItCannotApply matters because a node that skipped an entry would diverge from the
// others.
func TestMachineStopsAtWhatItCannotApply(t *testing.T) {
	var fatal []error
	m := newStateMachine(hclog.NewNullLogger(), func(err error) { fatal = append(fatal, err) }, func(string) error { return nil })
	entry := func(index uint64, data []byte) *raft.Log {
		return &raft.Log{Index: index, Term: 1, Type: raft.LogCommand, Data: data}
	}
	good := fsm.EncodeEntry(fsm.Entry{MinFeatureLevel: store.MaxFeatureLevel, TimeMs: 1000})
	bad := append([]byte(nil), good...)
	bad[len(bad)-1]++
	newer := fsm.EncodeEntry(fsm.Entry{MinFeatureLevel: store.MaxFeatureLevel + 1, TimeMs: 2000})
	for _, violations := range [][]byte{bad, newer} {
		m.state, m.errs, fatal = store.NewState(), machineErrors{}, nil
		responses := m.ApplyBatch([]*raft.Log{entry(2, good), entry(3, violations), entry(4, good)})
		if _, ok := responses[0].([]store.Outcome); !ok {
			t.Errorf("the first got %v", responses[0])
		}
		for i, a := range append(responses[1:], m.Apply(entry(5, good))) {
			if _, ok := a.(error); !ok {
				t.Errorf("entry %d got %v, want an error", i+3, a)
			}
		}
		if m.state.Index != 2 || len(fatal) != 1 {
			t.Errorf("the state is at %d, %d reasons to stop: %v", m.state.Index, len(fatal), fatal)
		}
		if _, err := m.Snapshot(); err == nil {
			t.Error("a machine that had to stop gives a snapshot")
		}
	}
}
