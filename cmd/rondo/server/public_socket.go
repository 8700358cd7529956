package server

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cmd/rondo/internal/fdstore"
)

const (
	startCheckInterval = 20 * time.Millisecond
	aloneCheckInterval = time.Second

	// handshakeGrace lets the connections that were just accepted send their request, which a shutdown would not read.
	handshakeGrace = 500 * time.Millisecond
)

// A publicSocket is the listener that customers reach.
//
// Invariant: it is stored only while the cluster has one node. A stopped node of a larger cluster must refuse connections, so
// that clients and load balancers turn to another.
type publicSocket struct {
	*net.TCPListener
	store  *fdstore.Store // nil without systemd
	logger hclog.Logger

	isPaused  atomic.Bool
	closed    chan struct{}
	closeOnce sync.Once

	mu       sync.Mutex
	isStored bool
}

func (s *publicSocket) listen(address string) (net.Listener, error) {
	l, err := s.store.Listen(address)
	if err != nil {
		return nil, err
	}
	s.TCPListener = l.(*net.TCPListener)
	s.closed = make(chan struct{})
	return s, nil
}

// Accept implements net.Listener.
func (s *publicSocket) Accept() (net.Conn, error) {
	conn, err := s.TCPListener.Accept()
	if err != nil && s.isPaused.Load() {
		<-s.closed
		return nil, net.ErrClosed
	}
	return conn, err
}

// Close implements net.Listener.
func (s *publicSocket) Close() error {
	s.closeOnce.Do(func() { close(s.closed) })
	return s.TCPListener.Close()
}

// storeWhileAlone runs until ctx ends. It calls onStarted once deliveries have nothing left to wait for.
func (s *publicSocket) storeWhileAlone(ctx context.Context, b *backend, onStarted func()) {
	onStarted = sync.OnceFunc(onStarted)
	defer onStarted()
	interval, deadline := startCheckInterval, time.Now().Add(maxDeliveryHold)
	for s.store != nil && ctx.Err() == nil {
		isAlone := len(b.group.OtherNodes()) == 0
		s.setStored(ctx, isAlone && b.group.CaughtUp()) // a node that waits for its cluster knows no peers either
		if !isAlone || time.Now().After(deadline) || b.isReady() {
			onStarted()
			interval = aloneCheckInterval
		}
		select {
		case <-ctx.Done():
		case <-time.After(interval):
		}
	}
}

func (s *publicSocket) setStored(ctx context.Context, isWanted bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if ctx.Err() != nil || isWanted == s.isStored {
		return
	}
	change := s.store.Remove
	if isWanted {
		change = func() error { return s.store.Put(s.TCPListener) }
	}
	if err := change(); err != nil { // the next check tries again
		s.logger.Debug("failed to update the file descriptor store", "error", err)
		return
	}
	s.isStored = isWanted
}

// stopAccepting leaves new connections to the next process, if the socket is stored.
func (s *publicSocket) stopAccepting() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isStored {
		s.isPaused.Store(true)
		_ = s.SetDeadline(time.Now()) // ends a waiting Accept; the socket is open
		<-time.After(handshakeGrace)
	}
}

// free lets this process listen on the port again. Call it once the socket is closed and storeWhileAlone's context has ended.
func (s *publicSocket) free() {
	if s.store != nil {
		s.setStored(context.Background(), false)
		fdstore.AwaitFreePort(s.Addr())
	}
}
