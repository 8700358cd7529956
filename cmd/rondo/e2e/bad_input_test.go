package e2e

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// A badRequestCase is an invalid request and the error that it must produce.
type badRequestCase struct {
	name               string
	method, path, body string
	header             string // "Name: value"
	status             int
	code               string
	firstError         string // the first item of errors, as JSON; "" if no single field is at fault
	detail             string // the part of detail that says what to do
}

const bodyLimit = 128 << 10

var badRequestCases = []badRequestCase{
	{"malformed", "PUT", "/v1/agents/a", `{"name":"A"`, "", 400, "invalid", `{"pointer":"","code":"syntax"}`,
		"line 1, column 12: the body ends before the JSON is complete"},
	{"not an object", "PUT", "/v1/agents/a", `["name"]`, "", 400, "invalid", `{"pointer":"","code":"type"}`, "must be an object"},
	{"two objects", "PUT", "/v1/agents/a", `{"name":"A"}{}`, "", 400, "invalid", `{"pointer":"","code":"trailing"}`, "unexpected data after the JSON object"},
	{"nested deeply", "PUT", "/v1/agents/a", `{"x":` + strings.Repeat("[", 60) + strings.Repeat("]", 60) + `}`, "", 400, "invalid", `{"code":"too_deep"}`, "40 levels deep"},
	{"nothing at all", "PUT", "/v1/agents/a/presence", ``, "", 400, "invalid", `{"pointer":"/status","code":"required"}`, "a status is required: available, away"},

	{"unknown field", "PUT", "/v1/agents/a", `{"nmae":"A"}`, "", 400, "invalid", `{"pointer":"/nmae","code":"unknown_field"}`, `did you mean "name"?`},
	{"unknown field inside", "PUT", "/v1/teams/t", `{"name":"T","members":[{"agnet":"a"}]}`, "", 400, "invalid", `{"pointer":"/members/0/agnet","code":"unknown_field"}`, `did you mean "agent"?`},
	{"field twice", "PUT", "/v1/agents/a", `{"name":"A","name":"B"}`, "", 400, "invalid", `{"pointer":"/name","code":"duplicate_field"}`, "duplicate field"},
	{"unknown parameter", "GET", "/v1/conversations?asignee=a", ``, "", 400, "invalid", `{"parameter":"asignee","code":"unknown_parameter"}`, "valid parameters are"},
	{"page too long", "GET", "/v1/agents?limit=201", ``, "", 400, "invalid", `{"parameter":"limit","code":"out_of_range"}`, "1 to 200"},

	{"wrong type", "PUT", "/v1/agents/a", `{"name":5}`, "", 400, "invalid", `{"pointer":"/name","code":"type"}`, "must be a string, not a number"},
	{"wrong type of a list", "PUT", "/v1/teams/t", `{"name":"T","members":{"agent":"a"}}`, "", 400, "invalid", `{"pointer":"/members","code":"type"}`, "must be an array, not an object"},
	{"a fraction", "PUT", "/v1/teams/t", `{"name":"T","rotation":{"drain_burst":1.5}}`, "", 400, "invalid", `{"pointer":"/rotation/drain_burst","code":"out_of_range"}`, "not an integer"},
	{"unknown value", "PUT", "/v1/agents/a/presence", `{"status":"gone"}`, "", 400, "invalid", `{"pointer":"/status","code":"unknown_value"}`, "is not one of available, away, unavailable, in_break"},
	{"attribute that is no text", "POST", "/v1/conversations", `{"inbox":"i","contact":"p","attributes":{"plan":1}}`, "", 400, "invalid", `{"pointer":"/attributes/plan","code":"type"}`, "must be a string"},

	{"id too long", "PUT", "/v1/agents/" + strings.Repeat("a", 65), `{"name":"A"}`, "", 400, "invalid", `{"pointer":"/id","code":"too_long"}`, "at most 64"},
	{"name too long", "PUT", "/v1/agents/a", `{"name":"` + strings.Repeat("ä", 201) + `"}`, "", 400, "invalid", `{"pointer":"/name","code":"too_long"}`, "200"},
	{"id with a blank", "PUT", "/v1/agents/a%20b", `{"name":"A"}`, "", 400, "invalid", `{"pointer":"/id","code":"characters"}`, "letters, digits and . _ : @ + -"},
	{"id of another", "PUT", "/v1/agents/a", `{"id":"b","name":"A"}`, "", 400, "invalid", `{"pointer":"/id","code":"differs"}`, "omit it from the body"},

	{"body over the limit", "PUT", "/v1/agents/a", `{"name":"` + strings.Repeat("a", bodyLimit) + `"}`, "", 413, "body_too_large", "", "131072 bytes"},
	{"wrong content type", "PUT", "/v1/agents/a", `{"name":"B"}`, "Content-Type: application/x-www-form-urlencoded", 415, "content_type", "", "Content-Type: application/json"},
	{"actor without a kind", "PUT", "/v1/agents/a", `{"name":"B"}`, "Rondo-Actor: mallory", 400, "invalid", `{"header":"Rondo-Actor","code":"format"}`, "agent:ID"},
	{"key too long", "PUT", "/v1/agents/a", `{"name":"B"}`, "Idempotency-Key: " + strings.Repeat("k", 129), 400, "invalid", `{"header":"Idempotency-Key","code":"format"}`, "1 to 128"},
	{"key on a message", "POST", "/v1/inboxes/i/messages", `{"id":"M9","from":{"address":"+1"}}`, "Idempotency-Key: mine", 400, "invalid", `{"header":"Idempotency-Key","code":"unexpected"}`, "omit this header"},

	{"unknown agents in a team", "PUT", "/v1/teams/t", `{"name":"T","members":[{"agent":"a"},{"agent":"zoe"},{"agent":"yan"}]}`, "", 422, "unknown_reference",
		`{"pointer":"/members/1/agent","code":"unknown_agent"}`, `there is no agent "zoe"; create it first`},
	{"agent listed twice", "PUT", "/v1/teams/t", `{"name":"T","members":[{"agent":"a"},{"agent":"a"}]}`, "", 400, "invalid", `{"pointer":"/members/1/agent","code":"duplicate"}`, "listed twice"},
	{"missing fallback agent", "PUT", "/v1/teams/t", `{"name":"T","members":[{"agent":"a"}],"rotation":{"fallback":{"to":"agent","agent":"boss"}}}`, "", 422, "unknown_reference",
		`{"pointer":"/rotation/fallback/agent","code":"unknown_agent"}`, `there is no agent "boss"; create it first`},
	{"no fallback agent named", "PUT", "/v1/teams/t", `{"name":"T","rotation":{"fallback":{"to":"agent"}}}`, "", 400, "invalid", `{"pointer":"/rotation/fallback/agent","code":"required"}`, "is required"},
	{"unknown team of an inbox", "PUT", "/v1/inboxes/i", `{"name":"I","assignment":{"mode":"rotation","team":"no"}}`, "", 422, "unknown_reference",
		`{"pointer":"/assignment/team","code":"unknown_team"}`, "create it first"},
	{"unknown inbox", "POST", "/v1/conversations", `{"inbox":"no","contact":"p"}`, "", 422, "unknown_reference", `{"pointer":"/inbox","code":"unknown_inbox"}`, "create it first"},
	{"unknown contact", "POST", "/v1/conversations", `{"inbox":"i","contact":"no"}`, "", 422, "unknown_reference", `{"pointer":"/contact","code":"unknown_contact"}`, "create it first"},
	{"unknown assignee", "PUT", "/v1/conversations/c1/assignee", `{"agent":"zoe"}`, "", 422, "unknown_reference", `{"pointer":"/agent","code":"unknown_agent"}`, "create it first"},

	{"presence of nobody", "PUT", "/v1/agents/zoe/presence", `{"status":"available"}`, "", 404, "not_found", "", `there is no agent "zoe"`},
	{"message to nowhere", "POST", "/v1/inboxes/no/messages", `{"id":"M9","from":{"address":"+1"}}`, "", 404, "not_found", "", `there is no inbox "no"`},
	{"unknown path", "GET", "/v1/agent/a", ``, "", 404, "no_route", "", "/v1/agent/a"},
	{"wrong method", "POST", "/v1/agents/a", `{"name":"B"}`, "", 405, "method_not_allowed", "", "use DELETE, GET, HEAD, PATCH, PUT"},
}

