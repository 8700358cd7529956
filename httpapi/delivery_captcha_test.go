package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
)

// A captchaFixture is a form connector beside a verifier, which knows the secret hush and the tokens solved and scored.
// Like Google, it blames the token if the secret is the site key.
type captchaFixture struct {
	connectorFixture
	verifierURL string
	isDown      *atomic.Bool
}

func newCaptchaFixture(t *testing.T) captchaFixture {
	p := captchaFixture{connectorFixture: newFormFixture(t, ""), isDown: new(atomic.Bool)}
	verifier := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case p.isDown.Load():
			w.WriteHeader(http.StatusBadGateway)
		case r.PostFormValue("secret") == "site-key":
			fmt.Fprint(w, `{"success":false,"error-codes":["invalid-input-response"]}`)
		case r.PostFormValue("secret") != "hush":
			fmt.Fprint(w, `{"success":false,"error-codes":["invalid-input-secret"]}`)
		case r.PostFormValue("response") == "solved":
			fmt.Fprint(w, `{"success":true}`)
		case r.PostFormValue("response") == "scored":
			fmt.Fprint(w, `{"success":true,"score":0.1}`)
		default:
			fmt.Fprint(w, `{"success":false,"error-codes":["invalid-input-response"]}`)
		}
	}))
	p.verifierURL = verifier.URL + "/siteverify"
	p.allowServer(t, verifier)
	return p
}

// allowServer lets the node call a server, which is closed after the test.
func (p *connectorFixture) allowServer(t *testing.T, server *httptest.Server) {
	t.Cleanup(server.Close)
	hosts, err := egress.ParseAllowlist([]string{strings.TrimPrefix(server.URL, "http://")})
	if err == nil {
		trust := Trust{Keys: p.keys, Hosts: func() egress.Allowlist { return hosts }}
		p.Handler, err = New(Options{Cluster: p.fakeCluster, Version: "test", Trust: trust})
	}
	if err != nil {
		t.Fatal(err)
	}
}

func (p captchaFixture) patch(body string) string {
	return doRequest(p, "PATCH", "/v1/connectors/site", body).body
}

func (p captchaFixture) requireCaptcha(secret string) string {
	return p.patch(fmt.Sprintf(`{"settings":{"captcha":%q},"secrets":{"captcha_secret":%q}}`, p.verifierURL, secret))
}

func (p captchaFixture) wantForm(t *testing.T, body string, status int, headers ...string) {
	t.Helper()
	before := p.View(0).Submissions.Len()
	w := p.sendForm("POST", body, append(headers, "Accept", "application/json")...)
	isStored, isOK := p.View(0).Submissions.Len() > before, status == http.StatusOK
	if w.Code != status || isStored != isOK || !strings.Contains(w.Body.String(), fmt.Sprintf(`"ok":%t`, isOK)) {
		t.Errorf("%s: status %d, want %d; stored: %t; %s", body, w.Code, status, isStored, w.Body)
	}
}

func TestFormRequiresCaptcha(t *testing.T) {
	p := newCaptchaFixture(t)
	p.wantForm(t, "email=early@example.com", http.StatusOK)
	wantTexts(t, p.requireCaptcha("hush"), "captcha_token_missing", "!captcha_not_checked", "!captcha_replaces_secret", `"state":"unproven"`,
		"rejected once one token has passed")
	for i, input := range []string{"cf-turnstile-response", "h-captcha-response", "g-recaptcha-response"} {
		p.wantForm(t, fmt.Sprintf("email=kim%d@example.com&%s=solved", i, input), http.StatusOK)
		p.wantForm(t, fmt.Sprintf("email=bot%d@example.com&%s=forged", i, input), http.StatusBadRequest)
	}
	p.wantForm(t, `{"eventType":"FORM_RESPONSE","data":{"fields":[{"label":"email","value":"bot3@example.com"}]}}`, http.StatusBadRequest)
	listed := doRequest(p, "GET", "/v1/connectors/site/set-aside?q=BOT1", "").body
	wantTexts(t, listed, "bot1@example.com", `"reason":"captcha_failed"`, "!bot0", "!kim")

	wantTexts(t, p.patch(`{"secrets":{"signing_secret":"ours"}}`), "captcha_replaces_secret")
	p.wantForm(t, "email=server@example.com", http.StatusOK, "Authorization", "Bearer ours")
	p.wantForm(t, "email=guess@example.com&g-recaptcha-response=solved", http.StatusUnauthorized, "Authorization", "Bearer guess")
	p.wantForm(t, "email=visitor@example.com&g-recaptcha-response=solved", http.StatusOK)
	p.wantForm(t, "email=bot@example.com", http.StatusBadRequest)
	p.patch(`{"settings":{"captcha":null}}`)
	p.wantForm(t, "email=late@example.com&g-recaptcha-response=solved", http.StatusUnauthorized)
}

