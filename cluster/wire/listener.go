package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

const (
	defaultHelloTimeout   = 5 * time.Second
	defaultMaxConnections = 256
	closeTimeout          = 5 * time.Second
	acceptPause           = 50 * time.Millisecond
)

// ErrClosed means that the listener or the pool was closed.
var ErrClosed = errors.New("cluster port is closed")

// Options are shared by the listener and the pool.
type Options struct {
	// NodeID is this node's id in the hello; 1 to 128 bytes.
	NodeID string
	// ClusterID returns this node's cluster id, or "" if it has none yet. It is called
	// concurrently, for each connection. It may be nil.
	ClusterID func() string
	// Adopt, if set, is called when this node has no cluster id and receives a Raft connection
	// from a node that has one: the leader of the cluster that it is joining. It must store the
	// id before returning. An error rejects the connection.
	Adopt func(clusterID string) error
	// ReplacementOf returns what replaced a cluster, or nil. OnReplaced is called when a dialled node
	// says that this node's cluster was replaced. Both are called concurrently, and may be nil.
	ReplacementOf func(clusterID string) *Replacement
	OnReplaced    func(*ReplacedError)
	// Gate decides which peers Raft may talk to; nil admits all.
	Gate RaftConnectionGate
	// Find returns candidate addresses of a node, most likely first. Wrong addresses are
	// harmless, because the handshake verifies the node id. It is called concurrently, for each
	// connection. It may be nil.
	Find func(nodeID string) []string
	// TLS encrypts connections, accepted and dialed; nil: none.
	TLS *TLS
	// Logger may be nil.
	Logger hclog.Logger
	// Dial replaces the dialer, for simulation; nil dials TCP.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// Listener replaces the listening socket, for simulation.
	Listener net.Listener

	// MaxConnections bounds the accepted connections; 0 means 256.
	MaxConnections int
	// HelloTimeout bounds the TLS handshake, and then the hello; 0 means 5 s.
	HelloTimeout time.Duration
}

// A RaftConnectionGate controls Raft connections. Its methods are called concurrently and must not block.
type RaftConnectionGate interface {
	// Blank reports whether Raft has never written to the local disk. The result is sent to the
	// peer.
	Blank() bool
	// Admit checks the peer of every incoming and outgoing Raft connection. An error rejects the
	// connection.
	Admit(nodeID string, blank bool) error
	// Lost is called when a peer or its kernel closes an incoming Raft connection, but not on a
	// local close or a timeout. The reading goroutine calls it at most once per connection.
	Lost(nodeID string)
}

// A CloneScreener is a Gate that tells nodes from their copies.
type CloneScreener interface {
	// Claim returns this node's claim, which is sent to the peer.
	Claim() NodeClaim
	// Screen checks the peer of every connection that is addressed to a node id, incoming or
	// outgoing. An error rejects the connection. Screen may block while it calls addresses,
	// because such calls are not screened.
	Screen(peer NodeClaim) error
}

func (o *Options) rejectClones(theirs hello) error {
	if s, ok := o.Gate.(CloneScreener); ok {
		return s.Screen(NodeClaim{theirs.NodeID, theirs.Address, theirs.Incarnation})
	}
	return nil
}

type allowAllGate struct{}

func (allowAllGate) Blank() bool              { return false }
func (allowAllGate) Admit(string, bool) error { return nil }
func (allowAllGate) Lost(string)              {}

func (o Options) withDefaults() (Options, error) {
	if o.NodeID == "" || len(o.NodeID) > maxHelloID {
		return o, fmt.Errorf("node id %q: must be 1 to %d bytes", o.NodeID, maxHelloID)
	}
	if o.ClusterID == nil {
		o.ClusterID = func() string { return "" }
	}
	if o.OnReplaced == nil {
		o.OnReplaced = func(*ReplacedError) {}
	}
	if o.Gate == nil {
		o.Gate = allowAllGate{}
	}
	if o.Find == nil {
		o.Find = func(string) []string { return nil }
	}
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.Dial == nil {
		o.Dial = dialTCP
	}
	if o.MaxConnections <= 0 {
		o.MaxConnections = defaultMaxConnections
	}
	if o.HelloTimeout <= 0 {
		o.HelloTimeout = defaultHelloTimeout
	}
	return o, codecInitError()
}

func dialTCP(ctx context.Context, address string) (net.Conn, error) {
	var d net.Dialer
	return d.DialContext(ctx, "tcp", address)
}

// Listener is a node's cluster port. It is safe for concurrent use.
type Listener struct {
	options Options
	socket  net.Listener
	ctx     context.Context
	cancel  context.CancelCauseFunc
	running sync.WaitGroup

	mu      sync.Mutex
	conns   map[net.Conn]struct{}
	layers  map[uint64]*raftLayer
	handler Handler
}

// Listen opens the cluster port; address is ignored if Options.Listener is set. Frames get
// CodeNotReady until Handle is called, and Raft connections are rejected until RaftLayer is
// called.
func Listen(address string, o Options) (*Listener, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, fmt.Errorf("open cluster port: %w", err)
	}
	socket := o.Listener
	if socket == nil {
		if socket, err = net.Listen("tcp", address); err != nil {
			return nil, fmt.Errorf("open cluster port: %w", err)
		}
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	l := &Listener{
		options: o,
		socket:  socket,
		ctx:     ctx,
		cancel:  cancel,
		conns:   map[net.Conn]struct{}{},
		layers:  map[uint64]*raftLayer{},
	}
	l.running.Go(l.acceptLoop)
	return l, nil
}

// Addr returns the listen address.
func (l *Listener) Addr() net.Addr { return l.socket.Addr() }

// Handle sets the frame handler for existing and new connections.
func (l *Listener) Handle(h Handler) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.handler = h
}

