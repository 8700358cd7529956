package httpapi

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestClusterLimits checks that at the idempotency key limit only messages are rejected, the health
// response says what to set, and raising the limit admits the same message.
func TestClusterLimits(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	setUpInboxWithTeam(t, m)
	h := newHandler(t, m)
	want := func(status int, part, method, path, body string) {
		t.Helper()
		if r := doRequest(h, method, path, body); r.status != status || !strings.Contains(r.body, part) {
			t.Fatalf("%s %s: %d %s, want %d with %s", method, path, r.status, r.body, status, part)
		}
	}
	const message = `{"id":"m1","from":{"address":"+4917000001"}}`
	want(200, `"idempotency_keys":10000000,"history_mib":1024`, "GET", "/v1/cluster/limits", "")
	want(200, `"limits":[]`, "GET", "/v1/cluster/health", "")
	want(400, `"/idempotency_keys"`, "PUT", "/v1/cluster/limits", `{"idempotency_keys":999}`)
	want(400, `"/history_mib"`, "PUT", "/v1/cluster/limits", `{"history_mib":15}`)
	m.mustApply(t, openCommand("c"))

	m.state.Settings.MaxKeys = 1
	want(429, "rondo cluster limits", "POST", "/v1/inboxes/sms/messages", message)
	want(429, "too_many_keys", "POST", "/v1/conversations", `{"inbox":"sms","contact":"ann"}`)
	want(200, `"away"`, "PUT", "/v1/agents/uk/presence", `{"status":"away"}`)
	want(200, `"closed"`, "POST", "/v1/conversations/c/close", "")
	want(200, `"limit":"idempotency_keys"`, "GET", "/v1/cluster/health", "")
	want(201, `"idempotency_keys":5000,"history_mib":1024`, "PUT", "/v1/cluster/limits", `{"idempotency_keys":5000}`)
	want(201, `"assignee":"chris"`, "POST", "/v1/inboxes/sms/messages", message)
}