func TestCaptchaOutageCostsNoLead(t *testing.T) {
	p := newCaptchaFixture(t)
	wantProblem := func(text string) {
		t.Helper()
		wantTexts(t, doRequest(p, "GET", "/v1/reports/problems", "").body, text)
	}
	wantTexts(t, p.requireCaptcha("wrong"), "captcha_not_checked", "rejects captcha_secret", "!captcha_token_missing")
	p.wantForm(t, "email=kim@example.com&cf-turnstile-response=solved", http.StatusOK)
	wantProblem("connector_failing")
	wantTexts(t, p.requireCaptcha("hush"), "!captcha_not_checked")
	wantProblem("!connector_failing")
	p.wantForm(t, "email=max@example.com&cf-turnstile-response=solved", http.StatusOK)
	p.wantForm(t, "email=bot@example.com", http.StatusBadRequest) // the check is proven

	p.isDown.Store(true)
	p.wantForm(t, "email=lou@example.com", http.StatusOK)
	wantTexts(t, doRequest(p, "POST", "/v1/connectors/site/test", "{}").body, "captcha_not_checked", "status 502")
	p.patch(`{"name":"Saving flushes the notes"}`)
	wantProblem("connector_failing")
	wantTexts(t, p.patch(`{"settings":{"captcha":null}}`), `"state":"unchecked"`)
	wantProblem("!connector_failing")
}

// wantState saves the connector, which flushes the node's notes.
func (p captchaFixture) wantState(t *testing.T, state, problem string) {
	t.Helper()
	wantTexts(t, p.patch(`{}`), `"state":"`+state+`"`)
	wantTexts(t, doRequest(p, "GET", "/v1/reports/problems", "").body, problem)
}

func (p captchaFixture) sendForms(t *testing.T, count int, format string, status int) {
	t.Helper()
	for i := range count {
		p.wantForm(t, fmt.Sprintf(format, i), status)
	}
}

func TestUnprovenCaptchaAcceptsEveryForm(t *testing.T) {
	p := newCaptchaFixture(t)
	p.requireCaptcha("site-key")
	p.sendForms(t, 9, "email=kim%d@example.com&g-recaptcha-response=solved", http.StatusOK)
	p.wantState(t, "unproven", "!connector_failing")
	wantTexts(t, doRequest(p, "POST", "/v1/connectors/site/test", "{}").body, `"state":"unproven"`, "!captcha_not_checked")
	p.wantForm(t, "email=tenth@example.com", http.StatusOK)
	p.wantState(t, "unproven", "connector_failing")

	p.requireCaptcha("hush")
	p.wantState(t, "unproven", "!connector_failing")
	p.wantForm(t, "email=lou@example.com&g-recaptcha-response=solved", http.StatusOK)
	p.wantForm(t, "email=bot@example.com", http.StatusBadRequest)
	p.requireCaptcha("hush")
	p.wantState(t, "required", "!connector_")
	p.requireCaptcha("site-key")
	p.wantForm(t, "email=max@example.com&g-recaptcha-response=another", http.StatusOK)
}

func TestManyFailedSendersAreAProblem(t *testing.T) {
	p := newCaptchaFixture(t)
	p.requireCaptcha("hush")
	p.wantForm(t, "email=kim@example.com&g-recaptcha-response=solved", http.StatusOK)
	p.sendForms(t, 12, "email=bot@example.com&message=%d", http.StatusBadRequest)
	p.wantState(t, "required", "!connector_rejecting")
	p.sendForms(t, 9, "email=visitor%d@example.com", http.StatusBadRequest)
	p.wantState(t, "rejecting", "connector_rejecting")
	p.wantForm(t, "email=lou@example.com&g-recaptcha-response=scored", http.StatusOK)
	p.wantState(t, "scored", "!connector_rejecting")
	wantTexts(t, doRequest(p, "GET", "/v1/connectors/site", "").body, "reCAPTCHA v2")
}

