package httpapi

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/internal/integrations"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

const assignFormsRule = `{"name":"Forms","on":{"on":"form_submitted"},"steps":[{"assign":{"team":"sales","keep_open":true}}]}`

// newFormFixture has the public form connector "site", whose leads go to the agent chris.
func newFormFixture(t *testing.T, settings string) connectorFixture {
	t.Helper()
	p := newConnectorFixture(t)
	p.state.FeatureLevel = store.MaxFeatureLevel
	p.mustPut(t, "/v1/agents/chris/presence", `{"status":"available"}`)
	p.mustPut(t, "/v1/teams/sales", `{"name":"Sales","members":[{"agent":"chris"}]}`)
	p.mustPut(t, "/v1/rules/forms", assignFormsRule)
	doRequest(p, "POST", "/v1/rules/forms/publish", "")
	p.mustPut(t, "/v1/connectors/site", `{"name":"Site","kind":"form","inbox":"support","settings":{`+settings+`}}`)
	return p
}

// sendForm sends a request as a browser on another site does.
func (p connectorFixture) sendForm(method, body string, headers ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, "https://rondo.example/v1/connectors/site/deliveries", strings.NewReader(body))
	r.Header.Set("Sec-Fetch-Site", "cross-site")
	r.Header.Set("Accept", "text/html,*/*;q=0.8")
	r.Header.Set("Origin", "https://www.example.com")
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	p.ServeHTTP(w, r)
	return w
}

func wantTexts(t *testing.T, body string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if absent, negated := strings.CutPrefix(text, "!"); strings.Contains(body, absent) == negated {
			t.Errorf("want %.200s in %.3000s", text, body)
		}
	}
}

func TestPublicFormRevealsAndOverwritesNothing(t *testing.T) {
	p := newFormFixture(t, `"redirect":"https://www.example.com/thanks"`)
	p.mustPut(t, "/v1/contacts/kim", `{"name":"Kim","addresses":["kim@example.com"],"fields":{"company":"Acme","plan":"pro"}}`)
	p.mustPut(t, "/v1/contacts/max", `{"name":"Max","addresses":["max@example.com"],"blocked":true}`)
	first := ""
	for _, c := range []struct {
		body               string
		leads, submissions int
	}{
		{"email=new@example.com&_next=https://other.example/&redirect=https://other.example/", 1, 1},
		{"email=KIM@example.com&name=Other&phone=%2B12025550111&company=Other&plan=&Company+size=50&message=Hello", 2, 2},
		{"email=kim@example.com&message=Again", 2, 3},
		{"email=kim@example.com&message=Again", 2, 3},
		{"email=max@example.com", 2, 3},
		{"email=bot@example.com&_gotcha=x", 2, 3},
		{"email=n/a&name=One", 3, 4},
		{"email=n/a&name=One", 3, 4},
		{"email=n/a&name=Two", 4, 5},
	} {
		w := p.sendForm("POST", c.body)
		w.Header().Del("X-Request-Id")
		response := fmt.Sprint(w.Code, w.Header(), w.Body)
		if first == "" {
			first = response
		}
		if v := p.View(0); response != first || v.Conversations.Len() != c.leads || v.Submissions.Len() != c.submissions {
			t.Errorf("%s: %d leads, %d submissions, %s", c.body, v.Conversations.Len(), v.Submissions.Len(), response)
		}
	}
	wantTexts(t, first, "303 ", "Location:[https://www.example.com/thanks]", "!chris", "!Rondo-")
	wantTexts(t, doRequest(p, "GET", "/v1/contacts/kim", "").body,
		`"name":"Kim"`, `"addresses":["kim@example.com"]`, `"fields":{"company":"Acme","plan":"pro"}`)
}

