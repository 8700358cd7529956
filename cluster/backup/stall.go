package backup

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"time"
)

// ErrStalled means that a transfer was given up because no data moved. It says nothing about
// the backup itself.
var ErrStalled = errors.New("the connection to the storage stalled")

// A stallTimeoutConn fails when no byte moves in either direction for timeout. A deadline for the
// whole transfer would have to guess the size of the backup and the speed of the link.
type stallTimeoutConn struct {
	net.Conn
	timeout time.Duration
}

func dialWithStallTimeout(timeout time.Duration) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := (&net.Dialer{Timeout: responseTimeout / maxAttempts}).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return stallTimeoutConn{conn, timeout}, nil
	}
}

// Read implements net.Conn.
func (c stallTimeoutConn) Read(p []byte) (int, error) { return c.transferWithDeadline(c.Conn.Read, p) }

// Write implements net.Conn.
func (c stallTimeoutConn) Write(p []byte) (int, error) {
	return c.transferWithDeadline(c.Conn.Write, p)
}

// transferWithDeadline extends both deadlines, because net/http waits in Read for the whole of an upload.
func (c stallTimeoutConn) transferWithDeadline(transfer func([]byte) (int, error), p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(c.timeout)); err != nil {
		return 0, err
	}
	n, err := transfer(p)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = fmt.Errorf("%w: no data for %s; check the network and the storage, then try again", ErrStalled, c.timeout)
	}
	return n, err
}
