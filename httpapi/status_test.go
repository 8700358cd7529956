package httpapi

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A statusRow is a request and the status that it must get. Rows build on each other.
type statusRow struct {
	status       int
	code         string // "" for a success
	method, path string
	body         string
	headers      []string
	wantText     string // a substring of the response
}

var (
	contentTypeHeaders = []string{"Content-Type", "application/json"}
	idempotencyHeaders = []string{"Idempotency-Key", "k1"}
	statuses           = []statusRow{
		{201, "", "POST", "/v1/conversations", `{"id":"c1","inbox":"m","contact":"p"}`, idempotencyHeaders, `"id":"c1"`},
		{201, "", "POST", "/v1/conversations", `{"id":"c1","inbox":"m","contact":"p"}`, idempotencyHeaders, `"id":"c1"`},
		{200, "", "POST", "/v1/conversations", `{"id":"c1","inbox":"m","contact":"p"}`, nil, `"id":"c1"`},
		{200, "", "GET", "/v1/conversations/c1", "", nil, `"status":"open"`},
		{200, "", "POST", "/v1/conversations/c1/claim", `{"agent":"a"}`, nil, `"assignee":"a"`},

		{400, "invalid", "PUT", "/v1/agents/x", `{"name":`, nil, `"errors":[{"pointer":"`},
		{400, "invalid", "PUT", "/v1/agents/x", `{"name":"X","nickname":"Y"}`, nil, `"pointer":"/nickname"`},
		{400, "invalid", "PUT", "/v1/teams/x", `{"name":"X","members":[{"agent":"a"},{"agent":"b"},{"agent":"a"}]}`, nil, `"pointer":"/members/2/agent"`},
		{400, "invalid", "GET", "/v1/conversations?colour=blue", "", nil, `"parameter":"colour"`},

		{201, "", "PUT", "/v1/inboxes/closed", `{"name":"C","access":[{"agent":"a"}]}`, nil, `"access":[{"agent":"a","group":null}]`},
		{201, "", "POST", "/v1/conversations", `{"id":"c9","inbox":"closed","contact":"p"}`, nil, `"id":"c9"`},
		{401, "not_signed_in", "GET", "/v1/agents", "", []string{"Authorization", "Bearer rondo_cut"}, "52 letters"},

		{403, "no_access", "POST", "/v1/conversations/c9/claim", `{"agent":"b"}`, nil, "closed"},

		{404, "not_found", "GET", "/v1/agents/nobody", "", nil, "nobody"},
		{404, "no_route", "GET", "/v1/nothing", "", nil, "/v1/nothing"},
		{405, "method_not_allowed", "PATCH", "/v1/conversations/c1", "", nil, "GET"},

		{409, "already_assigned", "POST", "/v1/conversations/c1/claim", `{"agent":"b"}`, nil, `"assignee":"a","decision":"`},
		{409, "assignee_changed", "PUT", "/v1/conversations/c1/assignee", `{"agent":"b","if_assignee":"b"}`, nil, `"assignee":"a"`},
		{409, "id_taken", "POST", "/v1/conversations", `{"id":"c1","inbox":"i","contact":"p"}`, nil, `"differs":["inbox"]`},

		{412, "revision_mismatch", "PUT", "/v1/agents/a", `{"name":"A"}`, []string{"If-Match", `"999"`}, `"revision":`},
		{413, "body_too_large", "PUT", "/v1/agents/x", strings.Repeat(" ", strictjson.MaxBodyBytes+1), nil, ""},
		{415, "content_type", "PUT", "/v1/agents/x", "name=X", []string{"Content-Type", "application/x-www-form-urlencoded"}, "application/json"},

		{422, "unknown_reference", "POST", "/v1/conversations", `{"id":"c2","inbox":"nowhere","contact":"p"}`, nil, `"pointer":"/inbox"`},
		{422, "idempotency_key_reused", "POST", "/v1/conversations", `{"id":"c3","inbox":"m","contact":"p"}`, idempotencyHeaders, ""},
	}

	// documentedStatuses are the statuses of the API; see the package's contract.
	documentedStatuses = []int{200, 201, 400, 401, 403, 404, 405, 409, 412, 413, 415, 422, 429, 503}
)