func TestFormResponses(t *testing.T) {
	p := newFormFixture(t, "")
	multipart := []string{"Content-Type", "multipart/form-data; boundary=B"}
	withPart := func(name string, size int) string {
		const head = "--B\r\nContent-Disposition: form-data; name="
		return head + name + "\r\n\r\n" + strings.Repeat("x", size) + "\r\n" + head + "email\r\n\r\ncv@example.com\r\n--B--\r\n"
	}
	for _, c := range []struct {
		method, body string
		headers      []string
		status       int
		text         string
	}{
		{"POST", "name=A", []string{"Accept-Language", "de-DE"}, 200, "Vielen Dank"},
		{"POST", `{"name":"B"}`, []string{"Content-Type", "application/json"}, 200, `{"ok":true`},
		{"POST", "name=", []string{"Accept", "application/json"}, 400, `{"ok":false`},
		{"POST", "m=" + strings.Repeat("x", integrations.MaxFormTextBytes-2), nil, 200, "Thank you"},
		{"POST", "m=" + strings.Repeat("x", integrations.MaxFormTextBytes), nil, 413, "too large"},
		{"POST", withPart("cv; filename=cv.pdf", integrations.MaxFormUploadBytes-1000), multipart, 200, "Thank you"},
		{"POST", withPart("cv; filename=cv.pdf", integrations.MaxFormUploadBytes), multipart, 413, "too large"},
		{"POST", withPart("text", integrations.MaxFormTextBytes), multipart, 413, "too large"},
		{"GET", "", nil, 405, "POST"},
		{"OPTIONS", "", nil, 204, ""},
	} {
		before := p.View(0).Conversations.Len()
		w := p.sendForm(c.method, c.body, c.headers...)
		opened := p.View(0).Conversations.Len() > before
		if w.Code != c.status || opened != (c.status == http.StatusOK) || w.Header().Get("Access-Control-Allow-Origin") != "*" {
			t.Errorf("%s %.70q: %d, opened %v, %v", c.method, c.body, w.Code, opened, w.Header())
		}
		wantTexts(t, w.Body.String(), c.text)
	}
	p.deleteUsedInbox(t, "support")
	w := p.sendForm("POST", "name=C")
	wantTexts(t, fmt.Sprint(w.Code, " ", w.Body), "503 ", "!support")
}

func TestFormConnectorTest(t *testing.T) {
	for _, provider := range connectors.FormProviders() {
		p := newFormFixture(t, `"provider":"`+provider+`"`)
		test := func() string { return doRequest(p, "POST", "/v1/connectors/site/test", "{}").body }
		if provider != connectors.HTMLForm {
			wantTexts(t, test(), `"no_secret"`)
			doRequest(p, "PATCH", "/v1/connectors/site", `{"secrets":{"signing_secret":"k"}}`)
		}
		wantTexts(t, test(), `"missing":[]`, `"assignee":"chris"`, "sample@customer.example")
		doRequest(p, "DELETE", "/v1/rules/forms", "")
		wantTexts(t, test(), "rondo inbox set support --forms assign")
	}
}

func TestMalformedDeliveryBecomesAFailedItem(t *testing.T) {
	for _, c := range []struct{ kind, body, detail string }{
		{"generic", `{"events":[{"kind":"in","message":{"id":"m7"},"text":"private"}]}`, `message without a sender (id \"m7\")`},
		{"generic", `{"renamed":[]}`, "without a type"},
		{"generic", `{"events":[{"kind":"seen"},{"kind":"typing"}]}`, ""},
		{"whatsapp", deliverySample(t, "whatsapp-odd.json"), "and 2 more"},
		{"whatsapp", deliverySample(t, "whatsapp-batch.json"), ""},
		{"twilio", "MessageSid=SM1&Body=private", "without a sender"},
		{"twilio", deliverySample(t, "twilio-receipt.form"), ""},
		{"telegram", `{"update_id":1,"message":{"message_id":1,"text":"private","chat":[]}}`, "unexpected form"},
		{"chatwoot", `{"event":"message_created","id":1,"message_type":"incoming"}`, "without a sender"},
		{"chatwoot", `{"event":"contact_created","conversation":[]}`, ""},
		{"intercom", `{"topic":"conversation.user.created","data":{"item":{"id":"1"}}}`, "without"},
		{"intercom", `{"topic":"conversation.user.replied","data":{"item":{"id":"1"}}}`, "without"},
		{"zendesk", `{"type":"zen:event-type:ticket.comment_added","detail":{"id":"1"}}`, "without is_public"},
		{"email", "Message-ID: <1@x>\r\nTo: support@acme.example\r\nSubject: private\r\n\r\nprivate", "without a sender"},
		{"email", deliverySample(t, "email-bounce.eml"), ""},
	} {
		p := newFormFixture(t, "")
		p.putConnector(t, c.kind, "")
		w := p.deliver(t, c.kind, c.body, time.Now())
		items := doRequest(p, "GET", "/v1/connectors/"+c.kind+"/failed-items", "").body
		if listed := strings.Count(items, `"kind":"delivery"`); w.Code != http.StatusOK || listed != min(len(c.detail), 1) {
			t.Errorf("%s %.80s: %d, %s", c.kind, c.body, w.Code, items)
		}
		wantTexts(t, items, c.detail, "!private")
	}
}

