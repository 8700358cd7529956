package egress

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync"
)

// A Gate waits until a request may be sent. It returns an error if the sender has lost that right for good, and must have
// cancelled the context that carries it by then.
type Gate func() error

type gateKey struct{}

// WithGate returns a context whose requests must not arrive after their sender has been replaced. A Transport asks gate
// before it connects, and again before it writes. It also asks after a failure, so that the caller can tell a
// cancellation from a failure by the context alone, even if both happened while the process was paused.
//
// The kernel keeps retransmitting what was written to a closed socket, possibly for minutes. A connection that is closed
// while such a request has no response is therefore reset, which discards that data.
func WithGate(ctx context.Context, gate Gate) context.Context {
	return context.WithValue(ctx, gateKey{}, gate)
}

func (t *Transport) sendThroughGate(request *http.Request, gate Gate) (*http.Response, error) {
	if err := gate(); err != nil {
		if request.Body != nil {
			_ = request.Body.Close() // as http.RoundTripper requires
		}
		return nil, &StepError{StepTCP, err}
	}
	var sockets []net.Conn // several if net/http retries on a new connection
	isWithheld := false
	trace := &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		socket := withoutTLS(got.Conn)
		sockets = append(sockets, socket)
		t.busySockets.add(socket)
		if gate() != nil {
			isWithheld = true
			_ = socket.Close() // net/http writes before it looks at the context
		}
	}}
	response, err := t.send(request.WithContext(httptrace.WithClientTrace(request.Context(), trace)))
	isReplaced := err != nil && gate() != nil
	for _, socket := range sockets {
		if isReplaced {
			_ = socket.Close() // HTTP/2 would keep it open
		}
		t.busySockets.remove(socket)
	}
	if isWithheld && err != nil {
		return nil, &StepError{StepTCP, context.Canceled}
	}
	return response, err
}

func withoutTLS(conn net.Conn) net.Conn {
	if encrypted, ok := conn.(*tls.Conn); ok {
		return withoutTLS(encrypted.NetConn()) // a proxy can add a second layer
	}
	return conn
}

// busySockets makes closing a socket reset it while a request on it has no response. Other sockets close normally,
// because servers log a reset as an error. The zero value is ready, and safe for concurrent use.
type busySockets struct {
	mu       sync.Mutex
	requests map[net.Conn]int
}

func (b *busySockets) add(socket net.Conn) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.requests == nil {
		b.requests = map[net.Conn]int{}
	}
	b.requests[socket]++
	setLinger(socket, 0)
}

func (b *busySockets) remove(socket net.Conn) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.requests[socket]--
	if b.requests[socket] == 0 {
		delete(b.requests, socket)
		setLinger(socket, -1)
	}
}

func setLinger(socket net.Conn, seconds int) {
	if tcp, ok := socket.(*net.TCPConn); ok {
		_ = tcp.SetLinger(seconds) // it fails only if the socket is closed
	}
}
