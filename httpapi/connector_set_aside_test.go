package httpapi

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestSetAsideItemIsListedAndRecovered(t *testing.T) {
	p := newConnectorFixtureAtMaxFeatureLevel(t)
	p.putConnector(t, "email", "")
	for _, sender := range []string{"buyer@firm.example", "news@shop.example"} {
		mail := "From: " + sender + "\nTo: support@acme.example\nMessage-ID: <" + sender + ">\nAuto-Submitted: auto-generated\n\nSECRET TEXT"
		p.wantDeliveryStatus(t, "email", mail, http.StatusOK)
	}
	connector, _ := p.View(0).Connectors.ByID("email")
	item := p.View(0).SetAside.OfConnector(connector.Handle).Items[0].ID
	const list = "/v1/connectors/email/set-aside"
	for _, step := range []struct {
		method, path, body string
		status             int
		want               string
	}{
		{"GET", "/v1/connectors/email", "", 200, `"failed_items":0,"set_aside":[{"reason":"generated_mail","count":2}]`},
		{"GET", list, "", 200, `"reason":"generated_mail","inbox":"support","sender":"buyer@firm.example"`},
		{"GET", "/v1/set-aside", "", 200, `{"id":"email","name":"X","new":2}`},
		{"POST", list + "/recover", `{"item":"` + item + `"}`, 201, `"opened":true`},
		{"POST", list + "/recover", `{"item":"` + item + `"}`, 404, "there is no item"},
		{"GET", list, "", 200, `"address":"buyer@firm.example","accepted":true`},
		{"POST", list + "/senders", `{"address":"Buyer@Firm.example","accepted":false}`, 200, `"connector":"email"`},
		{"GET", list, "", 200, `"senders":[{"address":"Buyer@Firm.example","accepted":false`},
		{"POST", list + "/senders", `{"address":"portal.example","accepted":true}`, 400, "whole domains cannot be accepted"},
		{"POST", list + "/senders", `{"address":"@portal.example","accepted":true}`, 400, `"pointer":"/address"`},
		{"POST", list + "/senders", `{"address":"*@portal.example","accepted":true}`, 400, `"pointer":"/address"`},
		{"POST", list + "/senders", `{"address":"telegram:12345","accepted":true}`, 200, `"connector":"email"`},
		{"POST", list + "/review", `{}`, 200, `"connector":"email"`},
		{"GET", "/v1/set-aside", "", 200, `"connectors":[]`},
		{"POST", "/v1/set-aside/erase", `{"address":"NEWS@shop.example"}`, 200, `"erased":true`},
		{"GET", list, "", 200, `"items":[]`},
	} {
		if r := doRequest(p, step.method, step.path, step.body); r.status != step.status || !strings.Contains(r.body, step.want) {
			t.Errorf("%+v: %d %s", step, r.status, r.body)
		}
	}
}

func TestSetAsideItemsNeedASupervisorOfTheInbox(t *testing.T) {
	c := newClientsFixture(t, "assign", false)
	c.secrets["on-call"] = c.secretOf(t, c.mustSend("admin", `PUT /v1/tokens/on-call {"name":"T","role":"operator"}`))
	for by, want := range map[string]bool{
		"admin": true, "south-boss": true, "north-boss": false, "south-agent": false, "south-auditor": false, "on-call": false,
	} {
		for _, path := range []string{"/v1/connectors/south-connector/set-aside", "/v1/set-aside"} {
			body := c.send(by, "GET "+path).body
			if got := strings.Contains(body, "south-stranger") || strings.Contains(body, `"id":"south-connector"`); got != want {
				t.Errorf("%s sees the item in %s: %t, want %t", by, path, got, want)
			}
		}
	}
	for _, by := range []string{"south-auditor", "on-call"} {
		c.wantStatus(by, "GET /v1/connectors/south-connector/set-aside", http.StatusForbidden)
		c.wantStatus(by, "GET /v1/set-aside", http.StatusForbidden)
	}
	c.wantStatus("north-boss", `POST /v1/connectors/south-connector/set-aside/recover {"item":"south-item"}`, http.StatusNotFound)
	c.wantStatus("north-boss", `POST /v1/connectors/south-connector/set-aside/senders {"address":"a@b.example"}`, http.StatusForbidden)
	c.wantStatus("north-boss", `POST /v1/set-aside/erase {"address":"south-stranger@firm.example"}`, http.StatusForbidden)
	c.mustSend("north-boss", `POST /v1/connectors/south-connector/set-aside/review {}`)
	connector, _ := c.View(0).Connectors.ByID("south-connector")
	if item := c.View(0).SetAside.OfConnector(connector.Handle).Items[0]; item.Reviewed || item.Reason != store.AsideGeneratedMail {
		t.Errorf("another inbox's supervisor has changed the item: %+v", item)
	}
}
