package httpapi

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

// walkIDs fill in {id}, by the first word of the path. $ is a client, and <name> is one of its generated ids.
var walkIDs = map[string][]string{
	"accounts":      {"$-account", "south-own"},
	"agents":        {"$-agent", "shared"},
	"connectors":    {"$-connector"},
	"contacts":      {"$-customer", "$-imported", "$-prospect", "<sender>", "shared", "south-buyer"},
	"conversations": {"$-talk", "$-queued", "<lead>", "south-pending"},
	"decisions":     {"<decision>"},
	"groups":        {"$-group", "shared"},
	"inboxes":       {"$-inbox", "$-pool"},
	"offers":        {"<offer>"},
	"rules":         {"$-rule", "$-missed"},
	"runs":          {"<run>"},
	"schedules":     {"$-hours", "$-spare"},
	"teams":         {"$-team", "shared", "south-experts"},
	"views":         {"$-view", "south-own", "all"},
	"webhooks":      {"$-webhook", "$-team-webhook"},
}

const (
	calendarBody = ` {"url":"https://calendar.example.com/a.ics","zone":"UTC"}`
	toShared     = `"from":{"address":"shared@firm.example"}`
	southLeaders = `"supervisors":[{"agent":"shared"},{"agent":"south-agent"}]`
	teamWebhook  = ` {"name":"$","url":"https://$.example.com/hook","team":"$-team","off":true}`
	globalRule   = ` {"name":"X","on":{"on":"conversation_opened"},"steps":[{"assign":{"agent":"$-agent"}},{"send_assignment_message":{}}]}`
)

// walkRequests are the queries and bodies of operations. Any other operation is sent with its documented example.
var walkRequests = map[string][]string{
	"GET /v1/agents":              {"", "?sort=name", "?q=$"},
	"GET /v1/contacts":            {"", "?sort=id", "?q=$", "?address=$@firm.example", "?owner=shared"},
	"GET /v1/conversations":       {"", "?inbox=$-inbox", "?assignee=me&as=shared", "?q=$", "?sort=queue&team=shared&state=waiting"},
	"GET /v1/conversations/count": {"?group_by=inbox", "?group_by=team", "?group_by=assignee"},
	"GET /v1/customers":           {"?conversations=$-talk,<lead>"},
	"GET /v1/operations/{key}":    {"?inbox=$-inbox"},
	"GET /v1/presets/{name}":      {"", "?team=$-team&inboxes=$-inbox"},
	"GET /v1/reports/my-turns":    {"", "?agent=shared", "?agent=shared&list=received", "?agent=$-agent"},
	"GET /v1/rules":               {"", "?sort=id"},
	"GET /v1/teams/{id}/rotation": {"", "?inbox=$-pool"},
	"GET /v1/views/counts":        {"?ids=all,south-view"},

	"POST /v1/connectors/{id}/set-aside/recover": {` {"item":"$-item"}`},
	"POST /v1/set-aside/erase":                   {` {"address":"$-stranger@firm.example"}`},

	"POST /v1/agents/{id}/release":          {` {"to":"requeue"}`},
	"PUT /v1/agents/{id}/calendar":          {calendarBody},
	"PUT /v1/teams/{id}/calendar":           {calendarBody},
	"POST /v1/agents/{id}/calendar/preview": {calendarBody},
	"POST /v1/teams/{id}/calendar/preview":  {calendarBody},
	"PUT /v1/accounts/{id}":                 {` {"name":"X"}`, ` {"name":"X","domains":["north.example"]}`},
	"POST /v1/changes":                      {` {"changes":[{"method":"PATCH","path":"/v1/teams/$-team","body":{"name":"X"}}]}`},
	"PUT /v1/connectors/{id}":               {" " + clientConnector},
	"PUT /v1/contacts/{id}":                 {` {"name":"X","blocked":true}`, ` {"name":"X","addresses":["north@firm.example"]}`},
	"POST /v1/owners":                       {` {"contact":"$-customer","agent":"$-away"}`},
	"PUT /v1/contacts/{id}/owner":           {` {"agent":"$-away"}`},
	"POST /v1/contacts/{id}/assign":         {` {"team":"$-team"}`},
	"POST /v1/contacts/{id}/merge":          {` {"from":"$-customer"}`},
	"POST /v1/conversations":                {` {"inbox":"$-inbox",` + toShared + `}`, ` {"inbox":"south-inbox","contact":"$-customer"}`},
	"POST /v1/conversations/{id}/claim":     {` {"agent":"south-agent"}`},
	"POST /v1/conversations/{id}/messages":  {` {"id":"m","direction":"outbound"}`},
	"POST /v1/conversations/{id}/notes":     {` {"id":"n"}`},
	"POST /v1/conversations/{id}/snooze":    {` {"until":"2026-12-01T00:00:00Z"}`},
	"PUT /v1/conversations/{id}/assignee":   {` {"agent":"south-away"}`, ` {"agent":"north-agent"}`},
	"PUT /v1/conversations/{id}/team":       {` {"team":"south-experts"}`, ` {"team":"south-team"}`, ` {"team":"north-team"}`},
	"POST /v1/heartbeats":                   {` {"agents":["$-agent"]}`},
	"PUT /v1/inboxes/{id}":                  {" " + clientInbox, ` {"name":"X","assignment":{"mode":"rotation","team":"north-team"}}`},
	"POST /v1/inboxes/{id}/forms":           {` {"form":"f",` + toShared + `}`},
	"POST /v1/inboxes/{id}/messages":        {` {"id":"m",` + toShared + `}`, ` {"id":"twice",` + toShared + `}`},
	"POST /v1/inboxes/{id}/preview":         {` {` + toShared + `}`, ` {"from":{"address":"north@firm.example"}}`},
	"PUT /v1/rules/{id}":                    {" " + clientRule, globalRule},
	"POST /v1/rules/{id}/lint":              {" " + clientRule, globalRule},
	"POST /v1/rules/{id}/rollback":          {` {"revision":{revision}}`},
	"POST /v1/rules/{id}/test":              {` {"conversation":"$-talk"}`, ` {"inbox":"south-inbox","contact":"north-customer"}`},
	"POST /v1/rules/{id}/try":               {globalRule},
	"PUT /v1/schedules/{id}":                {" " + clientSchedule},
	"POST /v1/simulations":                  {` {}`, ` {"changes":[{"method":"PATCH","path":"/v1/teams/$-team","body":{"name":"X"}}]}`},
	"POST /v1/staffing":                     {` {"team":"$-team","work_seconds":60}`},
	"PUT /v1/teams/{id}":                    {` {"name":"X","members":[{"agent":"$-agent"}]}`, ` {"name":"X",` + southLeaders + `}`},
	"POST /v1/teams/{id}/rotation/credit":   {` {"agent":"shared"}`},
	"POST /v1/teams/{id}/rotation/skip":     {` {"agent":"shared"}`},
	"PUT /v1/views/{id}":                    {` {"name":"X","team":"$-team"}`, ` {"name":"X","owner":"$-agent"}`},
	"PUT /v1/webhooks/{id}":                 {" " + clientWebhook, teamWebhook},
}

