package httpapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

// Markers in the data of team b. Team a has the same rows, with an a for each b.
const (
	conversationOfB = "zq-talk-b"   // in the ids and attributes of conversations
	contactOfB      = "zq-person-b" // in the id, name and fields of the contact
	reasonOfB       = "zq-reason-b" // why a member is away
)

// An accessFixture is a cluster with two teams, a and b, each with an inbox that only its own members may
// read. Sue is a supervisor, and is on the access list of a only.
type accessFixture struct {
	securedAPI
	t    *testing.T
	base *store.State
	ids  map[string]string // by resource and side, for rows with generated ids

	contract *responseChecker // if set, it checks every response
}

// A matrixCaller is a token, with the markers that it must never be shown.
type matrixCaller struct {
	name, token, actor string
	hidden             []string
}

var (
	hiddenFromColleague = []string{conversationOfB, reasonOfB} // contacts.read is for all contacts
	hiddenFromOutsider  = []string{conversationOfB, contactOfB, reasonOfB}
)

var matrixCallers = []matrixCaller{
	{"agent", `"agent":"lead-a"`, "", hiddenFromColleague},
	{"desk", `"role":"agent","acts_for_others":true`, "", hiddenFromColleague},
	{"desk-for-agent", `"role":"admin","acts_for_others":true`, "agent:lead-a", hiddenFromColleague},
	{"desk-for-admin", `"role":"agent","acts_for_others":true`, "agent:boss", hiddenFromColleague},
	{"sue", `"agent":"sue"`, "", []string{conversationOfB}},
	{"supervisor", `"role":"supervisor"`, "", []string{conversationOfB}},
	{"auditor", `"role":"auditor"`, "", []string{reasonOfB}},
	{"operator", `"role":"operator"`, "", hiddenFromOutsider},
	{"connector-of-inbox", `"role":"connector","inboxes":["box-a"]`, "", hiddenFromOutsider},
	{"integration-of-inbox", `"role":"integration","inboxes":["box-a"]`, "", hiddenFromOutsider},
	{"auditor-of-team", `"role":"auditor","teams":["team-a"]`, "", hiddenFromOutsider},
	{"supervisor-of-team", `"role":"supervisor","teams":["team-a"]`, "", hiddenFromOutsider},
	{"sue-of-team", `"agent":"sue","teams":["team-a"]`, "", hiddenFromOutsider},
	{"admin-of-team", `"role":"admin","teams":["team-a"]`, "", hiddenFromOutsider},
	{"admin-of-inbox", `"role":"admin","inboxes":["box-a"]`, "", hiddenFromOutsider},
}

const (
	matrixRule      = `{"name":"R","on":{"on":"conversation_opened","inbox":"box-$"},"steps":[{"wait":{"seconds":3600}},{"set_priority":{"priority":1}}]}`
	matrixConnector = `{"name":"K","kind":"whatsapp","inbox":"box-$","secrets":{"app_secret":"0123456789abcdef0123456789abcdef","verify_token":"0123456789abcdef01234567"}}`
)

