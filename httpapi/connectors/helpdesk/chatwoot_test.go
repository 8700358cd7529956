package helpdesk

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

const chatwootNow = 1_795_305_600

// busyChatwoot returns an account with 60 open conversations and an old snoozed one. Conversation
// n was last active 60-n seconds ago, and has 50 messages, one a second.
func busyChatwoot() *deskmock.Desk {
	mock := deskmock.New("chatwoot")
	for n := 1; n <= 60; n++ {
		ticket := mock.CreateTicket(deskmock.Ticket{Customer: 1000 + n, Source: 5, Assignee: "7"})
		ticket.Updated, ticket.Messages = time.Unix(int64(chatwootNow-(60-n)), 0), nil
		for m := 1; m <= 50; m++ {
			ticket.Messages = append(ticket.Messages, deskmock.Message{ID: n*100 + m, Text: "SECRET", At: ticket.Updated.Add(time.Duration(m-50) * time.Second)})
		}
	}
	mock.CreateTicket(deskmock.Ticket{Customer: 1, Source: 5, Status: "snoozed"}).Updated = time.Unix(chatwootNow-9999, 0)
	return mock
}

func TestChatwootClient(t *testing.T) {
	mock := busyChatwoot()
	mock.Agents = mock.Agents[:1]
	mock.Agents[0].Away = true
	desk := Chatwoot{API: newTestAPI(t, provider.Chatwoot, mock), Account: "3", Token: deskmock.Token}
	agents, err := desk.Agents(t.Context())
	if want := []Agent{{"7", "Chris", "chris@example.com", Away, ""}}; err != nil || !slices.Equal(agents, want) {
		t.Errorf("agents are %v, %v; want %v", agents, err, want)
	}
	seen := listAllOpen(t, desk)
	if len(seen) != 61 || seen[0].Assignee != "7" || seen[0].Customer != (Person{"1060", "Customer 1060", "", "+15550101060"}) || seen[0].Inbox != "5" {
		t.Errorf("%d conversations are open, the first %+v; want 61", len(seen), seen[0])
	}
	for _, agent := range []string{"", "7"} {
		if err := desk.Assign(t.Context(), Conversation{ID: "12"}, agent); err != nil || assigneeOf(t, desk, "12") != agent {
			t.Errorf("assigning to %q: %v", agent, err)
		}
	}
	if f := failureOf(t, desk.Assign(t.Context(), Conversation{ID: "12"}, "8")); f.Reason != provider.NotFound {
		t.Errorf("an unknown agent: %v", &f)
	}
	if f := failureOf(t, desk.Assign(t.Context(), Conversation{ID: "12"}, "chris")); f.Reason != provider.NotFound {
		t.Errorf("an id of another provider: %v", &f)
	}
	wantSent(t, desk, mock, 12)
}

// wantSent sends a message to a ticket, and checks its text and the id that SendMessage returns.
func wantSent(t *testing.T, desk Desk, mock *deskmock.Desk, ticket int) {
	t.Helper()
	id, err := desk.SendMessage(t.Context(), strconv.Itoa(ticket), "Chris is here")
	mock.WithLock(func() {
		messages := mock.Ticket(ticket).Messages
		if last := messages[len(messages)-1]; err != nil || id != strconv.Itoa(last.ID) || last.Text != "Chris is here" || len(mock.Sent) != 1 {
			t.Errorf("Send returned %q, %v; the help desk sent %q as %d", id, err, mock.Sent, last.ID)
		}
	})
}

func assigneeOf(t *testing.T, desk Desk, conversation string) string {
	t.Helper()
	deskTicket, err := desk.Conversation(t.Context(), conversation)
	if err != nil {
		t.Error(err)
	}
	return deskTicket.Assignee
}

// listAllOpen reads every page of open conversations.
func listAllOpen(t *testing.T, desk Desk) (all []Conversation) {
	t.Helper()
	for page, more := "", true; more; more = page != "" {
		list, next, err := desk.ListOpen(t.Context(), page)
		if err != nil {
			t.Fatal(err)
		}
		all, page = append(all, list...), next
	}
	return all
}