// walkPreparations are the admin's requests without which an operation has nothing to do.
var walkPreparations = map[string][]string{
	"POST /v1/conversations/{id}/handoff": {
		`PATCH /v1/inboxes/south-pool {"assignment":{"bot":"south-bot","team":"south-team"}}`,
		`POST /v1/conversations {"id":"south-pending","inbox":"south-pool","contact":"south-customer"}`,
	},
	"DELETE /v1/schedules/{id}": {
		`PUT /v1/schedules/south-spare {"name":"S","zone":"UTC","shifts":[{"name":"day","agents":[{"agent":"south-agent"}],` +
			`"days":["mon"],"from":"09:00","to":"17:00"}]}`,
	},
	"DELETE /v1/inboxes/{id}": {
		`POST /v1/conversations/south-pooled/close`,
		`POST /v1/conversations/south-queued/close`,
		`PATCH /v1/inboxes/south-pool {"assignment":{"team":"south-team"}}`,
	},
	"DELETE /v1/inboxes/{id}/members/{agent}": {
		`PATCH /v1/inboxes/south-inbox {"members":[{"agent":"south-agent"},{"agent":"shared"}]}`,
	},
	"DELETE /v1/teams/{id}/calendar": {`PUT /v1/teams/south-team/calendar` + calendarBody, `PUT /v1/teams/shared/calendar` + calendarBody},
	"DELETE /v1/agents/{id}/calendar": {
		`PUT /v1/agents/shared/calendar` + calendarBody,
		`PUT /v1/agents/south-agent/calendar` + calendarBody,
	},
	"GET /v1/checkpoints/key":                         {`POST /v1/checkpoints`},
	"GET /v1/checkpoints/latest":                      {`POST /v1/checkpoints`},
	"POST /v1/conversations/{id}/reopen":              {`POST /v1/conversations/south-talk/close`},
	"DELETE /v1/contacts/{id}/followers/{agent}":      {`PUT /v1/contacts/shared/followers/south-agent`},
	"DELETE /v1/contacts/{id}/tags/{tag}":             {`PUT /v1/contacts/shared/tags/slow`},
	"DELETE /v1/conversations/{id}/followers/{agent}": {`PUT /v1/conversations/south-talk/followers/south-agent`},
	"DELETE /v1/conversations/{id}/junk":              {`PUT /v1/conversations/south-talk/junk {}`},
	"DELETE /v1/inboxes/{id}/access/{agent}":          {`PUT /v1/inboxes/south-inbox/access/south-agent`},
	"DELETE /v1/teams/{id}/rotation/credit/{agent}":   {`POST /v1/teams/south-team/rotation/credit {"agent":"south-agent"}`},
	"DELETE /v1/teams/{id}/rotation/skip/{agent}":     {`POST /v1/teams/south-team/rotation/skip {"agent":"south-agent"}`},
}