// sideSetUp creates one side; $ is a or b.
var sideSetUp = []string{
	`PUT /v1/agents/lead-$ {"name":"Lead"}`, `PUT /v1/agents/away-$ {"name":"Away"}`, `PUT /v1/agents/asked-$ {"name":"Asked"}`,
	`PUT /v1/agents/lead-$/presence {"status":"available"}`, `PUT /v1/agents/asked-$/presence {"status":"available"}`,
	`PUT /v1/agents/away-$/presence {"status":"away","reason":"zq-reason-$"}`,
	`PUT /v1/agents/away-$/presence {"status":"away","reason":"zq-reason-$ later","from":"2026-12-01T00:00:00Z"}`,
	`PUT /v1/teams/team-$ {"name":"T","members":[{"agent":"away-$"},{"agent":"lead-$"}]}`,
	`PUT /v1/inboxes/box-$ {"name":"I","assignment":{"mode":"rotation","team":"team-$"},"access":[{"agent":"lead-$"},{"agent":"away-$"},{"agent":"asked-$"}]}`,
	`PUT /v1/contacts/zq-person-$ {"name":"zq-person-$","addresses":["$@example.com"],"fields":{"note":"zq-person-$"}}`,
	`POST /v1/conversations {"id":"zq-talk-$","inbox":"box-$","contact":"zq-person-$","attributes":{"subject":"zq-talk-$"}}`,
	`POST /v1/inboxes/box-$/messages {"id":"message-$","from":{"address":"$@example.com"}}`,
	`PUT /v1/contacts/other-$ {"name":"Other"}`,
	`PUT /v1/rules/rule-$ ` + matrixRule, `POST /v1/rules/rule-$/publish`,
	`POST /v1/conversations {"id":"zq-talk-$-ruled","inbox":"box-$","contact":"other-$"}`, `POST /v1/rules/rule-$/pause`,
	`PUT /v1/teams/team-$/members/asked-$`, `PATCH /v1/teams/team-$ {"rotation":{"offer_seconds":3600}}`,
	`POST /v1/conversations {"id":"zq-talk-$-offered","inbox":"box-$","contact":"other-$"}`,
	`PUT /v1/connectors/connector-$ ` + matrixConnector,
	`PUT /v1/webhooks/webhook-$ {"name":"W","url":"https://example.com/hook","inbox":"box-$"}`,
	`PUT /v1/views/view-$ {"name":"V","team":"team-$","filter":"inbox=box-$"}`,
}

func newAccessFixture(t *testing.T) *accessFixture {
	t.Helper()
	c := &accessFixture{t: t, ids: map[string]string{}}
	c.securedAPI = newSecuredAPIWith(t, func(m *fakeCluster) http.Handler {
		m.state.FeatureLevel, m.state.Settings.RestrictSupervisors = store.MaxFeatureLevel, true
		h, err := New(Options{Cluster: m, Trust: Trust{Keys: newTestKeys(t)}, WebhookAllowed: func(string) bool { return true }})
		if err != nil {
			t.Fatal(err)
		}
		return h
	})
	c.mustSend("admin", `PUT /v1/agents/sue {"name":"Sue","role":"supervisor"}`, `PUT /v1/agents/boss {"name":"Boss","role":"admin"}`)
	for _, side := range []string{"a", "b"} {
		for _, step := range sideSetUp {
			c.mustSend("admin", strings.ReplaceAll(step, "$", side))
		}
		c.ids["decisions"+side] = firstID(t, c.mustSend("admin", "GET /v1/conversations/zq-talk-"+side+"/decisions"))
		c.ids["runs"+side] = firstID(t, c.mustSend("admin", "GET /v1/rules/rule-"+side+"/runs"))
		c.ids["offers"+side] = firstID(t, c.mustSend("admin", "GET /v1/offers?team=team-"+side))
	}
	c.mustSend("admin", `PUT /v1/inboxes/box-a/access/sue`)
	for _, by := range matrixCallers {
		c.secrets[by.name] = c.secretOf(t, c.mustSend("admin", `PUT /v1/tokens/t-`+by.name+` {"name":"T",`+by.token+`}`))
	}
	c.base = c.Copy()
	return c
}

// send sends a request of the form "METHOD PATH BODY".
func (c *accessFixture) send(by, request string, headers ...string) testResponse {
	method, remainder, _ := strings.Cut(request, " ")
	path, body, _ := strings.Cut(remainder, " ")
	if at := slices.IndexFunc(matrixCallers, func(m matrixCaller) bool { return m.name == by }); at >= 0 && matrixCallers[at].actor != "" {
		headers = append(headers, rest.ActorHeader, matrixCallers[at].actor)
	}
	for {
		r := c.request(by, method, path, body, headers...)
		c.contract.check(method, path, r)
		if !strings.Contains(r.body, `"done":false,"progress"`) { // an unfinished simulation would block the next caller
			return r
		}
	}
}

// mustSend sends requests that must succeed, and returns the last response.
func (c *accessFixture) mustSend(by string, requests ...string) (r testResponse) {
	c.t.Helper()
	for _, request := range requests {
		if r = c.send(by, request); r.status >= 300 {
			c.t.Fatalf("%s as %s: %d %s", request, by, r.status, r.body)
		}
	}
	return r
}

