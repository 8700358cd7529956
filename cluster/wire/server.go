package wire

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

const (
	maxHandlers        = 1024
	maxRequestDuration = time.Minute
	writeTimeout       = 10 * time.Second

	// Both sides send a keepalive every keepaliveInterval, so that silence means a dead peer rather than
	// a slow handler.
	keepaliveInterval = 2 * time.Second
	keepaliveTimeout  = 3 * keepaliveInterval
)

// Handler handles one frame from node from. Each call has its own goroutine, with at most 1,024
// per connection. It must return when ctx ends: at the frame's deadline (at most a minute), when
// the connection breaks, or when the listener closes. The server sets the response's ID and
// Kind.
type Handler func(ctx context.Context, from string, f Frame) Frame

// frameConn is one accepted connection that carries frames.
type frameConn struct {
	conn      net.Conn
	from      string
	handler   func() Handler
	responses chan outgoingFrame
	slots     chan struct{}
}

func newFrameConn(conn net.Conn, from string, handler func() Handler) *frameConn {
	return &frameConn{
		conn:      conn,
		from:      from,
		handler:   handler,
		responses: make(chan outgoingFrame),
		slots:     make(chan struct{}, maxHandlers),
	}
}

// serve reads until the connection ends, closes it and waits for its handlers.
// It returns nil when the peer closed the connection between two frames.
func (c *frameConn) serve(parent context.Context) error {
	ctx, cancel := context.WithCancel(parent)
	var working sync.WaitGroup
	working.Go(func() {
		defer cancel()
		// Closing unblocks the reader.
		defer c.conn.Close()
		// The reader reports the cause.
		_ = runFrameWriter(ctx, c.conn, c.responses)
	})
	err := c.readLoop(ctx, &working)
	cancel()
	closeErr := ignoreClosed(c.conn.Close())
	working.Wait()
	if errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) {
		return nil
	}
	return errors.Join(fmt.Errorf("serve frames of node %q: %w", c.from, err), closeErr)
}

func (c *frameConn) readLoop(ctx context.Context, working *sync.WaitGroup) error {
	r := bufio.NewReader(c.conn)
	for {
		if err := c.conn.SetReadDeadline(time.Now().Add(keepaliveTimeout)); err != nil {
			return err
		}
		f, err := readFrame(r)
		if err != nil {
			return err
		}
		if f.Kind == kindKeepalive {
			continue
		}
		// Blocking here stops reading, which applies backpressure to the peer.
		select {
		case c.slots <- struct{}{}:
		case <-ctx.Done():
			return net.ErrClosed
		}
		working.Go(func() {
			defer func() { <-c.slots }()
			c.handleRequest(ctx, f, c.handler())
		})
	}
}

func (c *frameConn) handleRequest(ctx context.Context, f Frame, h Handler) {
	response := Frame{ErrorCode: CodeNotReady, ErrorText: "the node is starting and serves no frames yet; try again"}
	if h != nil {
		left := time.Duration(min(f.DeadlineMS, uint64(maxRequestDuration/time.Millisecond))) * time.Millisecond
		ctx, cancel := context.WithTimeout(ctx, left)
		defer cancel()
		response = h(ctx, c.from, f)
	}
	response.ID, response.Kind = f.ID, f.Kind
	raw, err := encodeFrame(response)
	if err != nil {
		raw, err = encodeFrame(Frame{ID: f.ID, Group: f.Group, Kind: f.Kind, ErrorCode: CodeTooLarge, ErrorText: err.Error()})
	}
	if err != nil {
		return
	}
	select {
	case c.responses <- outgoingFrame{raw: raw}:
	case <-ctx.Done():
	}
}
