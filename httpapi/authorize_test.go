package httpapi

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// expect checks a request's status, and that the response contains each text, or lacks it if it starts with "!".
func (c *accessFixture) expect(by, request string, status int, texts ...string) {
	c.t.Helper()
	r := c.send(by, request)
	ok := r.status == status
	for _, text := range texts {
		text, absent := strings.CutPrefix(text, "!")
		ok = ok && strings.Contains(r.body, text) != absent
	}
	if !ok {
		c.t.Errorf("%s as %s: want %d %q, got %d %.600s", request, by, status, texts, r.status, r.body)
	}
}

// An uncheckedView is the response of a route whose author has not thought about access.
type uncheckedView struct {
	IDs      []store.ConversationID             `json:"ids"`
	ByID     map[string]render.ConversationView `json:"by_id"`
	Rows     []any                              `json:"rows"`
	Agent    render.AgentView                   `json:"agent"`
	Customer *struct {
		Contact string `json:"contact"`
	} `json:"customer"`
}

func uncheckedHandler(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	away, _ := v.Agents.ByID("away-b")
	view := uncheckedView{ByID: map[string]render.ConversationView{}, Agent: render.ViewAgent(v, away)}
	view.Customer = &struct {
		Contact string `json:"contact"`
	}{contactOfB}
	for _, id := range []store.ConversationID{"zq-talk-a", conversationOfB} {
		row, _ := v.Conversations.ByID(id)
		view.IDs, view.ByID[string(id)] = append(view.IDs, id), render.ViewConversation(v, row)
		view.Rows = append(view.Rows, struct {
			Conversation *string `json:"conversation"`
		}{render.OrNull(id)})
	}
	return rest.OKResponse(v, view)
}

// TestNewRouteIsCovered adds routes whose handler checks nothing.
func TestNewRouteIsCovered(t *testing.T) {
	table := pageRoutes
	defer func() { pageRoutes = table }()
	pageRoutes = append(slices.Clone(table),
		rest.Route{Kind: rest.KindRead, Method: "GET", Path: "/v1/careless", Permission: "teams.read", Action: rest.ReadAction[uncheckedView](uncheckedHandler)},
		rest.Route{Kind: rest.KindRead, Method: "GET", Path: "/v1/no-right", Action: rest.ReadAction[uncheckedView](uncheckedHandler)},
	)
	c := newAccessFixture(t)
	c.expect("admin", "GET /v1/careless", 200, hiddenFromOutsider...)
	c.expect("admin-of-team", "GET /v1/careless", 200, `"ids":["zq-talk-a"]`)
	c.expect("", "GET /v1/no-right", 401)
	c.expect("admin", "GET /v1/no-right", 403)
	for _, by := range matrixCallers {
		if found := markersIn("", c.send(by.name, "GET /v1/careless"), by.hidden); len(found) > 0 {
			t.Errorf("%s is shown %v", by.name, found)
		}
	}
}

func TestTokenDoesNoMoreThanItsRole(t *testing.T) {
	c := newAccessFixture(t)
	c.mustSend("admin", `PUT /v1/teams/spare {"name":"S"}`, `PATCH /v1/inboxes/box-a {"assignment":{"reassign":"supervisors"},"access":[]}`)
	for _, by := range []string{"desk", "desk-for-admin", "desk-for-agent", "supervisor"} {
		c.expect(by, `PUT /v1/teams/new {"name":"N"}`, 403)
		c.expect(by, `DELETE /v1/teams/spare`, 403)
		c.expect(by, `DELETE /v1/agents/sue/sessions`, 403)
	}
	for _, by := range []string{"desk", "desk-for-admin"} {
		c.expect(by, `DELETE /v1/agents/boss/sessions`, 403)
		c.expect(by, `PUT /v1/agents/lead-b/presence {"status":"away"}`, 403)
		c.expect(by, `PUT /v1/conversations/zq-talk-a/assignee {"agent":"asked-a","if_assignee":"lead-a"}`, 403)
	}
	c.expect("supervisor", `PATCH /v1/teams/spare {"name":"N"}`, 200)
}