// reset restores the state after set-up. The index keeps rising, as in any cluster.
func (c *accessFixture) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	index := c.state.Index
	c.state, c.view = c.base.Clone(), nil
	c.state.Index = index + 1
}

func firstID(t *testing.T, r testResponse) string {
	t.Helper()
	var list struct{ Items []struct{ ID string } }
	if err := json.Unmarshal([]byte(r.body), &list); err != nil || len(list.Items) == 0 {
		t.Fatalf("no item in %s", r.body)
	}
	return list.Items[0].ID
}

// matrixIDs fill in {id}, by the first word of the path.
var matrixIDs = map[string][]string{
	"agents": {"lead-$", "away-$", "asked-$"}, "teams": {"team-$"}, "inboxes": {"box-$"}, "contacts": {"zq-person-$"}, "conversations": {"zq-talk-$"},
	"rules": {"rule-$"}, "connectors": {"connector-$"}, "webhooks": {"webhook-$"}, "views": {"view-$", "all"},
}

// matrixRequests are queries and bodies that aim a route at one side. A route without an entry is
// sent with its documented example.
var matrixRequests = map[string][]string{
	"GET /v1/conversations":    {"", "?inbox=box-$", "?assignee=me&as=lead-$", "?q=zq", "?sort=-activity"},
	"GET /v1/customers":        {"?conversations=zq-talk-$"},
	"GET /v1/decisions":        {"?explain=text"},
	"GET /v1/operations/{key}": {"?inbox=box-$"},
	"GET /v1/reports/turns":    {"", "?format=csv"},
	"GET /v1/reports/my-turns": {"?agent=lead-$&list=received", "?agent=away-$", "?agent=away-$&format=csv"},
	"GET /v1/reports/waiting":  {"", "?format=csv"},

	"POST /v1/conversations":               {` {"inbox":"box-$","from":{"address":"$@example.com"}}`},
	"POST /v1/conversations/{id}/claim":    {` {"agent":"lead-$"}`},
	"POST /v1/conversations/{id}/messages": {` {"id":"m"}`},
	"PUT /v1/conversations/{id}/assignee":  {` {"agent":"asked-$","if_assignee":"lead-$"}`},
	"PUT /v1/conversations/{id}/team":      {` {"team":"team-a"}`},
	"POST /v1/inboxes/{id}/messages": {` {"id":"m","from":{"address":"$@example.com"}}`, ` {"id":"message-$","from":{"address":"$@example.com"}}`,
		` {"id":"m","direction":"outbound","to":{"address":"$@example.com"}}`},
	"POST /v1/inboxes/{id}/forms":   {` {"id":"f","form":"f","from":{"address":"$@example.com","name":"X"}}`},
	"POST /v1/inboxes/{id}/preview": {` {"from":{"address":"$@example.com"}}`},
	"PUT /v1/inboxes/{id}":          {` {"name":"X","assignment":{"mode":"rotation","team":"team-a"}}`},
	"PUT /v1/teams/{id}":            {` {"name":"X","members":[{"agent":"lead-$"}]}`},
	"PUT /v1/contacts/{id}":         {` {"name":"X","owner":"asked-$"}`},
	"PUT /v1/contacts/{id}/owner":   {` {"agent":"asked-$"}`},
	"POST /v1/owners":               {` {"contact":"zq-person-$","agent":"asked-$"}`},
	"POST /v1/contacts/{id}/assign": {` {"team":"team-$"}`},
	"POST /v1/contacts/{id}/merge":  {` {"from":"other-$"}`},
	"PUT /v1/connectors/{id}":       {" " + strings.ReplaceAll(matrixConnector, "$", "a")},
	"PUT /v1/webhooks/{id}":         {` {"name":"X","url":"https://example.com/x","inbox":"box-a","team":"team-a"}`},
	"PUT /v1/rules/{id}":            {" " + strings.ReplaceAll(matrixRule, "$", "a")},
	"POST /v1/rules/{id}/try":       {` {"name":"R","on":{"on":"conversation_opened"},"steps":[{"close":{}}]}`},
	"POST /v1/rules/{id}/test":      {` {"conversation":"zq-talk-$"}`},
	"PUT /v1/views/{id}":            {` {"name":"X","team":"team-a","filter":"inbox=box-a"}`},
	"POST /v1/heartbeats":           {` {"agents":["away-$"]}`},

	"POST /v1/teams/{id}/rotation/credit": {` {"agent":"lead-$"}`},
	"POST /v1/teams/{id}/rotation/skip":   {` {"agent":"lead-$"}`},
}