func TestRejectedFormIsRecoveredWithItsAnswers(t *testing.T) {
	p := newCaptchaFixture(t)
	p.requireCaptcha("hush")
	p.wantForm(t, "email=kim@example.com&g-recaptcha-response=solved", http.StatusOK)
	p.wantForm(t, "email=lou@example.com&message="+strings.Repeat("long", 2000)+"&seats=forty", http.StatusBadRequest)
	p.sendForms(t, 20, "email=visitor%d@example.com&message=Quote", http.StatusBadRequest)
	p.patch(`{}`)
	connector, _ := p.View(0).Connectors.ByID("site")
	items := p.View(0).SetAside.OfConnector(connector.Handle).Items
	recoverItem := func(at int) (answers string) {
		response := doRequest(p, "POST", "/v1/connectors/site/set-aside/recover", `{"item":"`+items[at].ID+`"}`)
		wantTexts(t, response.body, `"opened":true`)
		var recovered struct{ Conversation store.ConversationID }
		_ = json.Unmarshal([]byte(response.body), &recovered) // otherwise there is no lead below
		lead, _ := p.View(0).Conversations.ByID(recovered.Conversation)
		if !lead.Lead || lead.Assignment.Assignee == 0 {
			t.Fatalf("got %+v, want an assigned lead", lead)
		}
		for _, answer := range p.View(0).Submissions.NewestOfLead(lead.Handle).Answers {
			answers += answer.Label + answer.Value
		}
		return answers
	}
	if got := recoverItem(0); len(got) != store.MaxSetAsideAnswerBytes || !strings.HasSuffix(got, "seatsforty") {
		t.Errorf("got %d bytes of answers, want %d that end with the seats", len(got), store.MaxSetAsideAnswerBytes)
	}
	wantTexts(t, recoverItem(19), "Quote")
	if got := recoverItem(20); got != "" || strings.Contains(string(items[20].Form), "Quote") {
		t.Errorf("the 21st form of a minute has kept its answers: %q", items[20].Form)
	}
	p.wantForm(t, "email=Visitor3@example.com&message=Quote&g-recaptcha-response=solved", http.StatusOK)
	wantTexts(t, doRequest(p, "GET", "/v1/connectors/site/set-aside", "").body, "visitor2@", `"lead":true`, "!visitor3@", "!Quote")
}

func TestCaptchaIsProvedOnTheNodeDuringAnUpgrade(t *testing.T) {
	p := newCaptchaFixture(t)
	p.state.FeatureLevel = feature.CaptchasKeepLeads.Level() - 1
	p.requireCaptcha("hush")
	p.wantForm(t, "email=early@example.com", http.StatusOK)
	p.wantForm(t, "email=kim@example.com&g-recaptcha-response=solved", http.StatusOK)
	p.wantForm(t, "email=bot@example.com", http.StatusBadRequest)
	p.wantState(t, "required", "!connector_")
	wantTexts(t, doRequest(p, "GET", "/v1/connectors/site/set-aside", "").body, "bot@example.com", `!"lead"`)
}

func TestCaptchaSettingIsValidated(t *testing.T) {
	p := newCaptchaFixture(t)
	wantTexts(t, p.patch(`{"settings":{"captcha":"altcha"}}`), "/settings/captcha", "turnstile, hcaptcha, recaptcha")
	wantTexts(t, p.patch(fmt.Sprintf(`{"settings":{"provider":"tally","captcha":%q}}`, p.verifierURL)), "the tool's own CAPTCHA")
	p.state.FeatureLevel = uint32(feature.Captchas) - 1
	wantTexts(t, p.requireCaptcha("hush"), "finish the upgrade")
}

func TestBlockedAndRefusedSendersAreNotNew(t *testing.T) {
	p := newConnectorFixtureAtMaxFeatureLevel(t)
	p.mustPut(t, "/v1/connectors/site", `{"name":"Mail","kind":"email","inbox":"support","secrets":{"token":"hush"}}`)
	for _, name := range []string{"refused", "blocked", "other"} {
		mail := "From: " + name + "@shop.example\nPrecedence: bulk\n\n"
		p.sendForm("POST", mail, "Authorization", "Bearer hush", "Origin", "", "Sec-Fetch-Site", "")
	}
	wantTexts(t, doRequest(p, "GET", "/v1/set-aside", "").body, `"new":3`)
	p.mustPut(t, "/v1/contacts/max", `{"name":"Max","addresses":["blocked@shop.example"],"blocked":true}`)
	doRequest(p, "POST", "/v1/connectors/site/set-aside/senders", `{"address":"refused@shop.example","accepted":false}`)
	wantTexts(t, doRequest(p, "GET", "/v1/set-aside", "").body, `"new":1`)
	wantTexts(t, doRequest(p, "GET", "/v1/connectors/site/set-aside?q=blocked", "").body, "blocked@shop.example", `"new":false`)
}
