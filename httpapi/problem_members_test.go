package httpapi

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// sendAsAdmin sends requests of the form "METHOD PATH BODY", which are separated by semicolons.
func (g securedAPI) sendAsAdmin(t *testing.T, requests string) {
	t.Helper()
	for request := range strings.SplitSeq(requests, ";") {
		if parts := strings.SplitN(strings.TrimSpace(request), " ", 3); len(parts) == 3 {
			g.mustRequest(t, "admin", parts[0], "/v1/"+parts[1], parts[2])
		}
	}
}

func TestMembersWhoCannotLearnOfTheirWork(t *testing.T) {
	const (
		message = `POST inboxes/sms/messages {"id":"m","from":{"address":"kim@example.com"}};`
		slack   = `PUT connectors/n {"name":"N","kind":"slack","settings":{"notify":"work","include_details":`
		webhook = `PUT cluster/hosts {"allowed":["crm.example.com"]};
			PUT webhooks/w {"name":"W","url":"https://crm.example.com","types":`
		reply = `POST inboxes/sms/messages {"id":"r","direction":"outbound","to":{"address":"kim@example.com"}};`
	)
	for name, c := range map[string]struct {
		requests  string
		usedToken store.TokenID
		isListed  bool
	}{
		"no way":                   {message, "", true},
		"only invited":             {message + `POST agents/ana/invite {}`, "", true},
		"only offered":             {`PATCH teams/sales {"rotation":{"offer_seconds":60}};` + message, "", true},
		"notified of a link":       {message + slack + `"off"}}`, "", true},
		"notified with details":    {message + slack + `"on"}}`, "", false},
		"details, but no address":  {message + slack + `"on"}}; PATCH agents/ana {"email":null}`, "", true},
		"unproven webhook":         {message + webhook + `["assignment.changed"]}`, "", true},
		"help desk without sync":   {message + `PUT connectors/d {"name":"D","kind":"chatwoot","inbox":"sms"}`, "", false},
		"application":              {message, "flows", false},
		"token that only delivers": {message, "connector", true},
		"auditor":                  {message, "auditor", true},
		"asked for the assignment": {`POST conversations {"inbox":"sms","contact":"kim"}`, "", false},
		"answers somehow":          {message + reply, "", false},
		"no work":                  {"", "", false},
		"trial":                    {message + `POST access/stop {}`, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			g := newSecuredAPIWithIntegrationTokens(t)
			g.sendAsAdmin(t, c.requests)
			if c.usedToken != "" {
				use := fsm.NoteTokens{IDs: []store.TokenID{c.usedToken}}
				if _, _, err := g.Propose(t.Context(), rest.NewNodeOriginatedItem(use, rest.NodePrincipal)); err != nil {
					t.Fatal(err)
				}
			}
			list := g.mustRequest(t, "admin", "GET", "/v1/reports/problems", "").body
			if got := strings.Contains(list, `cannot sign in to see it: Agent ana"`); got != c.isListed {
				t.Errorf("got %s, want ana listed: %t", list, c.isListed)
			}
		})
	}
}

func TestAgentShowsWhetherTheyHaveSignedIn(t *testing.T) {
	g := newSecuredAPIWithIntegrationTokens(t)
	b := &browser{t: t, h: g.handler}
	wantState := func(state string) {
		t.Helper()
		wantTexts(t, g.mustRequest(t, "admin", "PATCH", "/v1/agents/ana", `{"name":"Ana"}`).body, `"sign_in":"`+state+`"`)
	}
	wantState("not_invited")
	link := b.invite(g, "ana")
	wantState("invited")
	b.mustRequest("POST", "/v1/password", `{"secret":"`+link+`","password":"`+annsPassword+`"}`)
	wantState("active")
}
