package httpapi

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/contract"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

// A responseChecker validates each distinct response against the OpenAPI document. A nil one checks nothing.
type responseChecker struct {
	t       *testing.T
	checker *contract.Checker
	seen    map[string]bool
}

func newResponseChecker(t *testing.T) *responseChecker {
	return &responseChecker{t, store.Must(loadContract()), map[string]bool{}}
}

func (c *responseChecker) check(method, path string, r testResponse) {
	if c == nil || c.seen[method+path+r.body] {
		return
	}
	c.seen[method+path+r.body] = true
	err := c.checker.CheckResponse(contract.Exchange{
		Request:      httptest.NewRequest(method, path, nil),
		Status:       r.status,
		Header:       r.header,
		ResponseBody: []byte(r.body),
		BodyUnread:   !rest.IsJSON(r.header.Get("Content-Type")),
	})
	if err != nil {
		c.t.Errorf("%.900s", err)
	}
}

// TestResponsesToNarrowTokens sends every route with a token that has only that route's permission.
func TestResponsesToNarrowTokens(t *testing.T) {
	tier.Require(t, tier.CI)
	w := newIsolationWalk(t, "assign")
	w.contract = newResponseChecker(t)
	succeeded := map[string]bool{}
	for _, rt := range routes {
		if rt.Kind == rest.KindStream || rt.Kind == rest.KindBatch || rt.RequiredPermission().IsPublic() || rt.ID == "testWebhook" {
			continue
		}
		base := w.base
		w.createToken("admin", "narrow", `"permissions":["`+rt.Permission+`"]`)
		w.mustSend("admin", walkPreparations[rt.Method+" "+rt.Path]...)
		w.base = w.Copy()
		for _, request := range w.requestsOf(rt) {
			if w.send("narrow", request).status < 300 {
				succeeded[rt.ID] = true
			}
			w.reset()
		}
		w.base = base
		w.reset()
	}
	if len(succeeded) < 200 {
		t.Errorf("only %d operations succeeded, so the test proves little", len(succeeded))
	}
}

func TestNullFieldsMatchTheDocument(t *testing.T) {
	tier.Require(t, tier.CI)
	c := newIntakeFixture(t)
	c.contract = newResponseChecker(t)
	c.createToken("admin", "client", `"role":"integration","inboxes":["web"]`)
	c.mustSend("admin", `PUT /v1/agents/ana/presence {"status":"away"}`, `POST /v1/inboxes/web/messages {"id":"m",`+fromKim+`}`,
		`DELETE /v1/teams/sales/members/ana`, `PATCH /v1/inboxes/web {"access":[{"agent":"ben"}]}`,
		`PUT /v1/access/settings {"isolate_inboxes":true,"restrict_supervisors":true}`)
	c.expect("client", "GET /v1/decisions", http.StatusOK, `"passed_over":[{"agent":null`)
	var presets struct{ Items []struct{ Name string } }
	c.decode("GET /v1/presets", &presets)
	c.expect("admin", "GET /v1/presets/"+presets.Items[0].Name, http.StatusOK, `"changes":null`)
}

func TestWebhookBodiesMatchTheDocument(t *testing.T) {
	tier.Require(t, tier.CI)
	doc := loadOpenAPI(t)
	wantTexts(t, string(store.Must(json.Marshal(doc.Extensions["x-webhooks"]))), `schemas/Event"`, `schemas/RuleStepRequest"`)
	schema := doc.Components.Schemas["Event"].Value
	state := newIsolationWalk(t, "assign").Copy()
	row := store.Webhook{ID: "crm", Format: store.WebhookFormat{Details: true, Answers: true}}
	row.Assignments, row.Owners = true, true
	bodies := [][]byte{RenderWebhookTestEvent(state, row, "test-1", state.NowMs)}
	for rec := range state.Records.From(store.RecordID{}) {
		bodies = append(bodies, render.RenderAssignment(state, rec, row))
	}
	for _, body := range bodies {
		var event any
		if err := json.Unmarshal(body, &event); err != nil {
			t.Fatal(err)
		}
		if err := schema.VisitJSON(event); err != nil {
			t.Errorf("%.300s in %s", err, body)
		}
	}
}
