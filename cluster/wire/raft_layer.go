package wire

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// RaftLayer is the stream layer of group 0, for NewTransport. Advertise is the
// address under which other nodes reach this one.
func (l *Listener) RaftLayer(advertise net.Addr) raft.StreamLayer {
	return l.GroupLayer(0, advertise)
}

// GroupLayer is the stream layer of one Raft group. Closing it ends the
// group's connections, in both directions, and leaves the port open; a group
// that is asked for again gets a new layer, and the older one is closed.
func (l *Listener) GroupLayer(group uint64, advertise net.Addr) raft.StreamLayer {
	ctx, cancel := context.WithCancel(l.ctx)
	layer := &raftLayer{
		listener:  l,
		group:     group,
		advertise: advertise,
		accepted:  make(chan net.Conn),
		ctx:       ctx,
		cancel:    cancel,
		conns:     map[net.Conn]struct{}{},
	}
	l.mu.Lock()
	older := l.layers[group]
	l.layers[group] = layer
	l.mu.Unlock()
	if older != nil {
		older.closeAll()
	}
	return layer
}

// raftLayer owns the group's connections: raft.NetworkTransport closes neither
// the accepted ones nor those in its pool when it is closed itself.
type raftLayer struct {
	listener  *Listener
	group     uint64
	advertise net.Addr
	accepted  chan net.Conn
	ctx       context.Context
	cancel    context.CancelFunc

	mu    sync.Mutex
	conns map[net.Conn]struct{}
}

func (r *raftLayer) Addr() net.Addr { return r.advertise }

func (r *raftLayer) Accept() (net.Conn, error) {
	select {
	case conn := <-r.accepted:
		return conn, nil
	case <-r.ctx.Done():
		return nil, fmt.Errorf("accept for Raft: %w", ErrClosed)
	}
}

func (r *raftLayer) Close() error {
	l := r.listener
	l.mu.Lock()
	if l.layers[r.group] == r {
		delete(l.layers, r.group)
	}
	l.mu.Unlock()
	r.closeAll()
	return nil
}

// Dial opens a Raft connection, including the hello, within timeout. The address that Raft's
// transport passes is a node id (see idAddressProvider).
func (r *raftLayer) Dial(id raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	if timeout <= 0 {
		timeout = defaultRaftTimeout
	}
	ctx, cancel := context.WithTimeout(r.ctx, timeout)
	defer cancel()
	conn, theirs, err := r.listener.options.dialNode(ctx, string(id), protoRaft, r.group)
	if err != nil {
		return nil, dialError{err}
	}
	if err := r.listener.options.Gate.Admit(theirs.NodeID, theirs.Blank); err != nil {
		return nil, errors.Join(fmt.Errorf("dial %s for Raft: %w", id, err), conn.Close())
	}
	tracked := r.track(abortingConn{conn})
	if tracked == nil {
		return nil, errors.Join(fmt.Errorf("dial %s for Raft: %w", id, ErrClosed), conn.Close())
	}
	return tracked, nil
}

// handToRaft blocks until Raft accepts the connection and takes ownership of it.
func (r *raftLayer) handToRaft(conn net.Conn) error {
	tracked := r.track(conn)
	if tracked == nil {
		return errors.Join(ErrClosed, conn.Close())
	}
	select {
	case r.accepted <- tracked:
		return nil
	case <-r.ctx.Done():
		return tracked.Close()
	}
}

// track returns nil when the layer is closed.
func (r *raftLayer) track(conn net.Conn) net.Conn {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.conns == nil {
		return nil
	}
	t := &trackedConn{Conn: conn}
	t.untrack = func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.conns, t)
	}
	r.conns[t] = struct{}{}
	return t
}

func (r *raftLayer) closeAll() {
	r.mu.Lock()
	conns := r.conns
	r.conns = nil
	r.cancel()
	r.mu.Unlock()
	for conn := range conns {
		// The connection's cleanup tolerates the missing list.
		_ = conn.Close()
	}
}
