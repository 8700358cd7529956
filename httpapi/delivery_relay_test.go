package httpapi

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/internal/integrations"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// A relayTarget is a server that Rondo may call, and that records its requests.
type relayTarget struct {
	url string

	mu       sync.Mutex
	status   int
	response string
	got      []connectors.Delivery
}

func (o *relayTarget) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	o.mu.Lock()
	defer o.mu.Unlock()
	o.got = append(o.got, connectors.Delivery{Method: r.Method, Address: o.url + r.URL.Path, Query: r.URL.RawQuery, Header: r.Header, Body: body})
	if o.status == 0 {
		panic(http.ErrAbortHandler)
	}
	w.Header().Set("Content-Type", "text/xml")
	w.WriteHeader(o.status)
	_, _ = io.WriteString(w, o.response)
}

// next sets the coming responses, where status 0 drops the connection, and returns the requests
// since the last call.
func (o *relayTarget) next(status int, response string) []connectors.Delivery {
	o.mu.Lock()
	defer o.mu.Unlock()
	got := o.got
	o.status, o.response, o.got = status, response, nil
	return got
}

func newFixtureWithRelayTarget(t *testing.T) (connectorFixture, *relayTarget) {
	t.Helper()
	p, other := newConnectorFixtureWithTeam(t), &relayTarget{status: http.StatusOK}
	server := httptest.NewServer(other)
	t.Cleanup(server.Close)
	other.url = server.URL
	hosts, err := egress.ParseAllowlist([]string{strings.TrimPrefix(server.URL, "http://")})
	if err == nil {
		p.Handler, err = New(Options{Cluster: p.fakeCluster, Version: "test", WebhookAllowed: hosts.Allows, Trust: Trust{Keys: p.keys, Hosts: func() egress.Allowlist { return hosts }}})
	}
	if err != nil {
		t.Fatal(err)
	}
	return p, other
}

func patchConnector(t *testing.T, p connectorFixture, id, body string) {
	t.Helper()
	if r := doRequest(p, "PATCH", "/v1/connectors/"+id, body); r.status != 200 {
		t.Fatalf("%s: %d %s", body, r.status, r.body)
	}
}

func newRelayingFixture(t *testing.T, kind string) (connectorFixture, *relayTarget) {
	t.Helper()
	p, other := newFixtureWithRelayTarget(t)
	p.putConnector(t, kind, "")
	patchConnector(t, p, kind, `{"secrets":{"relay_url":"`+other.url+`/hooks/hush?desk=1"}}`)
	return p, other
}

func TestRelayedDeliveriesVerifyAtTheOtherSystem(t *testing.T) {
	for kind, c := range map[string]struct {
		channel connectors.Channel
		file    string
	}{"whatsapp": {connectors.Meta{}, "instagram.json"}, "twilio": {connectors.Twilio{}, "twilio-sms.form"}, "telegram": {connectors.Telegram{}, "telegram-message.json"}} {
		p, other := newRelayingFixture(t, kind)
		name := c.channel.Secrets()[0].Name
		patchConnector(t, p, kind, `{"secrets":{"`+name+`":"not-yet-at-the-provider"}}`)
		const twiML = "<Response><Message>Thanks</Message></Response>"
		other.next(200, twiML)
		body := deliverySample(t, c.file)
		if w := p.deliver(t, kind, body, time.Now()); w.Code != 200 || w.Body.String() != twiML || w.Header().Get("Content-Type") != "text/xml" || p.View(0).Conversations.Len() != 1 {
			t.Errorf("%s: the provider got %d %s %v", kind, w.Code, w.Body, w.Header())
		}
		got := other.next(200, "")
		if len(got) != 1 || string(got[0].Body) != body || got[0].Query != "desk=1" {
			t.Fatalf("%s: the other system got %+v", kind, got)
		}
		if err := c.channel.Verify(got[0], connectors.Secrets{name: {deliverySecret}}); err != nil {
			t.Errorf("%s: the other system rejects the delivery: %v", kind, err)
		}
		if r := doRequest(p, "POST", "/v1/connectors/"+kind+"/deliveries", body); r.status != 401 || len(other.next(200, "")) != 0 {
			t.Errorf("%s: a forged delivery gets %d, or is relayed", kind, r.status)
		}
	}
}