func TestRestrictSupervisors(t *testing.T) {
	c := newAccessFixture(t)
	opened := func(id string) string {
		return `POST /v1/conversations {"id":"` + id + `","inbox":"box-b","contact":"other-b"}`
	}
	c.mustSend("sue", `PUT /v1/rules/all {"name":"All","on":{"on":"conversation_opened"},"steps":[{"set_priority":{"priority":7}}]}`, `POST /v1/rules/all/publish`)
	c.expect("sue", `PUT /v1/rules/steal {"name":"S","on":{"on":"conversation_opened","inbox":"box-b"},"steps":[{"move":{"inbox":"box-a"}}]}`, 403, "no_access")
	c.expect("admin", `POST /v1/conversations {"inbox":"box-a","contact":"other-a"}`, 201, `"priority":7`)
	c.expect("admin", opened("c1"), 201, `"priority":0`)
	c.expect("sue", `PUT /v1/access/settings {"restrict_supervisors":false}`, 403)
	c.expect("admin", `PUT /v1/access/settings {}`, 400)

	c.expect("admin", `PUT /v1/access/settings {"restrict_supervisors":false}`, 200, `"restrict_supervisors":false`)
	c.expect("admin", opened("c2"), 201, `"priority":7`)
	for _, by := range []string{"sue", "supervisor"} {
		c.expect(by, "GET /v1/conversations/"+conversationOfB, 200)
		c.expect(by, "GET /v1/conversations", 200, conversationOfB)
		c.expect(by, "PUT /v1/conversations/"+conversationOfB+"/tags/"+by, 201)
	}
	c.expect("sue-of-team", "GET /v1/conversations/"+conversationOfB, 404)

	c.mustSend("admin", `PUT /v1/access/settings {"restrict_supervisors":true}`)
	c.expect("admin", opened("c3"), 201, `"priority":0`)
	c.mustSend("admin", `POST /v1/rules/all/publish`)
	c.expect("admin", opened("c4"), 201, `"priority":7`)
}

func TestRulesOfARemovedPublisher(t *testing.T) {
	c := newAccessFixture(t)
	c.mustSend("admin", `PUT /v1/inboxes/own {"name":"Own","assignment":{"mode":"manual"},"access":[{"agent":"sue"}]}`,
		`PUT /v1/inboxes/open {"name":"Open","assignment":{"mode":"manual"}}`)
	c.mustSend("sue", `PUT /v1/rules/all {"name":"All","on":{"on":"conversation_opened"},"steps":[{"set_priority":{"priority":7}}]}`, `POST /v1/rules/all/publish`)
	c.expect("admin", `POST /v1/conversations {"inbox":"own","contact":"other-a"}`, 201, `"priority":7`)
	c.mustSend("admin", `DELETE /v1/agents/sue`)
	c.expect("admin", `POST /v1/conversations {"inbox":"own","contact":"other-b"}`, 201, `"priority":0`)
	c.expect("admin", `POST /v1/conversations {"inbox":"open","contact":"other-b"}`, 201, `"priority":7`)
}

func TestScopedTokenChangesNoContactThroughARule(t *testing.T) {
	c := newAccessFixture(t)
	for step, status := range map[string]int{
		`{"set_field":{"field":"f","value":"x"}}`: 403,
		`{"add_tag":{"tag":"t","of":"contact"}}`:  403,
		`{"assign":{"agent":"sue","only_available":true,"otherwise":[{"remove_tag":{"tag":"t","of":"contact"}}]}}`: 403,
		`{"add_tag":{"tag":"t"}}`: 201,
	} {
		c.expect("admin-of-inbox", `PUT /v1/rules/scoped {"name":"S","on":{"on":"conversation_opened","inbox":"box-a"},"steps":[`+step+`]}`, status)
	}
}

