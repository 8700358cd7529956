package httpapi

import (
	"fmt"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/internal/integrations"
)

// TestTwilioSignedURLBehindProxy covers a proxy that calls the node at a different URL from the one that is
// configured at Twilio, which is the URL that Twilio signs.
func TestTwilioSignedURLBehindProxy(t *testing.T) {
	const path = "/v1/connectors/twilio/deliveries"
	for name, c := range map[string]struct {
		entered, setting, host string
		headers                []string
		refused                string
	}{
		"no proxy":                         {entered: "https://rondo.example", host: "rondo.example"},
		"no encryption":                    {entered: "http://rondo.example", host: "rondo.example"},
		"another port":                     {entered: "https://rondo.example:8443", host: "rondo.example:8443"},
		"the usual port":                   {entered: "https://rondo.example:443", host: "rondo.example"},
		"a proxy that keeps the host":      {entered: "https://rondo.example", host: "rondo.example", headers: []string{"X-Forwarded-Proto", "https"}},
		"a proxy that passes the host on":  {entered: "https://rondo.example", host: "10.0.0.5:4600", headers: []string{"X-Forwarded-Host", "rondo.example"}},
		"two proxies":                      {entered: "https://rondo.example", host: "10.0.0.5:4600", headers: []string{"X-Forwarded-Host", "rondo.example, inner.example"}},
		"a proxy that passes the port on":  {entered: "https://rondo.example:8443", host: "rondo.example", headers: []string{"X-Forwarded-Port", "8443"}},
		"a proxy that tells nothing":       {entered: "https://rondo.example", host: "10.0.0.5:4600", refused: "set the connector's address"},
		"a proxy that tells nothing, set":  {entered: "https://rondo.example", host: "10.0.0.5:4600", setting: "https://rondo.example" + path},
		"a path of the proxy's":            {entered: "https://acme.example/rondo", host: "10.0.0.5:4600", setting: "https://acme.example/rondo" + path},
		"a setting that is something else": {entered: "https://rondo.example", host: "rondo.example", setting: "https://old.example" + path, refused: "https://old.example" + path},
	} {
		t.Run(name, func(t *testing.T) {
			p := newConnectorFixture(t)
			p.mustPut(t, "/v1/connectors/twilio", fmt.Sprintf(`{"name":"X","kind":"twilio","inbox":"support","settings":{"address":%q},"secrets":{"auth_token":%q}}`, c.setting, deliverySecret))
			body := deliverySample(t, "twilio-sms.form")
			r := httptest.NewRequest("POST", "http://"+c.host+path, strings.NewReader(body))
			connectors.Sign(connectors.Twilio{}, &connectors.Delivery{Address: c.entered + path, Header: r.Header, Body: []byte(body)}, connectors.Secrets{"auth_token": {deliverySecret}})
			for i := 0; i < len(c.headers); i += 2 {
				r.Header.Set(c.headers[i], c.headers[i+1])
			}
			w := httptest.NewRecorder()
			p.ServeHTTP(w, r)
			if taken := w.Code == 200; taken != (c.refused == "") || !strings.Contains(w.Body.String(), c.refused) {
				t.Errorf("%d %s", w.Code, w.Body)
			}
		})
	}
}

