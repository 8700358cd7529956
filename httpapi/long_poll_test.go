package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A longPollFixture is an API whose cluster signals when a read starts to wait.
type longPollFixture struct {
	t       *testing.T
	cluster *fakeCluster
	h       http.Handler
	stop    context.CancelFunc
}

func newLongPollFixture(t *testing.T, o Options) *longPollFixture {
	l := &longPollFixture{t: t, cluster: newFakeCluster(t)}
	l.cluster.awaiting = make(chan struct{}, 1000)
	o.Cluster = l.cluster
	o.Stopping, l.stop = context.WithCancel(t.Context())
	t.Cleanup(l.stop)
	var err error
	if l.h, err = New(o); err != nil {
		t.Fatal(err)
	}
	return l
}

// must sends a request that must succeed, and returns the index to continue from.
func (l *longPollFixture) must(method, path, body string) string {
	l.t.Helper()
	r := doRequest(l.h, method, path, body)
	if r.status >= 300 {
		l.t.Fatalf("%s %s: %d %s", method, path, r.status, r.body)
	}
	return r.header.Get("Rondo-Index")
}

// get starts a read and returns once it is waiting.
func (l *longPollFixture) get(path string) <-chan testResponse {
	result := make(chan testResponse, 1)
	go func() { result <- doRequest(l.h, "GET", path, "") }()
	l.waits()
	return result
}

func (l *longPollFixture) waits() {
	l.t.Helper()
	select {
	case <-l.cluster.awaiting:
	case <-time.After(time.Minute):
		l.t.Fatal("it does not wait")
	}
}

// TestMinIndex checks that a read waits for an index that its client saw elsewhere, blocks no other request
// meanwhile, and reports the node's index if it times out.
func TestMinIndex(t *testing.T) {
	l := newLongPollFixture(t, Options{MaxInFlight: 1})
	l.must("PUT", "/v1/agents/a", `{"name":"A"}`) // index 3
	got := l.get("/v1/agents/a?min_index=4")
	l.must("PUT", "/v1/agents/a", `{"name":"Anna"}`) // uses the only slot
	if r := <-got; r.status != 200 || !strings.Contains(r.body, `"Anna"`) {
		t.Errorf("%d %s", r.status, r.body)
	}

	short := newLongPollFixture(t, Options{Timeout: 30 * time.Millisecond})
	for _, query := range []string{"", "&consistency=stale"} {
		r := doRequest(short.h, "GET", "/v1/agents?min_index=1000"+query, "")
		if r.status != 503 || r.code(t) != rest.CodeIndexNotReached || !strings.Contains(r.body, `"index":2`) || r.header.Get("Retry-After") != "1" {
			t.Errorf("%d %s", r.status, r.body)
		}
	}
}

// TestLongPoll checks that a long poll returns when its resource changes, and not when others do.
func TestLongPoll(t *testing.T) {
	l := newLongPollFixture(t, Options{})
	at := l.must("PUT", "/v1/agents/a", `{"name":"A"}`)
	got := l.get("/v1/agents/a?wait=60s&min_index=" + at)
	l.must("PUT", "/v1/agents/b", `{"name":"B"}`)
	l.waits() // again
	changed := l.must("PUT", "/v1/agents/a", `{"name":"Anna"}`)
	if r := <-got; r.status != 200 || !strings.Contains(r.body, `"Anna"`) || r.header.Get("ETag") != `"5"` {
		t.Errorf("%d %s", r.status, r.body)
	}
	// A change made before the request started also counts as new.
	if r := doRequest(l.h, "GET", "/v1/agents/a?wait=60s&min_index="+at, ""); r.status != 200 || !strings.Contains(r.body, `"Anna"`) {
		t.Errorf("%d %s", r.status, r.body)
	}
	// Without a change, the current resource is returned when the wait ends.
	if r := doRequest(l.h, "GET", "/v1/agents/a?wait=30ms&min_index="+changed, ""); r.status != 200 || !strings.Contains(r.body, `"Anna"`) {
		t.Errorf("%d %s", r.status, r.body)
	}
	// A fence is a log entry, but does not count as a change.
	quiet := l.get("/v1/agents?wait=60s&min_index=" + changed)
	l.must("GET", "/v1/agents", "")
	l.waits()
	l.must("PUT", "/v1/agents/c", `{"name":"C"}`)
	if r := <-quiet; r.status != 200 || !strings.Contains(r.body, `"C"`) {
		t.Errorf("%d %s", r.status, r.body)
	}
}