func TestWaitingRunEndsWhenItsPublisherLosesAccess(t *testing.T) {
	c := newAccessFixture(t)
	c.mustSend("sue", `PUT /v1/rules/later {"name":"L","on":{"on":"conversation_opened"},"steps":[{"wait":{"seconds":5}},{"set_priority":{"priority":7}}]}`, `POST /v1/rules/later/publish`)
	c.mustSend("admin", `POST /v1/conversations {"id":"c1","inbox":"box-a","contact":"other-a"}`, `DELETE /v1/inboxes/box-a/access/sue`)
	c.expect("admin", "GET /v1/rules/later/runs", 200, `"c1"`)
	c.advanceTime(10 * time.Second)
	c.expect("admin", "GET /v1/conversations/c1", 200, `"priority":0`, `!"reason":"rule"`)
}

// TestOwnInboxRevealsNoOtherContact checks that entering an address in one inbox does not give access to
// another inbox's customer.
func TestOwnInboxRevealsNoOtherContact(t *testing.T) {
	c := newAccessFixture(t)
	const by = "connector-of-inbox"
	c.mustSend("admin", `PATCH /v1/inboxes/box-a {"access":[]}`) // so that its answers reach contacts
	c.expect(by, `POST /v1/inboxes/box-a/preview {"from":{"address":"b@example.com"}}`, 200, "!"+contactOfB)
	c.expect(by, `POST /v1/inboxes/box-a/forms {"id":"1","form":"f","from":{"address":"b@example.com","name":"X"},"fields":{"note":"X","new":"Y"}}`, 200,
		`"name":""`, `"addresses":[]`, `"fields":{}`)
	c.expect("admin", "GET /v1/contacts/"+contactOfB, 200, `"name":"zq-person-b"`, `"note":"zq-person-b"`, `"new":"Y"`)
	c.mustSend(by, `POST /v1/inboxes/box-a/forms {"id":"2","form":"f","from":{"address":"lead@example.com"},"fields":{"seats":"5"}}`,
		`POST /v1/inboxes/box-a/forms {"id":"3","form":"f","from":{"address":"lead@example.com"},"fields":{"seats":"9"}}`)
	c.expect("admin", "GET /v1/contacts?address=lead@example.com", 200, `"seats":"9"`)
}

func TestAbsenceReasonReaders(t *testing.T) {
	c := newAccessFixture(t)
	c.secrets["self"] = c.secretOf(t, c.mustSend("admin", `PUT /v1/tokens/self {"name":"S","agent":"away-a"}`))
	check := func(by, text string) {
		t.Helper()
		for _, path := range []string{"/v1/agents", "/v1/agents/away-a", "/v1/agents/away-a/presence/history"} {
			c.expect(by, "GET "+path, 200, text)
		}
	}
	for _, by := range []string{"self", "sue", "supervisor-of-team", "admin"} {
		check(by, "zq-reason-a")
	}
	check("agent", "!zq-reason-a") // of the same team
	c.mustSend("admin", `PATCH /v1/teams/team-a {"supervisors":[{"agent":"lead-a"}]}`)
	check("agent", "zq-reason-a")
}

