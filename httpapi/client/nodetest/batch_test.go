package nodetest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/scripts/ports"
)

// sampleWrites returns n writes. Each creates a contact, except that every third opens a conversation.
func sampleWrites(prefix string, n int) func(func(client.Write) bool) {
	return func(yield func(client.Write) bool) {
		for i := range n {
			w := client.Write{Method: "PUT", Path: fmt.Sprintf("/v1/contacts/%s%d", prefix, i), Body: map[string]string{"name": prefix}, Note: i}
			if i%3 == 0 {
				w = client.Write{Method: "POST", Path: "/v1/inboxes/sms/messages", Note: i,
					Body: map[string]any{"id": fmt.Sprint(prefix, i), "direction": "inbound", "from": map[string]string{"address": fmt.Sprint(prefix, "-", i)}}}
			}
			if !yield(w) {
				return
			}
		}
	}
}

// newFaultyProxy starts a proxy to the real node. corrupt may damage its responses.
func newFaultyProxy(t *testing.T, corrupt func(http.ResponseWriter, *http.Request, http.Handler)) string {
	t.Helper()
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: os.Getenv("RONDO_SERVERS")})
	proxy.FlushInterval = -1
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { corrupt(w, r, proxy) }))
	t.Cleanup(server.Close)
	return server.URL
}

func runBatch(t *testing.T, c *client.Client, prefix string, n int, options ...client.CallOption) (replayed int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	at := 0
	for result, err := range c.Batch(ctx, sampleWrites(prefix, n), options...) {
		if err != nil {
			t.Fatal(err)
		}
		if result.Err() != nil || result.Line != at+1 || result.Write.Note != at {
			t.Fatalf("result %d is of %d, %v: %d %s", at, result.Line, result.Write.Note, result.Status, result.Body)
		}
		if result.Replayed {
			replayed++
		}
		at++
	}
	if at != n {
		t.Fatalf("%d results of %d writes", at, n)
	}
	return replayed
}

// TestBatchSurvivesTruncatedResponsesAndBusyNodes checks that each write gets one result, in order, and is
// applied once, although responses are truncated and nodes are busy.
func TestBatchSurvivesTruncatedResponsesAndBusyNodes(t *testing.T) {
	var calls atomic.Int64
	cut := newFaultyProxy(t, func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		switch calls.Add(1) % 3 {
		case 0:
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprint(w, `{"code":"no_leader","detail":"none","outcome":"rejected"}`)
		case 1: // everything is applied, but the response is truncated
			kept := httptest.NewRecorder()
			node.ServeHTTP(kept, r)
			w.WriteHeader(kept.Code)
			for i, lines := 0, bufio.NewScanner(kept.Body); i < 50 && lines.Scan(); i++ {
				fmt.Fprintln(w, lines.Text())
			}
			panic(http.ErrAbortHandler)
		default:
			node.ServeHTTP(w, r)
		}
	})
	c, err := client.New(client.Options{Servers: []string{cut}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	const n = 3000
	if replayed := runBatch(t, c, "cut", n); replayed == 0 {
		t.Error("nothing was sent again, so this shows nothing")
	}
	direct, err := client.New(client.Options{Servers: []string{os.Getenv("RONDO_SERVERS")}})
	if err != nil {
		t.Fatal(err)
	}
	defer direct.Close()
	if first, again := runBatch(t, direct, "key", 100, client.Key("again")), runBatch(t, direct, "key", 100, client.Key("again")); first != 0 || again != 100 {
		t.Errorf("%d are replayed at first, and %d of 100 when all is sent again", first, again)
	}
}

// TestBatchEndsOnErrorOrBreak checks that an error ends the batch with its cause, and that break stops the results.
func TestBatchEndsOnErrorOrBreak(t *testing.T) {
	c, err := client.New(client.Options{Servers: []string{os.Getenv("RONDO_SERVERS")}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, err := range c.Batch(t.Context(), sampleWrites("enough", 10)) {
		if err != nil {
			t.Error(err)
		}
		break
	}
	var messages []string
	writes := []client.Write{{Method: "PUT", Path: "/v1/contacts/e"}, {Method: "PUT", Path: "/v1/contacts/e", Body: func() {}}, {Method: "PUT", Path: "/v1/contacts/e"}}
	for result, err := range c.Batch(t.Context(), slices.Values(writes)) {
		messages = append(messages, fmt.Sprint(result.Status, err))
	}
	if len(messages) != 2 || !strings.Contains(messages[1], "write 2: encode the body") {
		t.Errorf("a body that cannot be sent: %q", messages)
	}
	free := ports.ReserveAddress()
	nobody, err := client.New(client.Options{Servers: []string{free}})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	for _, err := range nobody.Batch(ctx, sampleWrites("x", 10), client.Key("k")) {
		var unansweredErr *client.UnansweredError
		if !errors.As(err, &unansweredErr) || unansweredErr.Call != "POST /v1/inboxes/sms/messages" {
			t.Errorf("nobody answers: %v", err)
		}
	}
}