// TestNodeWithoutKey checks that a node forwards a delivery that it cannot verify to another node. If no
// node can verify it, the provider gets a retryable error.
func TestNodeWithoutKey(t *testing.T) {
	p := newConnectorFixture(t)
	keys, err := keyring.Load(filepath.Join(t.TempDir(), "secrets.key"))
	if err != nil {
		t.Fatal(err)
	}
	s := &peerNetwork{nodes: map[store.NodeID]*peerNode{"n1": {}, "n2": {}, "n3": {}}, down: map[store.NodeID]bool{"n3": true}}
	for id, trust := range map[store.NodeID]Trust{"n1": {Keys: keys}, "n2": {Keys: newTestKeys(t)}} {
		trust.Neighbours = fakeNeighbours{s, id}
		h, err := New(Options{Cluster: p.fakeCluster, Version: "test", Trust: trust})
		if err != nil {
			t.Fatal(err)
		}
		if p.Handler = h; id == "n2" {
			p.putConnector(t, "whatsapp", "")
			p.putConnector(t, "twilio", "")
		}
		s.nodes[id].Handler = h
	}
	p.Handler = s.nodes["n1"].Handler
	p.wantDeliveryStatus(t, "whatsapp", whatsAppMessage(1, `"from":"4915550000111"`), 200)
	if w := p.deliver(t, "twilio", deliverySample(t, "twilio-sms.form"), time.Now()); w.Code != 200 || w.Body.String() != "<Response/>" || !strings.HasPrefix(w.Header().Get("Content-Type"), "text/xml") {
		t.Errorf("another node's answer arrives as %d %q %v", w.Code, w.Body, w.Header())
	}
	if r := doRequest(p, "POST", "/v1/connectors/whatsapp/deliveries", "{}", "X-Hub-Signature-256", "sha256=00"); r.status != 401 {
		t.Errorf("with a wrong signature: %d %s", r.status, r.body)
	}
	if n := p.View(0).Conversations.Len(); n != 1 {
		t.Errorf("%d conversations, want one of the same number", n)
	}
	s.down["n2"] = true
	if w := p.deliver(t, "whatsapp", whatsAppMessage(2, `"from":"4915550000111"`), time.Now()); w.Code != 503 || w.Header().Get("Retry-After") == "" {
		t.Errorf("where no node has the key: %d %s", w.Code, w.Body)
	}
}

// TestDeliveriesAreCounted checks the counts by connector and result, and the cap on unknown event types.
func TestDeliveriesAreCounted(t *testing.T) {
	p := newConnectorFixture(t)
	registry := prometheus.NewRegistry()
	h, err := New(Options{Cluster: p.fakeCluster, Version: "test", Registry: registry, MetricsHandler: promhttp.HandlerFor(registry, promhttp.HandlerOpts{}), Trust: Trust{Keys: newTestKeys(t)}})
	if err != nil {
		t.Fatal(err)
	}
	p.Handler = h
	p.putConnector(t, "telegram", "")
	p.wantDeliveryStatus(t, "telegram", deliverySample(t, "telegram-message.json"), 200)
	for i := range integrations.MaxUnknownTypes + 10 {
		p.wantDeliveryStatus(t, "telegram", fmt.Sprintf(`{"update_id":1,"news_%d":{}}`, i), 200)
	}
	p.wantDeliveryStatus(t, "telegram", "no JSON", 400)
	doRequest(p, "POST", "/v1/connectors/telegram/deliveries", "{}")
	doRequest(p, "GET", "/v1/connectors/telegram/deliveries", "")
	doRequest(p, "GET", "/v1/connectors/telegram/deliveries?token=x", "", "Accept", "text/html,*/*")
	doRequest(p, "GET", "/v1/connectors/telegram/deliveries?Body=Hello", "")
	metrics := doRequest(p, "GET", "/metrics", "").body
	for result, n := range map[string]int{
		"taken": integrations.MaxUnknownTypes + 11, "unreadable": 1, "not_signed": 1, "spam": 2, "wrong_method": 1, "wrong_signature": 0,
	} {
		if line := fmt.Sprintf(`rondo_connector_deliveries_total{connector="telegram",kind="telegram",result=%q} %d`, result, n); !strings.Contains(metrics, line+"\n") {
			t.Errorf("there is no %s", line)
		}
	}
	if n := strings.Count(metrics, "\nrondo_connector_unknown_events_total{"); n != integrations.MaxUnknownTypes+1 {
		t.Errorf("%d series of unknown types, want %d", n, integrations.MaxUnknownTypes+1)
	}
}
