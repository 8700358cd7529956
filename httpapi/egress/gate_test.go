package egress

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// A watchedListener reports how its connections end: with io.EOF, or with a reset.
type watchedListener struct {
	net.Listener
	endings chan error
}

func (l watchedListener) Accept() (net.Conn, error) {
	socket, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	forServer, relay := net.Pipe() // the server stops reading at the end of TLS
	writeEnded := make(chan error, 1)
	go func() {
		_, err := io.Copy(socket, relay)
		writeEnded <- err
		_, _ = io.Copy(io.Discard, relay)
	}()
	go func() {
		defer socket.Close()
		var ending error
		for buffer := make([]byte, 4096); ending == nil; {
			var n int
			n, ending = socket.Read(buffer)
			if n > 0 {
				_, _ = relay.Write(buffer[:n])
			}
		}
		_ = relay.Close()
		if err := <-writeEnded; errors.Is(err, syscall.ECONNRESET) { // only the first call after a reset reports it
			ending = err
		}
		l.endings <- ending
	}()
	return forServer, nil
}

type gateFixture struct {
	*httptest.Server
	transport *Transport
	endings   chan error
	requests  atomic.Int32
}

// newGateFixture starts a server that responds to /quick, and otherwise calls onRequest and never responds.
func newGateFixture(t *testing.T, protocol string, onRequest func()) *gateFixture {
	f := &gateFixture{endings: make(chan error, 8)}
	f.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		f.requests.Add(1)
		if r.URL.Path != "/quick" {
			onRequest()
			<-t.Context().Done()
		}
	}))
	f.Listener = watchedListener{f.Listener, f.endings}
	f.EnableHTTP2 = protocol == "HTTP2"
	if protocol == "plain" {
		f.Start()
	} else {
		f.StartTLS()
	}
	t.Cleanup(f.Close)
	f.transport = NewTransport(f.Client().Transport.(*http.Transport))
	return f
}

func forEachProtocol(t *testing.T, test func(t *testing.T, protocol string)) {
	for _, protocol := range []string{"plain", "TLS", "HTTP2"} {
		t.Run(protocol, func(t *testing.T) { test(t, protocol) })
	}
}

func (f *gateFixture) post(ctx context.Context, path string) error {
	request, _ := http.NewRequestWithContext(ctx, http.MethodPost, f.URL+path, strings.NewReader("{}"))
	response, err := f.transport.RoundTrip(request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func (f *gateFixture) wantEnding(t *testing.T, want error) {
	t.Helper()
	select {
	case got := <-f.endings:
		if !errors.Is(got, want) {
			t.Errorf("the connection ended with %v, want %v", got, want)
		}
	case <-time.After(10 * time.Second):
		t.Error("the connection stays open")
	}
}

func TestCancelledRequestResetsItsSocket(t *testing.T) {
	forEachProtocol(t, func(t *testing.T, protocol string) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		f := newGateFixture(t, protocol, cancel)
		gated := WithGate(ctx, ctx.Err)
		if err := f.post(gated, "/quick"); err != nil {
			t.Fatal(err)
		}
		if err := f.post(gated, "/slow"); FailedStep(err) != StepHTTP {
			t.Errorf("got %v, want a failure of a request that was sent", err)
		}
		f.wantEnding(t, syscall.ECONNRESET)
	})
}

// TestIdleSocketClosesNormally uses no TLS, whose closing message from the server can cause a reset by itself.
func TestIdleSocketClosesNormally(t *testing.T) {
	f := newGateFixture(t, "plain", nil)
	if err := f.post(WithGate(t.Context(), t.Context().Err), "/quick"); err != nil {
		t.Fatal(err)
	}
	f.transport.CloseIdleConnections()
	f.wantEnding(t, io.EOF)
}

// TestGateIsAskedAgainAfterConnecting closes the gate while the connection is being made.
func TestGateIsAskedAgainAfterConnecting(t *testing.T) {
	forEachProtocol(t, func(t *testing.T, protocol string) {
		f := newGateFixture(t, protocol, nil)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		questions := 0
		err := f.post(WithGate(ctx, func() error {
			questions++
			if questions > 1 {
				cancel()
			}
			return ctx.Err()
		}), "/quick")
		if FailedStep(err) != StepTCP {
			t.Fatalf("got %v, want a failure before anything was sent", err)
		}
		f.wantEnding(t, syscall.ECONNRESET)
		if f.requests.Load() != 0 {
			t.Error("the request was sent")
		}
	})
}

// TestTimeoutOfReplacedSenderIsCancellation stands for a pause in which a request times out and its sender is replaced.
func TestTimeoutOfReplacedSenderIsCancellation(t *testing.T) {
	forEachProtocol(t, func(t *testing.T, protocol string) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var requestCtx context.Context
		requestCtx, timeOut := context.WithCancelCause(WithGate(ctx, func() error {
			if requestCtx.Err() != nil {
				cancel()
			}
			return ctx.Err()
		}))
		defer timeOut(nil)
		f := newGateFixture(t, protocol, func() { timeOut(context.DeadlineExceeded) })
		if err := f.post(requestCtx, "/slow"); err == nil || ctx.Err() == nil {
			t.Errorf("the request ended with %v, and the sender's context with %v", err, ctx.Err())
		}
	})
}