func TestFormRulesReadAnswersThatTheContactDoesNotKeep(t *testing.T) {
	p := newFormFixture(t, "")
	p.mustPut(t, "/v1/contacts/kim", `{"name":"Kim","addresses":["kim@example.com"],"fields":{"plan":"free"}}`)
	p.mustPut(t, "/v1/rules/forms", `{"when":{"field":"contact.field.plan","op":"is","value":"enterprise"},`+assignFormsRule[1:])
	doRequest(p, "POST", "/v1/rules/forms/publish", "")
	p.sendForm("POST", "email=kim@example.com&plan=pro&salary=90000&company=Acme")
	wantTexts(t, doRequest(p, "GET", "/v1/contacts/kim", "").body, "!chris")
	p.sendForm("POST", "email=kim@example.com&plan=enterprise")
	wantTexts(t, doRequest(p, "GET", "/v1/contacts/kim", "").body, `"owner":"chris"`, `"fields":{"company":"Acme","plan":"free"}`)
}

func TestIdenticalFormCountsOnceForTenMinutes(t *testing.T) {
	p := newFormFixture(t, "")
	for i, want := range []int{1, 1, 2, 2} {
		p.sendForm("POST", "email=kim@example.com")
		ids := map[string]bool{}
		for row := range p.View(0).Submissions.All() {
			ids[row.ID] = true
		}
		if len(ids) != want {
			t.Errorf("request %d: the submissions are %v, want %d", i, ids, want)
		}
		p.advanceTime(9 * time.Minute)
	}
}

func TestBlockedContactsFormIsCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		<-time.After(time.Until(newFakeCluster(t).Now()))
		p := newFormFixture(t, "")
		p.mustPut(t, "/v1/contacts/max", `{"name":"Max","addresses":["max@example.com"],"blocked":true}`)
		wantTexts(t, p.sendForm("POST", "email=max@example.com").Body.String(), "Thank you")
		<-time.After(time.Hour) // the count is committed in the background
		wantTexts(t, doRequest(p, "GET", "/v1/connectors/site", "").body, `"count":1`, `"reason":"contact_blocked"`)
	})
}

func TestFormAddressesAndPlainText(t *testing.T) {
	for body, want := range map[string]string{
		"email=Lee, Bob <bob@example.com>":           "[bob@example.com] ",
		"email=a1@example.com, a2@example.com":       "[a1@example.com] ",
		"email=bob,lee@example.com":                  "[] ",
		"email=z+1@example.com\r\nname=Z &\r\nY\r\n": "[z+1@example.com] Z & Y",
		"email=z%40example.com&name=Z":               "[z@example.com] Z",
	} {
		p := newFormFixture(t, "")
		p.sendForm("POST", body, "Content-Type", "text/plain")
		contact, _ := store.First(p.View(0).Contacts.All())
		if got := fmt.Sprint(contact.Addresses, " ", contact.Name); got != want {
			t.Errorf("%q: got %q, want %q", body, got, want)
		}
	}
}

func TestTeamWebhookGetsFurtherSubmissions(t *testing.T) {
	p := newFormFixture(t, "")
	p.mustPut(t, "/v1/agents/hil", `{"name":"Hil"}`)
	p.mustPut(t, "/v1/agents/ben", `{"name":"Ben"}`)
	p.mustPut(t, "/v1/teams/sales", `{"name":"Sales","members":[{"agent":"chris"},{"agent":"ben"}]}`)
	p.mustPut(t, "/v1/inboxes/hr", `{"name":"HR","access":[{"agent":"hil"}],"assignment":{"forms":"rules"}}`)
	p.sendForm("POST", "email=kim@example.com&message=First")
	p.sendForm("POST", "email=kim@example.com&message=Further")
	const restricted = `{"form":"f","from":{"address":"kim@example.com"},"fields":{"message":"Private"}}`
	private := leadPathOf(t, doRequest(p, "POST", "/v1/inboxes/hr/forms", restricted))
	lead, _ := store.First(p.View(0).Conversations.All())
	for _, path := range []string{private, "/v1/conversations/" + string(lead.ID)} {
		p.mustPut(t, path+"/assignee", `{"agent":"ben"}`)
	}
	v := p.View(0)
	received := func(eventType string, inclusive bool) string {
		var hook store.Webhook
		hook.Team, hook.Inclusive, hook.Format.Answers = lead.Assignment.Team, inclusive, true
		hook.AddType(eventType)
		var bodies []byte
		for rec := range v.Records.From(store.RecordID{}) {
			if hook.Matches(&rec) {
				bodies = append(bodies, render.RenderAssignment(v, rec, hook)...)
			}
		}
		return string(bodies)
	}
	wantTexts(t, received("form.submitted", true), "Further", `"team":"sales"`, fmt.Sprintf(`"lead":%q`, lead.ID), "!Private")
	wantTexts(t, received("form.submitted", false), "!form.submitted")
	wantTexts(t, received("assignment.changed", true), "First", "Further", "!Private")
	privateID := strings.TrimPrefix(private, "/v1/conversations/")
	wantTexts(t, doRequest(p, "GET", "/v1/agents/hil/notifications", "").body, fmt.Sprintf(`"conversation":%q`, privateID))
}
