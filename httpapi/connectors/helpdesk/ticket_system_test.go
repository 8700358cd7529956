package helpdesk

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"
)

const describedTicket = `{"id":12,"subject":"Help","state":"new","owner":{"id":7},"queue":"Billing",
	"requester":{"id":3,"email":"kim@customer.example"},"created_at":"2027-01-04 09:00:00","updated_at":"2027-01-04T10:00:00.000+0100"}`

// manualDescription returns the manual's example, with pairs of old and new text replaced.
func manualDescription(t *testing.T, replacements ...string) string {
	t.Helper()
	page, err := os.ReadFile("../../manual/ticket-systems.md")
	if err != nil {
		t.Fatal(err)
	}
	_, example, _ := strings.Cut(string(page), "```json\n")
	example, _, _ = strings.Cut(example, "```")
	return strings.NewReplacer(replacements...).Replace(example)
}

// A describedServer is the system of the manual's example. It has one ticket, whose assignee never changes.
type describedServer struct {
	next        string // the link on the first page
	writeStatus int
	requests    []string
}

// RoundTrip implements http.RoundTripper.
func (s *describedServer) RoundTrip(r *http.Request) (*http.Response, error) {
	var body []byte
	if r.Body != nil {
		body, _ = io.ReadAll(r.Body)
	}
	s.requests = append(s.requests, strings.TrimSpace(r.Method+" "+r.URL.String()+" "+string(body)))
	w := httptest.NewRecorder()
	switch {
	case r.Method != http.MethodGet:
		w.WriteHeader(max(s.writeStatus, http.StatusOK))
		fmt.Fprintf(w, `{"message":"not with %s"}`, r.Header.Get("Authorization"))
	case r.URL.Query().Get("page") == "2", r.URL.Query().Has("later_than"):
		fmt.Fprint(w, `{"tickets":[],"users":[]}`)
	case r.URL.Path == "/api/tickets":
		fmt.Fprintf(w, `{"tickets":[%s,%[1]s],"next":%q}`, describedTicket, s.next)
	case r.URL.Path == "/api/users":
		fmt.Fprint(w, `{"users":[{"id":7,"email":"ana@example.com"}]}`)
	case r.URL.Path == "/api/tickets/12", r.URL.Path == "/api/tickets/merged":
		fmt.Fprintf(w, `{"ticket":%s}`, describedTicket)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
	return w.Result(), nil
}

func (s *describedServer) open(t *testing.T, replacements ...string) *TicketSystem {
	t.Helper()
	values := map[string]string{"site": "https://desk.example", "api_token": "secret-token"}
	values[DescriptionSetting] = manualDescription(t, replacements...)
	lookUp := func(name string) string { return values[name] }
	system, err := Account{Setting: lookUp, Secret: lookUp}.TicketSystem(&http.Client{Transport: s})
	if err != nil {
		t.Fatal(err)
	}
	return system
}

func wantTextIn(t *testing.T, got any, want string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("got %v, want it to contain %q", got, want)
	}
}

func TestReadyDescriptionsAreValid(t *testing.T) {
	for _, name := range ReadyDescriptions() {
		if err := ValidateDescription(ReadyDescription(name)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestInvalidDescriptionNamesTheField(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{`"/api/users`, `"https://other.example/users`, "users: enter a path"},
		{`"/api/users`, `"@other.example/users`, "users: enter a path"},
		{"{{since}}", "today", "changed: use {{since}}"},
		{"{{assignee.number}}", "{{agent}}", "assign: {{agent}} is not available"},
		{`"/state"`, `"state"`, "ticket.status: enter a JSON pointer"},
		{`"title"`, `"subject"`, "ticket.subject: unknown field"},
		{`"snoozed"`, `"paused"`, `unknown field "paused"`},
		{`["waiting"]`, `[true]`, "snoozed.0: a JSON bool is not allowed"},
		{`"/users"}`, `7}`, "users.result: a JSON number is not allowed"},
		{`"Authorization"`, `""`, "auth.header"},
		{`"link"`, `"statuses": {"path": "/api/states", "name": "/name"}, "link"`, "statuses.type: enter a JSON pointer"},
		{`"link"`, `"check": {"path": "me"}, "link"`, "check: enter a path"},
		{`"link": "`, `"link": "javascript:`, "link: enter a path"},
		{`"link": "`, `"link": "https://agents.example`, "<nil>"},
		{"{{page}}", "{{next}}", "open.next: enter a JSON pointer"},
		{`"link"`, `"attributes": {"url": "/a"}, "link"`, "attributes.url: "},
		{`"link"`, `"attributes": {"` + strings.Join(strings.Split("abcdefghijklmnopq", ""), `": "/a", "`) + `": "/a"}, "link"`, "at most 16"},
	} {
		wantTextIn(t, ValidateDescription(manualDescription(t, c.old, c.new)), c.want)
	}
}

func TestDescriptionReadsATicket(t *testing.T) {
	found, err := new(describedServer).open(t).Inspect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	at := time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC)
	want := Conversation{ID: "12", Assignee: "7", Status: "open", At: at, Updated: at, URL: "https://desk.example/tickets/12"}
	want.Customer = Person{ID: "3", Email: "kim@customer.example"}
	want.Group = "Billing"
	want.Excerpt.Subject = "Help"
	want.details = found.Tickets[0].details
	if got := found.Tickets[0]; got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestInspectionNamesWhatFindsNothing(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"/owner/id", "/agent/id", "ticket.assignee (/agent/id)"},
		{`"/created_at"`, `"/subject"`, "ticket.created (/subject) finds no usable value"},
		{`"/tickets"`, `"/items"`, "open.result (/items) finds no array"},
		{`"/ticket"`, `"/item"`, "read.result"},
		{`"/email"`, `"/mail"`, "user.email (/mail)"},
		{"updated_since", "later_than", `"changed" misses the latest change`},
	} {
		found, err := new(describedServer).open(t, c.old, c.new).Inspect(t.Context())
		wantTextIn(t, fmt.Sprint(found.EmptyPointers, err), c.want)
	}
}

