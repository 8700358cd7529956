package helpdesk

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

func TestIntercomClient(t *testing.T) {
	mock := deskmock.New("intercom")
	mock.Agents = mock.Agents[:2]
	mock.Agents[0].Away = true
	for range intercomPageSize {
		mock.CreateTicket(deskmock.Ticket{Customer: 70, Assignee: "7"})
	}
	mock.CreateTicket(deskmock.Ticket{Customer: 71, Status: "closed"})
	outbound := mock.CreateTicket(deskmock.Ticket{Customer: 72})
	outbound.Messages[0].Agent, outbound.Updated = "7", time.Unix(1, 0)
	desk := Intercom{API: newTestAPI(t, provider.Intercom, mock), Token: deskmock.Token}

	agents, err := desk.Agents(t.Context())
	want := []Agent{{"7", "Chris", "chris@example.com", Away, ""}, {"8", "Dana", "DANA@example.com", Available, ""}}
	if err != nil || !slices.Equal(agents, want) {
		t.Errorf("agents are %v, %v; want %v", agents, err, want)
	}
	open := listAllOpen(t, desk)
	if first, last := open[0], open[len(open)-1]; len(open) != intercomPageSize+1 || first.Account != "app1" || first.Assignee != "7" ||
		first.Customer != (Person{ID: "70", Name: "Customer 70", Email: "c70@customer.example"}) || last.Assignee != "" || last.Customer != (Person{ID: "72"}) {
		t.Errorf("%d conversations are open, from %+v to %+v", len(open), first, last)
	}
	for _, agent := range []string{"8", ""} {
		if err := desk.Assign(t.Context(), Conversation{ID: "51"}, agent); err != nil || assigneeOf(t, desk, "51") != agent {
			t.Errorf("assigning to %q: %v", agent, err)
		}
	}
	wantSent(t, desk, mock, 51)
	mock.WithLock(func() {
		if mock.Requests != 9 {
			t.Errorf("%d requests; want 9, with only one for the token's owner", mock.Requests)
		}
	})
}

// TestIntercomTeamIsNoAgent checks that a team among the admins is tolerated, although Intercom documents none.
func TestIntercomTeamIsNoAgent(t *testing.T) {
	desk := Intercom{API: newTestAPI(t, provider.Intercom, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, map[string]any{"admins": []any{map[string]any{"type": "team", "id": "3", "name": "Sales"}}})
	}))}
	if agents, err := desk.Agents(t.Context()); err != nil || len(agents) != 0 {
		t.Errorf("agents are %v, %v", agents, err)
	}
}

// TestIntercomKeepsTheTeam checks that unassigning restores the team, also if a request fails.
func TestIntercomKeepsTheTeam(t *testing.T) {
	for name, faults := range map[string][]deskmock.Fault{
		"no fault":        nil,
		"lost response":   {{Method: http.MethodPost, Lost: true}},
		"restoring fails": {{Method: http.MethodPost}, {Method: http.MethodPost, Status: http.StatusBadGateway}},
	} {
		mock := deskmock.New("intercom")
		ticket := mock.CreateTicket(deskmock.Ticket{Customer: 70, Source: 34, Assignee: "7"})
		mock.Faults = faults
		desk := Intercom{API: newTestAPI(t, provider.Intercom, mock), Token: deskmock.Token, KeepTeam: true}
		err := desk.Assign(t.Context(), Conversation{ID: "1", Placement: Placement{Team: "34"}}, "")
		mock.WithLock(func() {
			if ticket.Source != 34 || ticket.Assignee != "" || (err != nil) != (name == "lost response") {
				t.Errorf("%s: the ticket is %v after %d writes, %v", name, ticket, mock.Writes, err)
			}
		})
	}
}