// TestDocumentedHTTPStatuses checks that each documented status is returned for a real request, in its
// documented shape.
func TestDocumentedHTTPStatuses(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	seen := map[int]bool{}
	check := func(row statusRow, r testResponse) {
		t.Helper()
		seen[r.status] = true
		if r.status != row.status || !strings.Contains(r.body, row.wantText) {
			t.Errorf("%s %s: %d %s, want %d and %q", row.method, row.path, r.status, r.body, row.status, row.wantText)
			return
		}
		checkShape(t, row, r)
	}
	for _, row := range statuses {
		headers := row.headers
		if !slices.Contains(headers, "Content-Type") {
			headers = slices.Concat(headers, contentTypeHeaders)
		}
		check(row, doRequest(h, row.method, row.path, row.body, headers...))
	}

	m.fail = unavailableError{"no_leader", rest.OutcomeUnknown, 2 * time.Second}
	unknown := statusRow{503, "no_leader", "PUT", "/v1/agents/x", `{"name":"X"}`, []string{"Idempotency-Key", "k2"}, `"outcome":"unknown","key":"k2"`}
	check(unknown, doRequest(h, unknown.method, unknown.path, unknown.body, unknown.headers...))
	m.fail = unavailableError{"no_leader", rest.OutcomeRejected, time.Second}
	rejection := statusRow{503, "no_leader", "PUT", "/v1/agents/x", `{"name":"X"}`, nil, `"outcome":"rejected","key":"minted-`}
	check(rejection, doRequest(h, rejection.method, rejection.path, rejection.body))
	m.fail = unavailableError{"no_leader", rest.OutcomeRejected, time.Second} // the previous request consumed the first failure
	read := statusRow{503, "no_leader", "GET", "/v1/agents", "", nil, `"outcome":"rejected"`}
	check(read, doRequest(h, read.method, read.path, ""))
	m.fail = nil
	m.state.Settings.MaxKeys = 1
	full := statusRow{429, "too_many_keys", "POST", "/v1/conversations", `{"inbox":"sms","contact":"ann"}`, nil, `"outcome":"rejected"`}
	check(full, doRequest(h, full.method, full.path, full.body))

	for _, status := range documentedStatuses {
		if !seen[status] {
			t.Errorf("%d is promised, and no row shows it", status)
		}
	}
	for status := range maps.Keys(seen) {
		if !slices.Contains(documentedStatuses, status) {
			t.Errorf("%d is not promised", status)
		}
	}
	for reason, as := range rest.Rejections {
		if !seen[as.Status] {
			t.Errorf("%s is answered with %d, which no row shows", reason, as.Status)
		}
	}
}

// checkShape checks the parts that every response with this status must have.
func checkShape(t *testing.T, row statusRow, r testResponse) {
	t.Helper()
	what := row.method + " " + row.path
	if r.header.Get("Rondo-Index") == "" {
		t.Errorf("%s: no Rondo-Index", what)
	}
	changes := row.method != "GET" && row.status != 405
	if outcome := r.header.Get("Rondo-Outcome"); changes != (outcome != "") {
		t.Errorf("%s: Rondo-Outcome is %q", what, outcome)
	}
	if later := row.status == 429 || row.status == 503; later != (r.header.Get("Retry-After") != "") {
		t.Errorf("%s: Retry-After is %q", what, r.header.Get("Retry-After"))
	}
	if row.code == "" {
		if r.header.Get("Content-Type") != "application/json" {
			t.Errorf("%s: it is %s", what, r.header.Get("Content-Type"))
		}
		return
	}
	var p struct {
		Type, Code, Title, Detail string
		Status                    int
	}
	if err := json.Unmarshal([]byte(r.body), &p); err != nil || r.header.Get("Content-Type") != "application/problem+json" {
		t.Errorf("%s: it is %s (%v)", what, r.header.Get("Content-Type"), err)
	}
	if p.Type != "/errors/"+row.code || p.Code != row.code || p.Status != row.status || p.Title == "" || p.Detail == "" {
		t.Errorf("%s: %s, want code %s", what, r.body, row.code)
	}
}