func TestOpenStreamLosesAccess(t *testing.T) {
	c := newAccessFixture(t)
	server := httptest.NewServer(c.handler)
	defer server.Close()
	defer server.CloseClientConnections()
	for name, test := range map[string]struct {
		token, change string
		ends          bool
	}{
		"narrowed": {`"role":"auditor"`, `PATCH /v1/tokens/narrowed {"inboxes":["box-a"]}`, false},
		"rebound":  {`"agent":"lead-b"`, `PATCH /v1/tokens/rebound {"agent":"lead-a"}`, false},
		"operator": {`"role":"auditor"`, `PATCH /v1/tokens/operator {"role":"operator"}`, true},
		"removed":  {`"agent":"boss"`, `DELETE /v1/agents/boss`, true},
	} {
		c.send("admin", "DELETE /v1/tokens/"+name)
		made := c.secretOf(t, c.mustSend("admin", `PUT /v1/tokens/`+name+` {"name":"T",`+test.token+`}`))
		w := openStream(t, server.URL+"/v1/events", rest.SecretHeader, "Bearer "+made) // earlier streams are open, and the feed is behind
		c.mustSend("admin", "PUT /v1/conversations/"+conversationOfB+"/tags/before-"+name)
		if w.count("conversation.tagged", 1) != 1 {
			t.Fatalf("%s: the stream of a new token ended: %s", name, w.raw.String())
		}
		c.mustSend("admin", test.change, "PUT /v1/conversations/"+conversationOfB+"/tags/after-"+name, `PUT /v1/groups/`+name+` {"name":"G"}`)
		if ended := w.count("group.changed", 1) == 0; ended != test.ends || strings.Contains(w.raw.String(), "after-"+name) {
			t.Errorf("%s: ended is %v: %s", name, ended, w.raw.String())
		}
	}
}

func TestWaitingReadLosesAccess(t *testing.T) {
	c := newAccessFixture(t)
	for change, want := range map[string]int{`PATCH /v1/tokens/t {"role":"operator"}`: 403, `DELETE /v1/tokens/t`: 401} {
		c.send("admin", "DELETE /v1/tokens/t")
		c.secrets["waiter"] = c.secretOf(t, c.mustSend("admin", `PUT /v1/tokens/t {"name":"T","role":"auditor"}`))
		c.mustSend("waiter", "GET /v1/self")
		admitted, got := c.Changed(), make(chan testResponse)
		go func() { got <- c.send("waiter", "GET /v1/conversations/not-yet?min_index=1&wait=60s") }()
		<-admitted // signalled by the request's fence
		c.mustSend("admin", change)
		if r := <-got; r.status != want {
			t.Errorf("after %s: %d %s", change, r.status, r.body)
		}
	}
}

// clusterWithoutLeader is a node that cannot reach the leader.
type clusterWithoutLeader struct{ *fakeCluster }

func (l clusterWithoutLeader) Read(ctx context.Context, stale bool, minIndex uint64) (*store.State, error) {
	if !stale {
		return nil, unavailableError{"no_leader", rest.OutcomeRejected, 0}
	}
	return l.fakeCluster.Read(ctx, stale, minIndex)
}

func TestUnknownTokenIsNotCalledRevokedWithoutTheLeader(t *testing.T) {
	h, err := New(Options{Cluster: clusterWithoutLeader{newSecuredAPI(t).fakeCluster}})
	if err != nil {
		t.Fatal(err)
	}
	if r := doRequest(h, "GET", "/v1/self", "", rest.SecretHeader, "Bearer "+secret.New()); r.status != http.StatusServiceUnavailable || problemCode(r) != "out_of_touch" {
		t.Errorf("%d %s", r.status, r.body)
	}
}

type replacedCluster struct{ clusterWithoutLeader }

func (replacedCluster) Health() []Check {
	return []Check{{Name: "membership", Detail: "replaced by cluster 7f3a"}}
}

func TestReplacedNodeTellsUnverifiedClientsToLeave(t *testing.T) {
	h, err := New(Options{Cluster: replacedCluster{clusterWithoutLeader{newSecuredAPI(t).fakeCluster}}})
	if err != nil {
		t.Fatal(err)
	}
	r := doRequest(h, "GET", "/v1/self", "", rest.SecretHeader, "Bearer "+secret.New())
	if r.status != http.StatusServiceUnavailable || !strings.Contains(r.body, "was replaced") || strings.Contains(r.body, "cluster 7f3a") {
		t.Errorf("%d %s", r.status, r.body)
	}
}
