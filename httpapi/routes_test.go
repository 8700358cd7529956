package httpapi

import (
	"net/http"
	"net/http/httptest"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var routes = describeRoutes()

var pathVariable = regexp.MustCompile(`\{(\w+)\}`)

// TestRouteTable checks that every route declares a permission, and that the routes listed below exist.
func TestRouteTable(t *testing.T) {
	permission := regexp.MustCompile(`^[a-z]+\.[a-z]+$`)
	seen := map[string]bool{}
	for _, rt := range routes {
		name := rt.Method + " " + rt.Path
		if !permission.MatchString(rt.Permission) {
			t.Errorf("%s: the permission %q is not of the form noun.verb", name, rt.Permission)
		}
		if right := fsm.PermissionInfoOf(fsm.Permission(rt.Permission)); right.Description == "" {
			t.Errorf("%s: nobody has the right %s; give it a row in package fsm, access_permission_table.go", name, rt.Permission)
		}
		if command, ok := commandOf(rt); ok && string(fsm.PermissionOf(command)) != rt.Permission {
			t.Errorf("%s needs %s, and its command %T needs %s", name, rt.Permission, command, fsm.PermissionOf(command))
		}
		if seen[name] {
			t.Errorf("%s stands twice in the table", name)
		}
		seen[name] = true
		if changes := rt.Method != http.MethodGet && rt.Kind != rest.KindHeartbeat && rt.Kind != rest.KindPreview; changes != rt.IsWrite() {
			t.Errorf("%s: changes() is %v", name, rt.IsWrite())
		}
		if rt.Handler == nil && rt.Path != "/metrics" && rt.Kind != rest.KindStream && rt.Kind != rest.KindBatch {
			t.Errorf("%s has no handler", name)
		}
	}
	for _, want := range []string{
		"PUT /v1/agents/{id}", "GET /v1/agents/{id}", "GET /v1/agents", "PUT /v1/agents/{id}/presence",
		"PUT /v1/teams/{id}", "GET /v1/teams/{id}", "GET /v1/teams", "GET /v1/teams/{id}/rotation",
		"PUT /v1/teams/{id}/members/{agent}", "DELETE /v1/teams/{id}/members/{agent}",
		"PUT /v1/inboxes/{id}", "GET /v1/inboxes/{id}", "GET /v1/inboxes", "POST /v1/inboxes/{id}/messages",
		"PUT /v1/contacts/{id}", "GET /v1/contacts/{id}", "GET /v1/contacts",
		"POST /v1/conversations", "GET /v1/conversations/{id}", "GET /v1/conversations", "GET /v1/conversations/{id}/decisions",
		"PUT /v1/conversations/{id}/assignee", "DELETE /v1/conversations/{id}/assignee", "POST /v1/conversations/{id}/claim",
		"POST /v1/conversations/{id}/requeue", "POST /v1/conversations/{id}/close", "POST /v1/conversations/{id}/reopen",
		"GET /v1/decisions", "GET /v1/decisions/{id}", "GET /v1/events", "GET /v1/cluster/nodes", "GET /livez", "GET /readyz", "GET /metrics",
	} {
		if !seen[want] {
			t.Errorf("%s is missing", want)
		}
	}
}

// commandOf returns the command that a route proposes, if the route table declares one.
func commandOf(rt rest.Route) (fsm.Command, bool) {
	if rt.BodyType == nil || !rt.IsWrite() {
		return nil, false
	}
	command, ok := reflect.Zero(rt.BodyType).Interface().(fsm.Command)
	return command, ok
}

// TestPathsFillCommands checks that each path variable is a field of the route's command.
func TestPathsFillCommands(t *testing.T) {
	for _, rt := range routes {
		if rt.BodyType == nil || !rt.BodyType.Implements(rest.TypeOf[fsm.Command]()) {
			continue
		}
		for _, v := range pathVariable.FindAllStringSubmatch(rt.Path, -1) {
			found := false
			for i := range rt.BodyType.NumField() {
				name, _, _ := strings.Cut(rt.BodyType.Field(i).Tag.Get("json"), ",")
				found = found || name == v[1] || v[1] == "id" && i == 0
			}
			if !found {
				t.Errorf("%s %s: %s has no field for %s", rt.Method, rt.Path, rt.BodyType, v[0])
			}
		}
	}
}

// TestRetryAfterAndKeyInErrors checks that a retryable error gives the retry delay and the idempotency key.
func TestRetryAfterAndKeyInErrors(t *testing.T) {
	m := newFakeCluster(t)
	m.state.Settings.MaxKeys = uint64(m.state.Keys.Len())
	r := doRequest(newHandler(t, m), "POST", "/v1/conversations", `{"inbox":"sms","contact":"ann"}`, "Idempotency-Key", "k")
	if r.status != 429 || r.header.Get("Retry-After") != "60" || r.code(t) != "too_many_keys" || !strings.Contains(r.body, `"outcome":"rejected","key":"k"`) {
		t.Errorf("%d %v %s", r.status, r.header, r.body)
	}
	p := rest.RejectionProblem(&store.Rejection{Reason: store.Expired}, store.IdempotencyKey{Source: store.KeyClient, Text: "k"})
	if p.Body.Status != 503 || p.RetryAfter == 0 || p.Body.RetryInfo == nil || *p.Body.RetryInfo != (rest.RetryInfo{Outcome: rest.OutcomeRejected, Key: "k"}) {
		t.Errorf("%+v", p)
	}
}

func TestPrincipals(t *testing.T) {
	a := &rest.API{Cluster: newFakeCluster(t)}
	a.Auth = rest.NewAuthenticator(a, AccessOptions{})
	for _, test := range []struct {
		headers   []string
		name, via string
	}{
		{nil, "system:anonymous", ""},
		{[]string{"agent:mallory"}, "agent:mallory", "asserted"},
		{[]string{"system:import"}, "system:import", "asserted"},
		{[]string{"connector:a.b_c:d@e+f-G9"}, "connector:a.b_c:d@e+f-G9", "asserted"},
		{[]string{""}, "", ""},
		{[]string{"mallory"}, "", ""},
		{[]string{"agent:"}, "", ""},
		{[]string{"agent"}, "", ""},
		{[]string{"robot:x"}, "", ""},
		{[]string{"Agent:x"}, "", ""},
		{[]string{"agent:a\x00b"}, "", ""},
		{[]string{"agent:å"}, "", ""},
		{[]string{"agent:" + strings.Repeat("a", 65)}, "", ""},
		{[]string{"agent:a", "agent:b"}, "", ""},
	} {
		r := httptest.NewRequest(http.MethodGet, "/v1/agents", nil)
		if test.headers != nil {
			r.Header[rest.ActorHeader] = test.headers
		}
		p, err := a.Authenticate(r, &rest.Route{Permission: "agents.read"})
		if p.Name != test.name || p.Via != test.via || (err == nil) != (test.name != "") {
			t.Errorf("%q: %+v, %v", test.headers, p, err)
		}
	}
}
