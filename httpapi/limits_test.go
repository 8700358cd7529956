package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

type testResponse struct {
	status int
	header http.Header
	body   string
}

func (r testResponse) code(t *testing.T) string {
	t.Helper()
	var p struct{ Code string }
	if err := json.Unmarshal([]byte(r.body), &p); err != nil {
		t.Fatalf("%v in %q", err, r.body)
	}
	return p.Code
}

func doRequest(h http.Handler, method, path, body string, headers ...string) testResponse {
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return testResponse{w.Code, w.Result().Header, withoutRequestID(w.Body.String(), w.Result().Header)}
}

// withoutRequestID removes the request id, which differs each time, from an error body.
func withoutRequestID(body string, header http.Header) string {
	return strings.Replace(body, `,"request":"`+header.Get(rest.RequestIDHeader)+`"`, "", 1)
}

func TestBodyLimit(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	pad := func(n int) string {
		const body = `{"name":"A"}`
		return body + strings.Repeat(" ", n-len(body))
	}
	if r := doRequest(h, "PUT", "/v1/agents/a", pad(128<<10)); r.status != 201 {
		t.Errorf("128 KiB: %d %s", r.status, r.body)
	}
	r := doRequest(h, "PUT", "/v1/agents/a", pad(128<<10+1))
	if r.status != 413 || r.code(t) != "body_too_large" || r.header.Get("Connection") != "close" || r.header.Get("Rondo-Outcome") != rest.OutcomeRejected {
		t.Errorf("one more: %d %s", r.status, r.body)
	}
	chunked := httptest.NewRequest("PUT", "/v1/agents/a", io.MultiReader(strings.NewReader(pad(128<<10+1))))
	chunked.ContentLength = -1
	w := httptest.NewRecorder()
	if h.ServeHTTP(w, chunked); w.Code != 413 || w.Header().Get("Connection") != "close" {
		t.Errorf("of unknown length: %d %v %s", w.Code, w.Header(), w.Body)
	}
}

