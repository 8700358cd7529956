package httpapi

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
)

func TestOmissionLiftsNoRestriction(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	c.wantOmissionsKept()
	c.setFeatureLevel(feature.OmissionsKeep.Level() - 1)
	c.wantOmissionsKept()
}

func (c *accessFixture) wantOmissionsKept() {
	for path, fields := range map[string][2]string{
		"/v1/inboxes/new":  {`"access":[{"agent":"shared"`, `"access":[]`},
		"/v1/contacts/new": {`"blocked":true`, `"blocked":false`},
	} {
		closed, open := fields[0], fields[1]
		c.mustSend("admin", `PUT /v1/inboxes/new {"name":"X","access":[{"agent":"shared"}]}`, `PUT /v1/contacts/new {"name":"X","blocked":true}`)
		put := `{"method":"PUT","path":"` + path + `","body":{"name":"Y"}}`
		requests := []string{"POST /v1/batch " + put, "PUT " + path + ` {"name":"Z"}`}
		if path == "/v1/inboxes/new" { // a change set takes no contacts
			requests = append(requests, `POST /v1/changes {"changes":[`+put+`]}`)
		}
		for _, request := range requests {
			c.mustSend("admin", request)
			c.expect("admin", "GET "+path, http.StatusOK, closed, `!"name":"X"`)
		}
		c.expect("admin", "PUT "+path+` {"name":"Z",`+open+"}", http.StatusOK, open)
	}
}

func TestRecreatedInboxAdmitsNobodyNew(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	const list = `"access":[{"agent":"shared"},{"agent":"gone"}]`
	c.mustSend("admin", `PUT /v1/agents/gone {"name":"G"}`, `PUT /v1/inboxes/hr {"name":"HR",`+list+`}`,
		`POST /v1/conversations {"id":"old","inbox":"hr","from":{"address":"+15550123"}}`, "POST /v1/conversations/old/close {}",
		"DELETE /v1/inboxes/hr")
	c.expect("admin", `PUT /v1/inboxes/hr {"name":"HR","access":[{"agent":"south-boss"}]}`, http.StatusConflict, "id_taken", "omit access")
	c.mustSend("admin", `PUT /v1/inboxes/hr {"name":"HR",`+list+`}`, "DELETE /v1/inboxes/hr", "DELETE /v1/agents/gone")
	for _, body := range []string{`{"name":"HR"}`, `{"name":"HR","access":[]}`} {
		c.expect("admin", "PUT /v1/inboxes/hr "+body, http.StatusCreated, `"access":[{"agent":"shared"`, "!gone")
		c.wantStatus("south-boss", "GET /v1/conversations/old", http.StatusNotFound)
		c.mustSend("admin", "DELETE /v1/inboxes/hr")
	}

	c.mustSend("admin", `PUT /v1/inboxes/unused {"name":"U","access":[{"agent":"shared"}]}`, "DELETE /v1/inboxes/unused")
	c.expect("admin", `PUT /v1/inboxes/unused {"name":"U","access":[{"agent":"south-boss"}]}`, http.StatusCreated, "south-boss")
}

func TestAnswersToARestrictedInboxStayOnTheLead(t *testing.T) {
	for access, onContact := range map[string]string{`[{"agent":"shared"}]`: "!harassment", `[]`: "harassment"} {
		c := newClientsFixture(t, "rules", false)
		c.mustSend("admin", `PUT /v1/inboxes/hr {"name":"HR","access":`+access+`}`,
			`PUT /v1/rules/hr {"name":"HR","on":{"on":"form_submitted","inbox":"hr"},
				"when":{"field":"contact.field.topic","op":"is","value":"harassment"},"steps":[{"assign":{"agent":"shared","keep_open":true}}]}`,
			"POST /v1/rules/hr/publish {}")
		form := c.mustSend("admin", `POST /v1/inboxes/hr/forms {"form":"f","from":{"address":"p@example.com"},"fields":{"topic":"harassment"}}`)
		c.expect("admin", "GET "+leadPathOf(t, form), http.StatusOK, `"assignee":"shared"`, "harassment")
		c.expect("south-boss", "GET /v1/contacts", http.StatusOK, onContact)
	}
}

func TestRestrictedInboxStillRoutesByCompany(t *testing.T) {
	const inbox = `PUT /v1/inboxes/hr {"name":"HR","access":[{"agent":"shared"}]`
	for onContact, setup := range map[string][]string{
		"Acme": {inbox + `,"assignment":{"same_company":{"by":"field"}}}`},
		"!Acme": {inbox + "}", `PUT /v1/rules/hr {"name":"HR","on":{"on":"form_submitted","inbox":"hr"},
			"when":{"field":"contact.account","op":"is","value":"a1"},"steps":[{"assign":{"agent":"shared","keep_open":true}}]}`,
			"POST /v1/rules/hr/publish {}"},
	} {
		c := newClientsFixture(t, "rules", false)
		c.mustSend("admin", `PUT /v1/accounts/a1 {"name":"Acme","owner":"shared"}`, `PUT /v1/agents/shared/presence {"status":"available"}`)
		c.mustSend("admin", setup...)
		form := c.mustSend("admin",
			`POST /v1/inboxes/hr/forms {"form":"f","from":{"address":"p@gmail.com"},"fields":{"company":"Acme","topic":"harassment"}}`)
		c.expect("admin", "GET "+leadPathOf(t, form), http.StatusOK, `"assignee":"shared"`)
		c.expect("south-boss", "GET /v1/contacts", http.StatusOK, onContact, "!harassment")
	}
}

func TestLeaversIDNeedsRestore(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	const restore = `PUT /v1/agents/kim {"name":"Kim","restore":true}`
	c.mustSend("admin", restore, restore, "DELETE /v1/agents/kim")
	c.expect("admin", `PUT /v1/agents/kim {"name":"Kim"}`, http.StatusConflict, "id_taken", "restore")
	c.expect("admin", restore, http.StatusCreated)

	c.setFeatureLevel(feature.ExplicitAgentRestores.Level() - 1)
	c.mustSend("admin", "DELETE /v1/agents/kim", restore)
}
