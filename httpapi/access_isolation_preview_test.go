package httpapi

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// wantNorthOnlyForAdmin checks that a request shows north to an admin, and the given texts instead to a caller of south.
func (c *accessFixture) wantNorthOnlyForAdmin(by, request string, texts ...string) {
	c.t.Helper()
	for caller, want := range map[string][]string{"admin": {"north"}, by: append(texts, "!north")} {
		r := c.mustSend(caller, request)
		for strings.Contains(r.body, `"done":false`) {
			r = c.mustSend(caller, request)
		}
		wantTexts(c.t, r.body, want...)
	}
}

func southRuleWith(trigger, condition string) string {
	return fmt.Sprintf(`{"name":"R","on":{"on":%q,"inbox":"south-inbox"},"when":%s,"steps":%s}`, trigger, condition, toSouthTeam)
}

func TestIsolatedRuleTestDescribesNoHiddenAccount(t *testing.T) {
	w := newIsolationWalk(t, "assign")
	w.mustSend("admin", `PATCH /v1/accounts/north-account {"tags":["north-gold"]}`)
	const ownerIsShared = `{"field":"contact.account_owner","op":"is","value":"shared"}`
	const testRule = `POST /v1/rules/r/test {"inbox":"south-inbox","contact":%q}`
	for _, test := range []struct{ contact, condition string }{
		{"south-buyer", `{"field":"contact.account","op":"is","value":"other"}`},
		{"south-buyer", `{"any":[{"field":"contact.account_tags","op":"has","value":"other"}]}`},
		{"south-buyer", `{"not":{"field":"contact.account_owner","op":"is_not","value":"shared"}}`},
		{"south-buyer", ownerIsShared},
		{"south-customer", ownerIsShared}, // a colleague's owner
	} {
		for _, trigger := range []string{"conversation_opened", "form_submitted"} {
			rule := southRuleWith(trigger, test.condition)
			w.mustSend("south-boss", "PUT /v1/rules/r "+rule)
			w.wantNorthOnlyForAdmin("south-boss", fmt.Sprintf(testRule, test.contact), "is hidden")
			if trigger == "conversation_opened" { // these contacts have submitted no form
				w.wantNorthOnlyForAdmin("south-boss", "POST /v1/rules/r/try "+rule, "is hidden")
			}
		}
	}
	w.mustSend("admin", `PATCH /v1/contacts/north-colleague {"owner":"south-agent"}`)
	w.expect("south-boss", fmt.Sprintf(testRule, "south-customer"), http.StatusOK, "account_owner is south-agent")
}

func TestIsolatedRuleTestReadsNoHiddenSubject(t *testing.T) {
	for _, condition := range []string{
		`{"field":"team.queue_length","of":"north-team","op":"at_least","value":"9"}`,
		`{"field":"agent.open","of":"north-agent","op":"at_least","value":"9"}`,
		`{"field":"schedule.shift","of":"north-hours","op":"has","value":"day"}`,
	} {
		c := newClientsFixture(t, "assign", false)
		c.publishRule("south-boss", onHotTag+`,"steps":[{"assign":{"team":"south-team"}}]`)
		c.mustSend("south-boss", `PATCH /v1/rules/r {"when":`+condition+`}`)
		c.mustSend("admin", `PUT /v1/access/settings {"isolate_inboxes":true}`)
		c.expect("south-boss", `POST /v1/rules/r/test {"conversation":"south-talk"}`, http.StatusOK, "is hidden")
		for _, action := range []string{"try ", "lint "} {
			c.wantStatus("south-boss", "POST /v1/rules/new/"+action+southRuleWith("conversation_opened", condition), http.StatusNotFound)
		}
	}
}

