package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/scripts/ports"
)

// A fakeNode is a scripted server that records its requests.
type fakeNode struct {
	*httptest.Server
	mu    sync.Mutex
	keys  []string
	paths []string
}

// newFakeNode returns a node that calls respond for the i-th request, counting from 0.
func newFakeNode(t *testing.T, respond func(i int, w http.ResponseWriter, r *http.Request)) *fakeNode {
	t.Helper()
	n := &fakeNode{}
	n.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n.mu.Lock()
		i := len(n.keys)
		n.keys = append(n.keys, r.Header.Get("Idempotency-Key"))
		n.paths = append(n.paths, r.Method+" "+r.URL.Path)
		n.mu.Unlock()
		respond(i, w, r)
	}))
	t.Cleanup(n.Close)
	return n
}

func (n *fakeNode) receivedKeys() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return append([]string(nil), n.keys...)
}

func respondOK(_ int, w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Rondo-Index", "42")
	w.Header().Set("Rondo-Outcome", "committed")
	fmt.Fprint(w, `{"id":"x"}`)
}

func respondWithStatus(status int, retryAfter string) func(int, http.ResponseWriter, *http.Request) {
	return func(_ int, w http.ResponseWriter, _ *http.Request) {
		if retryAfter != "" {
			w.Header().Set("Retry-After", retryAfter)
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"status":%d,"code":"not_ready","title":"Not ready","outcome":"unknown"}`, status)
	}
}

// dropConnection closes the connection after the request has arrived, so the response is lost.
func dropConnection(w http.ResponseWriter) {
	conn, _, err := w.(http.Hijacker).Hijack()
	if err == nil {
		conn.Close()
	}
}

func newClient(t *testing.T, servers ...string) *Client {
	t.Helper()
	c, err := New(Options{Servers: servers, Actor: "agent:mallory"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func contextWithTimeout(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func TestResponseAndHeaders(t *testing.T) {
	n := newFakeNode(t, func(_ int, w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Rondo-Actor") != "agent:mallory" || r.Header.Get("Content-Type") != "application/json" {
			t.Errorf("headers %v", r.Header)
		}
		var body map[string]string
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil || body["name"] != "Sales" {
			t.Errorf("body %v, %v", body, err)
		}
		w.Header().Set("Rondo-Index", "7")
		w.Header().Set("Idempotency-Replayed", "true")
		w.WriteHeader(201)
		fmt.Fprint(w, `{"id":"sales"}`)
	})
	var out struct{ ID string }
	meta, err := newClient(t, n.URL).Do(contextWithTimeout(t, 5*time.Second), "PUT", "/v1/teams/sales", map[string]string{"name": "Sales"}, &out)
	if err != nil || out.ID != "sales" {
		t.Fatalf("%+v, %v", out, err)
	}
	if meta.Status != 201 || meta.Index != 7 || !meta.Replayed || meta.Attempts != 1 || meta.Server != n.URL || meta.Key == "" {
		t.Errorf("meta %+v", meta)
	}
	var raw []byte
	if _, err := newClient(t, newFakeNode(t, respondOK).URL).Do(contextWithTimeout(t, 5*time.Second), "GET", "/metrics", nil, &raw); err != nil || string(raw) != `{"id":"x"}` {
		t.Errorf("raw %q, %v", raw, err)
	}
}

// TestLostResponseIsRetriedWithTheSameKey checks the client's main guarantee: if the first node applies a
// write and dies, the second node receives the same idempotency key.
func TestLostResponseIsRetriedWithTheSameKey(t *testing.T) {
	first := newFakeNode(t, func(_ int, w http.ResponseWriter, _ *http.Request) { dropConnection(w) })
	second := newFakeNode(t, func(i int, w http.ResponseWriter, r *http.Request) {
		if i == 0 {
			respondWithStatus(503, "")(i, w, r)
			return
		}
		respondOK(i, w, r)
	})
	c := newClient(t, first.URL, second.URL)
	meta, err := c.Do(contextWithTimeout(t, 10*time.Second), "POST", "/v1/conversations", struct{}{}, nil)
	if err != nil || meta.Server != second.URL || meta.Attempts < 4 {
		t.Fatalf("%+v, %v", meta, err)
	}
	for _, key := range append(first.receivedKeys(), second.receivedKeys()...) {
		if key == "" || key != meta.Key {
			t.Errorf("key %q, want %q", key, meta.Key)
		}
	}

	again, err := c.Do(contextWithTimeout(t, 5*time.Second), "POST", "/v1/conversations", struct{}{}, nil)
	if err != nil || again.Attempts != 1 || again.Server != second.URL {
		t.Errorf("the client did not stay with the node that answers: %+v, %v", again, err)
	}
	if again.Key == meta.Key {
		t.Error("two calls share a key")
	}
}

func TestOnlyWritesHaveIdempotencyKeys(t *testing.T) {
	n := newFakeNode(t, respondOK)
	c := newClient(t, n.URL)
	for _, req := range []struct{ method, path, want string }{
		{"GET", "/v1/agents", ""},
		{"POST", "/v1/inboxes/sms/messages", ""},
		{"POST", "/v1/conversations/c1/messages", ""},
		{"POST", "/v1/conversations", "mine"},
	} {
		if _, err := c.Do(contextWithTimeout(t, 5*time.Second), req.method, req.path, nil, nil, Key("mine")); err != nil {
			t.Fatal(err)
		}
		if keys := n.receivedKeys(); keys[len(keys)-1] != req.want {
			t.Errorf("%s %s carried key %q, want %q", req.method, req.path, keys[len(keys)-1], req.want)
		}
	}
}

func TestFailoverFromUnreachableNode(t *testing.T) {
	dead := newFakeNode(t, respondOK)
	dead.Close()
	n := newFakeNode(t, respondOK)
	meta, err := newClient(t, dead.URL, n.URL).Do(contextWithTimeout(t, 5*time.Second), "GET", "/v1/agents", nil, nil)
	if err != nil || meta.Server != n.URL || meta.Attempts != 2 || meta.Index != 42 {
		t.Errorf("%+v, %v", meta, err)
	}
}

func TestProblemIsNotRetried(t *testing.T) {
	n := newFakeNode(t, func(_ int, w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(422)
		fmt.Fprint(w, `{"type":"/errors/bad","status":422,"code":"no_such_agent","title":"Impossible","detail":"Fix it.",
			"errors":[{"pointer":"/members/2/agent","code":"missing","detail":"there is no agent bob"}],"differs":["inbox"]}`)
	})
	meta, err := newClient(t, n.URL, newFakeNode(t, respondOK).URL).Do(contextWithTimeout(t, 5*time.Second), "PUT", "/v1/teams/x", nil, nil)
	var problem *Problem
	if !errors.As(err, &problem) || problem.Code != "no_such_agent" || problem.Status != 422 || meta.Attempts != 1 || meta.Status != 422 {
		t.Fatalf("%+v, %v", meta, err)
	}
	want := "Impossible: Fix it. (no_such_agent, status 422)\n  /members/2/agent: there is no agent bob"
	if err.Error() != want {
		t.Errorf("%q, want %q", err.Error(), want)
	}
	if !strings.Contains(string(problem.Body), "differs") {
		t.Errorf("body %s", problem.Body)
	}
}

func TestProblemMessageHasNoRepetition(t *testing.T) {
	for detail, want := range map[string]string{
		"no backups are set up: say where they go": "No backups are set up: say where they go (c, status 404)",
		"no backups are set up; say where they go": "No backups are set up; say where they go (c, status 404)",
		"no backups are set up here":               "No backups are set up: no backups are set up here (c, status 404)",
		"":                                         "No backups are set up (c, status 404)",
	} {
		p := &Problem{Code: "c", Status: 404, Title: "No backups are set up", Detail: detail}
		if p.Error() != want {
			t.Errorf("%q, want %q", p.Error(), want)
		}
	}
}

func TestNonProblemErrorResponse(t *testing.T) {
	html := newFakeNode(t, func(_ int, w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(404)
		fmt.Fprint(w, "<html>\n<h1>404  page</h1>")
	})
	_, err := newClient(t, html.URL).Do(contextWithTimeout(t, 5*time.Second), "GET", "/v1/agents", nil, nil)
	if err == nil || err.Error() != "Not Found: <html> <h1>404 page</h1> (http_404, status 404)" {
		t.Errorf("%v", err)
	}
	moved := newFakeNode(t, func(_ int, w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/login", http.StatusFound) })
	if _, err := newClient(t, moved.URL).Do(contextWithTimeout(t, 5*time.Second), "GET", "/v1/agents", nil, nil); err == nil {
		t.Error("a redirect passed for an answer")
	}
	text := newFakeNode(t, func(_ int, w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "hello") })
	var out struct{}
	if _, err := newClient(t, text.URL).Do(contextWithTimeout(t, 5*time.Second), "GET", "/v1/agents", nil, &out); err == nil || !strings.Contains(err.Error(), "is it a Rondo node") {
		t.Errorf("%v", err)
	}
}

func TestRetryAfterBacksOffOneNode(t *testing.T) {
	busy := newFakeNode(t, respondWithStatus(503, "30"))
	n := newFakeNode(t, func(i int, w http.ResponseWriter, r *http.Request) {
		if i < 3 {
			respondWithStatus(502, "")(i, w, r)
			return
		}
		respondOK(i, w, r)
	})
	if _, err := newClient(t, busy.URL, n.URL).Do(contextWithTimeout(t, 5*time.Second), "GET", "/v1/agents", nil, nil); err != nil {
		t.Fatal(err)
	}
	if requests := len(busy.receivedKeys()); requests != 1 {
		t.Errorf("the busy node was asked %d times before its 30 s were over", requests)
	}
}

func TestRetryAfterBeyondTheDeadlineEndsAtOnce(t *testing.T) {
	n := newFakeNode(t, respondWithStatus(429, "30"))
	start := time.Now()
	meta, err := newClient(t, n.URL, newFakeNode(t, respondOK).URL).Do(contextWithTimeout(t, 20*time.Second), "POST", "/v1/conversations", nil, nil)
	var problem *Problem
	var unansweredErr *UnansweredError
	if !errors.As(err, &problem) || !errors.As(err, &unansweredErr) || !errors.Is(err, context.DeadlineExceeded) || meta.Attempts != 1 {
		t.Fatalf("%+v, %v", meta, err)
	}
	if !strings.Contains(err.Error(), meta.Key) {
		t.Errorf("the error does not name the key: %v", err)
	}
	if time.Since(start) > 10*time.Second {
		t.Error("waited for nothing")
	}
}

func TestRetryAfterIsObeyed(t *testing.T) {
	n := newFakeNode(t, func(i int, w http.ResponseWriter, r *http.Request) {
		if i == 0 {
			respondWithStatus(503, "1")(i, w, r)
			return
		}
		respondOK(i, w, r)
	})
	start := time.Now()
	if _, err := newClient(t, n.URL).Do(contextWithTimeout(t, 20*time.Second), "GET", "/v1/agents", nil, nil); err != nil {
		t.Fatal(err)
	}
	if took := time.Since(start); took < time.Second {
		t.Errorf("asked again after %v, the server wanted 1 s", took)
	}
}

func TestDoOnPinsNodeAndOnceDisablesRetries(t *testing.T) {
	untilThirdRequest, cancel := context.WithCancel(t.Context())
	defer cancel()
	unhealthy := newFakeNode(t, func(i int, w http.ResponseWriter, r *http.Request) {
		if i == 2 {
			cancel()
		}
		respondWithStatus(503, "")(i, w, r)
	})
	n := newFakeNode(t, respondOK)
	c := newClient(t, n.URL, unhealthy.URL)
	meta, err := c.DoOn(contextWithTimeout(t, 5*time.Second), 1, "GET", "/readyz", nil, nil, Once())
	var problem *Problem
	if !errors.As(err, &problem) || meta.Status != 503 || len(unhealthy.receivedKeys()) != 1 {
		t.Errorf("%+v, %v", meta, err)
	}
	if _, err := c.DoOn(untilThirdRequest, 1, "GET", "/v1/agents", nil, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
	if len(unhealthy.receivedKeys()) < 3 || len(n.receivedKeys()) != 0 {
		t.Errorf("asked %d and %d times", len(unhealthy.receivedKeys()), len(n.receivedKeys()))
	}
	if _, err := c.DoOn(t.Context(), 2, "GET", "/v1/agents", nil, nil); err == nil {
		t.Error("a third server of two")
	}
	if meta, _ := c.StartAt(3).Do(contextWithTimeout(t, 5*time.Second), "GET", "/v1/agents", nil, nil); meta.Attempts != 2 || meta.Server != n.URL {
		t.Errorf("StartAt(3) of 2: %+v", meta)
	}
	var unansweredErr *UnansweredError
	if _, err := newClient(t, ports.ReserveAddress()).Do(t.Context(), "GET", "/livez", nil, nil, Once()); !errors.As(err, &unansweredErr) {
		t.Errorf("%v", err)
	}
}

func TestCancelEndsTheWait(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	n := newFakeNode(t, func(i int, w http.ResponseWriter, r *http.Request) {
		if i == 2 {
			cancel()
		}
		respondWithStatus(503, "")(i, w, r)
	})
	_, err := newClient(t, n.URL).Do(ctx, "PUT", "/v1/agents/x", nil, nil)
	if !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
}

// TestRequestFailsFastWhenNoNodeIsReachable checks that with Options.Lonely a request fails quickly and
// lists the nodes that it tried. Without the option, it retries until its context ends.
func TestRequestFailsFastWhenNoNodeIsReachable(t *testing.T) {
	first, second := newFakeNode(t, respondOK), newFakeNode(t, respondOK)
	first.Close()
	second.Close()
	c, err := New(Options{Servers: []string{first.URL, second.URL}, Lonely: 50 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	var unansweredErr *UnansweredError
	_, err = c.Do(t.Context(), "PUT", "/v1/agents/x", nil, nil)
	if !errors.As(err, &unansweredErr) || !slices.Equal(unansweredErr.Nobody, []string{first.URL, second.URL}) || !strings.Contains(err.Error(), "cannot connect to "+first.URL+", "+second.URL) {
		t.Errorf("%v", err)
	}
	if _, err := newClient(t, first.URL).Do(contextWithTimeout(t, 200*time.Millisecond), "GET", "/v1/agents", nil, nil); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("without the option: %v", err)
	}
}

// TestTimeoutWhileDialling checks that a timeout during a dial does not hide the earlier connection error.
func TestTimeoutWhileDialling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newClient(t, "nobody.test")
		errDial, dialled := errors.New("refused"), 0
		c.http.Transport = &http.Transport{DialContext: func(_ context.Context, _, _ string) (net.Conn, error) {
			if dialled++; dialled == 1 {
				return nil, &net.OpError{Op: "dial", Err: errDial}
			}
			<-t.Context().Done()
			return nil, t.Context().Err()
		}}
		_, err := c.Do(contextWithTimeout(t, 200*time.Millisecond), "PUT", "/v1/teams/x", nil, nil)
		var silent *UnansweredError
		if !errors.As(err, &silent) || silent.Attempts != 2 || len(silent.Nobody) != 1 ||
			!errors.Is(err, errDial) || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%+v", err)
		}
	})
}

func TestParseRetryAfter(t *testing.T) {
	now := time.Date(2026, 3, 4, 5, 6, 7, 0, time.UTC)
	for header, want := range map[string]time.Duration{
		"": 0, "3": 3 * time.Second, "soon": 0, "-1": 0, "99999": maxRetryAfter,
		now.Add(4 * time.Second).Format(http.TimeFormat):  4 * time.Second,
		now.Add(-4 * time.Second).Format(http.TimeFormat): 0,
	} {
		if got := parseRetryAfter(header, now); got != want {
			t.Errorf("%q: %v, want %v", header, got, want)
		}
	}
}

func TestInvalidRequestsAreRejectedBeforeSending(t *testing.T) {
	n := newFakeNode(t, respondOK)
	c := newClient(t, n.URL)
	for name, err := range map[string]error{
		"path":     errorOnly(c.Do(t.Context(), "GET", "v1", nil, nil)),
		"method":   errorOnly(c.Do(t.Context(), "GE T", "/v1", nil, nil)),
		"long key": errorOnly(c.Do(t.Context(), "POST", "/v1", nil, nil, Key(strings.Repeat("k", 129)))),
		"bad key":  errorOnly(c.Do(t.Context(), "POST", "/v1", nil, nil, Key("a\nb"))),
		"body":     errorOnly(c.Do(t.Context(), "POST", "/v1", make(chan int), nil)),
	} {
		if err == nil {
			t.Errorf("%s: no error", name)
		}
	}
	if len(n.receivedKeys()) != 0 {
		t.Errorf("sent %v", n.paths)
	}
	for _, servers := range [][]string{nil, {"ftp://x"}, {"http://"}, {"http://a/v1"}, {"http://a/rondo/v1/agents"}, make([]string, ServersMax+1)} {
		if _, err := New(Options{Servers: servers}); err == nil {
			t.Errorf("servers %v were taken", servers)
		}
	}
	if _, err := New(Options{Servers: []string{"a"}, Actor: "agent:\n"}); err == nil {
		t.Error("a line break in the actor")
	}
	if c, err := New(Options{Servers: []string{"127.0.0.1:4600/", "http://127.0.0.1:4600"}}); err != nil || len(c.Servers()) != 1 {
		t.Errorf("%v, %v", c, err)
	}
}

func errorOnly(_ *Meta, err error) error { return err }

func TestReplacedTokenIsRetriedOnce(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer v" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	defer node.Close()
	// Each letter is the result of one call of TokenFor.
	for tokens, want := range map[string]struct{ status, attempts int }{"avv": {200, 2}, "aa": {401, 1}, "abc": {401, 2}} {
		var calls atomic.Int32
		c, err := New(Options{Servers: []string{node.URL}, TokenFor: func(string) string { return string(tokens[calls.Add(1)-1]) }})
		if err != nil {
			t.Fatal(err)
		}
		if meta, _ := c.Do(t.Context(), http.MethodGet, "/v1/me", nil, nil); meta.Status != want.status || meta.Attempts != want.attempts {
			t.Errorf("%s: status %d after %d attempts, want %+v", tokens, meta.Status, meta.Attempts, want)
		}
		c.Close()
	}
}

func TestLongPollOutlastsTheTimeout(t *testing.T) {
	var remaining time.Duration
	c, err := New(Options{Servers: []string{"127.0.0.1:1"}, Transport: deadlineRecorder{&remaining}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Do(t.Context(), "GET", "/v1/agents?min_index=7&wait=1m", nil, nil); err != nil {
		t.Fatal(err)
	}
	if remaining <= time.Minute {
		t.Errorf("the attempt has %s, want more than the wait", remaining)
	}
}

// A deadlineRecorder is a transport that notes how much time a request has.
type deadlineRecorder struct{ remaining *time.Duration }

func (d deadlineRecorder) RoundTrip(r *http.Request) (*http.Response, error) {
	deadline, _ := r.Context().Deadline()
	*d.remaining = time.Until(deadline)
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}
