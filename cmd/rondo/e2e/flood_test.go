package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// floodSize returns a node's connection limit and the number of concurrent requests, each on its own
// connection. Under the race detector, thousands of clients take so long to send that they are cut off as
// slow clients.
func floodSize() (slots, requests int) {
	if raceDetector {
		return 1024, 1250
	}
	return 4096, 5000
}

// TestRequestFloodIsAnswered checks that during a flood every request gets a response (200 for operators
// and probes), rejected requests have no effect, and clients that retry make progress.
func TestRequestFloodIsAnswered(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s := newSingleNodeServer(t, "n1")
	slots, requests := floodSize()
	s.start(t, fmt.Sprint("--http-max-connections=", slots))
	s.awaitReady(t)
	w := startLoadWriter(t, []nodeClient{s.nodeClient}, "w.", writerPause)
	w.awaitMoreAcks(t, 5)

	flooding, dry := context.WithCancel(context.Background())
	defer dry()
	var operators sync.WaitGroup
	served := map[string]*int{"/livez": new(int), "/readyz": new(int), "/v1/cluster/nodes": new(int)}
	for path, count := range served {
		operators.Go(func() {
			for flooding.Err() == nil {
				if got, err := s.getOnce(path); err != nil || got.status != http.StatusOK {
					t.Errorf("%s within a flood: %d %s %v", path, got.status, got.raw, err)
					return
				}
				*count++
			}
		})
	}
	started := time.Now()
	responses := sendFlood(t, s.nodeClient, requests)
	w.awaitMoreAcks(t, 5)
	dry()
	operators.Wait()
	t.Logf("%v in %v; operators' calls meanwhile: %d, %d, %d", responses, time.Since(started).Round(time.Millisecond),
		*served["/livez"], *served["/readyz"], *served["/v1/cluster/nodes"])
	if responses[http.StatusCreated] == 0 {
		t.Error("no call of the flood was carried out")
	}
	w.finish(t)
	done := 0
	for _, id := range fieldOfEach(s.listAll(t, "/v1/conversations?inbox=w.inbox"), "id") {
		if strings.HasPrefix(id, "flood-") {
			done++
		}
	}
	if done != responses[http.StatusCreated] {
		t.Errorf("%d calls were answered with 201, and %d were carried out", responses[http.StatusCreated], done)
	}
	s.stop(t)
}

// sendFlood returns the number of responses by status.
func sendFlood(t *testing.T, n nodeClient, requests int) map[int]int {
	client := &http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	var mu sync.Mutex
	responses := map[int]int{}
	// A full node closes connections that stay silent. On a busy machine, a client would stay silent
	// while thousands of others connect, so only a few are between connecting and sending.
	connecting := make(chan struct{}, 64)
	runConcurrently(requests, func(i int) {
		connecting <- struct{}{}
		markSent := sync.OnceFunc(func() { <-connecting })
		defer markSent()
		trace := &httptrace.ClientTrace{WroteRequest: func(httptrace.WroteRequestInfo) { markSent() }}
		ctx := httptrace.WithClientTrace(t.Context(), trace)
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, n.url+"/v1/conversations",
			strings.NewReader(fmt.Sprintf(`{"id":"flood-%d","inbox":"w.inbox","contact":"w.contact"}`, i)))
		if err != nil {
			t.Error(err)
			return
		}
		request.Header.Set("Content-Type", "application/json")
		response, err := client.Do(request)
		if err != nil {
			t.Errorf("call %d has no answer: %v", i, err)
			return
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		later := response.Header.Get("Retry-After") != "" && response.Header.Get("Rondo-Outcome") == "rejected"
		rejected := response.StatusCode == http.StatusTooManyRequests || response.StatusCode == http.StatusServiceUnavailable
		if err != nil || rejected && !later || !rejected && response.StatusCode != http.StatusCreated {
			t.Errorf("call %d: %d %v %s %v", i, response.StatusCode, response.Header, body, err)
		}
		mu.Lock()
		responses[response.StatusCode]++
		mu.Unlock()
	})
	return responses
}

// dial opens a raw connection for a misbehaving client.
func (n nodeClient) dial(t *testing.T) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(n.url, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(timeout))
	return conn
}

const (
	idleConnections   = 3000
	slowConnections   = 1200 // more than there are request slots
	slowReaders       = 100
	pipelinedRequests = 40 // more responses than the kernel buffers for a reader
)

var inFlight = regexp.MustCompile(`(?m)^rondo_http_requests_in_flight (\d+)`)

// TestSlowClients checks that hundreds of clients that idle, or send or read slowly, take no request slots
// from others and are eventually disconnected.
func TestSlowClients(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s := newSingleNodeServer(t, "n1")
	s.start(t, "--http-max-connections=6000")
	s.awaitReady(t)
	w := startLoadWriter(t, []nodeClient{s.nodeClient}, "w.", writerPause)

	for range idleConnections {
		s.dial(t)
	}
	w.awaitMoreAcks(t, 20)
	var heads, bodies []net.Conn
	for range slowConnections {
		heads, bodies = append(heads, s.dial(t)), append(bodies, s.dial(t))
	}
	for i, conn := range heads {
		sendPartialRequest(t, conn, "GET /v1/agents HT")
		sendPartialRequest(t, bodies[i], "POST /v1/conversations HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 60\r\n\r\n{")
	}
	for i := range slowReaders {
		conn := s.dial(t)
		_ = conn.(*net.TCPConn).SetReadBuffer(4096)
		sendPartialRequest(t, conn, strings.Repeat("GET "+[]string{"/metrics", "/v1/decisions?limit=200"}[i%2]+" HTTP/1.1\r\nHost: localhost\r\n\r\n", pipelinedRequests))
	}
	w.awaitMoreAcks(t, 20)
	// None of them holds a slot. The writer's own requests hold one briefly.
	eventually(t, "no place is held", func() error {
		found := inFlight.FindStringSubmatch(string(s.get(t, "/metrics").raw))
		if found == nil || len(found[1]) > 1 {
			return fmt.Errorf("in flight: %q", found)
		}
		return nil
	})
	for i, conn := range heads {
		got, err := io.ReadAll(conn)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("slow header %d is still let: %q", i, got)
		}
	}
	for i, conn := range bodies {
		if got, err := io.ReadAll(conn); !strings.HasPrefix(string(got), "HTTP/1.1 408 ") || !strings.Contains(string(got), "Rondo-Outcome: rejected") {
			t.Fatalf("slow body %d: %q %v", i, got, err)
		}
	}
	w.awaitMoreAcks(t, 20)
	w.wantAcksDurable(t, []nodeClient{s.nodeClient}, w.finish(t), false)
	s.process.signal(t, 9) // the slow readers would delay a graceful stop
	s.wantExitCode(t, -1)
}

// sendPartialRequest sends only a part of a request.
func sendPartialRequest(t *testing.T, conn net.Conn, part string) {
	t.Helper()
	if _, err := io.WriteString(conn, part); err != nil {
		t.Fatal(err)
	}
}