func TestIsolatedDecisionNamesNoSkippedOwner(t *testing.T) {
	w := newClientsFixture(t, "assign", true)
	w.mustSend("admin", `PATCH /v1/inboxes/south-inbox {"assignment":{"same_company":{"by":"domain"}}}`,
		`PATCH /v1/accounts/north-account {"domains":["big.example"]}`,
		`PUT /v1/agents/shared/presence {"status":"available"}`,
		`PUT /v1/agents/north-boss/presence {"status":"away","deputy":"shared"}`)
	const from = `"from":{"address":"kim@big.example"}}`
	w.wantNorthOnlyForAdmin("south-boss", `POST /v1/inboxes/south-inbox/preview {`+from, "a hidden agent")
	w.expect("south-boss", `POST /v1/conversations {"id":"new","inbox":"south-inbox",`+from, http.StatusCreated, "deputy", "!north")
	w.wantNorthOnlyForAdmin("south-boss", `GET /v1/conversations/new/decisions?explain=text`, "a hidden agent")
	w.wantNorthOnlyForAdmin("south-boss", `GET /v1/conversations/new/story`)

	server := httptest.NewServer(w.handler)
	t.Cleanup(server.Close)
	t.Cleanup(server.CloseClientConnections)
	stream := openStream(t, server.URL+"/v1/events?after=0", rest.SecretHeader, "Bearer "+w.secrets["south-boss"])
	w.mustSend("admin", `POST /v1/conversations/new/notes {"id":"last"}`)
	stream.readUntil(w.newestEventID())
	wantTexts(t, stream.raw.String(), `"kind":"deputy"`, "!north")
}

func TestIsolatedPreviewNamesNoHiddenRuleOrMember(t *testing.T) {
	c := newClientsFixture(t, "assign", true)
	c.mustSend("admin", `PUT /v1/contacts/south-customer/tags/north`) // an admin's rule sends this tag to north's team
	const preview = `POST /v1/inboxes/south-inbox/preview {"contact":"south-customer"}`
	c.expect("admin", preview, http.StatusOK, "north-agent", `!"rules":[]`)
	c.expect("south-boss", preview, http.StatusOK, "!north-agent", "!north agent", `"rules":[]`)
}

func TestIsolatedLintNamesNoHiddenInbox(t *testing.T) {
	c := newClientsFixture(t, "assign", true)
	for _, client := range []string{"south", "north"} {
		c.mustSendFor(client, "admin", `PATCH /v1/inboxes/$-pool {"assignment":{"mode":"manual","team":"shared"}}`)
	}
	rule := `{"name":"R","on":{"on":"conversation_opened","inbox":"south-inbox"},"steps":[{"assign":{"team":"shared"}}]}`
	c.wantNorthOnlyForAdmin("south-boss", "POST /v1/rules/r/lint "+rule, "south-pool: manual")
}

func TestIsolatedConnectorTestNamesNoHiddenContact(t *testing.T) {
	c := newClientsFixture(t, "assign", true)
	c.mustSend("admin", `PUT /v1/connectors/site {"name":"S","kind":"form","inbox":"south-inbox"}`)
	const request = `POST /v1/connectors/site/test {"sample":"email=north@firm.example"}`
	c.expect("admin", request, http.StatusOK, "north-customer")
	c.expect("south-admin", request, http.StatusOK, "!north-customer", `"contact":"preview"`)
}

func TestIsolatedSimulationNamesNoHiddenAgent(t *testing.T) {
	w := newIsolationWalk(t, "assign")
	w.mustSend("admin", `PUT /v1/inboxes/south-pool/access/north-agent`,
		`PUT /v1/conversations/south-queued/assignee {"agent":"north-agent"}`,
		`DELETE /v1/inboxes/south-pool/access/north-agent?conversations=keep`)
	w.wantNorthOnlyForAdmin("south-boss", `POST /v1/simulations {}`, "south-agent")
	w.expect("south-boss", `POST /v1/simulations {"team":"north-team"}`, http.StatusBadRequest, "unknown_team")
	const changes = `"changes":[{"method":"PATCH","path":"/v1/teams/south-team","body":{"name":"X"}}]`
	w.wantStatus("south-boss", `POST /v1/simulations {"like":{"south-away":"north-agent"},`+changes+`}`, http.StatusNotFound)
}

func TestIsolatedWarningNamesNoHiddenRuleInAList(t *testing.T) {
	c := newClientsFixture(t, "assign", true)
	c.mustSend("admin",
		`PATCH /v1/rules/north-rule {"steps":[{"assign":{"team":"south-experts"}}]}`,
		`PUT /v1/teams/south-experts/members/shared`,
		`POST /v1/rules/north-rule/publish`)
	wantTexts(t, c.mustSend("south-head", "DELETE /v1/teams/south-experts").body, "named_by_rules", "(hidden)", "!north")
}
