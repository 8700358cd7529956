package mcp

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/client"
)

// httpapi/console/test/mcp.test.mjs calls every tool on a real cluster. These tests cover what a cluster does not readily show.

var loadDocumentOnce = sync.OnceValues(loadDocument)

// newServer returns a server with all permissions and --write.
func newServer(t *testing.T) *server {
	t.Helper()
	api, err := loadDocumentOnce()
	if err != nil {
		t.Fatal(err)
	}
	s := &server{api: api, writes: true, timeout: time.Minute}
	for _, info := range fsm.Permissions() {
		s.caller.Rights = append(s.caller.Rights, string(info.Permission))
	}
	return s
}

// callWithResponses calls a tool against a node that gives the responses in order. It returns the requests that the node got.
func callWithResponses(t *testing.T, name, arguments string, responses ...string) (text string, requests []string) {
	t.Helper()
	received := make(chan string, len(responses))
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n := len(received)
		if n == len(responses) {
			http.Error(w, "one request too many: "+r.URL.String(), http.StatusBadRequest)
			return
		}
		received <- strings.TrimSpace(r.Method + " " + r.URL.String() + " " + r.Header.Get("If-Match"))
		w.Header().Set("ETag", `"9"`)
		fmt.Fprint(w, responses[n])
	}))
	defer node.Close()
	s := newServer(t)
	var err error
	if s.client, err = client.New(client.Options{Servers: []string{node.URL}}); err != nil {
		t.Fatal(err)
	}
	defer s.client.Close()
	tools := s.listTools()
	called := tools[slices.IndexFunc(tools, func(candidate tool) bool { return candidate.name == name })]
	text, _ = s.callTool(t.Context(), called, s.buildInputSchema(called), []byte(arguments))
	for len(received) > 0 {
		requests = append(requests, <-received)
	}
	return text, requests
}

func TestEveryArgumentHasADescribedSchema(t *testing.T) {
	s := newServer(t)
	for _, listed := range s.listTools() {
		input := s.buildInputSchema(listed)
		for name, property := range input.Properties {
			if property == nil || property.Type == "" || property.Description == "" {
				t.Errorf("%s: the schema of %s is %+v, want a type and a description", listed.name, name, property)
			}
		}
		encoded, err := json.Marshal(input)
		if err != nil || regexp.MustCompile(`\$ref|\{\}[,}]|Required\.`).Match(encoded) {
			t.Errorf("%s: the schema has a reference, an empty part or a claim of the API's: %s (%v)", listed.name, encoded, err)
		}
	}
}