// requestsFor returns the requests that aim a route at the rows of one side.
func (c *accessFixture) requestsFor(rt rest.Route, side string) (list []string) {
	ids := []string{""}
	if resourceKind := strings.Split(rt.Path+"/", "/")[2]; strings.Contains(rt.Path, "{id}") {
		if ids = matrixIDs[resourceKind]; ids == nil {
			ids = []string{cmp.Or(c.ids[resourceKind+side], "x1")}
		}
	}
	tails := matrixRequests[rt.Method+" "+rt.Path]
	switch {
	case tails != nil:
	case rt.Method == http.MethodPatch:
		tails = []string{` {"name":"X"}`}
	default:
		tails = []string{" " + rt.ExampleBody}
	}
	for _, id := range ids {
		rt := rt
		rt.Path = strings.NewReplacer("{id}", id, "{agent}", "lead-$", "{key}", "message-$").Replace(rt.Path)
		for _, tail := range tails {
			list = append(list, strings.ReplaceAll(rt.Method+" "+examplePath(rt)+tail, "$", side))
		}
	}
	return list
}

// inBatch wraps a request as the only line of a batch.
func inBatch(request string) string {
	method, rest, _ := strings.Cut(request, " ")
	path, body, _ := strings.Cut(rest, " ")
	return fmt.Sprintf(`POST /v1/batch {"method":%q,"path":%q,"body":%s}`, method, path, cmp.Or(body, "{}"))
}

// rowsOfB returns the data that only callers with access to inbox b may change. With scoped, it includes
// data that any unscoped colleague may change but a scoped token may not.
func (c *accessFixture) rowsOfB(scoped bool) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.state
	conversation, _ := s.Conversations.ByID(conversationOfB)
	routedByRule, _ := s.Conversations.ByID(conversationOfB + "-ruled")
	inbox, _ := s.Inboxes.ByID("box-b")
	rule, _ := s.Rules.ByID("rule-b")
	connector, _ := s.Connectors.ByID("connector-b")
	webhook, _ := s.Webhooks.ByID("webhook-b")
	rows := []any{conversation, routedByRule, inbox, rule, connector, webhook, slices.Collect(s.Runs.OfRule(rule.Handle, 0, 0)), len(slices.Collect(s.Conversations.OfContact(conversation.Contact)))}
	if scoped {
		offered, _ := s.Conversations.ByID(conversationOfB + "-offered")
		team, _ := s.Teams.ByID("team-b")
		lead, _ := s.Agents.ByID("lead-b")
		contact, _ := s.Contacts.ByID(contactOfB)
		view, _ := s.Views.ByID("view-b")
		rows = append(rows, offered, team, lead, contact, view, s.Settings)
	}
	return string(render.MarshalView(rows))
}

var markerPattern = regexp.MustCompile(`zq-[a-z-]+`)

// markersIn returns the markers in a response. An error may repeat what was requested.
func markersIn(request string, r testResponse, markers []string) (found []string) {
	text := r.body
	if r.status >= 400 || strings.Contains(text, `"outcome":"rejected"`) {
		for _, word := range markerPattern.FindAllString(request, -1) {
			text = strings.ReplaceAll(text, word, "")
		}
	}
	return slices.DeleteFunc(slices.Clone(markers), func(m string) bool { return !strings.Contains(text, m) })
}

