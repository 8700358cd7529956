package httpapi

import (
	"net/http"
	"testing"
	"time"
)

const (
	onSouthForm  = `"on":{"on":"form_submitted","inbox":"south-pool"}`
	onHotTag     = `"on":{"on":"tag_applied","tag":"hot"}`
	toSouthTeam  = `[{"assign":{"team":"south-team"}}]`
	inNorthInbox = `{"field":"conversation.inbox","op":"is","value":"north-inbox"}`
)

func (c *accessFixture) publishRule(by, body string) {
	c.t.Helper()
	c.mustSend(by, `PUT /v1/rules/r {"name":"R",`+body+`}`, `POST /v1/rules/r/publish`)
}

// submitToSouthPool submits a form with the tag hot, and returns its lead as south's agent reads it.
func (c *accessFixture) submitToSouthPool(address string) string {
	c.t.Helper()
	r := c.mustSend("admin", `POST /v1/inboxes/south-pool/forms {"form":"f","tags":["hot"],"from":{"address":"`+address+`"}}`)
	return c.mustSend("south-agent", "GET "+leadPathOf(c.t, r)).body
}

func TestFormRulesIgnoreOtherClientsConversations(t *testing.T) {
	c := newClientsFixture(t, "assign", false)
	for _, body := range []string{
		onSouthForm + `,"steps":` + toSouthTeam,
		onHotTag + `,"steps":` + toSouthTeam,
		onHotTag + `,"when":{"not":` + inNorthInbox + `},"steps":` + toSouthTeam,
		onHotTag + `,"steps":[{"branch":{"if":{"not":` + inNorthInbox + `},"then":` + toSouthTeam + `}}]`,
	} {
		for _, setUp := range []struct{ publisher, isolated string }{{"south-boss", "false"}, {"south-boss", "true"}, {"admin", "true"}} {
			c.reset()
			c.publishRule(setUp.publisher, body)
			c.mustSend("admin", `PUT /v1/access/settings {"isolate_inboxes":`+setUp.isolated+`}`)
			for _, address := range []string{"north@forms.example", "north@firm.example"} { // a lead, and a conversation
				wantTexts(t, c.submitToSouthPool(address), `"south-agent"`, "!no_rule")
			}
		}
	}
}

func TestFormRuleTrialReadsNoHiddenConversation(t *testing.T) {
	c := newClientsFixture(t, "assign", false)
	c.mustSend("south-boss", `PUT /v1/rules/r {"name":"R",`+onSouthForm+
		`,"when":{"field":"conversation.inbox","op":"is","value":"south-inbox"},"steps":`+toSouthTeam+`}`)
	const trial = `POST /v1/rules/r/test {"inbox":"south-pool","contact":"shared"}`
	c.expect("admin", trial, http.StatusOK, "north-pool")
	c.expect("south-boss", trial, http.StatusOK, "!north")
}

func TestLeadStaysOpenIfPublisherLosesAccess(t *testing.T) {
	c := newClientsFixture(t, "assign", false)
	for _, trigger := range []string{onSouthForm, onHotTag} {
		c.reset()
		c.publishRule("south-boss", trigger+`,"steps":`+toSouthTeam)
		c.mustSend("admin", `DELETE /v1/inboxes/south-pool/access/south-boss`)
		wantTexts(t, c.submitToSouthPool("kim@example.com"), `"status":"open"`, "no_rule", `"team":"shared"`)
		c.mustSend("admin", `POST /v1/rules/r/publish`)
		wantTexts(t, c.submitToSouthPool("lou@example.com"), `"south-agent"`, "!no_rule")
	}
}

func TestLeadStaysOpenAfterAnotherRuleHasWaited(t *testing.T) {
	c := newClientsFixture(t, "assign", false)
	c.publishRule("south-boss", onSouthForm+`,"when":{"field":"contact.tags","op":"has","value":"hot"},"steps":`+toSouthTeam)
	c.mustSend("admin", `DELETE /v1/inboxes/south-pool/access/south-boss`,
		`PUT /v1/rules/wait {"name":"W",`+onSouthForm+`,"steps":[{"wait":{"seconds":5}},{"add_tag":{"tag":"t","of":"contact"}}]}`,
		`POST /v1/rules/wait/publish`,
		`POST /v1/inboxes/south-pool/forms {"form":"f","tags":["hot"],"from":{"address":"kim@example.com"}}`)
	c.advanceTime(10 * time.Second)
	c.expect("south-agent", `GET /v1/conversations?status=open`, http.StatusOK, "no_rule")
}

func TestWarningsIfPublisherLosesAccess(t *testing.T) {
	c := newClientsFixture(t, "assign", true)
	const revoke, warning = `DELETE /v1/inboxes/south-pool/access/south-boss`, "its publisher has no access"
	for _, requests := range [][]string{
		{revoke},
		{`DELETE /v1/agents/south-boss`},
		{`PUT /v1/groups/south-group/members/south-boss`, revoke, `DELETE /v1/groups/south-group/members/south-boss`},
		{`PUT /v1/access/settings {"restrict_supervisors":false}`, revoke, `PUT /v1/access/settings {"restrict_supervisors":true}`},
		{revoke, `POST /v1/rules/r/pause`, `POST /v1/rules/r/resume`},
	} {
		c.reset()
		c.publishRule("south-boss", onSouthForm+`,"steps":`+toSouthTeam)
		wantTexts(t, c.mustSend("admin", requests...).body, warning)
		c.expect("admin", `GET /v1/rules/r/lint`, http.StatusOK, warning)
		c.expect("admin", `POST /v1/rules/r/publish`, http.StatusOK, "!"+warning)
		c.expect("admin", `GET /v1/rules/r/lint`, http.StatusOK, "!"+warning)
	}
}