// TestChatwootChangedIsCompleteOrEmpty matters because reconciliation would skip what a partial list omits.
func TestChatwootChangedIsCompleteOrEmpty(t *testing.T) {
	mock := busyChatwoot()
	mock.Faults = []deskmock.Fault{{}, {Status: http.StatusInternalServerError, Persistent: true}}
	desk := Chatwoot{API: newTestAPI(t, provider.Chatwoot, mock), Account: "3", Token: deskmock.Token}
	if list, err := desk.ListChanged(t.Context(), time.Unix(chatwootNow-50, 0)); err == nil || len(list) != 0 {
		t.Errorf("got %d conversations and %v after the second page failed", len(list), err)
	}
}

// TestChatwootFetchesMissedMessages checks that exactly the messages of the last 30 seconds are fetched.
func TestChatwootFetchesMissedMessages(t *testing.T) {
	desk := Chatwoot{API: newTestAPI(t, provider.Chatwoot, busyChatwoot()), Account: "3", Token: deskmock.Token}
	var ids []int
	changes := 0
	err := desk.FetchMissed(t.Context(), time.Unix(chatwootNow-30, 0), func(body []byte) error {
		var response struct {
			Event   string `json:"event"`
			ID      string `json:"id"`
			Content any    `json:"content"`
		}
		err := json.Unmarshal(body, &response)
		if err == nil && response.Event == "conversation_updated" {
			changes++ // the current assignee
			return nil
		}
		if err != nil || response.Event != "message_created" || response.Content != "SECRET" {
			t.Errorf("%s: %v", body, err)
		}
		number, err := strconv.Atoi(response.ID)
		ids = append(ids, number)
		return err
	})
	want := 0
	for age := 0; age <= 30; age++ { // conversation 60-back was active back seconds ago
		want += 31 - age
	}
	if changes != 31 {
		t.Errorf("of %d conversations it says who has them, want 31", changes)
	}
	if err != nil || len(ids) != want || ids[0] != 6020 || ids[30] != 6050 || ids[len(ids)-1] != 3050 {
		t.Errorf("%d messages came, from %d to %d, %v; want %d", len(ids), ids[0], ids[len(ids)-1], err, want)
	}
}

// TestChatwootActivityWhilePaging checks that a conversation is listed once although it moves from
// the second page to the first between the two requests.
func TestChatwootActivityWhilePaging(t *testing.T) {
	mock := busyChatwoot()
	desk := Chatwoot{Account: "3", Token: deskmock.Token, API: newTestAPI(t, provider.Chatwoot, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("page") == "2" {
			mock.WithLock(func() { mock.Ticket(20).Updated = time.Unix(chatwootNow+1, 0) })
		}
		mock.ServeHTTP(w, r)
	}))}
	list, err := desk.ListChanged(t.Context(), time.Unix(chatwootNow-59, 0))
	if err != nil || len(list) != 60 || !slices.ContainsFunc(list, func(c Conversation) bool { return c.ID == "20" }) {
		t.Errorf("%d conversations, %v; want 60, including 20", len(list), err)
	}
}

func TestRostersPreferTeamsAndMappedInboxes(t *testing.T) {
	sources := []Source{{Kind: "inbox", ID: "5"}, {Kind: "inbox", ID: "6"}, {Kind: "inbox", ID: "7"}, {Kind: "team", ID: "2"}}
	for mapping, want := range map[string][]int{"": {3, 0, 1}, "7": {3, 2}, "team:2": {3, 0, 1}} {
		connector := store.Connector{Kind: "chatwoot", Settings: []store.Attribute{{Name: "only_inboxes", Value: mapping}}}
		got := selectRosterSources(connector, sources, 3)
		if !slices.EqualFunc(got, want, func(source Source, at int) bool { return source == sources[at] }) {
			t.Errorf("with %q: got %v, want the sources at %v", mapping, got, want)
		}
	}
}
