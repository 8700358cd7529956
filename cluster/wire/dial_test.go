package wire

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// fixedAddresses returns an Options.Find that yields the same addresses for every node.
func fixedAddresses(addresses ...string) func(string) []string {
	return func(string) []string { return addresses }
}

// TestRaftDialRejectsWrongNode points c's address at b. b must not respond to any Raft RPC meant for c, nor
// adopt the cluster ID of a caller that dialed another node.
func TestRaftDialRejectsWrongNode(t *testing.T) {
	stop := make(chan struct{})
	defer close(stop)
	adopted := atomic.Bool{}
	b := newTestListener(t, Options{NodeID: "b", Adopt: func(string) error { adopted.Store(true); return nil }})
	tb := newTestTransport(t, b)
	go grantAllVotes(tb, stop)
	ta := newTestTransport(t, newTestListener(t, Options{NodeID: "a", ClusterID: fixedClusterID("blue"), Find: fixedAddresses(b.Addr().String())}))
	for rpcName, c := range map[string]func(id raft.ServerID) error{
		"vote": func(id raft.ServerID) error {
			return ta.RequestVote(id, tb.LocalAddr(), &raft.RequestVoteRequest{}, &raft.RequestVoteResponse{})
		},
		"pre-vote": func(id raft.ServerID) error {
			return ta.RequestPreVote(id, tb.LocalAddr(), &raft.RequestPreVoteRequest{}, &raft.RequestPreVoteResponse{})
		},
		"entries": func(id raft.ServerID) error {
			return ta.AppendEntries(id, tb.LocalAddr(), &raft.AppendEntriesRequest{}, &raft.AppendEntriesResponse{})
		},
		"snapshot": func(id raft.ServerID) error {
			return ta.InstallSnapshot(id, tb.LocalAddr(), &raft.InstallSnapshotRequest{}, &raft.InstallSnapshotResponse{}, strings.NewReader(""))
		},
		"hand-over": func(id raft.ServerID) error {
			return ta.TimeoutNow(id, tb.LocalAddr(), &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{})
		},
	} {
		if err := c("c"); !errors.Is(err, ErrOtherNode) {
			t.Errorf("%s: want ErrOtherNode, got %v", rpcName, err)
		}
	}
	if adopted.Load() {
		t.Error("b has adopted the cluster of a caller who looked for c")
	}
	if err := requestVote(ta, tb); err != nil || !adopted.Load() {
		t.Errorf("b itself: %v, adopted: %v", err, adopted.Load())
	}
}

// serveAsOldRelease responds like a node of the first release: it identifies itself and ignores which node
// the caller wants.
func serveAsOldRelease(id string, conn net.Conn) {
	old := Options{NodeID: id, ClusterID: fixedClusterID(""), Gate: allowAllGate{}, HelloTimeout: testDeadline}
	if _, theirs, err := old.readHello(conn); err == nil {
		theirs.To = ""
		_ = old.replyToHello(conn, theirs, nil)
	}
}

// inMemoryDialOptions dials in-memory machines, each after its pause. A machine "" never responds.
func inMemoryDialOptions(t *testing.T, machines map[string]string, pause map[string]time.Duration) Options {
	t.Helper()
	o, err := Options{NodeID: "a", Dial: func(ctx context.Context, address string) (net.Conn, error) {
		id, ok := machines[address]
		if !ok {
			return nil, errors.New("no such host")
		}
		select {
		case <-time.After(pause[address]):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		ours, theirs := net.Pipe()
		if id != "" {
			go serveAsOldRelease(id, theirs)
		}
		return ours, nil
	}}.withDefaults()
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// TestNodeIsFoundAtAnyAddress lists the right address after one that does not resolve, one of another node,
// and one of a machine that never responds.
func TestNodeIsFoundAtAnyAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := inMemoryDialOptions(t, map[string]string{"stale": "b", "silent": "", "new": "c"}, nil)
		dial := func(addresses ...string) (string, time.Duration, error) {
			o.Find = fixedAddresses(addresses...)
			start := time.Now()
			conn, theirs, err := o.dialNode(t.Context(), "c", protoRaft, 0)
			if err == nil {
				_ = conn.Close()
			}
			return theirs.NodeID, time.Since(start), err
		}
		if id, took, err := dial("nowhere", "stale", "silent", "new"); err != nil || id != "c" || took != headStart {
			t.Errorf("found %q after %s, error %v", id, took, err)
		}
		if _, _, err := dial("nowhere", "stale"); !errors.Is(err, ErrOtherNode) || !strings.Contains(err.Error(), "no such host") {
			t.Errorf("want ErrOtherNode and the other reason, got %v", err)
		}
		if _, _, err := dial(); !errors.Is(err, ErrNoAddress) {
			t.Errorf("want ErrNoAddress, got %v", err)
		}
	})
}

// TestFirstAddressComesFirst checks that of two machines with the same ID, the one at the first address
// always wins, even though the other would respond sooner.
func TestFirstAddressComesFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := inMemoryDialOptions(t, map[string]string{"original": "c", "copy": "c"}, map[string]time.Duration{"original": headStart - time.Millisecond})
		o.Find = fixedAddresses("original", "copy")
		start := time.Now()
		conn, _, err := o.dialNode(t.Context(), "c", protoFrames, 0)
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.Close()
		if took := time.Since(start); took != headStart-time.Millisecond {
			t.Errorf("found after %s: the copy", took)
		}
	})
}
