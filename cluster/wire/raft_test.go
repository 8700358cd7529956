package wire

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"
)

func newTestTransport(t *testing.T, l *Listener) Transport {
	t.Helper()
	trans := NewTransport(l.RaftLayer(l.Addr()), TransportConfig{Timeout: testDeadline})
	t.Cleanup(func() {
		if err := trans.Close(); err != nil {
			t.Error(err)
		}
	})
	return trans
}

func TestTransportKeepsOptionalInterfaces(t *testing.T) {
	var trans raft.Transport = newTestTransport(t, newTestListener(t, Options{}))
	if _, ok := trans.(raft.WithPreVote); !ok {
		t.Error("pre-vote is hidden: Raft would switch it off in silence")
	}
	if _, ok := trans.(raft.WithClose); !ok {
		t.Error("Close is hidden: Raft could not shut it down")
	}
	if _, err := trans.AppendEntriesPipeline("x", "x"); !errors.Is(err, raft.ErrPipelineReplicationNotSupported) {
		t.Errorf("pipelining is on: %v", err)
	}
}

// grantAllVotes grants every vote request until stop is closed.
func grantAllVotes(trans Transport, stop <-chan struct{}) {
	for {
		select {
		case rpc := <-trans.Consumer():
			rpc.Respond(&raft.RequestVoteResponse{Granted: true}, nil)
		case <-stop:
			return
		}
	}
}

func requestVote(from, to Transport) error {
	var id string
	ports.Range(func(key, address any) bool {
		if address == string(to.LocalAddr()) {
			id = key.(string)
		}
		return id == ""
	})
	var response raft.RequestVoteResponse
	err := from.RequestVote(raft.ServerID(id), "nowhere", &raft.RequestVoteRequest{Term: 1}, &response)
	if err == nil && !response.Granted {
		return errors.New("not granted")
	}
	return err
}

func TestRaftAndFramesShareThePort(t *testing.T) {
	stop := make(chan struct{})
	defer close(stop)
	a, b := newTestListener(t, Options{NodeID: "a", ClusterID: fixedClusterID("blue")}), newTestListener(t, Options{NodeID: "b", ClusterID: fixedClusterID("blue")})
	b.Handle(echo)
	ta, tb := newTestTransport(t, a), newTestTransport(t, b)
	go grantAllVotes(tb, stop)
	for range 3 {
		if err := requestVote(ta, tb); err != nil {
			t.Fatal(err)
		}
		if _, err := newTestPool(t, Options{NodeID: "a"}).Call(testContext(t), b.Addr().String(), Frame{Kind: Propose}); err != nil {
			t.Fatal(err)
		}
	}
}

func TestRaftOfAnotherClusterIsRejected(t *testing.T) {
	log := newLogBuffer()
	a := newTestListener(t, Options{NodeID: "a", ClusterID: fixedClusterID("red")})
	b := newTestListener(t, Options{NodeID: "b", ClusterID: fixedClusterID("blue"), Logger: log.logger()})
	ta, tb := newTestTransport(t, a), newTestTransport(t, b)
	if err := requestVote(ta, tb); !errors.Is(err, ErrOtherCluster) {
		t.Fatalf("want ErrOtherCluster, got %v", err)
	}
	log.wait(t, ErrOtherCluster.Error())
}

func TestEmptyNodeAdoptsTheLeadersCluster(t *testing.T) {
	stop := make(chan struct{})
	defer close(stop)
	var id atomic.Value
	id.Store("")
	b := newTestListener(t, Options{
		NodeID:    "b",
		ClusterID: func() string { return id.Load().(string) },
		Adopt: func(clusterID string) error {
			if clusterID == "broken" {
				return errors.New("disk is full")
			}
			id.Store(clusterID)
			return nil
		},
	})
	tb := newTestTransport(t, b)
	go grantAllVotes(tb, stop)
	failing := newTestTransport(t, newTestListener(t, Options{NodeID: "c", ClusterID: fixedClusterID("broken")}))
	if err := requestVote(failing, tb); !errors.Is(err, ErrRejected) || !strings.Contains(err.Error(), "disk is full") {
		t.Fatalf("want ErrRejected with the reason, got %v", err)
	}
	blue := newTestTransport(t, newTestListener(t, Options{NodeID: "a", ClusterID: fixedClusterID("blue")}))
	if err := requestVote(blue, tb); err != nil || id.Load() != "blue" {
		t.Fatalf("cluster id %v, %v", id.Load(), err)
	}
	red := newTestTransport(t, newTestListener(t, Options{NodeID: "d", ClusterID: fixedClusterID("red")}))
	if err := requestVote(red, tb); !errors.Is(err, ErrOtherCluster) || id.Load() != "blue" {
		t.Fatalf("cluster id %v, %v", id.Load(), err)
	}
}

// TestLayerCloseEndsItsConnections matters because the library does not close them, so their readers would
// leak.
func TestLayerCloseEndsItsConnections(t *testing.T) {
	stop := make(chan struct{})
	defer close(stop)
	a, b := newTestListener(t, Options{NodeID: "a"}), newTestListener(t, Options{NodeID: "b"})
	b.Handle(echo)
	ta, tb := newTestTransport(t, a), newTestTransport(t, b)
	go grantAllVotes(tb, stop)
	if err := requestVote(ta, tb); err != nil {
		t.Fatal(err)
	}
	b.mu.Lock()
	layer := b.layers[0]
	b.mu.Unlock()
	if err := tb.Close(); err != nil {
		t.Fatal(err)
	}
	b.mu.Lock()
	if layer.conns != nil || len(b.conns) != 0 {
		t.Errorf("left open: %v, %v", layer.conns, b.conns)
	}
	b.mu.Unlock()
	if err := requestVote(ta, tb); err == nil {
		t.Error("a closed transport answered")
	}
	// The listener keeps serving, and so does a new transport.
	if _, err := newTestPool(t, Options{NodeID: "a"}).Call(testContext(t), b.Addr().String(), Frame{Kind: Propose}); err != nil {
		t.Error(err)
	}
	again := newTestTransport(t, b)
	go grantAllVotes(again, stop)
	if err := requestVote(ta, again); err != nil {
		t.Error(err)
	}
}

func TestTLSWrapsBothProtocols(t *testing.T) {
	config := testTLS(t)
	config.Required = true
	stop := make(chan struct{})
	defer close(stop)
	a, b := newTestListener(t, Options{NodeID: "a", TLS: config}), newTestListener(t, Options{NodeID: "b", TLS: config})
	b.Handle(echo)
	ta, tb := newTestTransport(t, a), newTestTransport(t, b)
	go grantAllVotes(tb, stop)
	if err := requestVote(ta, tb); err != nil {
		t.Fatal(err)
	}
	if _, err := newTestPool(t, Options{TLS: config}).Call(testContext(t), b.Addr().String(), Frame{Kind: Propose}); err != nil {
		t.Fatal(err)
	}
	_, err := newTestPool(t, Options{}).Call(testContext(t), b.Addr().String(), Frame{Kind: Propose})
	wantOutcome(t, err, ErrNotSent)
}