func (l *Listener) currentHandler() Handler {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.handler
}

// Close ends every connection, accepted and dialed for Raft, cancels the
// context of every handler and waits for them, at most 5 s. Close the Raft
// transport first, or it logs that it cannot accept.
func (l *Listener) Close() error {
	l.cancel(ErrClosed)
	err := l.socket.Close()
	l.mu.Lock()
	conns := slices.Collect(maps.Keys(l.conns))
	layers := slices.Collect(maps.Values(l.layers))
	clear(l.layers)
	l.mu.Unlock()
	for _, conn := range conns {
		// The connection is going away either way.
		_ = conn.Close()
	}
	for _, layer := range layers {
		layer.closeAll()
	}
	if errors.Is(err, net.ErrClosed) {
		err = nil
	}
	return errors.Join(err, l.wait())
}

func (l *Listener) wait() error {
	done := make(chan struct{})
	go func() {
		l.running.Wait()
		close(done)
	}()
	timer := time.NewTimer(closeTimeout)
	defer timer.Stop()
	select {
	case <-done:
		return nil
	case <-timer.C:
		return fmt.Errorf("close cluster port: handlers still run after %s", closeTimeout)
	}
}

func (l *Listener) acceptLoop() {
	for {
		conn, err := l.socket.Accept()
		if err == nil {
			l.startServing(conn)
			continue
		}
		if l.ctx.Err() != nil {
			return
		}
		l.options.Logger.Error("failed to accept a connection on the cluster port", "error", err)
		select {
		case <-l.ctx.Done():
			return
		case <-time.After(acceptPause):
		}
	}
}

func (l *Listener) startServing(conn net.Conn) {
	tracked := l.track(conn)
	if tracked == nil {
		l.options.Logger.Warn("rejected a connection: the cluster port is at its connection limit or closing", "from", conn.RemoteAddr().String(), "max_connections", l.options.MaxConnections)
		_ = conn.Close()
		return
	}
	l.running.Go(func() {
		err := l.serve(tracked)
		switch {
		case err == nil || l.ctx.Err() != nil:
		case errors.Is(err, errNoTLS):
			// The peer retries in plaintext, or logs an error if it requires TLS.
			l.options.Logger.Debug("closed a connection on the cluster port", "from", conn.RemoteAddr().String(), "error", err)
		case errors.Is(err, ErrClone), errors.Is(err, ErrReplaced):
			// Such calls may go on for days, and their cause is logged once.
			l.options.Logger.Debug("closed a connection on the cluster port", "from", conn.RemoteAddr().String(), "error", err)
		case errors.Is(err, ErrOtherNode):
			// A peer may look for a down node for days, and logs that itself.
			l.options.Logger.Debug("closed a connection that was meant for another node", "error", err)
		default:
			l.options.Logger.Warn("closed a connection on the cluster port", "from", conn.RemoteAddr().String(), "error", err)
		}
	})
}

// track returns nil when no connection may be added.
func (l *Listener) track(conn net.Conn) *trackedConn {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ctx.Err() != nil || len(l.conns) >= l.options.MaxConnections {
		return nil
	}
	t := &trackedConn{Conn: conn}
	t.untrack = func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.conns, t)
	}
	l.conns[t] = struct{}{}
	return t
}

// serve greets the peer, then serves frames until the connection ends, or
// hands the connection to Raft, which closes it.
func (l *Listener) serve(tracked *trackedConn) error {
	conn, err := l.options.serverTLSHandshake(tracked)
	var proto byte
	var theirs hello
	if err == nil {
		proto, theirs, err = l.options.readHello(conn)
	}
	if errors.Is(err, io.EOF) {
		// A port probe.
		return tracked.Close()
	}
	if err != nil {
		return errors.Join(err, tracked.Close())
	}
	var layer *raftLayer
	rejection := cmp.Or(l.options.checkTLSPolicy(conn, theirs.NodeID), l.options.checkNotReplaced())
	if ours := l.options.newHello(0); rejection == nil && theirs.To != "" && ours.validatePeer(theirs, "") == nil {
		rejection = l.options.rejectClones(theirs)
	}
	if rejection == nil && proto == protoRaft && (theirs.To == "" || theirs.To == l.options.NodeID) {
		layer, rejection = l.admitRaft(theirs)
	}
	if err := l.options.replyToHello(conn, theirs, rejection); err != nil {
		return errors.Join(err, conn.Close())
	}
	if layer != nil {
		return layer.handToRaft(&closeReportingConn{Conn: conn, node: theirs.NodeID, onLost: l.options.Gate.Lost})
	}
	conn = l.options.restrictToSameCluster(conn, theirs)
	return newFrameConn(conn, theirs.NodeID, l.currentHandler).serve(l.ctx)
}

func (l *Listener) admitRaft(theirs hello) (*raftLayer, error) {
	l.mu.Lock()
	layer := l.layers[theirs.Group]
	l.mu.Unlock()
	if layer == nil {
		return nil, fmt.Errorf("no Raft group %d is running here yet", theirs.Group)
	}
	if err := l.options.Gate.Admit(theirs.NodeID, theirs.Blank); err != nil {
		return nil, err
	}
	if l.options.Adopt != nil && theirs.ClusterID != "" && l.options.ClusterID() == "" {
		if err := l.options.Adopt(theirs.ClusterID); err != nil {
			return nil, fmt.Errorf("adopt cluster id: %w", err)
		}
	}
	return layer, nil
}

// trackedConn removes itself from its owner's list when closed.
type trackedConn struct {
	net.Conn
	once    sync.Once
	untrack func()
}

func (t *trackedConn) Close() error {
	t.once.Do(t.untrack)
	return t.Conn.Close()
}
