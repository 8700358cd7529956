package httpapi

import (
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// TestRetention checks that an invalid setting is rejected with a pointer to the field, and changes nothing.
func TestRetention(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	for _, c := range []struct {
		method, body string
		status       int
		says         string
	}{
		{"GET", "", 200, `{"closed_days":null,"archive":null,"revision":0,"forgotten":0,"due":0,"problem":null}`},
		{"PUT", `{"closed_days":6,"archive":"none"}`, 400, `"pointer":"/closed_days"`},
		{"PUT", `{"closed_days":-1,"archive":"none"}`, 400, `"pointer":"/closed_days"`},
		{"PUT", `{"closed_days":90,"archive":"s3"}`, 400, `"pointer":"/archive"`},
		{"GET", "", 200, `"closed_days":null`},
		{"PUT", `{"closed_days":90,"archive":"none"}`, 201, `{"closed_days":90,"archive":"none"`},
		{"PUT", `{"closed_days":90}`, 200, `{"closed_days":90,"archive":"backups"`},
		{"PUT", `{"closed_days":null}`, 200, `"closed_days":null,"archive":null`},
	} {
		if r := doRequest(h, c.method, "/v1/cluster/retention", c.body); r.status != c.status || !strings.Contains(r.body, c.says) {
			t.Errorf("%s %s: %d %s, want %d %s", c.method, c.body, r.status, r.body, c.status, c.says)
		}
	}
}

// TestRetentionNeedsBackups checks that archiving is rejected, with both possible fixes, if a node that may
// become leader has no backup location. A replayed request is not validated again.
func TestRetentionNeedsBackups(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	node := func(id string, replica bool, interval int64) NodeStatus {
		return NodeStatus{ID: id, Reachable: true, NodeCondition: NodeCondition{NodeLocation: NodeLocation{ReadReplica: replica}, NodeProcess: NodeProcess{}.WithBackups(interval, 0, "", "")}}
	}
	m.nodes = []NodeStatus{node("n1", false, 3600), node("n2", false, 0), node("n3", false, 0), node("n4", true, 0), {ID: "n5"}}
	put := func(body string, status int, detail ...string) {
		t.Helper()
		r := doRequest(h, "PUT", "/v1/cluster/retention", body, "Idempotency-Key", "k"+body)
		for _, part := range detail {
			if r.status != status || !strings.Contains(r.body, part) {
				t.Errorf("%s: %d %s, want %d %s", body, r.status, r.body, status, part)
			}
		}
	}
	put(`{"closed_days":90}`, 404, `"no_backups"`, "while n2 or n3 is the leader; set backup.to on that node", "none")
	put(`{"closed_days":90,"archive":"none"}`, 201, `"archive":"none"`)
	m.nodes = m.nodes[:1]
	put(`{"closed_days":90}`, 200, `"archive":"backups"`)
	m.nodes = []NodeStatus{node("n1", false, 0)}
	put(`{"closed_days":90}`, 200, `"archive":"backups"`)
}

// TestExpiredConversation checks that a request for a deleted conversation reports the expiry, and that its
// decisions still name it.
func TestExpiredConversation(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	doRequest(h, "PUT", "/v1/inboxes/sms", `{"name":"SMS"}`)
	doRequest(h, "POST", "/v1/conversations", `{"id":"c1","inbox":"sms","from":{"address":"+15550111"}}`)
	if r := doRequest(h, "POST", "/v1/conversations/c1/close", ""); r.status != 200 {
		t.Fatalf("close: %d %s", r.status, r.body)
	}
	doRequest(h, "PUT", "/v1/cluster/retention", `{"closed_days":7,"archive":"none"}`)
	m.advanceTime(8 * 24 * time.Hour)

	const left = "was closed and has been deleted under the retention policy"
	for _, path := range []string{"/v1/conversations/c1", "/v1/conversations/c1/decisions", "/v1/conversations/c1/story"} {
		if r := doRequest(h, "GET", path, ""); r.status != 404 || !strings.Contains(r.body, left) {
			t.Errorf("%s: %d %s", path, r.status, r.body)
		}
	}
	if r := doRequest(h, "GET", "/v1/conversations/c2", ""); r.status != 404 || strings.Contains(r.body, left) {
		t.Errorf("one that never was: %d %s", r.status, r.body)
	}
	if r := doRequest(h, "GET", "/v1/decisions", ""); !strings.Contains(r.body, `"conversation":"c1"`) {
		t.Errorf("its decisions: %s", r.body)
	}
}

// TestInactiveRetentionPreview checks that the preview changes nothing, and counts what is then closed and deleted.
func TestInactiveRetentionPreview(t *testing.T) {
	const path = "/v1/cluster/inactive-retention"
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	want := func(method, path, body string, status int, part string) {
		t.Helper()
		if r := doRequest(h, method, path, body); r.status != status || !strings.Contains(r.body, part) {
			t.Fatalf("%s %s: %d %s, want %d %s", method, path, r.status, r.body, status, part)
		}
	}
	want("PUT", "/v1/inboxes/sms", `{"name":"SMS"}`, 201, "")
	want("PUT", "/v1/agents/ben", `{"name":"Ben"}`, 201, "")
	want("PUT", "/v1/contacts/owned", `{"owner":"ben"}`, 201, "")
	want("PUT", "/v1/contacts/blocked", `{"blocked":true}`, 201, "")
	want("PUT", "/v1/contacts/active", `{}`, 201, "")
	want("POST", "/v1/conversations", `{"id":"old","inbox":"sms","from":{"address":"+15550111"}}`, 201, "")
	m.advanceTime(10 * 24 * time.Hour)
	want("POST", "/v1/conversations", `{"id":"new","inbox":"sms","contact":"active"}`, 201, "")
	want("GET", path+"/preview?contact_days=7", "", 200,
		`"conversations":0,"leads":0,"contacts":0,"owned_contacts":0,"kept_blocked":1,"kept_for_conversations":1,"kept_for_history":1`)
	want("PUT", "/v1/cluster/history-retention", `{"days":7}`, 201, "")
	m.advanceTime(time.Hour)
	want("GET", path+"/preview?contact_days=7&conversation_days=7", "", 200, `"conversations":1,"leads":0,"contacts":1,"owned_contacts":1`)
	want("GET", path+"/preview?contact_days=6", "", 400, "contact_days")
	want("PUT", path, `{"contact_days":6}`, 400, `"pointer":"/contact_days"`)
	want("PUT", path, `{"conversation_days":36501}`, 400, `"pointer":"/conversation_days"`)
	want("GET", path, "", 200, `{"conversation_days":null,"contact_days":null,"revision":0,"closed_conversations":0,"deleted_contacts":0}`)

	want("PUT", path, `{"conversation_days":7,"contact_days":7}`, 201, "")
	want("PUT", "/v1/cluster/retention", `{"closed_days":30,"archive":"none"}`, 201, "")
	want("GET", path, "", 200, `{"conversation_days":7,"contact_days":7,`)
	want("GET", path, "", 200, `"closed_conversations":1,"deleted_contacts":1`)
	want("GET", "/v1/contacts/owned", "", 404, "")
	want("GET", "/v1/conversations/old/story", "", 200, `"event":"conversation.closed","actor":"system:inactivity"`)

	m.advanceTime(8 * 24 * time.Hour)
	want("GET", "/v1/cluster/retention/preview?closed_days=7", "", 200, `{"due":1}`)
	want("GET", "/v1/cluster/retention/preview?closed_days=9", "", 200, `{"due":0}`)
	want("GET", "/v1/cluster/retention", "", 200, `"closed_days":30`)
}
