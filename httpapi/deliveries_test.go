package httpapi

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/internal/integrations"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

const deliverySecret = "right-secret"

// A connectorFixture is a cluster with connectors.
type connectorFixture struct {
	*fakeCluster
	http.Handler
	keys *keyring.Keyring
}

func newConnectorFixture(t *testing.T) connectorFixture {
	t.Helper()
	m := newFakeCluster(t)
	m.nowMs = time.Now().UnixMilli()
	keys, err := keyring.Load(filepath.Join(t.TempDir(), "secrets.key"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := keys.Add(keyring.GenerateKey()); err != nil {
		t.Fatal(err)
	}
	h, err := New(Options{Cluster: m, Version: "test", Trust: Trust{Keys: keys}})
	if err != nil {
		t.Fatal(err)
	}
	p := connectorFixture{m, h, keys}
	p.mustPut(t, "/v1/agents/chris", `{"name":"Chris","email":"chris@example.com"}`)
	p.mustPut(t, "/v1/inboxes/support", `{"name":"Support"}`)
	return p
}

func (p connectorFixture) mustPut(t *testing.T, path, body string) {
	t.Helper()
	if r := doRequest(p, "PUT", path, body); r.status >= 300 {
		t.Fatalf("PUT %s: %d %s", path, r.status, r.body)
	}
}

// deliverySettings holds the required settings for each connector kind.
var deliverySettings = map[string]string{
	"generic":  `"mapping":"{\"list\":\"/events\",\"where\":{\"id\":\"/message/id\",\"phone\":\"/from/phone\",\"customer_id\":\"/from/id\"},\"types\":{\"pointer\":\"/kind\",\"messages\":[\"in\"],\"answers\":[\"out\"],\"ignored\":[\"seen\"]}}"`,
	"email":    `"own":"support@acme.example"`,
	"chatwoot": `"site":"https://desk.example.com"`, "intercom": `"site":"https://desk.example.com"`, "zendesk": `"site":"https://desk.example.com"`,
}

// putConnector creates or replaces a connector of the given kind, with the kind as its id.
func (p connectorFixture) putConnector(t *testing.T, kind, more string) {
	t.Helper()
	var secrets []string
	channel, err := ingest.NewChannel(kind, func(name string) string {
		if name == ingest.MappingSetting {
			return `{"where":{"id":"/id","phone":"/from"}}`
		}
		return ""
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range channel.Secrets() {
		secrets = append(secrets, fmt.Sprintf("%q:%q", s.Name, deliverySecret))
	}
	p.mustPut(t, "/v1/connectors/"+kind, fmt.Sprintf(`{"name":"X","kind":%q,"inbox":"support","settings":{%s},"secrets":{%s}%s}`,
		kind, deliverySettings[kind], strings.Join(secrets, ","), more))
}

// deliver sends body as its provider would, signed at the given time.
func (p connectorFixture) deliver(t *testing.T, kind, body string, at time.Time) *httptest.ResponseRecorder {
	t.Helper()
	r := httptest.NewRequest("POST", "https://rondo.example/v1/connectors/"+kind+"/deliveries", strings.NewReader(body))
	row, _ := p.View(0).Connectors.ByID(store.ConnectorID(kind))
	channel, err := ingest.ChannelOf(row)
	if err != nil {
		t.Fatal(err)
	}
	d := connectors.Delivery{Method: "POST", Address: "https://rondo.example/v1/connectors/" + kind + "/deliveries", Header: r.Header, Body: []byte(body), At: at}
	r.Header.Set("X-Zendesk-Webhook-Invocation-Id", "1") // unchanged on redelivery
	secrets := connectors.Secrets{}
	for _, s := range channel.Secrets() {
		secrets[s.Name] = []string{deliverySecret}
	}
	connectors.Sign(channel, &d, secrets)
	w := httptest.NewRecorder()
	p.ServeHTTP(w, r)
	return w
}

func (p connectorFixture) wantDeliveryStatus(t *testing.T, kind, body string, status int) {
	t.Helper()
	if w := p.deliver(t, kind, body, time.Now()); w.Code != status {
		t.Errorf("%s: %d %s, want %d", kind, w.Code, w.Body, status)
	}
}

func deliverySample(t *testing.T, name string) string {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join("connectors", "testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

// TestEachProviderOpensOneConversation checks that redeliveries open no further conversation.
func TestEachProviderOpensOneConversation(t *testing.T) {
	for kind, file := range map[string]string{
		"whatsapp": "instagram.json", "twilio": "twilio-sms.form", "chatwoot": "chatwoot-incoming.json", "intercom": "intercom-created.json",
		"zendesk": "zendesk-created.json", "email": "email-first.eml", "telegram": "telegram-message.json", "generic": "",
	} {
		t.Run(kind, func(t *testing.T) {
			p := newConnectorFixture(t)
			p.putConnector(t, kind, "")
			body := `{"events":[{"kind":"in","message":{"id":"1"},"from":{"phone":"+4915550000111"}}]}`
			if file != "" {
				body = deliverySample(t, file)
			}
			for range 3 {
				p.wantDeliveryStatus(t, kind, body, 200)
			}
			v := p.View(0)
			if n := v.Conversations.Len(); n != 1 {
				t.Fatalf("%d conversations, want 1", n)
			}
			for row := range v.Conversations.All() {
				if row.Messages.Unread != 1 && kind != "whatsapp" {
					t.Errorf("%d messages are unread, want 1", row.Messages.Unread)
				}
			}
			bad := doRequest(p, "POST", "/v1/connectors/"+kind+"/deliveries", body, "Authorization", "Bearer wrong")
			if bad.status != 401 || strings.Contains(bad.body, deliverySecret) {
				t.Errorf("without its signature: %d %s", bad.status, bad.body)
			}
		})
	}
}

func TestRejectedDeliveriesAreShown(t *testing.T) {
	p := newConnectorFixture(t)
	p.putConnector(t, "chatwoot", "")
	body := deliverySample(t, "chatwoot-incoming.json")
	if w := p.deliver(t, "chatwoot", body, time.Now().Add(-time.Hour)); w.Code != 401 || !strings.Contains(w.Body.String(), "clocks") {
		t.Errorf("signed an hour ago: %d %s", w.Code, w.Body)
	}
	p.awaitRejection(t, "chatwoot", "late")
	if w := p.deliver(t, "chatwoot", strings.Repeat("x", integrations.MaxDeliveryBytes+1), time.Now()); w.Code != 413 {
		t.Errorf("too large: %d", w.Code)
	}
}

// awaitRejection waits until the cluster has recorded why a connector rejected a delivery.
func (p connectorFixture) awaitRejection(t *testing.T, kind, reason string) {
	t.Helper()
	for deadline := time.After(5 * time.Second); ; {
		changed := p.Changed()
		r := doRequest(p, "GET", "/v1/connectors/"+kind, "")
		if strings.Contains(r.body, deliverySecret) {
			t.Fatalf("a secret is shown: %s", r.body)
		}
		if strings.Contains(r.body, `"reason":"`+reason+`"`) {
			return
		}
		select {
		case <-changed:
		case <-deadline:
			t.Fatalf("the refusal is not shown: %s", r.body)
		}
	}
}

func TestConnectorHandshake(t *testing.T) {
	p := newConnectorFixture(t)
	p.putConnector(t, "whatsapp", "")
	const ask = "/v1/connectors/whatsapp/deliveries?hub.mode=subscribe&hub.challenge=1158201444&hub.verify_token="
	if r := doRequest(p, "GET", ask+deliverySecret, ""); r.status != 200 || r.body != "1158201444" {
		t.Errorf("the handshake is answered with %d %q", r.status, r.body)
	}
	if r := doRequest(p, "GET", ask+"wrong", ""); r.status != 401 {
		t.Errorf("with another word: %d", r.status)
	}
	if r := doRequest(p, "POST", "/v1/connectors/no-such/deliveries", "{}"); r.status != 404 {
		t.Errorf("no connector: %d", r.status)
	}
}

// whatsAppMessage returns a message from a person who is identified by phone number or only by id.
func whatsAppMessage(n int, person string) string {
	return fmt.Sprintf(`{"object":"whatsapp_business_account","entry":[{"changes":[{"field":"messages","value":{"metadata":{"phone_number_id":"8"},"messages":[{"id":"wamid.%d",%s,"timestamp":"1795348800","type":"text"}]}}]}]}`, n, person)
}

// TestContactWithoutPhoneNumber checks that the contact stays the same when the provider omits the number.
func TestContactWithoutPhoneNumber(t *testing.T) {
	p := newConnectorFixture(t)
	p.putConnector(t, "whatsapp", "")
	p.wantDeliveryStatus(t, "whatsapp", whatsAppMessage(1, `"from":"4915550000111","from_user_id":"DE.1"`), 200)
	p.wantDeliveryStatus(t, "whatsapp", whatsAppMessage(2, `"from_user_id":"DE.1"`), 200)
	p.wantDeliveryStatus(t, "whatsapp", whatsAppMessage(3, `"from":"4915550000111"`), 200)
	if v := p.View(0); v.Conversations.Len() != 1 || v.Contacts.Len() != 1 {
		t.Errorf("%d conversations of %d contacts, want one of one", v.Conversations.Len(), v.Contacts.Len())
	}
}

// TestDeliveryWithoutLeaderIsRetryable checks that the provider gets a retryable error, and that no message is lost.
func TestDeliveryWithoutLeaderIsRetryable(t *testing.T) {
	p := newConnectorFixture(t)
	p.putConnector(t, "whatsapp", "")
	p.fail = unavailableError{"no_leader", rest.OutcomeRejected, 0}
	body := whatsAppMessage(1, `"from":"4915550000111"`)
	if w := p.deliver(t, "whatsapp", body, time.Now()); w.Code != 503 || w.Header().Get("Retry-After") == "" {
		t.Errorf("without a leader: %d %s", w.Code, w.Body)
	}
	p.awaitRejection(t, "whatsapp", "not_committed") // otherwise p.loseResponse would hit the rejection note
	p.loseResponse = true                            // applied, but the response is lost
	p.wantDeliveryStatus(t, "whatsapp", body, 503)
	p.wantDeliveryStatus(t, "whatsapp", body, 200)
	for row := range p.View(0).Conversations.All() {
		if row.Messages.Unread != 1 {
			t.Errorf("%d messages, want 1", row.Messages.Unread)
		}
	}
}

// A laggingStartCluster is a node that has just started. Its state is stale until it has heard from the
// other nodes.
type laggingStartCluster struct {
	*fakeCluster
	old           *store.State
	readAttempted atomic.Bool // the first read gets no response
	caughtUp      atomic.Bool
}

func (l *laggingStartCluster) View(index uint64) *store.State {
	if !l.caughtUp.Load() {
		return l.old
	}
	return l.fakeCluster.View(index)
}

func (l *laggingStartCluster) Read(ctx context.Context, stale bool, index uint64) (*store.State, error) {
	if !stale && !l.readAttempted.Swap(true) {
		return nil, unavailableError{"no_leader", rest.OutcomeRejected, time.Second}
	}
	v, err := l.fakeCluster.Read(ctx, stale, index)
	if err == nil && !stale {
		l.caughtUp.Store(true)
	}
	return v, err
}

// TestDeliveryToNodeWithOldState checks that a node that has just started does not report an unknown
// connector or a wrong secret before its state is current.
func TestDeliveryToNodeWithOldState(t *testing.T) {
	p := newConnectorFixture(t)
	unknown := p.Copy()
	p.mustPut(t, "/v1/connectors/chatwoot", `{"name":"X","kind":"chatwoot","inbox":"support","settings":{"site":"https://desk.example.com"},"secrets":{"webhook_secret":"old-secret"}}`)
	otherSecret := p.Copy()
	p.putConnector(t, "chatwoot", "")
	for what, old := range map[string]*store.State{"no connector": unknown, "another secret": otherSecret} {
		node := &laggingStartCluster{fakeCluster: p.fakeCluster, old: old}
		h, err := New(Options{Cluster: node, Version: "test", Trust: Trust{Keys: p.keys}})
		if err != nil {
			t.Fatal(err)
		}
		late := connectorFixture{p.fakeCluster, h, p.keys}
		for _, want := range []int{503, 200} {
			if w := late.deliver(t, "chatwoot", deliverySample(t, "chatwoot-incoming.json"), time.Now()); w.Code != want {
				t.Errorf("a state with %s: %d %s, want %d", what, w.Code, w.Body, want)
			}
		}
	}
}

// TestHelpDeskLinksChannelConversation checks that the help desk opens no conversation for a customer whose
// messages also arrive from the channel, whichever comes first. Actions at the desk still apply.
func TestHelpDeskLinksChannelConversation(t *testing.T) {
	p := newConnectorFixture(t)
	p.putConnector(t, "whatsapp", "")
	p.putConnector(t, "chatwoot", `,"opens":false`)
	p.wantDeliveryStatus(t, "chatwoot", deliverySample(t, "chatwoot-incoming.json"), 200)
	if n := p.View(0).Conversations.Len(); n != 0 {
		t.Fatalf("the help desk opens %d conversations, want none", n)
	}
	p.wantDeliveryStatus(t, "whatsapp", whatsAppMessage(1, `"from":"4915550000111"`), 200)
	p.wantDeliveryStatus(t, "chatwoot", deliverySample(t, "chatwoot-assigned.json"), 200)
	p.wantDeliveryStatus(t, "chatwoot", deliverySample(t, "chatwoot-outgoing.json"), 200)
	p.wantDeliveryStatus(t, "chatwoot", deliverySample(t, "chatwoot-outgoing.json"), 200)
	v := p.View(0)
	if n := v.Conversations.Len(); n != 1 {
		t.Fatalf("%d conversations, want 1", n)
	}
	for row := range v.Conversations.All() {
		if row.Messages.OutboundMs == 0 || row.Messages.Unread != 0 || len(row.Attributes) != 1 || !strings.HasPrefix(row.Attributes[0].Value, "https://desk.example.com/") {
			t.Errorf("the answer or the address is missing: %+v %v", row.Messages, row.Attributes)
		}
	}
}

// TestDeliveriesInAnyOrder delivers many messages from several customers, each twice, in batches and in any
// order. The result must be one conversation per customer.
func TestDeliveriesInAnyOrder(t *testing.T) {
	p := newConnectorFixture(t)
	p.putConnector(t, "whatsapp", "")
	const customers, messages = 20, 200
	var bodies []string
	for n := range messages {
		body := whatsAppMessage(n, fmt.Sprintf(`"from":"49155500%05d","from_user_id":"DE.1%02d"`, n%customers, n%customers))
		bodies = append(bodies, body, body)
	}
	rand.Shuffle(len(bodies), func(i, j int) { bodies[i], bodies[j] = bodies[j], bodies[i] })
	for _, body := range bodies {
		p.wantDeliveryStatus(t, "whatsapp", body, 200)
	}
	p.wantDeliveryStatus(t, "whatsapp", deliverySample(t, "whatsapp-batch.json"), 200)
	v, total := p.View(0), uint32(0)
	for row := range v.Conversations.All() {
		total += row.Messages.Unread
	}
	// The batch has messages from two customers and a reply to a third.
	if n := v.Conversations.Len(); n != customers+3 || total != messages+2 {
		t.Errorf("%d conversations with %d messages, want %d with %d", n, total, customers+3, messages+2)
	}
}

// TestNewSecretCountsAtOnce matters because a node does not read the state for every delivery.
func TestNewSecretCountsAtOnce(t *testing.T) {
	p := newConnectorFixture(t)
	body := deliverySample(t, "telegram-message.json")
	for _, secret := range []string{"first", "second", "third"} {
		p.mustPut(t, "/v1/connectors/bot", fmt.Sprintf(`{"name":"Bot","kind":"telegram","inbox":"support","secrets":{"secret_token":%q}}`, secret))
		if r := doRequest(p, "POST", "/v1/connectors/bot/deliveries", body, "X-Telegram-Bot-Api-Secret-Token", secret); r.status != 200 {
			t.Errorf("with the %s secret: %d %s", secret, r.status, r.body)
		}
	}
}

// deleteUsedInbox deletes a connector's inbox, as earlier releases allowed.
func (p connectorFixture) deleteUsedInbox(t *testing.T, id string) {
	t.Helper()
	p.mu.Lock()
	level := p.state.FeatureLevel
	p.mu.Unlock()
	p.setFeatureLevel(min(level, feature.ConnectorsHoldInbox.Level()-1))
	if got := doRequest(p, "DELETE", "/v1/inboxes/"+id, ""); got.status >= http.StatusMultipleChoices {
		t.Fatalf("delete inbox %s: %s", id, got.body)
	}
	p.setFeatureLevel(level)
}
