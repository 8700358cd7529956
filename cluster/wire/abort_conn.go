package wire

import (
	"crypto/tls"
	"errors"
	"net"
	"os"
)

// An abortingConn resets its connection at a timeout. After an ordinary close, the kernel would go on sending the request
// that has timed out, and those megabytes would take a slow link from the smaller request that replaces it.
type abortingConn struct{ net.Conn }

func (c abortingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.abortIfTimedOut(err)
	return n, err //nolint:wrapcheck // as the connection's own
}

func (c abortingConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.abortIfTimedOut(err)
	return n, err //nolint:wrapcheck // as the connection's own
}

func (c abortingConn) abortIfTimedOut(err error) {
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return
	}
	conn := c.Conn
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn() // closing TLS would wait for room for its last message
	}
	if socket, ok := conn.(*net.TCPConn); ok && socket.SetLinger(0) == nil {
		_ = socket.Close()
	}
}