// clusterWideOperations affect every client, so each of south's callers must be forbidden them, even with the permission.
var clusterWideOperations = []string{
	"POST /v1/checkpoints", "PUT /v1/account-settings", "PUT /v1/criteria", "PUT /v1/numbering", "PUT /v1/rules/order",
}

// TestIsolatedInboxes sends every operation as each of south's callers, about south, north and what they share. No
// response may have a marker of north, and no write may change north's conversations. See checkCoverage for
// which requests must succeed.
func TestIsolatedInboxes(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, formMode := range formModes[:tier.Pick(0, 1, len(formModes))] {
		t.Run(formMode, func(t *testing.T) {
			w := newIsolationWalk(t, formMode)
			w.contract = newResponseChecker(t)
			w.walkSignIn()
			for _, rt := range routes {
				switch rt.Path {
				case "/v1/events": // TestIsolatedEventStream
				case "/v1/batch": // each write is also sent in a batch
				default:
					w.walkOperation(rt)
				}
			}
			if w.shownToAdmin < 200 {
				t.Errorf("only %d requests show a marker to an admin, so the walk proves little", w.shownToAdmin)
			}
		})
	}
}

type isolationWalk struct {
	*accessFixture
	markers      *regexp.Regexp
	shownToAdmin int

	succeededWithoutToken map[string]bool // by operation; see walkSignIn
}

func newIsolationWalk(t *testing.T, formMode string) *isolationWalk {
	c := newClientsFixture(t, formMode, true)
	for _, client := range []string{"south", "north"} {
		for i := range 10 { // enough history for a simulation
			c.mustSendFor(client, "admin", fmt.Sprintf(`POST /v1/conversations {"id":"$-%d","inbox":"$-inbox","contact":"$-customer"}`, i),
				fmt.Sprintf(`POST /v1/conversations/$-%d/close`, i))
		}
		c.mustSendFor(client, "admin", `PATCH /v1/teams/$-team {"rotation":{"offer_seconds":3600}}`,
			`POST /v1/conversations {"id":"$-offered","inbox":"$-inbox","contact":"$-customer"}`)
		c.mustSendFor(client, "admin", `PUT /v1/webhooks/$-team-webhook`+teamWebhook)
		c.submitForm(client, "shared@firm.example")
		c.ids["decision"+client] = firstID(t, c.mustSendFor(client, "admin", "GET /v1/conversations/$-talk/decisions"))
		c.ids["run"+client] = firstID(t, c.mustSendFor(client, "admin", "GET /v1/rules/$-rule/runs"))
		c.ids["offer"+client] = firstID(t, c.mustSendFor(client, "admin", "GET /v1/offers?team=$-team"))
	}
	c.mustSend("admin", `POST /v1/inboxes/north-pool/messages {"id":"twice",`+toShared+`}`)
	c.mustSend("admin", `PUT /v1/accounts/south-own {"name":"S","owner":"south-agent"}`,
		`PATCH /v1/teams/south-team {`+southLeaders+`}`,
		`PUT /v1/agents/south-agent/presence {"status":"away","from":"2026-12-01T00:00:00Z"}`,
		`PUT /v1/schedules/north-spare `+clientSchedule)
	c.mustSend("south-agent", `PUT /v1/views/south-own {"name":"S","owner":"south-agent"}`)
	// North has saved the company of one of south's contacts, and owns a colleague of the others.
	c.mustSend("admin", `PATCH /v1/accounts/north-account {"domains":["north.example","big.example"]}`,
		`PUT /v1/contacts/south-buyer {"name":"B","addresses":["buyer@big.example"]}`,
		`POST /v1/conversations {"inbox":"south-inbox","contact":"south-buyer"}`,
		`PUT /v1/contacts/north-colleague {"name":"C","fields":{"company":"Firm"},"owner":"north-agent"}`,
		`PATCH /v1/contacts/south-customer {"fields":{"company":"Firm"}}`)
	c.base = c.Copy()
	markers := regexp.MustCompile(`(?i)north[\w@.-]*|` + c.ids["leadnorth"] + `\b|` + c.ids["sendernorth"])
	return &isolationWalk{accessFixture: c, markers: markers}
}