// TestAccessMatrix sends every route against team b, alone and in a batch, as every kind of caller who must
// not see or change some of its data. The same requests from an admin prove that they reach that data.
func TestAccessMatrix(t *testing.T) {
	tier.Require(t, tier.CI)
	c := newAccessFixture(t)
	c.contract = newResponseChecker(t)
	before := map[bool]string{false: c.rowsOfB(false), true: c.rowsOfB(true)}
	cells, showing, changing := 0, 0, 0
	for _, rt := range routes {
		if rt.Kind == rest.KindStream || rt.Kind == rest.KindBatch || rt.Permission == "contract.read" {
			continue
		}
		for _, plain := range c.requestsFor(rt, "b") {
			variants := []string{plain}
			if batch.IsAllowedInBatch(&rt) {
				variants = append(variants, inBatch(plain))
			}
			for _, by := range matrixCallers {
				scoped := strings.Contains(by.name, "-of-")
				for _, request := range variants {
					cells++
					r := c.send(by.name, request)
					if found := markersIn(request, r, by.hidden); len(found) > 0 {
						t.Errorf("%s as %s shows %v: %d %.300s", request, by.name, found, r.status, r.body)
					}
					if scoped && !rt.RequiredPermission().IsScopable() && request == plain && r.status != http.StatusForbidden {
						t.Errorf("%s is cluster-wide, and %s gets %d", request, by.name, r.status)
					}
					if !rt.IsWrite() || r.status >= 400 {
						continue
					}
					if c.rowsOfB(scoped) != before[scoped] {
						t.Errorf("%s as %s changes team b's data: %d %.300s", request, by.name, r.status, r.body)
					}
					c.reset()
				}
			}
			if rt.Permission != "access.write" {
				showing += min(1, len(markersIn(plain, c.send("admin", plain), hiddenFromOutsider)))
				if c.rowsOfB(true) != before[true] {
					changing++
				}
				c.reset()
			}
		}
	}
	t.Logf("%d cells; for an admin, %d requests show a marker and %d change data", cells, showing, changing)
	if showing < 60 || changing < 50 {
		t.Error("too few requests hit their rows, so the matrix proves little")
	}
}

// TestEventVisibilityByCaller checks that the event history has no marker for a caller who must not see it.
func TestEventVisibilityByCaller(t *testing.T) {
	c := newAccessFixture(t)
	c.mustSend("admin", `PUT /v1/agents/last {"name":"Last"}`)
	last := c.newestEventID()
	server := httptest.NewServer(c.handler)
	defer server.Close()
	defer server.CloseClientConnections()
	for _, by := range matrixCallers {
		headers := []string{rest.SecretHeader, "Bearer " + c.secrets[by.name]}
		if by.actor != "" {
			headers = append(headers, rest.ActorHeader, by.actor)
		}
		w := openStream(t, server.URL+"/v1/events?after=0", headers...)
		if w.response.StatusCode == http.StatusForbidden {
			continue
		}
		w.readUntil(last)
		if found := markersIn("", testResponse{body: w.raw.String()}, by.hidden); len(found) > 0 {
			t.Errorf("the stream of %s shows %v", by.name, found)
		}
		if own := strings.Contains(w.raw.String(), "zq-talk-a"); !own && strings.Contains(by.name, "-of-") {
			t.Errorf("the stream of %s lacks its own conversations", by.name)
		}
	}
}

// TestScopedSupervisor checks that within its team a scoped token gets the same status as its supervisor.
func TestScopedSupervisor(t *testing.T) {
	c := newAccessFixture(t)
	clusterWide := []string{"/v1/rules/order", "/v1/criteria", "/v1/changes", "/v1/views/all", "/v1/contacts/"}
	for _, rt := range routes {
		if rt.Kind == rest.KindStream || rt.Kind == rest.KindBatch || !rt.RequiredPermission().IsScopable() {
			continue
		}
		for _, request := range c.requestsFor(rt, "a") {
			if slices.ContainsFunc(clusterWide, func(path string) bool { return strings.Contains(request, path) }) {
				continue
			}
			want := c.send("sue", request)
			for _, by := range []string{"sue-of-team", "supervisor-of-team"} {
				c.reset()
				if got := c.send(by, request); want.status < 300 && (got.status != want.status || got.body == "{}\n") {
					t.Errorf("%s: %d for the supervisor, %d for %s: %.300s", request, want.status, got.status, by, got.body)
				}
			}
			c.reset()
		}
	}
}
