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