func TestFailingRelayMakesTheProviderRetry(t *testing.T) {
	p, other := newRelayingFixture(t, "telegram")
	body := deliverySample(t, "telegram-message.json")
	for status, want := range map[int]int{0: 502, 302: 502, 401: 401, 500: 500} {
		other.next(status, "private text")
		p.wantDeliveryStatus(t, "telegram", body, want)
		if got := other.next(200, ""); len(got) != 1 || p.View(0).Conversations.Len() != 0 {
			t.Errorf("status %d: relayed %d times, with %d conversations", status, len(got), p.View(0).Conversations.Len())
		}
	}
	p.awaitRejection(t, "telegram", integrations.CodeRelayFailed)
	if r := doRequest(p, "GET", "/v1/connectors/telegram", ""); strings.Contains(r.body, "hush") || strings.Contains(r.body, "private text") {
		t.Errorf("the URL or a body is shown: %s", r.body)
	}
	p.wantDeliveryStatus(t, "telegram", body, 200)
	p.wantDeliveryStatus(t, "telegram", body, 200)
	if rows := slices.Collect(p.View(0).Conversations.All()); len(rows) != 1 || rows[0].Messages.Unread != 1 {
		t.Errorf("after the retries there are %+v", rows)
	}

	other.next(200, strings.Repeat("x", integrations.MaxRelayResponseBytes+1))
	if w := p.deliver(t, "telegram", "Rondo cannot parse this", time.Now()); w.Code != 200 || w.Body.Len() != 0 {
		t.Errorf("an unreadable delivery with an oversized response: %d, %d bytes", w.Code, w.Body.Len())
	}
	via := other.next(200, "")[0].Header.Get("Via")
	if r := doRequest(p, "POST", "/v1/connectors/telegram/deliveries", body, "Via", via, "X-Telegram-Bot-Api-Secret-Token", deliverySecret); r.status != http.StatusLoopDetected {
		t.Errorf("a delivery that came back gets %d", r.status)
	}

	unlisted := httptest.NewServer(other)
	t.Cleanup(unlisted.Close)
	patchConnector(t, p, "telegram", `{"secrets":{"relay_url":"`+unlisted.URL+`"}}`)
	p.wantDeliveryStatus(t, "telegram", body, 502)
	if _, missing := p.testConnector(t, "telegram", ""); !slices.Equal(missing, []string{"relay_failed relay_url"}) || len(other.next(200, "")) != 0 {
		t.Errorf("a host that is not allowed: missing %q", missing)
	}
}

func TestMetaVerificationIsRelayed(t *testing.T) {
	p, other := newRelayingFixture(t, "whatsapp")
	const query = "hub.mode=subscribe&hub.challenge=42&hub.verify_token=" + deliverySecret
	other.next(200, "42")
	r := doRequest(p, "GET", "/v1/connectors/whatsapp/deliveries?"+query, "", "X-Forwarded-Host", "rondo.example")
	if got := other.next(200, ""); r.body != "42" || len(got) != 1 || got[0].Method != "GET" || got[0].Query != "desk=1&"+query || got[0].Header.Get("X-Forwarded-Host") != "" {
		t.Errorf("Meta got %q, and the other system %+v", r.body, got)
	}
}

func TestMetaDeliveryLimitAndInstagramSecret(t *testing.T) {
	p := newConnectorFixture(t)
	p.mustPut(t, "/v1/connectors/whatsapp", `{"name":"Meta","kind":"whatsapp","inbox":"support","secrets":{"app_secret":"another","instagram_secret":"`+deliverySecret+`"}}`)
	body := deliverySample(t, "instagram.json")
	body += strings.Repeat(" ", integrations.MaxMetaDeliveryBytes-len(body))
	p.wantDeliveryStatus(t, "whatsapp", body, 200)
	p.wantDeliveryStatus(t, "whatsapp", body+" ", 413)
}

func TestDeliveriesCarryTheReplyAddress(t *testing.T) {
	const meta = `{"object":"whatsapp_business_account","entry":[{"changes":[{"field":"messages","value":{"metadata":{"phone_number_id":"1055"},"messages":[{"id":"w1","type":"text",%s}]}}]}]}`
	for _, c := range []struct {
		kind, body string
		want       store.ReplyAddress
	}{
		{"twilio", "MessageSid=SM1&From=%2B15550111&To=%2B15550100&Body=Stop+calling", store.ReplyAddress{From: "+15550100", To: "+15550111"}},
		{"twilio", "MessageSid=SM1&From=whatsapp:%2B15550111&To=whatsapp:%2B15550100&Body=+stop", store.ReplyAddress{From: "whatsapp:+15550100", To: "whatsapp:+15550111", OptedOut: true}},
		{"twilio", "MessageSid=SM1&From=%2B15550111&To=%2B15550100&Body=ARRET&OptOutType=STOP", store.ReplyAddress{From: "+15550100", To: "+15550111", OptedOut: true}},
		{"whatsapp", fmt.Sprintf(meta, `"from":"15550111","text":{"body":"STOP"}`), store.ReplyAddress{From: "1055", To: "+15550111", OptedOut: true}},
		{"whatsapp", fmt.Sprintf(meta, `"from_user_id":"US.13"`), store.ReplyAddress{From: "1055", To: "US.13"}},
		{"whatsapp", fmt.Sprintf(meta, `"from":"15550111","group_id":"g1"`), store.ReplyAddress{}},
		{"whatsapp", deliverySample(t, "instagram.json"), store.ReplyAddress{}},
		{"telegram", `{"message":{"message_id":1,"text":"Hi","from":{"id":7},"chat":{"id":-9}}}`, store.ReplyAddress{To: "-9"}},
	} {
		p := newConnectorFixtureWithTeam(t)
		p.state.FeatureLevel = store.MaxFeatureLevel
		p.putConnector(t, c.kind, "")
		patchConnector(t, p, c.kind, `{"settings":{"assignment_message":"on"}}`)
		p.wantDeliveryStatus(t, c.kind, c.body, 200)
		var got store.ReplyAddress
		for path := range p.View(0).ReplyPaths.All() {
			got, got.Connector = path.Address, ""
		}
		if got != c.want {
			t.Errorf("%s: the address is %+v, want %+v", c.body, got, c.want)
		}
	}
}

