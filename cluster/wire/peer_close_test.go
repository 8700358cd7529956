package wire

import (
	"context"
	"errors"
	"net"
	"syscall"
	"testing"
	"time"
)

// A lostPeerGate reports each peer that the listener loses.
type lostPeerGate struct {
	allowAllGate
	onLost func(string)
}

func (g lostPeerGate) Lost(id string) { g.onLost(id) }

// newPeerLossFixture starts a server and a node that sends it a Raft RPC. It returns the server's reports of
// lost peers, and the node's connection.
func newPeerLossFixture(t *testing.T, o Options) (lost <-chan string, client net.Conn) {
	t.Helper()
	stop := make(chan struct{})
	t.Cleanup(func() { close(stop) })
	reported := make(chan string, 8)
	o.NodeID, o.Gate = "server", lostPeerGate{onLost: func(id string) { reported <- id }}
	server := newTestListener(t, o)
	ts := newTestTransport(t, server)
	go grantAllVotes(ts, stop)
	dials := &recordingDialer{}
	from := newTestListener(t, Options{NodeID: "caller", TLS: o.TLS, Dial: dials.dial})
	if err := requestVote(newTestTransport(t, from), ts); err != nil {
		t.Fatal(err)
	}
	dials.mu.Lock()
	defer dials.mu.Unlock()
	return reported, dials.conns[0]
}

func wantPeerReportedLost(t *testing.T, lost <-chan string) {
	t.Helper()
	select {
	case id := <-lost:
		if id != "caller" {
			t.Errorf("lost %q, want caller", id)
		}
	case <-time.After(testDeadline):
		t.Fatal("nobody was told of a connection that the other side ended")
	}
}

// TestPeerCloseIsReported covers EOF, a reset, and a TLS connection that ends without close_notify, as when a
// process is killed.
func TestPeerCloseIsReported(t *testing.T) {
	t.Run("end of file", func(t *testing.T) {
		lost, conn := newPeerLossFixture(t, Options{})
		if err := conn.Close(); err != nil {
			t.Fatal(err)
		}
		wantPeerReportedLost(t, lost)
	})
	t.Run("reset", func(t *testing.T) {
		lost, conn := newPeerLossFixture(t, Options{})
		tcp, ok := conn.(*net.TCPConn)
		if !ok {
			t.Fatalf("%T is no TCP connection", conn)
		}
		if err := errors.Join(tcp.SetLinger(0), tcp.Close()); err != nil {
			t.Fatal(err)
		}
		wantPeerReportedLost(t, lost)
	})
	t.Run("TLS", func(t *testing.T) {
		lost, conn := newPeerLossFixture(t, Options{TLS: testTLS(t)})
		if err := conn.Close(); err != nil {
			t.Fatal(err)
		}
		wantPeerReportedLost(t, lost)
	})
}

// TestLocalCloseIsNotReported covers a connection closed by Raft, and one closed underneath it by the
// listener.
func TestLocalCloseIsNotReported(t *testing.T) {
	for name, end := range map[string]func(outer, inner net.Conn) error{
		"Raft": func(outer, _ net.Conn) error { return outer.Close() },
		"port": func(_, inner net.Conn) error { return inner.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			near, far := tcpPair(t)
			reported := 0
			watched := &closeReportingConn{Conn: near, node: "caller", onLost: func(string) { reported++ }}
			read := make(chan error)
			go func() {
				_, err := watched.Read(make([]byte, 1))
				read <- err
			}()
			if err := end(watched, near); err != nil {
				t.Fatal(err)
			}
			if err := <-read; !errors.Is(err, net.ErrClosed) || reported != 0 {
				t.Errorf("told %d times of a connection that we closed (%v)", reported, err)
			}
			if err := far.Close(); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func tcpPair(t *testing.T) (near, far net.Conn) {
	t.Helper()
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	far, err = net.Dial("tcp", socket.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	near, err = socket.Accept()
	if err = errors.Join(err, socket.Close()); err != nil {
		t.Fatal(err)
	}
	return near, far
}

// TestProbe checks that a probe is refused only if nothing listens on the port.
func TestProbe(t *testing.T) {
	ours, theirs := Options{}, newTestListener(t, Options{NodeID: "b", MaxConnections: 1})
	address := theirs.Addr().String()
	for range 3 { // a listener at its connection limit is not dead
		if err := ours.Probe(testContext(t), address); err != nil {
			t.Fatal(err)
		}
	}
	if err := theirs.Close(); err != nil {
		t.Fatal(err)
	}
	if err := ours.Probe(testContext(t), address); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("want a refusal, got %v", err)
	}
	ctx, cancel := context.WithCancel(testContext(t))
	cancel()
	if err := ours.Probe(ctx, address); err == nil || errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("who gave up was refused: %v", err)
	}
}