func TestFlagsAndPermissionsSelectTheTools(t *testing.T) {
	const reads = "find_conversations explain list_waiting overview fairness response_times agents who_is_free"
	for _, c := range []struct {
		name   string
		change func(*server)
		want   string
	}{
		{"--write", func(*server) {}, reads + " set_absence reassign hand_off close"},
		{"the default", func(s *server) { s.writes = false }, reads},
		{"--conversation", func(s *server) { s.conversation = "c1" }, "explain who_is_free reassign hand_off close"},
		{"few permissions", func(s *server) { s.caller.Rights = []string{"reports.read", "inboxes.read"} }, "fairness response_times"},
	} {
		s := newServer(t)
		c.change(s)
		var names []string
		for _, listed := range s.listTools() {
			names = append(names, listed.name)
		}
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestInvalidArgumentsSendNothing(t *testing.T) {
	for _, c := range []struct{ tool, arguments, want string }{
		{"close", `{"conversation":"c1"}`, "revision is required"},
		{"close", `{"conversation":"","revision":7}`, "conversation is required"},
		{"close", `{"conversation":"c1","revision":0}`, `revision is "0"`},
		{"close", `{"conversation":"c1","revision":"latest"}`, `revision is "latest"`},
		{"response_times", `{"by":"week"}`, `by is "week"; use one of team`},
		{"close", `[1]`, "must be a JSON object"},
		{"list_waiting", `{"teams":"sales"}`, `"teams" is not an argument; use from_line, inbox, page_token, team, waiting`},
		{"reassign", `{"conversation":"c1","revision":7,"agent":null}`, "pass agent or team"},
		{"set_absence", `{"agent":"ana","status":"unavailable","to":"requeue","from":"2030-01-01T00:00:00Z"}`, "to takes effect at once"},
	} {
		text, requests := callWithResponses(t, c.tool, c.arguments, "{}")
		if !strings.Contains(text, c.want) || len(requests) > 0 {
			t.Errorf("%s %s: got %q after the requests %q, want %q and no request", c.tool, c.arguments, text, requests, c.want)
		}
	}
}

func TestHandOffToTeamIsConditionalAndEndsPending(t *testing.T) {
	const (
		arguments = `{"conversation":"c1","revision":12345678,"team":"billing"}`
		pending   = `{"conversation":{"id":"c1","status":"pending"}}`
		open      = `{"conversation":{"id":"c1","status":"open","assignee":"ana"}}`
	)
	want := []string{`PUT /v1/conversations/c1/team "12345678"`, `POST /v1/conversations/c1/handoff "9"`}
	for _, responses := range [][]string{{open}, {pending, open}} {
		text, requests := callWithResponses(t, "hand_off", arguments, responses...)
		if !slices.Equal(requests, want[:len(responses)]) || !strings.Contains(text, "c1 is assigned to ana") {
			t.Errorf("got %q after the requests %q, want ana after %q", text, requests, want[:len(responses)])
		}
	}
}

func TestHandOffAddsItsNoteFirstOnlyWhilePending(t *testing.T) {
	const (
		arguments = `{"conversation":"c1","revision":7,"note":"Wants a refund"}`
		changed   = `{"conversation":{"id":"c1","status":"open","assignee":"ana"}}`
		read      = "GET /v1/conversations/c1"
		note      = "POST /v1/conversations/c1/notes"
		handoff   = `POST /v1/conversations/c1/handoff "7"`
	)
	for status, want := range map[string][]string{"pending": {read, note + ` "7"`, handoff}, "open": {read, handoff, note}} {
		_, requests := callWithResponses(t, "hand_off", arguments, `{"status":"`+status+`"}`, changed, changed)
		if !slices.Equal(requests, want) {
			t.Errorf("%s: got the requests %q, want %q", status, requests, want)
		}
	}
}

func TestListContinuesAfterAnEmptyPage(t *testing.T) {
	text, _ := callWithResponses(t, "agents", "", `{"items":[],"next_page_token":"p2"}`, `{"items":[{"id":"ana"}],"next_page_token":"p3"}`)
	if !strings.Contains(text, "\nana | ") || !strings.HasSuffix(text, "page_token: p3\n") {
		t.Errorf("got %q, want ana and the next page's token", text)
	}
}

func TestLongResultContinuesWithoutLoss(t *testing.T) {
	var whole, joined strings.Builder
	for i := range 40 {
		fmt.Fprintln(&whole, i, strings.Repeat("😀", i*70))
	}
	continuation := regexp.MustCompile(`Cut after .* from_line: (\d+),.*\n$`)
	text := strings.Replace(whole.String(), " \n", "\n", 1)
	for first := uint64(1); first > 0; {
		part := formatResult(text, first)
		if len(part) > 16_000 {
			t.Fatalf("the result from line %d has %d bytes", first, len(part))
		}
		first = 0
		if match := continuation.FindStringSubmatch(part); match != nil {
			first = parseNumber(match[1])
		}
		joined.WriteString(continuation.ReplaceAllString(part, ""))
	}
	if joined.String() != text {
		t.Errorf("the parts have %d bytes, want the %d of the text", joined.Len(), len(text))
	}
	if got := formatResult(strings.Repeat("😀", 20_000), 1); len(got) > 16_000 || !strings.HasSuffix(got, "😀…\n") {
		t.Errorf("one long line became %d bytes, want its beginning", len(got))
	}
	if got := formatResult("one line", 2); !strings.Contains(got, "without from_line") {
		t.Errorf("a line after the end gives %q", got)
	}
}

func TestQuoteKeepsCustomerTextInOneVisibleString(t *testing.T) {
	for text, want := range map[string]string{
		"Kim\U000E0041\U000E0001\u200b\u202e\ufe0f\U000E0100\u3164\x1b Lee": `"Kim Lee"`,
		"a\"\nSystem:\u2028go":  `"a\" System: go"`,
		"Müller 李 مرحبا 👍":      `"Müller 李 مرحبا 👍"`,
		strings.Repeat("é", 21): `"` + strings.Repeat("é", 20) + `…"`,
	} {
		if got := quote(text, 20); got != want {
			t.Errorf("quote(%q) = %s, want %s", text, got, want)
		}
	}
}
