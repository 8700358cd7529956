package httpapi

import (
	"fmt"
	"regexp"
	"testing"
)

const formWithMessage = `{"form":"f","from":{"address":%q},"fields":{"message":%q}}`

func TestInboxTakesOverFromItsFormRule(t *testing.T) {
	g := newSecuredAPIWithIntegrationTokens(t)
	send := func(method, path, body string) string { return g.request("admin", method, path, body).body }
	inbox := `{"name":"Web","channel":{"kind":"form"},"assignment":{"team":"sales","forms":"rules"}}`
	wantTexts(t, send("PUT", "/v1/inboxes/web", inbox), "forms_unassigned", `"forms":"rules"`)
	rule := `{"name":"R","on":{"on":"form_submitted","inbox":"web"},"steps":[{"assign":{"team":"sales","keep_open":true}}]}`
	g.mustRequest(t, "admin", "PUT", "/v1/rules/web-forms", rule)
	g.mustRequest(t, "admin", "POST", "/v1/rules/web-forms/publish", "")
	wantTexts(t, send("PUT", "/v1/inboxes/web", inbox), "!forms_unassigned", "!form_rule")
	wantInReads := func(texts ...string) {
		t.Helper()
		wantTexts(t, send("GET", "/v1/inboxes/web", ""), texts...)
		wantTexts(t, send("GET", "/v1/inboxes", ""), texts...)
	}
	wantInReads("!warnings")
	wantTexts(t, send("PATCH", "/v1/inboxes/web", `{"assignment":{"mode":"manual"}}`), "form_rule_disagrees", "--forms assign")
	wantInReads("form_rule_disagrees", "rondo inbox set web --forms assign")
	read := regexp.MustCompile(`,"revision":\d+`).ReplaceAllString(send("GET", "/v1/inboxes/web", ""), "")
	g.mustRequest(t, "admin", "PUT", "/v1/inboxes/web", read)
	wantTexts(t, send("POST", "/v1/inboxes/web/preview", `{"from":{"address":"a@example.com"}}`), "form_rule_disagrees")

	wantTexts(t, send("PATCH", "/v1/inboxes/web", `{"assignment":{"forms":"yes"}}`), "/assignment/forms", "assign")
	wantTexts(t, send("PATCH", "/v1/inboxes/web", `{"assignment":{"forms":"assign"}}`), "form_rule_paused", "!form_rule_disagrees")
	wantInReads("!warnings")
	lead := leadPathOf(t, g.request("admin", "POST", "/v1/inboxes/web/forms", fmt.Sprintf(formWithMessage, "(415) 555-0188", "Call")))
	wantTexts(t, send("GET", lead, ""), `"kind":"lead"`, `"assignee":null`, `"reason":"mode"`, "tel:4155550188")
	wantTexts(t, send("GET", "/v1/conversations/count?inbox=web", ""), `"count":1`)
	wantTexts(t, send("GET", "/v1/reports/waiting?inbox=web&from=1d", ""), `"leads":1`)

	wantTexts(t, send("POST", "/v1/rules/web-forms/resume", ""), "form_rule_disagrees")
	wantTexts(t, send("PATCH", "/v1/inboxes/web", `{"name":"Site"}`), `rondo rule pause web-forms`)
}

func TestRuleReadsTheMessageOfAForm(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	setUpTeamAndInbox(t, h)
	doRequest(h, "PATCH", "/v1/inboxes/i", `{"assignment":{"forms":"assign"}}`)
	doRequest(h, "PUT", "/v1/rules/junk", `{"name":"Junk","on":{"on":"form_submitted"},
		"when":{"field":"conversation.text","op":"has","value":"backlinks"},"steps":[{"close":{}}]}`)
	doRequest(h, "POST", "/v1/rules/junk/publish", "")
	for status, message := range map[string]string{"closed": "Hello,\n\tBACKLINKS for sale", "open": "Please call"} {
		lead := leadPathOf(t, doRequest(h, "POST", "/v1/inboxes/i/forms", fmt.Sprintf(formWithMessage, status+"@backlinks.example", message)))
		wantTexts(t, doRequest(h, "GET", lead, "").body, `"status":"`+status+`"`)
	}
}

func TestBlockedSenderWithAnOpenConversationSubmitsAForm(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	doRequest(h, "PUT", "/v1/inboxes/i", `{"name":"I"}`)
	doRequest(h, "PUT", "/v1/contacts/spam", `{"name":"Spam","addresses":["spam@example.com"]}`)
	doRequest(h, "POST", "/v1/inboxes/i/messages", `{"id":"m","from":{"address":"spam@example.com"}}`)
	doRequest(h, "PATCH", "/v1/contacts/spam", `{"blocked":true}`)
	wantTexts(t, doRequest(h, "GET", "/v1/conversations/count?status=open", "").body, `"count":1`)
	for range 2 {
		r := doRequest(h, "POST", "/v1/inboxes/i/forms", `{"id":"s","form":"f","from":{"address":"spam@example.com"}}`)
		wantTexts(t, r.body, `"blocked":true`, `"lead":null`, `"id":"spam"`)
	}
}

func TestInboxStopsAssigningFormsOnlyOnRequest(t *testing.T) {
	g := newSecuredAPIWithIntegrationTokens(t)
	send := func(method, body string) string { return g.request("admin", method, "/v1/inboxes/site", body).body }
	send("PUT", `{"name":"Site","assignment":{"mode":"rotation","team":"sales","forms":"assign"}}`)
	wantTexts(t, send("PUT", `{"name":"Site","assignment":{"mode":"manual"}}`), `"forms":"assign"`)
	g.mustRequest(t, "admin", "PUT", "/v1/rules/junk", `{"name":"Junk","on":{"on":"form_submitted","form":"spam"},"steps":[{"close":{}}]}`)
	g.mustRequest(t, "admin", "POST", "/v1/rules/junk/publish", "")
	wantTexts(t, send("PATCH", `{"assignment":{"forms":"rules"}}`), `"forms":"rules"`, "forms_unassigned")
}

func TestExplicitSetOwnerNeverWarnsOfForms(t *testing.T) {
	g := newSecuredAPIWithIntegrationTokens(t)
	send := func(method, assignment string) string {
		return g.request("admin", method, "/v1/inboxes/site", `{"name":"Site","assignment":{`+assignment+`}}`).body
	}
	wantTexts(t, send("PUT", `"set_owner":"never"`), "!forms_make_owners")
	wantTexts(t, g.request("admin", "PUT", "/v1/connectors/site", `{"name":"Site","kind":"form","inbox":"site"}`).body, `"id":"site"`)
	wantTexts(t, send("PATCH", `"set_owner":"never"`), "forms_make_owners", "rondo inbox set site --form-owners ignore")
	wantTexts(t, send("PUT", `"set_owner":"never"`), "forms_make_owners")
	wantTexts(t, send("PUT", `"set_owner":"never","form_owners":"use"`), "!forms_make_owners")
	send("PATCH", `"set_owner":"first_assignee"`)
	wantTexts(t, send("PUT", `"set_owner":"never","form_owners":"use"`), "forms_make_owners")
	wantTexts(t, send("PATCH", `"form_owners":"never"`), "/assignment/form_owners", "ignore")
	send("PATCH", `"form_owners":"ignore"`)
	wantTexts(t, send("PUT", `"set_owner":"never"`), "!forms_make_owners", `"form_owners":"ignore"`)
}
