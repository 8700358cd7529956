package helpdesk

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

func TestZendeskClient(t *testing.T) {
	mock := deskmock.New("zendesk")
	mock.Agents[0].ID, mock.Agents[1].Suspended, mock.Agents[2].Away = "9007199254740993", true, true // a float64 cannot hold that id
	mock.CreateTicket(deskmock.Ticket{Customer: 70}).Updated = time.Unix(1, 0)
	mock.CreateTicket(deskmock.Ticket{Customer: 70, Assignee: "9"})
	mock.CreateTicket(deskmock.Ticket{Customer: 71, Status: "solved"})
	desk := Zendesk{API: newTestAPI(t, provider.Zendesk, mock), Email: "it@example.com", Token: deskmock.Token}
	agents, err := desk.Agents(t.Context())
	want := []Agent{{"9007199254740993", "Chris", "chris@example.com", Available, ""}, {"9", "Eve", "eve@example.com", Away, ""}}
	if err != nil || !slices.Equal(agents, want) {
		t.Errorf("agents are %v, %v; want %v", agents, err, want)
	}
	open := listAllOpen(t, desk)
	if len(open) != 2 || open[0].Assignee != "9" || open[0].Customer.Email != "c70@customer.example" || open[1].Assignee != "" || open[1].Customer.Name != "Customer 70" {
		t.Errorf("open are %+v", open)
	}
	wantSent(t, desk, mock, 1)

	mock.WithLock(func() { mock.Faults = []deskmock.Fault{{Status: http.StatusForbidden}} })
	eve := Agent{ID: "9", Name: "Eve", Email: "eve@example.com"}
	if agents, err := desk.Agents(t.Context()); failureOf(t, err).Scope != provider.ScopeMethod || len(agents) != 2 || agents[1] != eve {
		t.Errorf("without access to statuses, agents are %v, %v", agents, err)
	}
}

// TestZendeskStaleUpdates checks that an update is retried a limited number of times after unrelated
// changes, and never after a reassignment.
func TestZendeskStaleUpdates(t *testing.T) {
	mock := deskmock.New("zendesk")
	ticket, others := mock.CreateTicket(deskmock.Ticket{Customer: 70}), 0
	desk := Zendesk{Email: "it@example.com", Token: deskmock.Token, API: newTestAPI(t, provider.Zendesk, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mock.WithLock(func() {
			if r.Method == http.MethodPut && others > 0 {
				others--
				mock.AddCustomerMessage(ticket)
			}
		})
		mock.ServeHTTP(w, r)
	}))}
	assign := func(agent string, meanwhile func()) (writes int, err error) {
		seen, err := desk.Conversation(t.Context(), "1")
		if err != nil {
			t.Fatal(err)
		}
		mock.WithLock(func() { mock.Writes = 0; meanwhile() })
		err = desk.Assign(t.Context(), seen, agent)
		mock.WithLock(func() { writes = mock.Writes })
		return writes, err
	}
	if writes, err := assign("9007199254740993", func() { others = 2 }); err != nil || writes != 3 || assigneeOf(t, desk, "1") != "9007199254740993" {
		t.Errorf("after two unrelated changes: %v after %d attempts", err, writes)
	}
	if writes, err := assign("", func() { others = zendeskMaxAttempts }); failureOf(t, err).Reason != provider.Conflict || writes != zendeskMaxAttempts {
		t.Errorf("with a change before every attempt: %v after %d attempts", err, writes)
	}
	if _, err := assign("", func() { mock.Assign(ticket, "8") }); failureOf(t, err).Reason != provider.Conflict || assigneeOf(t, desk, "1") != "8" {
		t.Errorf("after a reassignment: %v", err)
	}
	if _, err := assign("", func() {}); err != nil || assigneeOf(t, desk, "1") != "" {
		t.Errorf("unassigning: %v", err)
	}
}

// TestZendeskOAuth checks that a token is obtained once, replaced when Zendesk revokes it, and preferred to
// a pasted one.
func TestZendeskOAuth(t *testing.T) {
	issued, valid := 0, ""
	api := newTestAPI(t, provider.Zendesk, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		const grant = "map[client_id:rondo client_secret:right expires_in:1800 grant_type:client_credentials scope:read write]"
		switch {
		case r.URL.Path == "/oauth/tokens" && r.Header.Get("Content-Type") == "application/json" && fmt.Sprint(decodeBody(t, r)) == grant:
			issued++
			valid = fmt.Sprint("token", issued)
			writeJSON(w, 201, map[string]any{"access_token": valid, "token_type": "bearer", "expires_in": 1800})
		case r.Header.Get("Authorization") == "Bearer "+valid:
			writeJSON(w, 200, map[string]any{"ticket": map[string]any{"id": 51, "assignee_id": 8}})
		default:
			writeJSON(w, 401, map[string]any{"error": "invalid_client"})
		}
	}))
	values := map[string]string{"site": api.base, "client_id": "rondo", "client_secret": "right", "api_token": "expired"}
	open := func() Desk {
		value := func(name string) string { return values[name] }
		desk, err := Account{"zendesk", value, value}.Desk(api.client)
		if err != nil {
			t.Fatal(err)
		}
		return desk
	}
	desk := open()
	for step, want := range []int{1, 1, 2} {
		if step == 2 {
			valid = "revoked"
		}
		if assigneeOf(t, desk, "51") != "8" || issued != want {
			t.Errorf("step %d: %d tokens were issued, want %d", step, issued, want)
		}
	}
	values["client_secret"] = "wrong"
	_, err := open().Conversation(t.Context(), "51")
	if f := failureOf(t, err); f.Reason != provider.Unauthorized || !strings.Contains(f.Detail, "invalid_client; check client_id and client_secret") {
		t.Errorf("with a wrong secret: %v", err)
	}
}