// TestBadInput checks that each validation error names its location and its fix, and changes nothing.
func TestBadInput(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := startDevCluster(t)
	n := c.nodeAt(0)
	n.requestWithRetry(t, "PUT", "/v1/agents/a", `{"name":"A"}`).want(t, http.StatusCreated, `{}`)
	n.requestWithRetry(t, "PUT", "/v1/agents/a/presence", `{"status":"available"}`).want(t, http.StatusOK, `{}`)
	n.requestWithRetry(t, "PUT", "/v1/teams/t", `{"name":"T","members":[{"agent":"a"}]}`).want(t, http.StatusCreated, `{}`)
	n.requestWithRetry(t, "PUT", "/v1/inboxes/i", `{"name":"I","assignment":{"mode":"rotation","team":"t"}}`).want(t, http.StatusCreated, `{}`)
	n.requestWithRetry(t, "PUT", "/v1/contacts/p", `{"name":"P"}`).want(t, http.StatusCreated, `{}`)
	last := n.requestWithRetry(t, "POST", "/v1/conversations", `{"id":"c1","inbox":"i","contact":"p"}`).want(t, http.StatusCreated, `{"conversation":{"assignee":"a"}}`)
	before := dumpAllResources(t, n, last.raftIndex(t))

	for i, s := range badRequestCases {
		t.Run(s.name, func(t *testing.T) {
			n := c.nodeAt(i)
			var headers []string
			if s.header != "" {
				headers = append(headers, s.header)
			}
			got := n.requestWithRetry(t, s.method, s.path, s.body, headers...)
			s.checkResponse(t, got)
			if after := dumpAllResources(t, n, max(got.raftIndex(t), last.raftIndex(t))); after != before {
				t.Errorf("it changed something:\n%s\nbefore it was\n%s", after, before)
			}
		})
	}
	t.Run("body over the limit, of unknown length", func(t *testing.T) {
		endless := io.MultiReader(strings.NewReader(`{"name":"`), strings.NewReader(strings.Repeat("a", bodyLimit+1)))
		request, err := http.NewRequest("PUT", n.url+"/v1/agents/a", endless)
		if err != nil {
			t.Fatal(err)
		}
		got, err := n.sendOnce(request)
		if err != nil {
			t.Fatal(err)
		}
		badRequestCase{status: 413, code: "body_too_large", detail: "131072 bytes"}.checkResponse(t, got)
		if after := dumpAllResources(t, n, max(got.raftIndex(t), last.raftIndex(t))); after != before {
			t.Errorf("it changed something:\n%s\nbefore it was\n%s", after, before)
		}
	})
	n.requestWithRetry(t, "PUT", "/v1/agents/a", `{"name":"B"}`).want(t, http.StatusOK, `{}`)
	if dumpAllResources(t, n, last.raftIndex(t)+1) == before {
		t.Error("a real change is not seen, so none of the above proves anything")
	}
}

