package httpapi

import (
	"fmt"
	"net/http"
	"testing"
)

// newBotFixture lets the bot robo answer first in the inbox web. Its messages are sent without an actor.
func newBotFixture(t *testing.T, conversations ...string) *accessFixture {
	c := newIntakeFixture(t)
	c.mustSend("admin", `PUT /v1/agents/robo {"name":"Robo","kind":"bot"}`, `PATCH /v1/inboxes/web {"assignment":{"bot":"robo"}}`)
	for _, id := range conversations {
		c.mustSend("admin", fmt.Sprintf(`PUT /v1/contacts/%s {"name":"C","language":"de-CH"}`, id),
			fmt.Sprintf(`POST /v1/conversations {"id":%q,"inbox":"web","contact":%[1]q}`, id))
	}
	return c
}

func TestBotReport(t *testing.T) {
	c := newBotFixture(t, "solved", "ignored", "passed", "waiting", "ongoing")
	const report = "GET /v1/reports/waiting"
	c.expect("admin", report, http.StatusOK, `!"bot"`)
	c.mustSend("admin",
		`POST /v1/conversations/solved/messages {"id":"m1","direction":"outbound"}`, "POST /v1/conversations/solved/close",
		"POST /v1/conversations/ignored/close",
		`POST /v1/conversations/passed/handoff {"requires":{"language":"es"}}`,
		`POST /v1/conversations/passed/messages {"id":"m2","direction":"outbound"}`,
		`PUT /v1/conversations/waiting/team {"team":"sales"}`,
		"PUT /v1/conversations/solved/tags/invoice", "PUT /v1/conversations/passed/tags/invoice")

	const figures = `"bot":{"resolved":%d,"closed_unanswered":%d,"handed_off":%d,"wait_after_handoff":{"count":%d,"ongoing":%d,`
	for query, want := range map[string]string{
		"":                         fmt.Sprintf(figures, 1, 1, 2, 1, 1),
		"?tag=invoice,other":       fmt.Sprintf(figures, 1, 0, 1, 1, 0),
		"?language=German":         fmt.Sprintf(figures, 1, 1, 1, 0, 1),
		"?language=es,fr":          fmt.Sprintf(figures, 0, 0, 1, 1, 0),
		"?language=de&tag=invoice": fmt.Sprintf(figures, 1, 0, 0, 0, 0),
		"?tag=other":               `"all":{"came":0,`,
		"?only=hours&consistency=stale&max_stale=1h":             `"all":{"came":5,`,
		"?only=hours&consistency=stale&max_stale=1h&tag=invoice": `"all":{"came":2,`,
		"?format=csv": "closed_before_handoff,bot_resolved,bot_closed_unanswered,bot_handed_off,bot_wait_after_handoff,",
	} {
		c.expect("admin", report+query, http.StatusOK, want)
	}
	c.expect("admin", report+"?language=gibberish", http.StatusBadRequest, "language", "such as de or German")

	c.mustSend("admin", `PATCH /v1/inboxes/web {"assignment":{"unanswered_waits":"ignore"}}`)
	c.expect("admin", report, http.StatusOK, fmt.Sprintf(figures, 2, 0, 2, 1, 1))
}

func TestBotNoteNeedsDetails(t *testing.T) {
	c := newBotFixture(t, "kim")
	c.mustSend("admin",
		`PUT /v1/webhooks/crm {"name":"C","url":"https://example.com/","types":["assignment.changed"],"include_details":true}`,
		`POST /v1/conversations/kim/notes {"id":"n","text":"Charged twice"}`, `PUT /v1/conversations/kim/team {"team":"sales"}`)
	const preview, template = "POST /v1/webhooks/crm/preview ", `"body":"\"note {{conversation.bot_note|none}}\""`
	c.expect("admin", "GET /v1/conversations/kim/story", http.StatusOK, `"bot_note":"Charged twice"`)
	c.expect("admin", preview+`{}`, http.StatusOK, `\"bot_note\":\"Charged twice\"`)
	c.expect("admin", preview+`{"draft":{`+template+`}}`, http.StatusOK, "note Charged twice")
	c.expect("admin", preview+`{"draft":{"include_details":false}}`, http.StatusOK, "!Charged")
	c.expect("admin", preview+`{"draft":{"include_details":false,`+template+`}}`, http.StatusBadRequest, "include_details")

	c.mustSend("admin", "POST /v1/contacts/kim/erase")
	c.expect("admin", preview+`{"draft":{`+template+`}}`, http.StatusOK, "!Charged")
}
