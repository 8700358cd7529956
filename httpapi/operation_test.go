package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// TestEveryRetryableError checks that whatever makes a request fail, the response gives the possible
// outcome, the idempotency key and the delay for a retry, and, if the outcome is unknown, where to look it
// up.
func TestEveryRetryableError(t *testing.T) {
	failures := []error{
		unavailableError{"deadline", rest.OutcomeUnknown, 0}, // from the cluster: store error, lost forward, transfer
		unavailableError{"deadline", rest.OutcomeRejected, 0},
		unavailableError{"no_leader", rest.OutcomeUnknown, time.Second},
		unavailableError{"no_leader", rest.OutcomeRejected, time.Second},
		unavailableError{"not_ready", rest.OutcomeUnknown, time.Second},
		unavailableError{"not_ready", rest.OutcomeRejected, time.Second},
		unavailableError{"shutting_down", rest.OutcomeUnknown, time.Second},
		unavailableError{"shutting_down", rest.OutcomeRejected, time.Second},
		unavailableError{"not_understood", rest.OutcomeUnknown, time.Second},
		unavailableError{"not_understood", rest.OutcomeRejected, time.Second},
		unavailableError{"too_busy", rest.OutcomeRejected, time.Second},
		unavailableError{"new_in_a_later_version", rest.OutcomeUnknown, 0},
		errors.New("a fault of this node"),
	}
	calls := []struct {
		method, path, body, header, key string
		changes                         bool
	}{
		{"PUT", "/v1/agents/a", `{"name":"A"}`, "k/1", "k/1", true},
		{"PUT", "/v1/agents/a", `{"name":"A"}`, "", rest.GeneratedKeyPrefix, true},
		{"POST", "/v1/conversations/c/close", ``, "k", "k", true},
		{"POST", "/v1/inboxes/i/messages", `{"id":"M1","from":{"address":"+1"}}`, "", "M1", true},
		{"GET", "/v1/agents", ``, "", "", false},
		{"GET", "/v1/operations/k", ``, "", "", false},
	}
	for _, failure := range failures {
		for _, c := range calls {
			t.Run(fmt.Sprint(failure, " ", c.method, c.path, c.header), func(t *testing.T) {
				m := newFakeCluster(t)
				m.fail = failure
				var headers []string
				if c.header != "" {
					headers = []string{rest.IdempotencyKeyHeader, c.header}
				}
				r := doRequest(newHandler(t, m), c.method, c.path, c.body, headers...)
				checkRetryableResponse(t, r, failure, c.key, c.changes)
			})
		}
	}
}

func checkRetryableResponse(t *testing.T, r testResponse, failure error, key string, changes bool) {
	t.Helper()
	var body struct{ Outcome, Key, Operation string }
	if err := json.Unmarshal([]byte(r.body), &body); err != nil {
		t.Fatal(err)
	}
	var known unavailableError
	isUnavailable := errors.As(failure, &known)
	outcome := rest.OutcomeUnknown
	if isUnavailable {
		outcome = known.outcome
	} else if !changes {
		outcome = rest.OutcomeRejected
	}
	if r.status != 503 && r.status != 429 && isUnavailable || r.status != 500 && !isUnavailable {
		t.Errorf("status %d", r.status)
	}
	if body.Outcome != outcome || r.header.Get("Retry-After") == "" || r.header.Get("Rondo-Index") == "" {
		t.Errorf("outcome %q, want %q; %v", body.Outcome, outcome, r.header)
	}
	if !changes {
		return
	}
	if r.header.Get("Rondo-Outcome") != outcome || !strings.HasPrefix(body.Key, key) {
		t.Errorf("%s under key %q, %v", r.body, key, r.header)
	}
	if hasOperationURL := strings.HasPrefix(body.Operation, "/v1/operations/"); hasOperationURL != (outcome == rest.OutcomeUnknown) {
		t.Errorf("operation %q, and the outcome is %s", body.Operation, outcome)
	}
}

// TestOperationPending checks that a node does not report an operation as unknown while its request is in
// flight on that node.
func TestOperationPending(t *testing.T) {
	m := newFakeCluster(t)
	m.hold, m.waiting = make(chan struct{}), make(chan struct{}, 1)
	h := newHandler(t, m)
	first := make(chan testResponse)
	go func() { first <- doRequest(h, "PUT", "/v1/agents/a", `{"name":"A"}`, rest.IdempotencyKeyHeader, "k") }()
	<-m.waiting
	r := doRequest(h, "GET", "/v1/operations/k", "")
	if r.status != http.StatusOK || !strings.Contains(r.body, `"outcome":"pending","status":null`) || r.header.Get("Retry-After") != "1" {
		t.Errorf("under way: %d %s", r.status, r.body)
	}
	if r := doRequest(h, "GET", "/v1/operations/other", ""); r.status != 404 || r.code(t) != operator.CodeOperationUnknown {
		t.Errorf("another: %d %s", r.status, r.body)
	}
	close(m.hold)
	<-first
	if r := doRequest(h, "GET", "/v1/operations/k", ""); r.status != 200 || !strings.Contains(r.body, `"outcome":"committed","status":201`) {
		t.Errorf("done: %d %s", r.status, r.body)
	}
}

// TestOperatorsGetThrough checks that operators have their own slots when all others are taken, and that
// those slots are limited too.
func TestOperatorsGetThrough(t *testing.T) {
	m := newFakeCluster(t)
	m.hold, m.waiting = make(chan struct{}), make(chan struct{}, 2)
	h, err := New(Options{Cluster: m, MaxInFlight: 1, MaxOperators: 1})
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan testResponse)
	go func() { done <- doRequest(h, "PUT", "/v1/agents/a", `{"name":"A"}`) }()
	<-m.waiting
	for _, path := range []string{"/v1/cluster", "/v1/cluster/nodes", "/v1/operations/k", "/livez", "/readyz"} {
		if r := doRequest(h, "GET", path, ""); r.status == 429 {
			t.Errorf("%s: %s", path, r.body)
		}
	}
	m.holdReads = true
	go func() { done <- doRequest(h, "GET", "/v1/operations/k", "") }()
	<-m.waiting
	for _, path := range []string{"/v1/cluster", "/v1/cluster/nodes", "/v1/operations/k"} {
		r := doRequest(h, "GET", path, "")
		if r.status != 429 || r.header.Get("Retry-After") != "1" || r.code(t) != "too_busy" {
			t.Errorf("%s, with the lane full: %d %s", path, r.status, r.body)
		}
	}
	if r := doRequest(h, "GET", "/livez", ""); r.status != 200 {
		t.Errorf("livez, with the lane full: %d", r.status)
	}
	close(m.hold)
	<-done
	<-done
}
