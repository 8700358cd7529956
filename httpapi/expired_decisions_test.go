package httpapi

import (
	"strings"
	"testing"
)

// TestExpiredDecisions checks that a request for an expired decision reports the expiry, and that a retried
// request still gets its outcome.
func TestExpiredDecisions(t *testing.T) {
	m := newFakeCluster(t)
	setUpInboxWithTeam(t, m)
	h := newHandler(t, m)
	const body = `{"id":"c1","inbox":"sms","contact":"ann"}`
	first := doRequest(h, "POST", "/v1/conversations", body, "Idempotency-Key", "k")
	if first.status != 201 || strings.Contains(doRequest(h, "GET", "/v1/decisions", "").body, "truncated") {
		t.Fatalf("%d %s", first.status, first.body)
	}
	id := m.newestEventID()
	retained := expireOldestRecords(t, m)
	for _, path := range []string{"/v1/decisions", "/v1/conversations/c1/decisions", "/v1/decisions?conversation=c1"} {
		if r := doRequest(h, "GET", path, ""); r.status != 200 || !strings.Contains(r.body, `"truncated":true`) {
			t.Errorf("%s: %d %s", path, r.status, r.body)
		}
	}
	if r := doRequest(h, "GET", "/v1/conversations/"+retained+"/decisions", ""); r.status != 200 || strings.Contains(r.body, "truncated") {
		t.Errorf("a young conversation: %d %s", r.status, r.body)
	}
	if r := doRequest(h, "GET", "/v1/decisions/"+id, ""); r.status != 404 || r.code(t) != "forgotten" {
		t.Errorf("the decision: %d %s", r.status, r.body)
	}
	r := doRequest(h, "POST", "/v1/conversations", body, "Idempotency-Key", "k")
	if r.status != 201 || r.header.Get("Idempotency-Replayed") != "true" || !strings.Contains(r.body, `"decision":null`) || !strings.Contains(r.body, "decision_forgotten") {
		t.Errorf("the repeated request: %d %v %s", r.status, r.header, r.body)
	}
}
