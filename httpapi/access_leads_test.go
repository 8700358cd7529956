package httpapi

import (
	"net/http"
	"regexp"
	"testing"
)

func TestAccessListsCoverLeads(t *testing.T) {
	for _, formMode := range formModes {
		t.Run(formMode, func(t *testing.T) {
			c := newClientsFixture(t, formMode, false)
			id := c.ids["leadnorth"]
			lead, contact := "/v1/conversations/"+id, "/v1/contacts/"+c.ids["sendernorth"]
			for _, by := range []string{"south-agent", "south-boss", "supervisor"} {
				for _, list := range []string{"conversations", "conversations?kind=lead&sort=-activity", "views/all/conversations", "decisions"} {
					wantTexts(t, c.mustSend(by, "GET /v1/"+list).body, `!"`+id+`"`)
				}
				c.wantStatus(by, "GET "+lead, http.StatusNotFound)
				c.wantStatus(by, "PUT "+lead+`/assignee {"agent":"south-agent"}`, http.StatusNotFound)
				c.wantStatus(by, "POST "+lead+"/close", http.StatusNotFound)
				c.wantStatus(by, "PUT "+contact+`/owner {"agent":"south-agent"}`, http.StatusForbidden)
			}
			c.mustSend("north-boss", "POST "+lead+"/close")
			c.wantStatus("south-boss", "POST "+contact+"/erase", http.StatusForbidden)
			c.wantStatus("south-boss", "POST "+contact+`/merge {"from":"south-customer"}`, http.StatusForbidden)
			c.mustSend("north-boss", "POST "+contact+"/erase")

			c.reset()
			c.mustSend("admin", "PUT "+lead+`/assignee {"agent":"south-agent"}`)
			wantTexts(t, c.mustSend("south-agent", "GET /v1/views/mine/conversations").body, `"`+id+`"`)
			c.mustSend("south-agent", "GET "+lead, "POST "+lead+"/close")
		})
	}
}

func TestLeadsCountOnlyWithAccess(t *testing.T) {
	for _, formMode := range formModes {
		c := newClientsFixture(t, formMode, false)
		c.wantCountsOnlyForAdmin("south-boss", func() { c.submitForm("north", "another@forms.example") },
			"conversations/count", "views/all/count", "reports/waiting", "reports/turns", "reports/overview", "agents/north-agent/holdings")
	}
}

func TestLeadNoticesNeedAccess(t *testing.T) {
	for _, formMode := range formModes {
		c := newClientsFixture(t, formMode, false)
		c.mustSend("admin", `PUT /v1/teams/north-team/members/south-away`, `PATCH /v1/teams/north-team {"auto_assign":false}`)
		lead := c.submitForm("north", "another@forms.example")
		wantTexts(t, c.mustSend("admin", "GET /v1/agents/north-away/notifications").body, lead)
		wantTexts(t, c.mustSend("admin", "GET /v1/agents/south-away/notifications").body, "!"+lead)
	}
}

// TestWorkInOneInboxLeavesHiddenLeadAlone gives a customer of south a lead with north, which a shared agent holds.
func TestWorkInOneInboxLeavesHiddenLeadAlone(t *testing.T) {
	for _, formMode := range formModes {
		c := newClientsFixture(t, formMode, false)
		lead := c.submitForm("north", "south@firm.example")
		c.mustSend("admin", "PUT /v1/conversations/"+lead+`/assignee {"agent":"shared"}`)
		before := c.conversationsOfNorth()
		c.mustSend("south-admin", `POST /v1/conversations/south-pooled/messages {"id":"m","direction":"outbound"}`,
			`POST /v1/inboxes/south-inbox/forms {"form":"f","from":{"address":"south@firm.example"}}`)
		if after := c.conversationsOfNorth(); after != before {
			t.Errorf("%s: north had\n%sand has\n%s", formMode, before, after)
		}
	}
}

func TestRuleOfSupervisorSkipsHiddenForms(t *testing.T) {
	for _, formMode := range formModes {
		c := newClientsFixture(t, formMode, false)
		const rule = `{"name":"R","on":{"on":"form_submitted"},"steps":[{"assign":{"team":"south-experts","keep_open":true}}]}`
		c.mustSend("south-boss", `PUT /v1/rules/all `+rule, `POST /v1/rules/all/publish`, `PUT /v1/rules/order {"rules":["all"]}`)
		for client, team := range map[string]string{"north": "north-team", "south": "south-experts"} {
			lead := c.submitForm(client, "another@"+client+"-forms.example")
			wantTexts(t, c.mustSend("admin", "GET /v1/conversations/"+lead).body, `"team":"`+team+`"`)
		}
	}
}

// TestHiddenLeadDoesNotFollowOwner lets south's inbox choose an owner for a contact whose lead with north is queued.
func TestHiddenLeadDoesNotFollowOwner(t *testing.T) {
	for _, keepOpen := range []string{"true", "false"} {
		c := newClientsFixture(t, "rules", false)
		c.mustSend("admin", `PATCH /v1/rules/north-forms {"steps":[{"assign":{"team":"north-experts","keep_open":`+keepOpen+`}}]}`,
			`POST /v1/rules/north-forms/publish`, `PATCH /v1/inboxes/south-inbox {"assignment":{"set_owner":"first_assignee"}}`)
		lead := "GET /v1/conversations/" + c.submitForm("north", "south@firm.example")
		c.mustSend("south-agent", `POST /v1/conversations {"inbox":"south-inbox","contact":"south-customer"}`)
		wantTexts(t, c.mustSend("admin", "GET /v1/contacts/south-customer").body, `"owner":"south-agent"`)
		wantTexts(t, c.mustSend("admin", lead).body, `"status":"open"`, `"assignee":null`)
		c.mustSend("admin", `PUT /v1/contacts/south-customer/owner {"agent":"south-away"}`)
		wantTexts(t, c.mustSend("admin", lead).body, `"status":"open"`, `"assignee":null`)
	}
}

var countField = regexp.MustCompile(`"(count|came|turns|open|waiting|leads|total)":\d+`)

// wantCountsOnlyForAdmin checks that a change alters the counts at each path for an admin, but not for the caller.
func (c *accessFixture) wantCountsOnlyForAdmin(by string, change func(), paths ...string) {
	c.t.Helper()
	counts := func(by, path string) (text string) {
		for _, field := range countField.FindAllString(c.mustSend(by, "GET /v1/"+path).body, -1) {
			text += field + " "
		}
		return text
	}
	ofCaller, ofAdmin := map[string]string{}, map[string]string{}
	for _, path := range paths {
		ofCaller[path], ofAdmin[path] = counts(by, path), counts("admin", path)
	}
	change()
	for _, path := range paths {
		if now := counts(by, path); now != ofCaller[path] {
			c.t.Errorf("%s as %s:\nwas %s\nis  %s", path, by, ofCaller[path], now)
		}
		if counts("admin", path) == ofAdmin[path] {
			c.t.Errorf("%s does not count the change at all", path)
		}
	}
}
