package wire

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// errBroken marks failures caused by a broken connection.
var errBroken = errors.New("connection is broken")

// peerConn is one pooled connection. It is never reused after it ends.
type peerConn struct {
	// ready is closed when dialling has finished; see dialErr.
	ready   chan struct{}
	dialErr error
	// done is closed when the connection has ended, with endErr.
	done   chan struct{}
	endErr error

	out   chan outgoingFrame
	slots chan struct{}

	mu      sync.Mutex
	lastID  uint64
	pending map[uint64]*pendingRequest
}

// pendingRequest is a request in flight. It is claimed exactly once: by the writer just before sending, or
// by the caller, who abandons it unsent.
type pendingRequest struct {
	response chan Frame
	state    atomic.Uint32
}

const (
	requestSent      = 1
	requestAbandoned = 2
)

func newPeerConn() *peerConn {
	return &peerConn{
		ready: make(chan struct{}),
		done:  make(chan struct{}),
		out:   make(chan outgoingFrame),
		// Match the peer's handler limit, so that it never has to stop reading.
		slots:   make(chan struct{}, maxHandlers),
		pending: map[uint64]*pendingRequest{},
	}
}

func (c *peerConn) roundTrip(ctx context.Context, f Frame) (Frame, error) {
	select {
	case c.slots <- struct{}{}:
		defer func() { <-c.slots }()
	case <-c.done:
		return Frame{}, fmt.Errorf("%w: %w", ErrNotSent, c.endErr)
	case <-ctx.Done():
		return Frame{}, fmt.Errorf("%w: %d requests to this node are in flight: %w", ErrNotSent, maxHandlers, ctx.Err())
	}
	k := &pendingRequest{response: make(chan Frame, 1)}
	f.ID = c.register(k)
	defer c.unregister(f.ID)
	var err error
	if f.DeadlineMS, err = remainingMs(ctx); err != nil {
		return Frame{}, fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	raw, err := encodeFrame(f)
	if err != nil {
		return Frame{}, fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	select {
	case c.out <- outgoingFrame{raw: raw, claim: func() bool { return k.state.CompareAndSwap(0, requestSent) }}:
	case <-c.done:
		return Frame{}, fmt.Errorf("%w: %w", ErrNotSent, c.endErr)
	case <-ctx.Done():
		return Frame{}, fmt.Errorf("%w: %w", ErrNotSent, ctx.Err())
	}
	return c.awaitResponse(ctx, k)
}

func (c *peerConn) awaitResponse(ctx context.Context, k *pendingRequest) (Frame, error) {
	var err error
	select {
	case response := <-k.response:
		return response, nil
	case <-c.done:
		err = c.endErr
	case <-ctx.Done():
		err = ctx.Err()
	}
	// Prefer a response that has already arrived.
	select {
	case response := <-k.response:
		return response, nil
	default:
	}
	if k.state.CompareAndSwap(0, requestAbandoned) {
		return Frame{}, fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	return Frame{}, fmt.Errorf("%w: %w", ErrLost, err)
}

func (c *peerConn) register(k *pendingRequest) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastID++
	c.pending[c.lastID] = k
	return c.lastID
}

func (c *peerConn) unregister(id uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.pending, id)
}

// run carries frames until the connection breaks or ctx ends, and returns why.
func (c *peerConn) run(ctx context.Context, conn net.Conn) error {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	var writing sync.WaitGroup
	writing.Go(func() { cancel(runFrameWriter(ctx, conn, c.out)) })
	err := c.readLoop(conn)
	cancel(err)
	writing.Wait()
	// Report the first cause; closing makes the other direction fail too.
	return errors.Join(context.Cause(ctx), ignoreClosed(conn.Close()))
}

func (c *peerConn) readLoop(conn net.Conn) error {
	r := bufio.NewReader(conn)
	for {
		if err := conn.SetReadDeadline(time.Now().Add(keepaliveTimeout)); err != nil {
			return fmt.Errorf("read frames: %w", err)
		}
		f, err := readFrame(r)
		if errors.Is(err, io.EOF) {
			return errors.New("the peer closed the connection")
		}
		if err != nil {
			return fmt.Errorf("read frames: %w", err)
		}
		if f.Kind != kindKeepalive {
			c.deliver(f)
		}
	}
}

// deliver passes a response to its caller, or drops it if the caller is gone.
func (c *peerConn) deliver(f Frame) {
	c.mu.Lock()
	k := c.pending[f.ID]
	delete(c.pending, f.ID)
	c.mu.Unlock()
	if k != nil {
		k.response <- f
	}
}

// failPending fails all pending calls. Nothing is delivered or claimed afterwards.
func (c *peerConn) failPending(err error) {
	c.endErr = fmt.Errorf("%w: %w", errBroken, err)
	close(c.done)
}

func ignoreClosed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
