package e2e

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

const (
	floodedConnections = 256 // each node's limit for clients; it accepts a quarter more
	floodConnections   = 400 // from the flooding client to each node
	politeWrites       = 30
)

// longRaftTimeouts allows for a busy machine. The test is about whose requests get through, not how soon a
// silent leader is replaced.
var longRaftTimeouts = []string{"--raft-heartbeat-ms=4000", "--raft-election-ms=4000", "--raft-lease-ms=3000"}

// TestFloodDoesNotStarveOtherClients has one client flood every node with more connections than the limit.
// Every write of another client must succeed at the first try on each node, the leader must stay the
// leader, and the flooding client must be told when to retry.
func TestFloodDoesNotStarveOtherClients(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 3)
	for _, s := range all {
		s.start(t, append(longRaftTimeouts, fmt.Sprint("--http-max-connections=", floodedConnections))...)
	}
	for _, s := range all {
		s.awaitReady(t)
		s.awaitMembers(t, len(all))
	}
	all[0].requestWithRetry(t, "PUT", "/v1/inboxes/i", `{"name":"I"}`).want(t, http.StatusCreated, `{}`)
	term := all[0].get(t, "/v1/cluster").valueAt(t, "term")

	var f flooder
	end := f.start(t, clientsOf(all))
	for i := range politeWrites {
		n := all[i%len(all)]
		request, err := http.NewRequest(http.MethodPost, n.url+"/v1/conversations", strings.NewReader(floodBody("polite", i)))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Content-Type", "application/json")
		if got, err := n.sendOnce(request); err != nil || got.status != http.StatusCreated {
			t.Errorf("write %d, on %s: %d %s %v", i, n.id, got.status, got.raw, err)
		}
	}
	end()
	t.Logf("who floods was answered 201 %d times, and refused %d times", f.done.Load(), f.rejected.Load())
	if f.rejected.Load() == 0 {
		t.Error("who floods was never refused")
	}
	for _, s := range all {
		if now := s.get(t, "/v1/cluster").valueAt(t, "term"); now != term {
			t.Errorf("%s is in term %v, and it was %v before the flood", s.id, now, term)
		}
	}
	stopAll(t, all)
}

func floodBody(name string, i int) string {
	return fmt.Sprintf(`{"id":"%s-%d","inbox":"i","from":{"address":"%s"}}`, name, i, name)
}

// A flooder sends requests nonstop, from its own IP address.
type flooder struct{ done, rejected atomic.Int64 }

// start returns once every connection has been attempted. end stops the flood.
func (f *flooder) start(t *testing.T, nodes []nodeClient) (end func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var tried, flooding sync.WaitGroup
	for _, n := range nodes {
		for i := range floodConnections {
			tried.Add(1)
			flooding.Go(func() {
				name, dialed := fmt.Sprint(n.id, "-", i), sync.OnceFunc(tried.Done)
				defer dialed()
				for count := 0; ctx.Err() == nil; {
					f.floodConnection(ctx, t, n, name, &count, dialed)
				}
			})
		}
	}
	tried.Wait()
	end = sync.OnceFunc(func() {
		cancel()
		flooding.Wait()
	})
	t.Cleanup(end)
	return end
}

// floodConnection sends one request after another until the node closes the connection.
func (f *flooder) floodConnection(ctx context.Context, t *testing.T, n nodeClient, name string, count *int, dialed func()) {
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}
	conn, err := d.DialContext(ctx, "tcp", strings.TrimPrefix(n.url, "http://"))
	dialed()
	if err != nil {
		return
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	in := bufio.NewReader(conn)
	for {
		*count++
		body := floodBody(name, *count)
		if _, err := fmt.Fprintf(conn, "POST /v1/conversations HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", len(body), body); err != nil {
			return
		}
		response, err := http.ReadResponse(in, nil)
		if err != nil {
			return
		}
		_, err = io.Copy(io.Discard, response.Body)
		if err := errors.Join(err, response.Body.Close()); err != nil {
			return
		}
		switch response.StatusCode {
		case http.StatusCreated:
			f.done.Add(1)
		case http.StatusTooManyRequests, http.StatusServiceUnavailable:
			f.rejected.Add(1)
			if response.Header.Get("Retry-After") == "" {
				t.Errorf("%s refused without Retry-After: %v", n.id, response.Header)
			}
		default:
			t.Errorf("%s answers %s", n.id, response.Status)
		}
		if response.Close {
			return
		}
	}
}