// TestSlowBodyTimesOut checks that a body that never ends does not hold its slot forever.
func TestSlowBodyTimesOut(t *testing.T) {
	h, err := New(Options{Cluster: newFakeCluster(t), Timeout: 50 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(h)
	defer server.Close()
	conn, err := net.Dial("tcp", server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	_ = conn.SetDeadline(time.Now().Add(10 * time.Second))
	_, _ = fmt.Fprintf(conn, "PUT /v1/agents/a HTTP/1.1\r\nHost: x\r\nContent-Length: 20\r\n\r\n{\"name\"")
	result := make([]byte, 100)
	n, err := io.ReadAtLeast(conn, result, 12)
	if err != nil || !strings.HasPrefix(string(result[:n]), "HTTP/1.1 408") {
		t.Errorf("%q %v", result[:n], err)
	}
}

func TestTooManyInFlight(t *testing.T) {
	m := newFakeCluster(t)
	m.hold, m.waiting = make(chan struct{}), make(chan struct{}, 1)
	h, err := New(Options{Cluster: m, MaxInFlight: 1})
	if err != nil {
		t.Fatal(err)
	}
	first := make(chan testResponse)
	go func() { first <- doRequest(h, "PUT", "/v1/agents/a", `{"name":"A"}`) }()
	<-m.waiting
	r := doRequest(h, "PUT", "/v1/agents/b", `{"name":"B"}`)
	if r.status != 429 || r.header.Get("Retry-After") != "1" || r.code(t) != "too_busy" || r.header.Get("Rondo-Outcome") != rest.OutcomeRejected {
		t.Errorf("%d %v %s", r.status, r.header, r.body)
	}
	if r := doRequest(h, "GET", "/livez", ""); r.status != 200 {
		t.Errorf("livez: %d", r.status)
	}
	close(m.hold)
	if r := <-first; r.status != 201 {
		t.Errorf("the first: %d", r.status)
	}
	m.hold = nil
	if r := doRequest(h, "PUT", "/v1/agents/b", `{"name":"B"}`); r.status != 201 {
		t.Errorf("afterwards: %d %s", r.status, r.body)
	}
}

// TestDeadline checks that a request to an unresponsive cluster ends at its timeout.
func TestDeadline(t *testing.T) {
	m := newFakeCluster(t)
	m.hold, m.waiting = make(chan struct{}), make(chan struct{}, 1)
	h, err := New(Options{Cluster: m, Timeout: 20 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	r := doRequest(h, "PUT", "/v1/agents/a", `{"name":"A"}`, "Idempotency-Key", "k")
	if r.status != 503 || r.code(t) != "deadline" || r.header.Get("Rondo-Outcome") != rest.OutcomeUnknown || !strings.Contains(r.body, `"key":"k"`) {
		t.Errorf("%d %v %s", r.status, r.header, r.body)
	}
}

// TestInternalErrorIsLoggedNotShown checks that an internal error is logged and not sent to the client.
func TestInternalErrorIsLoggedNotShown(t *testing.T) {
	m := newFakeCluster(t)
	var log strings.Builder
	h, err := New(Options{Cluster: m, Logger: hclog.New(&hclog.LoggerOptions{Output: &log})})
	if err != nil {
		t.Fatal(err)
	}
	m.fail = errors.New("the disk is on fire")
	r := doRequest(h, "PUT", "/v1/agents/a", `{"name":"A"}`)
	if r.status != 500 || r.code(t) != "internal" || r.header.Get("Rondo-Outcome") != rest.OutcomeUnknown || strings.Contains(r.body, "fire") {
		t.Errorf("%d %s", r.status, r.body)
	}
	if !strings.Contains(log.String(), "the disk is on fire") {
		t.Errorf("the log says %q", log.String())
	}
	log.Reset()
	m.fail = unavailableError{"no_leader", rest.OutcomeRejected, time.Second}
	if r := doRequest(h, "GET", "/v1/agents", ""); r.status != 503 || strings.Count(log.String(), "\n") != 1 || strings.Contains(log.String(), "[ERROR]") {
		t.Errorf("%d, and the log says %q", r.status, log.String())
	}
}

// A panickingCluster simulates a bug.
type panickingCluster struct{ *fakeCluster }

func (panickingCluster) Propose(context.Context, fsm.Item) (store.Outcome, uint64, error) {
	panic("a mistake")
}

// TestHandlerPanicFailsOneRequest checks that a panic fails only one request, and that the log shows where.
func TestHandlerPanicFailsOneRequest(t *testing.T) {
	var log strings.Builder
	h, err := New(Options{Cluster: panickingCluster{newFakeCluster(t)}, MaxInFlight: 1, Logger: hclog.New(&hclog.LoggerOptions{Output: &log})})
	if err != nil {
		t.Fatal(err)
	}
	for range 2 { // the slot must be released
		r := doRequest(h, "PUT", "/v1/agents/a", `{"name":"A"}`, "Idempotency-Key", "k")
		if r.status != 500 || r.code(t) != "internal" || r.header.Get("Rondo-Outcome") != rest.OutcomeUnknown || !strings.Contains(r.body, `"key":"k"`) {
			t.Errorf("%d %s", r.status, r.body)
		}
	}
	if !strings.Contains(log.String(), "a mistake") || !strings.Contains(log.String(), "limits_test.go") {
		t.Errorf("the log says %q", log.String())
	}
	if r := doRequest(h, "GET", "/v1/agents", ""); r.status != 200 {
		t.Errorf("afterwards: %d", r.status)
	}
}

func TestOptions(t *testing.T) {
	if _, err := New(Options{}); err == nil {
		t.Error("without a cluster")
	}
	if _, err := New(Options{Cluster: newFakeCluster(t), Timeout: time.Minute}); err == nil {
		t.Error("with a timeout that outlives minted keys")
	}
	registry := prometheus.NewRegistry()
	if _, err := New(Options{Cluster: newFakeCluster(t), Registry: registry}); err != nil {
		t.Error(err)
	}
	if _, err := New(Options{Cluster: newFakeCluster(t), Registry: registry}); err == nil {
		t.Error("the same registry twice")
	}
}

func TestMetrics(t *testing.T) {
	registry := prometheus.NewRegistry()
	h, err := New(Options{Cluster: newFakeCluster(t), Registry: registry, MetricsHandler: promhttp.HandlerFor(registry, promhttp.HandlerOpts{})})
	if err != nil {
		t.Fatal(err)
	}
	doRequest(h, "PUT", "/v1/agents/a", `{"name":"A"}`)
	doRequest(h, "PUT", "/v1/agents/b", `{"name":""}`)
	doRequest(h, "GET", "/v1/nothing", "")
	doRequest(h, "BREW", "/v1/agents", "")
	got := doRequest(h, "GET", "/metrics", "").body
	for _, want := range []string{
		`rondo_http_requests_total{class="2xx",method="PUT",route="/v1/agents/{id}"} 1`,
		`rondo_http_requests_total{class="4xx",method="PUT",route="/v1/agents/{id}"} 1`,
		`rondo_http_requests_total{class="4xx",method="none",route="none"} 2`,
		`rondo_http_request_duration_seconds_count{method="PUT",route="/v1/agents/{id}"} 2`,
		`rondo_http_requests_in_flight 0`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("no %s in\n%s", want, got)
		}
	}
}

func TestProbes(t *testing.T) {
	m := newFakeCluster(t)
	m.checks = []Check{{Name: "leader", OK: true, Detail: "leader is n1", FailsProbes: Readiness}, {Name: "contact", OK: false, Detail: "heard from the leader 9s ago", FailsProbes: Readiness}, {Name: "applied", OK: true, Detail: "", FailsProbes: Readiness}}
	m.nodes = []NodeStatus{{ID: "n1", HTTP: "127.0.0.1:4600", Cluster: "127.0.0.1:4601", Role: "voter", Leader: true, AppliedIndex: 7, PID: 123, Version: "1", Reachable: true,
		NodeCondition: NodeCondition{Healthy: true, ClockSkewMs: -3, NodeLocation: NodeLocation{Zone: "a"}}}}
	h := newHandler(t, m)
	for path, want := range map[string]string{
		"/readyz":         "[-]contact heard from the leader 9s ago\nnot ready\n",
		"/readyz?verbose": "[+]leader ok leader is n1\n[-]contact heard from the leader 9s ago\n[+]applied ok\nnot ready\n",
	} {
		if r := doRequest(h, "GET", path, ""); r.status != 503 || r.body != want || r.header.Get("Retry-After") != "1" {
			t.Errorf("%s: %d %q", path, r.status, r.body)
		}
	}
	m.checks[1].OK = true
	if r := doRequest(h, "GET", "/readyz?verbose", ""); r.status != 200 || !strings.HasSuffix(r.body, "ago\n[+]applied ok\nready\n") {
		t.Errorf("%d %q", r.status, r.body)
	}
	m.livenessErr = errors.New("the log is damaged")
	if r := doRequest(h, "GET", "/livez", ""); r.status != 503 || r.body != "dying: the log is damaged\n" {
		t.Errorf("%d %q", r.status, r.body)
	}
	want := `{"items":[{"id":"n1","http":"127.0.0.1:4600","cluster":"127.0.0.1:4601","role":"voter","leader":true,"applied_index":7,"pid":123,"version":"1","reachable":true,"healthy":true,"reason":"","lag_entries":0,"last_contact_ms":0,"clock_skew_ms":-3,"zone":"a","region":"","round_trip_us":0,"read_replica":false,"pace":null,"lag_bytes":0,"lag_ms":0,"catch_up_bytes_per_second":0,"caught_up_in_ms":0,"disk_full":false,"disk_free_bytes":0,"disk_total_bytes":0,"disk_sync_us":0,"started_at":null,"snapshot":null,"failing":[],"backups":null,"purged":null,"open_gossip":false,"any_host":false,"if_lost":"standstill","if_removed":"refused"}],"next_page_token":null}` + "\n"
	if r := doRequest(h, "GET", "/v1/cluster/nodes", ""); r.body != want || r.header.Get("Rondo-Index") != "2" {
		t.Errorf("%s %v", r.body, r.header)
	}
}

// setUpTeamAndInbox creates a team of two available agents and its inbox.
func setUpTeamAndInbox(t testing.TB, h http.Handler) {
	t.Helper()
	for _, step := range [][3]string{
		{"PUT", "/v1/agents/a", `{"name":"A"}`}, {"PUT", "/v1/agents/b", `{"name":"B"}`},
		{"PUT", "/v1/agents/a/presence", `{"status":"available"}`}, {"PUT", "/v1/agents/b/presence", `{"status":"available"}`},
		{"PUT", "/v1/teams/t", `{"name":"T","members":[{"agent":"a"},{"agent":"b"}]}`},
		{"PUT", "/v1/inboxes/i", `{"name":"I","assignment":{"mode":"rotation","team":"t"}}`},
		{"PUT", "/v1/inboxes/m", `{"name":"M"}`}, {"PUT", "/v1/contacts/p", `{"name":"P"}`},
	} {
		if r := doRequest(h, step[0], step[1], step[2]); r.status > 201 {
			t.Fatalf("%v: %s", step, r.body)
		}
	}
}

// TestConcurrentClaims checks that exactly one of many concurrent claims through different nodes succeeds,
// and that the others' errors name the winner.
func TestConcurrentClaims(t *testing.T) {
	m := newFakeCluster(t)
	nodes := []http.Handler{newHandler(t, m), newHandler(t, m), newHandler(t, m)}
	setUpTeamAndInbox(t, nodes[0])
	for round := range 20 {
		id := fmt.Sprintf("c%d", round)
		if r := doRequest(nodes[0], "POST", "/v1/conversations", `{"id":"`+id+`","inbox":"m","contact":"p"}`); r.status != 201 {
			t.Fatal(r.body)
		}
		replies := make([]testResponse, 6)
		var claims sync.WaitGroup
		for i := range replies {
			claims.Go(func() {
				replies[i] = doRequest(nodes[i%3], "POST", "/v1/conversations/"+id+"/claim", `{"agent":"`+string("ab"[i%2])+`"}`)
			})
		}
		claims.Wait()
		winner := ""
		for i, r := range replies {
			if r.status == 200 && winner == "" {
				winner = string("ab"[i%2])
			}
		}
		for i, r := range replies {
			own := string("ab"[i%2]) == winner
			if own && r.status != 200 || !own && (r.status != 409 || !strings.Contains(r.body, `"assignee":"`+winner+`"`)) {
				t.Fatalf("round %d, claim %d, winner %s: %d %s", round, i, winner, r.status, r.body)
			}
		}
	}
}

// TestConcurrentMessages checks that five simultaneous messages from one unknown number, sent through three
// nodes, open one conversation and use one turn.
func TestConcurrentMessages(t *testing.T) {
	m := newFakeCluster(t)
	nodes := []http.Handler{newHandler(t, m), newHandler(t, m), newHandler(t, m)}
	setUpTeamAndInbox(t, nodes[0])
	for round := range 20 {
		var opened, failed int
		var mu sync.Mutex
		var messages sync.WaitGroup
		for i := range 5 {
			messages.Go(func() {
				r := doRequest(nodes[i%3], "POST", "/v1/inboxes/i/messages", fmt.Sprintf(`{"id":"M%d-%d","from":{"address":"+%d"}}`, round, i, round))
				mu.Lock()
				defer mu.Unlock()
				switch r.status {
				case 201:
					opened++
				case 200:
				default:
					failed++
				}
			})
		}
		messages.Wait()
		turns := strings.Count(doRequest(nodes[1], "GET", "/v1/decisions?limit=200", "").body, `"consumed_turn":true`)
		if opened != 1 || failed != 0 || turns != round+1 {
			t.Fatalf("round %d: %d opened, %d failed, %d turns in all", round, opened, failed, turns)
		}
	}
}

func TestReadsSeeWrites(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	r := doRequest(h, "PUT", "/v1/agents/a", `{"name":"A"}`)
	if got := doRequest(h, "GET", "/v1/agents/a?consistency=stale&min_index="+r.header.Get("Rondo-Index"), ""); got.status != 200 || got.header.Get("Rondo-Index") != r.header.Get("Rondo-Index") {
		t.Errorf("%v then %v %s", r.header, got.header, got.body)
	}
	m.fail = context.DeadlineExceeded
	if got := doRequest(h, "GET", "/v1/agents/a", ""); got.status != 503 || got.header.Get("Rondo-Outcome") != "" {
		t.Errorf("%d %v", got.status, got.header)
	}
}
