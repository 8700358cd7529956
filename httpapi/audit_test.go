package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/auth/audit"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// newAuditedAPI returns a cluster with access control and an audit log.
func newAuditedAPI(t *testing.T) securedAPI {
	t.Helper()
	log, err := audit.Open(audit.Options{Dir: filepath.Join(t.TempDir(), "audit"), Node: "n1", Retention: func() audit.RetentionPolicy { return audit.RetentionPolicy{} }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(log.Close)
	return newSecuredAPIWith(t, func(m *fakeCluster) http.Handler {
		h, err := New(Options{Cluster: m, Version: "test", Audit: log})
		if err != nil {
			t.Fatal(err)
		}
		return h
	})
}

// auditEntries fetches the audit log as NDJSON.
func (g securedAPI) auditEntries(t *testing.T, query string) (list []audit.Entry) {
	t.Helper()
	r := g.request("auditor", "GET", "/v1/audit"+query, "", "Accept", "application/x-ndjson")
	if r.status != 200 || r.header.Get("Content-Type") != "application/x-ndjson" {
		t.Fatalf("%d %s", r.status, r.body)
	}
	for line := range strings.Lines(r.body) {
		var e audit.Entry
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatalf("%v in %q", err, line)
		}
		list = append(list, e)
	}
	return list
}

// TestAudit checks that writes and rejected attempts are logged with their caller, and that successful
// reads are not logged.
func TestAudit(t *testing.T) {
	g := newAuditedAPI(t)
	before := len(g.auditEntries(t, ""))
	for _, test := range []struct {
		role, method, path, body string
		headers                  []string
		want                     string // outcome, status, code, route, actor, via; "": no line
	}{
		{"admin", "PUT", "/v1/agents/ana", `{"name":"Ana"}`, nil, "done 201  /v1/agents/{id} system:admin token:admin"},
		{"admin", "PUT", "/v1/agents/ana", `{"nme":"Ana"}`, nil, "refused 400 invalid /v1/agents/{id} system:admin token:admin"},
		{"connector", "POST", "/v1/inboxes/sms/messages", `{"id":"SM1","direction":"inbound","from":{"address":"+15550111","name":"Ann"}}`, nil, "done 201  /v1/inboxes/{id}/messages connector:connector token:connector"},
		{"auditor", "PUT", "/v1/agents/ana", `{"name":"Ana"}`, nil, "refused 403 not_permitted /v1/agents/{id} system:auditor token:auditor"},
		{"connector", "GET", "/v1/agents/ana", "", nil, "refused 403 not_permitted /v1/agents/{id} connector:connector token:connector"},
		{"connector", "GET", "/v1/events", "", nil, "refused 403 not_permitted /v1/events connector:connector token:connector"},
		{"", "GET", "/v1/agents", "", nil, "refused 401 not_signed_in /v1/agents system:anonymous "},
		{"", "GET", "/metrics", "", nil, "refused 401 not_signed_in /metrics system:anonymous "},
		{"agent", "PUT", "/v1/agents/mallory/presence", `{"status":"available"}`, []string{rest.ActorHeader, "agent:mallory"}, "done 200  /v1/agents/{id}/presence agent:mallory token:agent"},
		{"agent", "GET", "/v1/agents", "", []string{rest.ActorHeader, "agent:+15550111"}, "refused 403 not_permitted /v1/agents agent:hash token:agent"},
		{"admin", "GET", "/v1/cluster/snapshot", "", nil, "refused 404 no_snapshots /v1/cluster/snapshot system:admin token:admin"},
		{"", "GET", "/v1/sign-in/openid/callback?code=x", "", nil, "refused 303  /v1/sign-in/openid/callback system:anonymous asserted"},
		{"admin", "GET", "/v1/agents", "", nil, ""},
		{"auditor", "GET", "/v1/audit", "", nil, ""},
		{"admin", "POST", "/v1/agents/mallory/heartbeat", "", nil, ""},
		{"", "GET", "/livez", "", nil, ""},
		{"admin", "GET", "/v1/agents?nmae=x", "", nil, ""},
	} {
		g.request(test.role, test.method, test.path, test.body, test.headers...)
		list := g.auditEntries(t, "")
		got := ""
		if len(list) > before {
			e := list[before]
			actor, _, _ := strings.Cut(strings.Replace(e.Actor, audit.HashedPrefix, "hash ", 1), " ")
			got = strings.Join([]string{e.Outcome, strconv.Itoa(e.Status), e.Code, e.Route, actor, e.Via}, " ")
			if e.Node != "n1" || e.Address != "192.0.2.1" || e.Index == 0 || e.Method != test.method {
				t.Errorf("%s %s: %+v", test.method, test.path, e)
			}
		}
		if got != test.want || len(list) > before+1 {
			t.Errorf("%s %s as %q: %d lines, %q\nwant %q", test.method, test.path, test.role, len(list)-before, got, test.want)
		}
		before = len(list)
	}
}

// TestAuditIdempotencyKeys checks that a retried request is logged with the same idempotency key and marked
// as a replay, and that a key that looks like an address is hashed.
func TestAuditIdempotencyKeys(t *testing.T) {
	g := newAuditedAPI(t)
	for range 2 {
		g.request("admin", "PUT", "/v1/contacts/ann@example.com", `{"name":"Ann"}`, rest.IdempotencyKeyHeader, "k1")
	}
	list := g.auditEntries(t, "?actor=system:admin")
	if len(list) != 2 || list[0].Key != "k1" || list[1].Key != "k1" || list[0].Replayed || !list[1].Replayed {
		t.Fatalf("%+v", list)
	}
	if id := list[0].IDs["id"]; !strings.HasPrefix(id, audit.HashedPrefix) || id != list[1].IDs["id"] {
		t.Errorf("the id is %q", id)
	}
	g.request("admin", "PUT", "/v1/agents/ben@example.com", `{"name":"Ben"}`)
	g.request("agent", "PUT", "/v1/agents/ben@example.com/presence", `{"status":"available"}`, rest.ActorHeader, "agent:ben@example.com")
	if list := g.auditEntries(t, "?actor=agent:ben@example.com"); len(list) != 1 || list[0].Actor != "agent:ben@example.com" {
		t.Errorf("of a colleague with an address: %+v", list)
	}
}

// TestAuditPagination checks that the pages contain every entry exactly once.
func TestAuditPagination(t *testing.T) {
	g := newAuditedAPI(t)
	for i := range 12 {
		g.mustRequest(t, "admin", "PUT", "/v1/agents/a"+strconv.Itoa(i), `{"name":"A"}`)
	}
	all := g.auditEntries(t, "?since=1h&outcome=done")
	var keys []string
	token := ""
	for range 20 {
		r := g.request("admin", "GET", "/v1/audit?since=1h&outcome=done&limit=5"+token, "")
		var page struct {
			Items []audit.Entry
			Next  *string `json:"next_page_token"`
		}
		if err := json.Unmarshal([]byte(r.body), &page); err != nil || r.status != 200 || len(page.Items) > 5 {
			t.Fatalf("%d %s %v", r.status, r.body, err)
		}
		for _, e := range page.Items {
			keys = append(keys, e.Key)
		}
		if page.Next == nil {
			break
		}
		token = "&page_token=" + *page.Next
	}
	if len(keys) != len(all) || len(all) < 12 {
		t.Fatalf("%d lines on pages, %d in all", len(keys), len(all))
	}
	for i, e := range all {
		if keys[i] != e.Key {
			t.Errorf("line %d is %s, want %s", i, keys[i], e.Key)
		}
	}
	if n := len(g.auditEntries(t, "?limit=3")); n != 3 {
		t.Errorf("%d lines, want 3", n)
	}
	for query, want := range map[string]string{"since=soon": "since", "until=1y": "until", "actor=ana": "actor", "outcome=good": "outcome", "limit=201": "limit", "page_token=x": "page_token", "who=ana": "who"} {
		if r := g.request("admin", "GET", "/v1/audit?"+query, ""); r.status != 400 || !strings.Contains(r.body, `"parameter":"`+want+`"`) {
			t.Errorf("%s: %d %s", query, r.status, r.body)
		}
	}
	if r := g.request("operator", "GET", "/v1/audit", ""); r.status != 403 {
		t.Errorf("an operator reads it: %d %s", r.status, r.body)
	}
}

// TestAuditSignIn checks that a sign-in is logged with the agent's name, and so is a wrong password,
// without the text that was typed.
func TestAuditSignIn(t *testing.T) {
	g := newAuditedAPI(t)
	b := &browser{t: t, h: g.handler}
	b.mustRequest("POST", "/v1/password", fmt.Sprintf(`{"secret":%q,"password":%q}`, b.invite(g, "mallory"), annsPassword))
	before := len(g.auditEntries(t, ""))
	in, _ := b.signIn("mallory", annsPassword)
	in.mustRequest("PUT", "/v1/agents/mallory/presence", `{"status":"available"}`)
	b.signIn("mallory", "plum jam on Sundays")
	list := g.auditEntries(t, "")[before:]
	if len(list) != 3 || list[0].Actor != "agent:mallory" || !strings.HasPrefix(list[0].Via, "session:") || list[0].Outcome != audit.OutcomeDone ||
		list[1].Via != list[0].Via || list[2].Code != "wrong_password" || list[2].Outcome != audit.OutcomeRejected {
		t.Errorf("%+v", list)
	}
	if text := fmt.Sprintf("%+v", list); strings.Contains(text, "plum") || strings.Contains(text, "horse") {
		t.Errorf("a password stands in %s", text)
	}
}
