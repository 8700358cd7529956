package httpapi

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
)

type zammadFixture struct {
	connectorFixture
	tracker *deskmock.Tracker
}

func newZammadFixture(t *testing.T) zammadFixture {
	p := zammadFixture{newConnectorFixtureAtMaxFeatureLevel(t), deskmock.NewTracker("zammad")}
	server := httptest.NewServer(p.tracker)
	p.allowServer(t, server)
	for _, id := range []string{"ana", "cho"} {
		p.mustPut(t, "/v1/agents/"+id, fmt.Sprintf(`{"name":%q,"email":"%[1]s@example.com"}`, id))
	}
	p.mustPut(t, "/v1/connectors/desk", fmt.Sprintf(`{"name":"Desk","kind":"ticket_system","inbox":"support","secrets":{"api_token":%q},
		"settings":{"provider":"zammad","site":%q,"project":"3","assignments":"write"}}`, deskmock.Token, server.URL))
	return p
}

func (p zammadFixture) wantTest(t *testing.T, ticket string, writes int, texts ...string) {
	t.Helper()
	p.tracker.WithLock(func() { p.tracker.Writes = 0 })
	wantTexts(t, doRequest(p, "POST", "/v1/connectors/desk/test", `{"ticket":"`+ticket+`"}`).body, texts...)
	p.tracker.WithLock(func() {
		if p.tracker.Writes != writes {
			t.Errorf("ticket %q: got %d writes, want %d", ticket, p.tracker.Writes, writes)
		}
	})
}

func TestConnectorTestWritesOnlyToTheNamedTicket(t *testing.T) {
	p := newZammadFixture(t)
	for _, issue := range []deskmock.Issue{{}, {Assignees: []string{"ana"}}, {LacksField: true}, {State: "closed"}} {
		p.tracker.Create(issue)
	}
	p.wantTest(t, "", 0, `"writing":"untested"`)
	p.wantTest(t, "1", 2, `"writing":"passed"`, "!not_written")
	p.wantTest(t, "#2", 2, `"writing":"passed"`)
	if got := slices.Concat(p.tracker.Assignees(1), p.tracker.Assignees(2)); !slices.Equal(got, []string{"ana"}) {
		t.Errorf("got the assignees %q, want them restored", got)
	}
	p.wantTest(t, "3", 0, `"writing":"failed"`, "not_written", "Missing required value")
	p.wantTest(t, "4", 0, `"writing":"failed"`, "not open")
	p.wantTest(t, "99", 0, `"writing":"failed"`, "cannot be read")
	p.wantTest(t, "..", 0, `"writing":"failed"`)

	p.tracker.WithLock(func() { p.tracker.Unassignable = "ana" }) // Zammad responds with 200
	p.wantTest(t, "1", 1, `"writing":"failed"`, "the assignee did not change")
	p.mustPut(t, "/v1/connectors/site", `{"name":"Site","kind":"form","inbox":"support"}`)
	wantTexts(t, doRequest(p, "POST", "/v1/connectors/site/test", `{"ticket":"1"}`).body, `"pointer":"/ticket"`)
}

func TestConnectorTestWritesToNoTicketOfOthers(t *testing.T) {
	p := newZammadFixture(t)
	for range 102 { // the first ticket is then on the second page
		p.tracker.Create(deskmock.Issue{})
	}
	p.tracker.Move(2)
	p.tracker.Create(deskmock.Issue{})
	p.wantTest(t, "2", 0, `"writing":"failed"`, "not listed in the connector")
	p.wantTest(t, "1", 2, `"writing":"passed"`)
	doRequest(p, "PATCH", "/v1/connectors/desk", `{"settings":{"only_inboxes":"Billing=support"}}`)
	p.wantTest(t, "1", 0, `"writing":"failed"`, "only_inboxes excludes it")
}

func TestConnectorTestNeverUnassignsARoutedTicket(t *testing.T) {
	p := newZammadFixture(t)
	p.tracker.Create(deskmock.Issue{})
	ticket := fsm.Ticket{
		Connector: "desk", Remote: "1", Inbox: "support", Status: store.TicketOpen, Customer: []store.Sender{{Address: "kim@example.com"}},
		FirstID: "first", MintedID: "minted", MintedContact: "kim",
	}
	key := store.IdempotencyKey{Source: store.KeyGenerated, Text: "open"}
	out, _, err := p.Propose(t.Context(), fsm.NewItem(fsm.FollowTicket{Ticket: ticket, FromAPI: true}, "connector:desk", "", key))
	if err != nil || !out.Created {
		t.Fatalf("got %+v and %v, want a conversation", out, err)
	}
	p.wantTest(t, "1", 0, `"writing":"failed"`, "waiting for an agent")
	p.mustPut(t, "/v1/conversations/first/assignee", `{"agent":"cho"}`)
	p.wantTest(t, "1", 1, `"writing":"passed"`)
	if got := p.tracker.Assignees(1); !slices.Equal(got, []string{"cho"}) {
		t.Errorf("got the assignees %q, want cho", got)
	}
}

func TestJiraGatewayIsNoSite(t *testing.T) {
	p := newZammadFixture(t)
	change := `{"settings":{"provider":"jira_cloud","site":"http://127.0.0.1:1` + deskmock.GatewayPath + `"}}`
	wantTexts(t, doRequest(p, "PATCH", "/v1/connectors/desk", change).body, `"pointer":"/settings/site"`, "the setting api")
}

func TestResendWarnsOfADisabledWebhook(t *testing.T) {
	p := newConnectorFixtureAtMaxFeatureLevel(t)
	p.mustPut(t, "/v1/webhooks/crm", `{"name":"CRM","url":"http://127.0.0.1:1/hook","off":true}`)
	wantTexts(t, doRequest(p, "POST", "/v1/webhooks/crm/resend", "{}").body, "webhook_disabled", "--off=false")
}
