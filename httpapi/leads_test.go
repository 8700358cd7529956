package httpapi

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestLeadTemplatesFitTheFeatureLevel(t *testing.T) {
	for level, keepsOpen := range map[uint32]bool{7: false, store.MaxFeatureLevel: true} {
		m := newFakeCluster(t)
		m.state.FeatureLevel = level
		h := newHandler(t, m)
		for _, template := range []string{"form-leads?team=t&form=demo", "qualified-leads?team=t"} {
			if r := doRequest(h, "GET", "/v1/rules/templates/"+template, ""); r.status != 200 || strings.Contains(r.body, `"keep_open":true`) != keepsOpen {
				t.Errorf("level %d: %d %s", level, r.status, r.body)
			}
		}
	}
}

func TestSpeedToLead(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	lead := func(contact string, keepOpen bool) string {
		doRequest(h, "PUT", "/v1/contacts/"+contact, `{"name":"L"}`)
		var made struct{ Conversation struct{ ID string } }
		r := doRequest(h, "POST", "/v1/contacts/"+contact+"/assign", fmt.Sprintf(`{"team":"t","keep_open":%t}`, keepOpen))
		if err := json.Unmarshal([]byte(r.body), &made); err != nil {
			t.Fatal(r.body, err)
		}
		return "/v1/conversations/" + made.Conversation.ID
	}
	worked, junk := lead("worked", true), lead("junk", true)
	lead("ignored", true)
	lead("plain", false)
	sendCustomerMessages(t, h, "i", 0, 1)
	m.nowMs += 90_000
	doRequest(h, "POST", worked+"/worked", "")
	doRequest(h, "POST", junk+"/close", "")
	all := getReport[waitingReportJSON](t, h, "/v1/reports/waiting?team=t").All
	if speed := all.ToLead; all.Leads != 4 || all.Silent != 1 || speed.Count != 2 || speed.Ongoing != 1 || *speed.Median < 90 || all.FirstReply.Ongoing != 2 {
		t.Errorf("%+v", all)
	}
}

func TestTimelineNamesOnlyRealOwnerChanges(t *testing.T) {
	p := newFixtureWithPreviews(t)
	p.mustPut(t, "/v1/agents/ana", `{"name":"Ana"}`)
	p.mustPut(t, "/v1/inboxes/i", `{"name":"I","assignment":{"mode":"default_assignee","agent":"chris"}}`)
	p.mustPut(t, "/v1/contacts/p", `{"name":"P"}`)
	p.mustPut(t, "/v1/rules/r", `{"name":"R","on":{"on":"tag_applied"},"steps":[{"assign":{"agent":"ana"}}]}`)
	doRequest(p, "POST", "/v1/rules/r/publish", "")
	doRequest(p, "POST", "/v1/conversations", `{"id":"c","inbox":"i","contact":"p"}`)
	p.mustPut(t, "/v1/contacts/p/tags/vip", "")
	wantTexts(t, doRequest(p, "GET", "/v1/conversations/c/story?text", "").body, "to Ana", "!no longer owns")
	p.mustPut(t, "/v1/contacts/p/owner", `{"agent":"ana"}`)
	doRequest(p, "DELETE", "/v1/contacts/p/owner", "")
	wantTexts(t, doRequest(p, "GET", "/v1/conversations/c/story?text", "").body, "Ana no longer owns")
}
