package listener

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/httpapi"
)

// testTimeout is longer than any step takes on a busy machine.
const testTimeout = 60 * time.Second

// startServer serves a handler until the test ends, and returns its address.
func startServer(t *testing.T, h http.HandlerFunc, l Options) (address string, f *Server) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	f = NewServer(h, hclog.NewNullLogger(), l)
	ended := make(chan error, 1)
	go func() { ended <- f.Serve(listener) }()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
		defer cancel()
		if err := f.Shutdown(ctx); err != nil {
			t.Errorf("shutdown: %v", err)
		}
		if err := <-ended; !errors.Is(err, http.ErrServerClosed) {
			t.Errorf("serve ended with %v", err)
		}
	})
	return listener.Addr().String(), f
}

func dial(t *testing.T, address string) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(testTimeout))
	return conn
}

// sendRequest sends a request on conn and returns what the handler wrote. responded is false if the
// connection was closed without a response.
func sendRequest(conn net.Conn) (body string, closes, responded bool) {
	if _, err := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
		return "", true, false
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return "", true, false
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	return string(data), response.Close, err == nil
}

func echoSlotKind(w http.ResponseWriter, r *http.Request) {
	if httpapi.IsSpareConnection(r.Context()) {
		_, _ = io.WriteString(w, "spare")
		return
	}
	_, _ = io.WriteString(w, "usual")
}

// TestLimitedListener checks that connections up to the limit stay open, that a few spare ones get one
// response each, that any more get none, and that slots are released.
func TestLimitedListener(t *testing.T) {
	address, f := startServer(t, echoSlotKind, Options{MaxConnections: 4, readHeaderTimeout: testTimeout, writeTimeout: testTimeout})
	var regularConns []net.Conn
	for range 4 {
		regularConns = append(regularConns, dial(t, address))
	}
	for _, conn := range regularConns {
		if body, closes, _ := sendRequest(conn); body != "usual" || closes {
			t.Errorf("within the limit: %q, closes %v", body, closes)
		}
	}
	for spare := 0; spare < 40; { // more than the number of spare slots, so each must be released
		conn := dial(t, address)
		body, closes, responded := sendRequest(conn)
		if !responded {
			continue // not released yet
		}
		if spare++; body != "spare" || !closes {
			t.Fatalf("beyond the limit: %q, closes %v", body, closes)
		}
		if n, err := conn.Read(make([]byte, 1)); n > 0 || !errors.Is(err, io.EOF) {
			t.Fatalf("the connection goes on: %d %v", n, err)
		}
	}
	for started := time.Now(); len(f.listener.overflowSlots) > 0; runtime.Gosched() {
		if time.Since(started) > testTimeout {
			t.Fatal("spare places do not come back")
		}
	}
	var silent []net.Conn
	for range cap(f.listener.overflowSlots) {
		silent = append(silent, dial(t, address))
	}
	late := dial(t, address)
	if n, err := late.Read(make([]byte, 1)); n > 0 || err == nil || strings.Contains(err.Error(), "timeout") {
		t.Errorf("one more is not closed: %d %v", n, err)
	}
	for _, conn := range append(silent, regularConns[0]) {
		_ = conn.Close()
	}
	for started := time.Now(); ; { // the server notices asynchronously
		if body, _, _ := sendRequest(dial(t, address)); body == "usual" {
			break
		}
		if time.Since(started) > testTimeout {
			t.Fatal("no place comes back")
		}
	}
}

// TestSlowClients checks that a client that sends or reads too slowly is disconnected.
func TestSlowClients(t *testing.T) {
	const limit = 300 * time.Millisecond
	written := make(chan error, 1)
	address, _ := startServer(t, func(w http.ResponseWriter, _ *http.Request) {
		var err error
		for chunk := make([]byte, 1<<20); err == nil; {
			_, err = w.Write(chunk)
		}
		written <- err
	}, Options{MaxConnections: 4, readHeaderTimeout: limit, writeTimeout: limit})

	requester := dial(t, address)
	if _, err := io.WriteString(requester, "GET / HT"); err != nil {
		t.Fatal(err)
	}
	if rest, err := io.ReadAll(requester); err != nil && strings.Contains(err.Error(), "timeout") {
		t.Errorf("who never asked is still there: %q %v", rest, err)
	}
	reads := dial(t, address)
	if _, err := io.WriteString(reads, "GET / HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	select {
	case err := <-written:
		if err == nil {
			t.Error("an endless answer was written to a client that does not read")
		}
	case <-time.After(testTimeout):
		t.Error("a client that does not read holds the server")
	}
}
