package httpapi

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/auth/openid"
)

// TestConnectorValidation checks that the error names the field and says what to enter, and that nothing is
// stored.
func TestConnectorValidation(t *testing.T) {
	p := newConnectorFixture(t)
	for name, test := range map[string]struct{ more, pointer, fix string }{
		"a kind nobody knows":   {`"kind":"whatsap"`, "/kind", "telegram"},
		"a setting of another":  {`"kind":"whatsapp","settings":{"own":"a@example.com"}`, "/settings/own", "api, group_agents, address"},
		"a secret of another":   {`"kind":"whatsapp","secrets":{"auth_token":"x"}`, "/secrets/auth_token", "its secrets are app_secret, verify_token"},
		"no address":            {`"kind":"zendesk","settings":{"site":"acme"}`, "/settings/site", "such as https://"},
		"the host alone":        {`"kind":"twilio","settings":{"address":"https://rondo.example.com"}`, "/settings/address", "the full webhook URL"},
		"no word of Telegram's": {`"kind":"telegram","secrets":{"secret_token":"two words"}`, "/secrets/secret_token", "letters, digits"},
		"no addresses":          {`"kind":"email","settings":{"own":"support"}`, "/settings/own", "support@example.com"},
		"an unreadable mapping": {`"kind":"generic","settings":{"mapping":"{"}`, "/settings/mapping", "cannot be parsed"},
		"half a mapping":        {`"kind":"generic","settings":{"mapping":"{}"}`, "/settings/mapping", "where.id"},
		"a word too many":       {`"kind":"chatwoot","settings":{"assignments":"both"}`, "/settings/assignments", "compare or write"},
		"an odd name":           {`"kind":"chatwoot","settings":{"a/b~c":"x"}`, "/settings/a~1b~0c", "unknown name"},
	} {
		r := doRequest(p, "PUT", "/v1/connectors/x", `{"name":"X","inbox":"support",`+test.more+`}`)
		if r.status != 400 || !strings.Contains(r.body, `"pointer":"`+test.pointer+`"`) || !strings.Contains(r.body, test.fix) {
			t.Errorf("%s: %d %s", name, r.status, r.body)
		}
	}
	if r := doRequest(p, "GET", "/v1/connectors/x", ""); r.status != 404 {
		t.Errorf("something was kept: %d %s", r.status, r.body)
	}
	p.mustPut(t, "/v1/connectors/x", `{"name":"X","kind":"chatwoot","inbox":"support","settings":{"site":""},"secrets":{"token":""}}`)
	if r := doRequest(p, "PATCH", "/v1/connectors/x", `{"settings":{"sites":"https://x.example"}}`); r.status != 400 || !strings.Contains(r.body, `"pointer":"/settings/sites"`) {
		t.Errorf("by PATCH: %d %s", r.status, r.body)
	}
}

// TestConnectorWebhookURL checks that the URL is based on the connector's setting, else on the sign-in URL,
// else on the address of the node that serves the request.
func TestConnectorWebhookURL(t *testing.T) {
	p := newConnectorFixture(t)
	p.putConnector(t, "telegram", "")
	want := func(address, from string) {
		t.Helper()
		for _, path := range []string{"/v1/connectors/telegram", "/v1/connectors"} {
			if r := doRequest(p, "GET", path, ""); !strings.Contains(r.body, `"address":"`+address+`","address_from":"`+from+`"`) {
				t.Errorf("%s: %s; want %s from %s", path, r.body, address, from)
			}
		}
	}
	want("http://example.com/v1/connectors/telegram/deliveries", "node")
	company := openid.New(openid.Settings{Issuer: "https://accounts.example.com", RedirectURL: "https://rondo.example.com" + openid.CallbackPath})
	var err error
	if p.Handler, err = New(Options{Cluster: p.fakeCluster, Version: "test", Trust: Trust{OpenID: company}}); err != nil {
		t.Fatal(err)
	}
	want("https://rondo.example.com/v1/connectors/telegram/deliveries", "sign_in")
	p.mustPut(t, "/v1/connectors/telegram", `{"name":"X","kind":"telegram","inbox":"support","settings":{"address":"https://proxy.example.com/in/telegram"}}`)
	want("https://proxy.example.com/in/telegram", "setting")
}