// TestLongPollForMissingResource waits for a resource, or an operation, that does not exist yet.
func TestLongPollForMissingResource(t *testing.T) {
	l := newLongPollFixture(t, Options{})
	subject := l.get("/v1/agents/a?wait=60s&min_index=0")
	operation := l.get("/v1/operations/k?wait=60s")
	if r := doRequest(l.h, "PUT", "/v1/agents/a", `{"name":"A"}`, rest.IdempotencyKeyHeader, "k"); r.status != 201 {
		t.Fatal(r.body)
	}
	for _, got := range []<-chan testResponse{subject, operation} {
		if r := <-got; r.status != 200 {
			t.Errorf("%d %s", r.status, r.body)
		}
	}
	if r := doRequest(l.h, "GET", "/v1/agents/b?wait=20ms&min_index=0", ""); r.status != 404 {
		t.Errorf("%d %s", r.status, r.body)
	}
}

// TestWaitingIsBounded checks that the number of waiting reads is limited, and that they end when the node stops.
func TestWaitingIsBounded(t *testing.T) {
	l := newLongPollFixture(t, Options{MaxWaiting: 1, MaxInFlight: 1})
	at := l.must("PUT", "/v1/agents/a", `{"name":"A"}`)
	first := l.get("/v1/agents/a?wait=60s&min_index=" + at)
	r := doRequest(l.h, "GET", "/v1/agents/a?wait=60s&min_index="+at, "")
	if r.status != 429 || r.code(t) != rest.CodeTooBusy || r.header.Get("Retry-After") == "" {
		t.Errorf("one too many: %d %s", r.status, r.body)
	}
	l.stop()
	if r := <-first; r.status != 200 || !strings.Contains(r.body, `"A"`) {
		t.Errorf("at the end: %d %s", r.status, r.body)
	}
	if r := doRequest(l.h, "GET", "/v1/agents/a", ""); r.status != 200 {
		t.Errorf("the lane is not free: %d", r.status)
	}
}

// TestMaxStale checks that a stale read falls back to the leader if the node's state may be older than the
// client allows.
func TestMaxStale(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	for age, want := range map[time.Duration]int{time.Second: 200, 6 * time.Second: 503} {
		m.age, m.fail = age, unavailableError{"no_leader", rest.OutcomeRejected, time.Second}
		if r := doRequest(h, "GET", "/v1/agents?consistency=stale&max_stale=5s", ""); r.status != want {
			t.Errorf("%s old: %d %s", age, r.status, r.body)
		}
	}
}

func TestFreshnessParameters(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	for query, parameter := range map[string]string{
		"wait=30s": "wait", "wait=61s&min_index=1": "wait", "wait=0s&min_index=1": "wait", "wait=30&min_index=1": "wait",
		"wait=-1s&min_index=1": "wait", "max_stale=5s": "max_stale", "consistency=stale&max_stale=2h": "max_stale",
		"min_index=x": "min_index", "min_index=18446744073709551615": "min_index", "consistency=quick": "consistency",
	} {
		r := doRequest(h, "GET", "/v1/agents?"+query, "")
		if r.status != 400 || !strings.Contains(r.body, fmt.Sprintf(`"parameter":%q`, parameter)) {
			t.Errorf("%s: %d %s", query, r.status, r.body)
		}
	}
}