func TestNextPageStaysOnTheSite(t *testing.T) {
	for next, want := range map[string]string{
		"https://desk.example/api/tickets?page=2":   "<nil>",
		"/api/tickets?page=2":                       "<nil>",
		"/api/tickets":                              "the pages repeat",
		"//other.example/api/tickets":               "not_found",
		"https://desk.example.other.example/?page=": "another server",
		"https://desk.example@other.example/":       "another server",
		"http://desk.example/api/tickets?page=2":    "another server",
	} {
		server := &describedServer{next: next}
		_, err := server.open(t, `&page={{page}}"`, `", "next": "/next"`).ListChanged(t.Context(), time.Time{})
		wantTextIn(t, err, want)
		for _, request := range server.requests {
			wantTextIn(t, request, "GET https://desk.example/")
		}
	}
}

func TestAssignmentIsReadBack(t *testing.T) {
	for _, c := range []struct {
		status              int
		before, agent, want string
	}{
		{http.StatusOK, "", "7", "<nil>"},
		{http.StatusBadGateway, "", "7", "<nil>"},
		{http.StatusOK, "7", "8", "the assignee did not change"},
		{http.StatusOK, "", "8", "someone else assigned"},
		{http.StatusUnprocessableEntity, "7", "8", "not with Bearer ***"},
	} {
		server := &describedServer{writeStatus: c.status}
		wantTextIn(t, server.open(t).Assign(t.Context(), Conversation{ID: "12", Assignee: c.before}, c.agent), c.want)
		wantTextIn(t, server.requests[0], `PUT https://desk.example/api/tickets/12 {"owner_id":`+c.agent+`}`)
	}
}

func TestValuesCannotChangeARequest(t *testing.T) {
	server := new(describedServer)
	_ = server.open(t, "assignee.number", "assignee").Assign(t.Context(), Conversation{ID: "../a?b"}, `","admin":"{{project}}`)
	wantTextIn(t, server.requests[0], `/api/tickets/..%2Fa%3Fb {"owner_id":"\",\"admin\":\"{{project}}"}`)
	wantTextIn(t, server.open(t).Assign(t.Context(), Conversation{ID: "12"}, `1,"admin":true`), "is not a number")
}

func TestNumbersInARequestBody(t *testing.T) {
	server := new(describedServer)
	system := server.open(t, `{"owner_id": "{{assignee.number}}"}`, `{"id": "{{ticket.id.number}}", "owners": "{{assignees.numbers}}"}`)
	_ = system.Assign(t.Context(), Conversation{ID: "12"}, "7")
	wantTextIn(t, server.requests[0], `{"id":12,"owners":[7]}`)
	wantTextIn(t, system.Assign(t.Context(), Conversation{ID: "12"}, "ana"), "{{assignees.numbers}} is not a number")
	wantTextIn(t, system.Assign(t.Context(), Conversation{ID: "SUP-12"}, "7"), "{{ticket.id.number}} is not a number")
}

func TestEncodedTokenIsMasked(t *testing.T) {
	values := map[string]string{"site": "https://desk.example", "api_token": "secret-token"}
	values[DescriptionSetting] = manualDescription(t, `"Bearer "`, `"Basic ", "base64": true`)
	lookUp := func(name string) string { return values[name] }
	account := Account{Setting: lookUp, Secret: lookUp}
	client := &http.Client{Transport: &describedServer{writeStatus: http.StatusUnprocessableEntity}}
	_, err := account.TicketSystem(client)
	wantTextIn(t, err, "api_token: enter EMAIL:TOKEN")

	values["api_token"] = "ana@example.com:secret-token"
	system, err := account.TicketSystem(client)
	if err != nil {
		t.Fatal(err)
	}
	wantTextIn(t, system.Assign(t.Context(), Conversation{ID: "12", Assignee: "7"}, "8"), "not with Basic ***")
}

func TestWrongReadPathIsNoDeletion(t *testing.T) {
	wantTextIn(t, new(describedServer).open(t, "/api/tickets/", "/api/ticket/").Ping(t.Context()), "check read.path")
}

func TestMergedTicketCountsAsDeleted(t *testing.T) {
	ticket, _ := new(describedServer).open(t).Conversation(t.Context(), "merged")
	wantTextIn(t, ticket.Status, "deleted")
}