func (s badRequestCase) checkResponse(t *testing.T, got apiResponse) {
	t.Helper()
	got.want(t, s.status, fmt.Sprintf(`{"type":"/errors/%[2]s","status":%[1]d,"code":%[2]q,"title":"<any>","detail":"<any>"}`, s.status, s.code))
	if kind := got.header.Get("Content-Type"); kind != "application/problem+json" {
		t.Errorf("Content-Type is %q", kind)
	}
	if got.textAt(t, "title") == "" || !strings.Contains(got.textAt(t, "detail"), s.detail) {
		t.Errorf("title %q, detail %q; want it to say %q", got.textAt(t, "title"), got.textAt(t, "detail"), s.detail)
	}
	if s.firstError == "" {
		return
	}
	want, err := decodeJSON([]byte(s.firstError))
	if err != nil {
		t.Fatal(err)
	}
	if problems := diffJSON("errors[0]", got.valueAt(t, "errors.0"), want); len(problems) > 0 {
		t.Errorf("%s in %s", strings.Join(problems, "; "), got.raw)
	}
	if detail, _ := lookupJSONPath(got.valueAt(t, "errors.0"), "detail"); formatJSONValue(detail) == "" {
		t.Errorf("errors[0] has no detail in %s", got.raw)
	}
}

// dumpAllResources returns all of the node's resources, as of index or later.
func dumpAllResources(t *testing.T, n nodeClient, index uint64) string {
	t.Helper()
	var all []string
	for _, path := range []string{"agents", "teams", "inboxes", "contacts", "conversations", "decisions", "teams/t/rotation"} {
		all = append(all, string(n.get(t, fmt.Sprintf("/v1/%s?consistency=stale&min_index=%d", path, index)).raw))
	}
	return strings.Join(all, "\n")
}
