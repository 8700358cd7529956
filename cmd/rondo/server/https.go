package server

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/httpapi/limit/fairqueue"
)

// An httpsPort terminates TLS on the HTTP port. It sits below the limitedListener, which sees
// plain HTTP.
type httpsPort struct {
	net.Listener
	source *tlsfiles.Source
	plain  bool // also serve plain HTTP
	turns  *fairqueue.Gate
	logger hclog.Logger
	config atomic.Pointer[httpsConfig]
}

// An httpsConfig is reused until its files change, so that its session ticket keys let clients
// resume sessions.
type httpsConfig struct {
	*tls.Config
	of *tlsfiles.Reading
}

// openHTTPS wraps l with TLS, or returns l unchanged if there is no certificate.
func openHTTPS(l net.Listener, source *tlsfiles.Source, plain bool, turns *fairqueue.Gate, logger hclog.Logger) net.Listener {
	if source == nil {
		return l
	}
	return &httpsPort{Listener: l, source: source, plain: plain, turns: turns, logger: logger}
}

// Accept implements net.Listener. The handshake is deferred to the first Read.
func (p *httpsPort) Accept() (net.Conn, error) {
	conn, err := p.Listener.Accept()
	if err != nil {
		return nil, err
	}
	begin := &beginning{Conn: conn, turns: p.turns, client: shareOf(addressOf(conn))}
	return &httpsConn{Conn: tls.Server(begin, p.current()), port: p, begin: begin}, nil
}

func (p *httpsPort) current() *tls.Config {
	reading := p.source.Now()
	if c := p.config.Load(); c != nil && c.of == reading {
		return c.Config
	}
	c := &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{*reading.Certificate}, NextProtos: []string{"http/1.1"}}
	if reading.Authorities != nil {
		c.ClientCAs, c.ClientAuth = reading.Authorities, tls.RequireAndVerifyClientCert
	}
	p.config.Store(&httpsConfig{c, reading})
	return c
}

// An httpsConn reads and writes plaintext. The client's first byte determines whether TLS is
// used underneath.
type httpsConn struct {
	*tls.Conn
	port  *httpsPort
	begin *beginning
	begun bool        // used only by the reader
	plain atomic.Bool // no TLS: reads and writes go directly to begin
}

// Read implements net.Conn.
func (c *httpsConn) Read(p []byte) (int, error) {
	if !c.begun {
		if err := c.shakeHands(); err != nil {
			return 0, err
		}
		c.begun = true
	}
	if c.plain.Load() {
		return c.begin.Read(p)
	}
	return c.Conn.Read(p)
}

// Write implements net.Conn.
func (c *httpsConn) Write(p []byte) (int, error) {
	if c.plain.Load() {
		return c.begin.Write(p)
	}
	return c.Conn.Write(p)
}

// CloseWrite shuts down the writing side.
func (c *httpsConn) CloseWrite() error {
	if c.plain.Load() {
		return c.begin.closeWrite()
	}
	return c.Conn.CloseWrite()
}

// tlsBegins is the first byte of a TLS handshake. No HTTP method starts with it.
const tlsBegins = 0x16

func (c *httpsConn) shakeHands() error {
	defer c.begin.end()
	first, err := c.begin.peek()
	switch {
	case err != nil:
		return err
	case first != tlsBegins && c.port.plain:
		c.plain.Store(true)
		return nil
	case first != tlsBegins:
		c.begin.refusePlain()
		return io.EOF
	}
	if err := c.Handshake(); err != nil {
		c.port.logger.Debug("TLS handshake with a client failed", "from", c.RemoteAddr().String(), "error", err)
		return io.EOF // the client has received a TLS alert
	}
	return nil
}

// A beginning is a connection whose protocol is not yet known. Its handshake takes turns with
// other clients, as requests do (see atOnce), because a handshake costs more than most requests.
type beginning struct {
	net.Conn
	first  []byte // peeked bytes
	turns  *fairqueue.Gate
	client string
	turn   atomic.Bool
	over   atomic.Bool
}

func (b *beginning) Read(p []byte) (int, error) {
	if len(b.first) > 0 {
		n := copy(p, b.first)
		b.first = b.first[n:]
		return n, nil
	}
	b.rest()
	n, err := b.Conn.Read(p)
	if n > 0 && !b.over.Load() && b.turns.Enter(b.client, nil) {
		b.turn.Store(true)
	}
	return n, err
}

func (b *beginning) Write(p []byte) (int, error) {
	b.rest()
	return b.Conn.Write(p)
}

func (b *beginning) peek() (byte, error) {
	first := make([]byte, 1)
	if _, err := io.ReadFull(b, first); err != nil {
		return 0, err
	}
	b.first = first
	return first[0], nil
}

// rest ends the client's turn.
func (b *beginning) rest() {
	if b.turn.Swap(false) {
		b.turns.Leave(b.client)
	}
}

// end is called once the protocol is known.
func (b *beginning) end() {
	b.over.Store(true)
	b.rest()
}

func (b *beginning) closeWrite() error {
	if half, ok := b.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

const (
	httpsNeeded = `{"status":400,"code":"https_needed","title":"This port requires HTTPS","detail":"use https:// instead of http://"}
`

	// The request of a rejected client is drained within these limits, because closing a
	// connection with unread data may discard the response.
	lastWords   = 64 << 10
	lastTimeout = time.Second
)

// refusePlain responds to a plain HTTP request on an HTTPS-only port.
func (b *beginning) refusePlain() {
	_ = b.SetDeadline(time.Now().Add(lastTimeout))
	_, err := fmt.Fprintf(b, "HTTP/1.1 400 Bad Request\r\nContent-Type: application/problem+json\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s", len(httpsNeeded), httpsNeeded)
	if err == nil && b.closeWrite() == nil {
		_, _ = io.CopyN(io.Discard, b.Conn, lastWords) // drain the request
	}
}
