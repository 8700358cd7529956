package httpapi

import (
	"slices"
	"strings"
	"testing"
)

func TestMailboxSetup(t *testing.T) {
	p := newConnectorFixtureWithTeam(t)
	wantMissing := func(id string, want ...string) {
		t.Helper()
		if view, missing := p.testConnector(t, id, ""); !slices.Equal(missing, want) || view.Preview == nil || *view.Preview.Conversation.Assignee != "chris" {
			t.Errorf("%s: missing %q, want %q; %+v", id, missing, want, view)
		}
	}
	p.mustPut(t, "/v1/connectors/m365", `{"name":"Mail","kind":"microsoft365","inbox":"support","settings":{"mailbox":"help@acme.example"}}`)
	wantMissing("m365", "not_set_up tenant", "not_set_up client_id", "no_secret client_secret")
	p.mustPut(t, "/v1/connectors/imap", `{"name":"Mail","kind":"imap","inbox":"support","settings":{"server":"imap.acme.example","username":"help","auth":"service_account"}}`)
	wantMissing("imap", "not_set_up own", "no_secret service_account")
	p.mustPut(t, "/v1/connectors/imap", `{"name":"Mail","kind":"imap","inbox":"support","settings":{"server":"imap.acme.example:993","username":"help@acme.example"},"secrets":{"password":"hush"}}`)
	wantMissing("imap", "not_polled")

	if r := doRequest(p, "GET", "/v1/connectors/imap", ""); !strings.Contains(r.body, `"state":"starting"`) || !strings.Contains(r.body, `"address":""`) || strings.Contains(r.body, "hush") {
		t.Errorf("the connector is %s", r.body)
	}
	if r := doRequest(p, "POST", "/v1/connectors/imap/deliveries", "From: kim@example.com\n\n"); r.status != 401 || p.View(0).Conversations.Len() != 0 {
		t.Errorf("a delivery gets %d %s", r.status, r.body)
	}
	for pointer, part := range map[string]string{
		"/settings/server":         `"settings":{"server":"imaps://imap.acme.example"}`,
		"/settings/tls":            `"settings":{"tls":"none"}`,
		"/settings/poll_seconds":   `"settings":{"poll_seconds":"4"}`,
		"/settings/folders":        `"settings":{"folders":"a,b,c,d,e,f,g,h,i"}`,
		"/secrets/service_account": `"secrets":{"service_account":"{}"}`,
	} {
		if r := doRequest(p, "PUT", "/v1/connectors/imap", `{"name":"Mail","kind":"imap","inbox":"support",`+part+`}`); r.status/100 != 4 || !strings.Contains(r.body, pointer) {
			t.Errorf("%s: %d %s", part, r.status, r.body)
		}
	}
}
