package wire

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

var (
	// ErrNotSent means that no byte of the request left this node, so it is safe to retry
	// anywhere.
	ErrNotSent = errors.New("not sent")
	// ErrLost means that the request may have reached the peer but no response arrived. Retry
	// only requests with an idempotency key.
	ErrLost = errors.New("sent, outcome unknown")
)

// Pool sends frames to other nodes. It keeps one connection per node and address, opened on
// demand and reopened after a failure. It is safe for concurrent use.
type Pool struct {
	options Options
	ctx     context.Context
	cancel  context.CancelCauseFunc
	running sync.WaitGroup

	mu    sync.Mutex
	peers map[dialTarget]*peerConn
}

// NewPool makes a pool; of the options it uses NodeID, ClusterID, Find, TLS,
// Dial, MaxConnections and HelloTimeout, which also bounds dialing.
func NewPool(o Options) (*Pool, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, fmt.Errorf("make pool: %w", err)
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	return &Pool{options: o, ctx: ctx, cancel: cancel, peers: map[dialTarget]*peerConn{}}, nil
}

// Call sends a frame to whichever node is at address and waits for the response until ctx ends,
// for at most a minute. The deadline is sent to the peer. A response with an ErrorCode is
// returned with a nil error.
//
// Every error matches exactly one of ErrNotSent and ErrLost. It may also wrap ErrOtherCluster,
// ErrVersion, ErrTooLarge, ErrClosed or the context's error.
func (p *Pool) Call(ctx context.Context, address string, f Frame) (Frame, error) {
	return p.send(ctx, dialTarget{address: address}, f)
}

// CallNode is like Call, but looks up node id with Options.Find. An error may also wrap
// ErrOtherNode or ErrNoAddress.
func (p *Pool) CallNode(ctx context.Context, id string, f Frame) (Frame, error) {
	return p.send(ctx, dialTarget{node: id}, f)
}

func (p *Pool) send(ctx context.Context, to dialTarget, f Frame) (Frame, error) {
	ctx, cancel := context.WithTimeout(ctx, maxRequestDuration)
	defer cancel()
	if f.Kind == kindKeepalive {
		return Frame{}, fmt.Errorf("call %s: %w: %w frame: kind 0", to, ErrNotSent, ErrMalformed)
	}
	var err error
	// Retry once on a new connection if the old one broke before anything was sent.
	for range 2 {
		var c *peerConn
		if c, err = p.connTo(ctx, to); err != nil {
			return Frame{}, fmt.Errorf("call %s: %w: %w", to, ErrNotSent, err)
		}
		var response Frame
		if response, err = c.roundTrip(ctx, f); err == nil {
			return response, nil
		}
		if !errors.Is(err, errBroken) || !errors.Is(err, ErrNotSent) {
			break
		}
	}
	return Frame{}, fmt.Errorf("call %s: %w", to, err)
}

// Close breaks every connection and waits until its goroutines have ended.
func (p *Pool) Close() error {
	p.mu.Lock()
	p.cancel(ErrClosed)
	p.mu.Unlock()
	p.running.Wait()
	return nil
}

// connTo returns the connection to a dialTarget, when it is ready.
func (p *Pool) connTo(ctx context.Context, to dialTarget) (*peerConn, error) {
	c, err := p.findOrDial(to)
	if err != nil {
		return nil, err
	}
	select {
	case <-c.ready:
		return c, c.dialErr
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for connection: %w", ctx.Err())
	}
}

func (p *Pool) findOrDial(to dialTarget) (*peerConn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() != nil {
		return nil, ErrClosed
	}
	if c := p.peers[to]; c != nil {
		return c, nil
	}
	if len(p.peers) >= p.options.MaxConnections {
		return nil, fmt.Errorf("there are already connections to %d nodes", len(p.peers))
	}
	c := newPeerConn()
	p.peers[to] = c
	p.running.Go(func() { p.serve(to, c) })
	return c, nil
}

func (p *Pool) removeConn(to dialTarget, c *peerConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.peers[to] == c {
		delete(p.peers, to)
	}
}

// serve lives as long as one connection.
func (p *Pool) serve(to dialTarget, c *peerConn) {
	ctx, cancel := context.WithTimeout(p.ctx, p.options.HelloTimeout)
	var conn net.Conn
	var theirs hello
	var err error
	if to.node != "" {
		conn, theirs, err = p.options.dialNode(ctx, to.node, protoFrames, 0)
	} else {
		conn, theirs, err = p.options.dial(ctx, to, protoFrames, 0)
	}
	cancel()
	if err != nil {
		// Remove the connection first, so that callers that retry get a new one.
		p.removeConn(to, c)
		c.dialErr = err
		close(c.ready)
		return
	}
	close(c.ready)
	conn = p.options.restrictToSameCluster(conn, theirs)
	err = c.run(p.ctx, conn)
	p.removeConn(to, c)
	c.failPending(err)
}

// remainingMs returns the deadline to send to the peer, in milliseconds.
func remainingMs(ctx context.Context) (uint64, error) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return uint64(maxRequestDuration / time.Millisecond), nil
	}
	left := time.Until(deadline)
	if left <= 0 {
		return 0, context.DeadlineExceeded
	}
	return uint64((left + time.Millisecond - 1) / time.Millisecond), nil
}