func (w *isolationWalk) walkOperation(rt rest.Route) {
	operation := rt.Method + " " + rt.Path
	base, handler := w.base, w.handler
	if operation == "POST /v1/webhooks/{id}/test" { // nothing delivers here, so do not wait for the result
		w.handler = http.HandlerFunc(func(response http.ResponseWriter, r *http.Request) {
			ctx, cancel := context.WithTimeout(r.Context(), time.Second)
			defer cancel()
			handler.ServeHTTP(response, r.WithContext(ctx))
		})
	}
	w.mustSend("admin", walkPreparations[operation]...)
	w.base = w.Copy()
	defer func() {
		w.base, w.handler = base, handler
		w.reset()
	}()
	responses := map[string][]testResponse{} // of the callers who have the permission
	for _, request := range w.requestsOf(rt) {
		for _, by := range slices.Sorted(maps.Keys(southCallers)) {
			if !w.hasPermission(by, rt) {
				w.wantStatus(by, request, http.StatusForbidden)
				continue
			}
			responses[by] = append(responses[by], w.sendAndCheck(rt, by, request))
			if batch.IsAllowedInBatch(&rt) {
				w.sendAndCheck(rt, by, inBatch(request))
			}
		}
		if len(responses) > 0 && !rt.IsWrite() && w.markerIn(request, w.send("admin", request)) != "" {
			w.shownToAdmin++
		}
	}
	if len(responses) > 0 && !w.succeededWithoutToken[operation] {
		w.checkCoverage(operation, responses)
	}
}

// checkCoverage requires a success for each caller, because a rejection does not show what the operation would reveal.
// A caller is exempt if their role or scope forbids the operation, but only a cluster-wide one may be forbidden to all.
func (w *isolationWalk) checkCoverage(operation string, responses map[string][]testResponse) {
	anySucceeded := false
	for by, list := range responses {
		byStatus := map[int]string{}
		for _, r := range list {
			if !strings.Contains(r.body, `"code":"reserved"`) { // nobody can write a built-in view
				byStatus[r.status] = r.body
			}
		}
		statuses := slices.Sorted(maps.Keys(byStatus))
		succeeded := len(statuses) > 0 && statuses[0] < 300
		anySucceeded = anySucceeded || succeeded
		statuses = slices.DeleteFunc(statuses, func(status int) bool { return status == http.StatusNotFound }) // requests about north
		if !succeeded && !slices.Equal(statuses, []int{http.StatusForbidden}) {
			w.t.Errorf("%s never succeeds as %s; extend walkIDs, walkRequests or walkPreparations: %v", operation, by, byStatus)
		}
	}
	if want := !slices.Contains(clusterWideOperations, operation); anySucceeded != want {
		w.t.Errorf("%s succeeds for one of south's callers: got %t, want %t", operation, anySucceeded, want)
	}
}

func (w *isolationWalk) hasPermission(by string, rt rest.Route) bool {
	token, _ := w.base.Tokens.ByID(store.TokenID(by))
	return fsm.NewCaller(w.base, "", &token).CheckPermission(fsm.Permission(rt.Permission)) == nil
}

func (w *isolationWalk) sendAndCheck(rt rest.Route, by, request string) testResponse {
	before := w.conversationsOfNorth()
	r := w.send(by, request)
	for strings.Contains(r.body, `"done":false,"progress"`) {
		r = w.send(by, request)
	}
	if found := w.markerIn(request, r); found != "" {
		w.t.Errorf("%s as %s: %d shows %s", request, by, r.status, found)
	}
	if rt.IsWrite() {
		if w.conversationsOfNorth() != before {
			w.t.Errorf("%s as %s changes north's conversations", request, by)
		}
		w.reset()
	}
	return r
}

var pageTokenField = regexp.MustCompile(`"next_page_token":"([^"]+)"`)

