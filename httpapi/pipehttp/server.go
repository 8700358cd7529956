package pipehttp

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
)

// started counts the servers, to give each its own host name.
var started atomic.Int64

// NewServer starts a server that only its own Client and a Transport can reach. The caller must
// close the server before the bubble ends.
func NewServer(handler http.Handler) *httptest.Server {
	l := &pipeListener{
		address: pipeAddress(fmt.Sprintf("server%d.test:80", started.Add(1))),
		conns:   make(chan net.Conn),
		closed:  make(chan struct{}),
	}
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: handler}}
	server.Start()
	server.Client().Transport = &http.Transport{DialContext: l.dial}
	return server
}

// A Transport sends each request to the server with the request's host, or else to Next.
type Transport struct {
	Servers []*httptest.Server
	Next    http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	next := t.Next
	for _, server := range t.Servers {
		if l, ok := server.Listener.(*pipeListener); ok && string(l.address) == request.URL.Host {
			next = server.Client().Transport
		}
	}
	return next.RoundTrip(request) //nolint:wrapcheck // a transport's error is passed on unchanged
}

type pipeAddress string

func (pipeAddress) Network() string  { return "pipe" }
func (a pipeAddress) String() string { return string(a) }

type pipeListener struct {
	address pipeAddress
	conns   chan net.Conn
	closed  chan struct{}
	once    sync.Once
}

func (l *pipeListener) Addr() net.Addr { return l.address }

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

func (l *pipeListener) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	near, serverConn := net.Pipe()
	select {
	case l.conns <- serverConn:
		return near, nil
	case <-l.closed:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