func TestLintSaysWhyTheMessageIsNotSent(t *testing.T) {
	p, other := newFixtureWithRelayTarget(t)
	p.putConnector(t, "telegram", "")
	p.mustPut(t, "/v1/rules/greet", `{"name":"Greet","on":{"on":"conversation_opened"},"steps":[{"send_assignment_message":{"template":"Hello"}}]}`)
	for _, step := range []struct{ want, fix string }{
		{"assignment_message=on", `{"settings":{"assignment_message":"on"}}`},
		{"needs the secret bot_token", `{"secrets":{"bot_token":"1:a"}}`},
		{"api.telegram.org in webhook_hosts", `{"settings":{"api":"` + other.url + `"}}`},
	} {
		if r := doRequest(p, "GET", "/v1/rules/greet/lint", ""); !strings.Contains(r.body, step.want) {
			t.Errorf("want %q in %s", step.want, r.body)
		}
		patchConnector(t, p, "telegram", step.fix)
	}
	if r := doRequest(p, "GET", "/v1/rules/greet/lint", ""); r.status != 200 || strings.Contains(r.body, "message_not_sent") {
		t.Errorf("after the fixes: %d %s", r.status, r.body)
	}
}

func TestNotifierSendsATestMessage(t *testing.T) {
	p, slack := newFixtureWithRelayTarget(t)
	p.mustPut(t, "/v1/connectors/slack", `{"name":"Slack","kind":"slack","settings":{"api":"`+slack.url+`"}}`)
	if _, missing := p.testConnector(t, "slack", ""); !slices.Equal(missing, []string{"no_secret bot_token", "not_set_up console"}) {
		t.Errorf("missing %q", missing)
	}
	patchConnector(t, p, "slack", `{"settings":{"console":"https://rondo.example.com"},"secrets":{"bot_token":"xoxb-1"}}`)
	for response, want := range map[string]string{`{"ok":false,"error":"users_not_found"}`: "no Slack user", `{"ok":true,"user":{"id":"U1"}}`: "was sent to agent chris"} {
		slack.next(200, response)
		r := doRequest(p, "POST", "/v1/connectors/slack/test", `{"agent":"chris"}`)
		if got := slack.next(200, ""); !strings.Contains(r.body, want) || len(got) == 0 || got[0].Header.Get("Authorization") != "Bearer xoxb-1" {
			t.Errorf("want %q in %s after %+v", want, r.body, got)
		}
	}
	if r := doRequest(p, "POST", "/v1/connectors/slack/test", `{"agent":"nobody"}`); r.status != 400 || !strings.Contains(r.body, "/agent") {
		t.Errorf("an unknown agent: %d %s", r.status, r.body)
	}
	if r := doRequest(p, "POST", "/v1/connectors/slack/deliveries", `{}`); r.status != 404 {
		t.Errorf("a delivery to a notifier: %d", r.status)
	}

	r := doRequest(p, "PUT", "/v1/agents/chris/preferences", `{"notifications":{"offered":{"slack":true}}}`)
	var got struct {
		Connected     []string
		Notifications map[string]teams.ChannelPreferences
	}
	if err := json.Unmarshal([]byte(r.body), &got); err != nil || !slices.Equal(got.Connected, []string{"slack"}) ||
		got.Notifications["offered"] != (teams.ChannelPreferences{List: true, Stream: true, Webhook: true, Slack: true, Email: false}) || got.Notifications["assigned"].Slack {
		t.Errorf("the preferences are %s", r.body)
	}
}