// markerIn returns the first marker in a response or its page token, in context. An error may repeat what was requested.
func (w *isolationWalk) markerIn(request string, r testResponse) string {
	text := r.body
	if token := pageTokenField.FindStringSubmatch(text); token != nil {
		text += string(store.Must(base64.RawURLEncoding.DecodeString(token[1])))
	}
	rejected := r.status >= 400 || strings.Contains(text, `"outcome":"rejected"`)
	for _, at := range w.markers.FindAllStringIndex(text, -1) {
		if !rejected || !slices.Contains(w.markers.FindAllString(request, -1), text[at[0]:at[1]]) {
			return text[max(0, at[0]-100):min(len(text), at[1]+50)]
		}
	}
	return ""
}

var generatedID = regexp.MustCompile(`<\w+>`)

// requestsOf returns an operation's requests about both clients.
func (w *isolationWalk) requestsOf(rt rest.Route) (requests []string) {
	collection := strings.Split(rt.Path+"/", "/")[2]
	ids := walkIDs[collection]
	if ids == nil {
		ids = []string{"x1"}
	}
	path := rt.Path
	if strings.Contains(path, "{name}") && rt.ExamplePath != "" {
		path, _, _ = strings.Cut(rt.ExamplePath, "?")
	}
	for _, client := range []string{"south", "north"} {
		for _, id := range ids {
			fill := func(text string) string {
				text = generatedID.ReplaceAllStringFunc(text, func(name string) string { return w.ids[strings.Trim(name, "<>")+client] })
				return strings.ReplaceAll(text, "$", client)
			}
			variables := strings.NewReplacer("{id}", id, "{agent}", "$-agent", "{key}", "$-message", "{tag}", "slow",
				"{revision}", w.revisionOf(collection, fill(id)), "{name}", "x1", "{profile}", "heap")
			for _, tail := range walkTails(rt) {
				requests = append(requests, fill(variables.Replace(rt.Method+" "+path+tail)))
			}
		}
	}
	slices.Sort(requests)
	return slices.Compact(requests)
}

func (w *isolationWalk) revisionOf(collection, id string) string {
	newest := uint64(1)
	for _, kind := range fsm.IsolatedKinds {
		if rest.ResourcePlurals[kind.String()] == collection {
			for r := range w.base.Revisions.OfResource(store.ResourceRef{Kind: kind, Handle: fsm.IsolatedHandleOf(w.base, kind, id)}) {
				newest = r.Revision
			}
		}
	}
	return fmt.Sprint(newest)
}

// walkTails returns an operation's queries and bodies. A read is also sent in each other format that it has.
func walkTails(rt rest.Route) []string {
	tails := slices.Clone(walkRequests[rt.Method+" "+rt.Path])
	switch {
	case tails != nil:
	case rt.Method == http.MethodPatch:
		return []string{` {"name":"X"}`}
	default:
		tails = []string{strings.TrimRight(" "+rt.ExampleBody, " ")}
	}
	for _, tail := range tails {
		for _, option := range []string{"explain=text", "format=csv", "text=true", "limit=1", "limit=2"} {
			if name, _, _ := strings.Cut(option, "="); rt.Method == http.MethodGet && slices.Contains(rt.Query, name) {
				tails = append(tails, "?"+option+strings.Replace(tail, "?", "&", 1))
			}
		}
	}
	return tails
}

// TestIsolatedEventStream reads the whole history, and then new events, in each form of the stream.
func TestIsolatedEventStream(t *testing.T) {
	for _, formMode := range formModes {
		w := newIsolationWalk(t, formMode)
		server := httptest.NewServer(w.handler)
		t.Cleanup(server.Close)
		t.Cleanup(server.CloseClientConnections)
		const assignments = "&types=assignment.changed,form.submitted,conversation.noted&include_answers=true"
		for _, by := range append(slices.Sorted(maps.Keys(southCallers)), "admin") {
			queries := []string{"", assignments}
			if by == "south-boss" {
				queries = append(queries, assignments+"&include_details=true")
			}
			for _, query := range queries {
				stream := openStream(t, server.URL+"/v1/events?after=0"+query, rest.SecretHeader, "Bearer "+w.secrets[by])
				w.submitForm("north", "shared@firm.example")
				w.mustSend("admin", `POST /v1/conversations/south-talk/notes {"id":"last"}`)
				stream.readUntil(w.newestEventID())
				text := stream.raw.String()
				if found := w.markerIn("", testResponse{body: text}); (found != "") != (by == "admin") {
					t.Errorf("%s, as %s with %q: the marker is %q", formMode, by, query, found)
				}
				wantTexts(t, text, "south-talk", w.ids["leadsouth"])
			}
		}
	}
}
