package httpapi

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

func TestSuspendedAgentIsLockedOut(t *testing.T) {
	g, b := newSignedInBrowser(t)
	var token struct{ Secret string }
	if err := json.Unmarshal([]byte(g.mustRequest(t, "admin", "PUT", "/v1/tokens/anns", `{"name":"Ann's","agent":"ann"}`).body), &token); err != nil {
		t.Fatal(err)
	}
	read := func() testResponse {
		return doRequest(g.handler, "GET", "/v1/agents", "", "Authorization", "Bearer "+token.Secret)
	}

	g.mustRequest(t, "admin", "PATCH", "/v1/agents/ann", `{"suspended":true}`)
	for _, method := range []string{"PATCH", "PUT"} {
		if r := g.mustRequest(t, "admin", method, "/v1/agents/ann", `{"name":"Ann"}`); !strings.Contains(r.body, `"suspended":true`) {
			t.Errorf("a %s without the field reinstated the agent: %s", method, r.body)
		}
	}
	if r := b.request("GET", "/v1/agents", ""); r.status != 401 {
		t.Errorf("the session: %d %s", r.status, r.body)
	}
	if r := read(); r.status != 403 || !strings.Contains(r.body, "is suspended") {
		t.Errorf("the token: %d %s", r.status, r.body)
	}
	if _, r := b.signIn("ann", annsPassword); r.status != 401 || !strings.Contains(r.body, "is suspended") {
		t.Errorf("the password: %d %s", r.status, r.body)
	}

	g.mustRequest(t, "admin", "PATCH", "/v1/agents/ann", `{"suspended":false}`)
	if _, r := b.signIn("ann", annsPassword); r.status != 200 || read().status != 200 {
		t.Errorf("after reinstatement: the password %d, the token %d", r.status, read().status)
	}
}

func TestSuspendedAgentCannotUseSingleSignOn(t *testing.T) {
	l := newSSOFixture(t)
	l.send("PATCH", "/v1/agents/sam", `{"suspended":true}`)
	l.wantSignIn("while suspended", nil, "problem=suspended")
}

func TestSuspendedAgentDoesNotWork(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	const week = `"days":["mon","tue","wed","thu","fri","sat","sun"],"from":"00:00","to":"24:00"`
	for _, step := range []struct{ method, path, body, want string }{
		{"PUT", "/v1/agents/ana", `{"name":"Ana"}`, `"suspended":false`},
		{"PUT", "/v1/agents/ben", `{"name":"Ben","suspended":true}`, `"suspended":true`},
		{"PUT", "/v1/schedules/s", `{"name":"S","zone":"UTC","shifts":[{"name":"day",` + week + `,"agents":[{"agent":"ben"}]}]}`, "nobody_on_shift"},
		{"PUT", "/v1/schedules/s", `{"name":"S","zone":"UTC","shifts":[{"name":"day",` + week + `,"agents":[{"agent":"ana"},{"agent":"ben"}]}]}`, `"id":"s"`},
		{"GET", "/v1/schedules/s/state", "", `"agents":["ana"],"suspended":["ben"]`},
		{"PUT", "/v1/inboxes/i", `{"name":"I"}`, `"id":"i"`},
		{"PUT", "/v1/agents/ben/presence", `{"status":"available"}`, "is suspended"},
		{"PUT", "/v1/teams/t", `{"name":"T","members":[{"agent":"ana"},{"agent":"ben"}]}`, `"id":"t"`},
		{"GET", "/v1/reports/overview", "", `"members":1,`},
		{"POST", "/v1/conversations", `{"id":"c","inbox":"i","direction":"inbound","from":{"address":"p@example.com"}}`, `"id":"c"`},
		{"PUT", "/v1/conversations/c/assignee", `{"agent":"ben"}`, `"title":"Agent is suspended"`},
	} {
		if r := doRequest(h, step.method, step.path, step.body); !strings.Contains(r.body, step.want) {
			t.Errorf("%s %s: %d %s, want %s", step.method, step.path, r.status, r.body, step.want)
		}
	}
}

func TestNotSuspendedNeedsNoUpgrade(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = feature.AgentSuspension.Level() - 1
	for _, suspended := range []bool{false, true} {
		put := fsm.PutAgent{ID: "ana", Name: "Ana", Suspended: &suspended}
		if err := teams.AgentResource.Prepare(&rest.API{Cluster: m}, &put); err != nil || (put.Suspended != nil) != suspended {
			t.Errorf("suspended %t: %+v, %v", suspended, put, err)
		}
	}
}
