package wire

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"syscall"
)

// A closeReportingConn reports, once, that the peer closed an incoming Raft connection. A local close
// or a timeout is not reported. The kernel closes the connections of a dying process long before
// any timeout, but a live process can also close one (see Probe).
type closeReportingConn struct {
	net.Conn
	node   string
	onLost func(nodeID string)
	once   sync.Once
}

func (w *closeReportingConn) Read(p []byte) (int, error) {
	n, err := w.Conn.Read(p)
	w.reportIfPeerClosed(err)
	return n, err
}

func (w *closeReportingConn) Write(p []byte) (int, error) {
	n, err := w.Conn.Write(p)
	w.reportIfPeerClosed(err)
	return n, err
}

// Close suppresses the report, because later read errors are caused locally.
func (w *closeReportingConn) Close() error {
	w.once.Do(func() {})
	return w.Conn.Close()
}

func (w *closeReportingConn) reportIfPeerClosed(err error) {
	if err != nil && isClosedByPeer(err) {
		w.once.Do(func() { w.onLost(w.node) })
	}
}

// isClosedByPeer reports whether err means that the peer closed the connection, with or without a
// TLS close_notify.
func isClosedByPeer(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

// Probe connects to a cluster port and closes the connection, returning nil on success.
// syscall.ECONNREFUSED means that the machine is up but nothing is listening (or a firewall
// rejects the connection); other errors are inconclusive. It is safe for concurrent use.
func (o Options) Probe(ctx context.Context, address string) error {
	dial := o.Dial
	if dial == nil {
		dial = dialTCP
	}
	conn, err := dial(ctx, address)
	if err != nil {
		return fmt.Errorf("probe %s: %w", address, err)
	}
	// Only the connect matters.
	_ = conn.Close()
	return nil
}
