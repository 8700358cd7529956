package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/rest"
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

func TestBotReportCountsAutomaticAnswers(t *testing.T) {
	h := newHandlerWithQueues(t)
	doRequest(h, "PUT", "/v1/agents/robo", `{"name":"Robo","kind":"bot"}`)
	doRequest(h, "PUT", "/v1/inboxes/chat", `{"name":"Chat","assignment":{"mode":"manual","bot":"robo"}}`)
	for id, actor := range map[string]string{"answered": "agent:robo", "greeted": "system:channel"} {
		path := "/v1/conversations/" + id
		doRequest(h, "POST", "/v1/conversations", fmt.Sprintf(`{"id":%q,"inbox":"chat","from":{"address":"%[1]s@example.com"}}`, id))
		message := fmt.Sprintf(`{"id":%q,"direction":"outbound","automatic":true}`, id)
		if r := doRequest(h, "POST", path+"/messages", message, rest.ActorHeader, actor); r.status != http.StatusOK {
			t.Fatalf("the message of %s: got %d %s, want 200", actor, r.status, r.body)
		}
		doRequest(h, "POST", path+"/close", "")
	}
	const want = `"bot":{"resolved":1,"closed_unanswered":1,`
	if got := doRequest(h, "GET", "/v1/reports/waiting", "").body; !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestHandoffAfterTransferWarnsOfDroppedValues(t *testing.T) {
	c := newBotFixture(t, "kim")
	const handoff = "POST /v1/conversations/kim/handoff "
	const values = `"requires":{"language":"es"},"attributes":{"order":"77"}`
	c.mustSend("admin", `PUT /v1/conversations/kim/team {"team":"sales",`+values+`}`)
	c.expect("admin", handoff+`{}`, http.StatusOK, "!warnings")
	c.expect("admin", handoff+`{`+values+`}`, http.StatusOK, "!warnings")
	c.expect("admin", handoff+`{"requires":{"language":"de"},"attributes":{"order":"77","plan":"pro"}}`, http.StatusOK,
		"value_not_applied", "requires: ignored", "attributes: ignored plan,", "pass them to the transfer")
}

func TestNoteAcceptsTypedText(t *testing.T) {
	c := newBotFixture(t, "kim")
	c.mustSend("admin", `POST /v1/conversations/kim/notes {"id":"n","text":"Damaged.\r\nOrder\t77\rKim"}`)
	c.expect("admin", "GET /v1/conversations/kim/story", http.StatusOK, `"bot_note":"Damaged.\nOrder 77\nKim"`)
}
