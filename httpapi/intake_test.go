package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	fromKim    = `"from":{"address":"kim@firm.example"}`
	salesInbox = `{"name":"I","assignment":{"mode":"rotation","team":"sales","forms":"assign"}}`
)

// newIntakeFixture returns a cluster in which Ana and Ben, who speaks Spanish, share the inbox web.
func newIntakeFixture(t *testing.T) *accessFixture {
	c := &accessFixture{t: t}
	c.securedAPI = newSecuredAPIWith(t, func(m *fakeCluster) http.Handler {
		m.state.FeatureLevel = store.MaxFeatureLevel
		allowAll := func(string) bool { return true }
		return store.Must(New(Options{Cluster: m, Presets: singlePresetSource{}, Trust: Trust{Keys: newTestKeys(t)}, WebhookAllowed: allowAll}))
	})
	c.mustSend("admin", `PUT /v1/agents/ana {"name":"Ana"}`, `PUT /v1/agents/ben {"name":"Ben","languages":["es"]}`,
		`PUT /v1/agents/ana/presence {"status":"available"}`, `PUT /v1/agents/ben/presence {"status":"available"}`,
		`PUT /v1/teams/sales {"name":"S","members":[{"agent":"ana"},{"agent":"ben"}]}`, `PUT /v1/inboxes/web `+salesInbox)
	return c
}

// decode sends a request as an admin, and decodes the response.
func (c *accessFixture) decode(request string, into any) {
	c.t.Helper()
	if err := json.Unmarshal([]byte(c.mustSend("admin", request).body), into); err != nil {
		c.t.Fatal(err)
	}
}

func TestChannelIDsArriveOnce(t *testing.T) {
	c := newIntakeFixture(t)
	c.mustSend("admin", `POST /v1/conversations {"id":"c1","inbox":"web",`+fromKim+`}`)
	long := strings.Repeat("A", 150)
	ids := []string{
		`"wamid.HBg"`, `"wamid.HBg="`, `"wamid.HBg=="`, `"<CAF+x=9z@mail.example.com>"`, `"` + long + `1"`, `"` + long + `2"`,
		`"spaces/A//messages/../B"`, `"$Rq:matrix.org"`, `"a b"`, `"a\nb"`, `"a%20b"`, `"ข้อ"`, `"ความ"`,
		`9007199254740992`, `9007199254740993`, `-5`, `1712.0001`,
	}
	for lookup, format := range map[string]string{
		"inbox=web":                   `POST /v1/inboxes/web/messages {"id": %s,` + fromKim + `}`,
		"conversation=c1":             `POST /v1/conversations/c1/messages {"id":%s}`,
		"form_inbox=web":              `POST /v1/inboxes/web/forms {"id":%s,"form":"demo",` + fromKim + `}`,
		"form_inbox=web&form=Call+me": `POST /v1/inboxes/web/forms {"id":%s,"form":"Call me",` + fromKim + `}`,
	} {
		for _, id := range ids {
			request := fmt.Sprintf(format, id)
			if c.mustSend("admin", request).header.Get("Idempotency-Replayed") != "" {
				t.Errorf("%s was taken for an earlier request", request)
			}
			c.expect("admin", inBatch(request), http.StatusOK, `"replayed":true`)
			text := id
			_ = json.Unmarshal([]byte(id), &text) // a number stays as it is
			c.expect("admin", "GET /v1/operations/"+url.PathEscape(text)+"?"+lookup, http.StatusOK, `"outcome":"committed"`)
		}
	}
	c.expect("admin", "GET /v1/conversations/c1", http.StatusOK, fmt.Sprintf(`"unread":%d`, 2*len(ids)))
	for _, id := range []string{`""`, `true`, `"a\ud800"`} {
		c.expect("admin", `POST /v1/conversations/c1/messages {"id":`+id+`}`, http.StatusBadRequest, `"/id"`)
	}
	c.expect("admin", `POST /v1/inboxes/web/messages {"id":"tags","tags":["Key account","Rückruf","ข้อ"],`+fromKim+`}`,
		http.StatusOK, `"tags":["Key-account","Ruckruf"]`, "name_respelled", "value_omitted")
}

func TestRetryIsJudgedAgainAfterACorrection(t *testing.T) {
	c := newIntakeFixture(t)
	c.mustSend("admin", `PUT /v1/inboxes/shop `+salesInbox)
	c.createToken("admin", "gateway", `"role":"connector","inboxes":["web"]`)
	const form = `/forms {"id":"x","form":"demo",` + fromKim + `}`
	for _, test := range []struct{ by, request, lookup, correction string }{
		{"gateway", `/inboxes/shop` + form, "form_inbox=shop", `PATCH /v1/tokens/gateway {"inboxes":["web","shop"]}`},
		{"admin", `/inboxes/fair` + form, "form_inbox=fair&form=demo", `PUT /v1/inboxes/fair ` + salesInbox},
		{"admin", `/inboxes/chat/messages {"id":"x",` + fromKim + `}`, "inbox=chat", `PUT /v1/inboxes/chat ` + salesInbox},
		{"admin", `/conversations/c1/messages {"id":"x"}`, "conversation=c1", `POST /v1/conversations {"id":"c1","inbox":"web",` + fromKim + `}`},
	} {
		request, lookup := "POST /v1"+test.request, "GET /v1/operations/x?"+test.lookup
		c.send(test.by, request)
		c.expect("admin", lookup, http.StatusOK, `"outcome":"rejected"`)
		c.mustSend("admin", test.correction)
		c.expect(test.by, inBatch(request), http.StatusOK, `"outcome":"committed"`, `"replayed":false`)
		c.expect("admin", lookup, http.StatusOK, `"outcome":"committed"`)
		c.expect(test.by, inBatch(request), http.StatusOK, `"outcome":"committed"`, `"replayed":true`)
	}

	const open = `POST /v1/conversations {"inbox":"later",` + fromKim + `}`
	c.send("admin", open, "Idempotency-Key", "k")
	c.mustSend("admin", `PUT /v1/inboxes/later `+salesInbox)
	wantTexts(t, c.send("admin", open, "Idempotency-Key", "k").body, "unknown_reference")
}

func TestFormNamesItsOwnLead(t *testing.T) {
	for _, mode := range formModes {
		c := newIntakeFixture(t)
		c.mustSend("admin", `PUT /v1/accounts/firm {"name":"F","domains":["firm.example"],"owner":"ana"}`,
			`PUT /v1/agents/ana/presence {"status":"away"}`,
			`PATCH /v1/inboxes/web {"assignment":{"when_owner_absent":"wait","same_company":{"by":"domain"}}}`,
			`PUT /v1/inboxes/shop `+strings.Replace(salesInbox, `"assign"`, `"`+mode+`"`, 1),
			`PUT /v1/rules/shop {"name":"R","on":{"on":"form_submitted","inbox":"shop"},"steps":[{"assign":{"agent":"ben"}}]}`,
			`POST /v1/rules/shop/publish`)
		var first, second struct {
			Lead     string
			Decision struct{ ID, Conversation string }
		}
		const form = `/forms {"id":"f","form":"demo",` + fromKim + `}`
		c.decode("POST /v1/inboxes/web"+form, &first)
		c.expect("admin", "GET /v1/conversations/"+first.Lead, http.StatusOK, `"assignee":null`)
		for range 2 { // the second is a replay
			c.decode("POST /v1/inboxes/shop"+form, &second)
			if second.Lead == first.Lead || second.Decision.Conversation != second.Lead {
				t.Errorf("%s: got %+v after the lead %s, want a lead and a decision of its own", mode, second, first.Lead)
			}
		}
		c.expect("admin", "GET /v1/conversations/"+first.Lead, http.StatusOK, `"assignee":"ben"`)
		c.expect("admin", "GET /v1/operations/f?form_inbox=shop", http.StatusOK, `"decision":"`+second.Decision.ID+`"`)
	}
}

func TestBotPassesOnWhatItLearned(t *testing.T) {
	c := newIntakeFixture(t)
	const learned = `"requires":{"language":"es"},"attributes":{"order":"77","step":""}`
	c.mustSend("admin", `POST /v1/conversations {"id":"c1","inbox":"web","status":"pending","attributes":{"ad":"a","step":"1"},`+fromKim+`}`,
		`PUT /v1/webhooks/crm {"name":"C","url":"https://example.com/","types":["assignment.changed"],"include_details":true}`)
	const message, preview = `POST /v1/inboxes/web/messages {` + learned + `,` + fromKim, "POST /v1/webhooks/crm/preview "
	c.expect("admin", message+`,"id":"m1"}`, http.StatusOK, "value_not_applied", "requires: ignored", "attributes: ignored order, step")
	c.expect("admin", `POST /v1/conversations/c1/handoff {`+learned+`}`, http.StatusOK,
		`"assignee":"ben"`, `"attributes":{"ad":"a","order":"77"}`, "!warnings")
	c.expect("admin", message+`,"id":"m2"}`, http.StatusOK, "!warnings")

	const template = `"body":"\"order {{conversation.attribute.order|none}}\""`
	c.expect("admin", preview+`{}`, http.StatusOK, `\"order\":\"77\"`)
	c.expect("admin", preview+`{"draft":{`+template+`}}`, http.StatusOK, "order 77")
	c.expect("admin", preview+`{"draft":{"include_details":false}}`, http.StatusOK, "!order")
	c.expect("admin", preview+`{"draft":{"include_details":false,`+template+`}}`, http.StatusBadRequest, "include_details")

	var many []string
	for i := range store.MaxAttributes - 1 {
		many = append(many, fmt.Sprintf(`"n%02d":"x"`, i))
	}
	c.expect("admin", `POST /v1/conversations/c1/requeue {"requires":{},"attributes":{`+strings.Join(many, ",")+`}}`, http.StatusOK,
		`"assignee":"ana"`, "n30 did not fit")
	c.expect("admin", `PUT /v1/conversations/c1/team {"team":"sales","attributes":{"a":"two\nlines","n00":""}}`, http.StatusOK,
		`"a":"two lines"`, "!n00", "!warnings")

	var conversation struct{ Contact string }
	c.decode("GET /v1/conversations/c1", &conversation)
	c.mustSend("admin", "POST /v1/contacts/"+conversation.Contact+"/erase")
	c.expect("admin", preview+`{"draft":{`+template+`}}`, http.StatusOK, "!order 77")
}

func TestRulesSeeTheHandoffAndOverrideIt(t *testing.T) {
	c := newIntakeFixture(t)
	c.mustSend("admin", `PUT /v1/rules/vip {"name":"R","on":{"on":"conversation_opened"},`+
		`"when":{"field":"conversation.attribute.plan","op":"is","value":"pro"},`+
		`"steps":[{"assign":{"team":"sales","requires":{"language":"es"}}}]}`, `POST /v1/rules/vip/publish`,
		`POST /v1/conversations {"id":"c1","inbox":"web","status":"pending",`+fromKim+`}`)
	c.expect("admin", `POST /v1/conversations/c1/handoff {"requires":{"language":"fr"},"attributes":{"plan":"pro"}}`, http.StatusOK,
		`"assignee":"ben"`, "value_not_applied")
}

func TestForbiddenSaysHowToGrant(t *testing.T) {
	c := newIntakeFixture(t)
	command := regexp.MustCompile(`rondo token set (\w+) --permissions ([\w.,]+)`)
	for id, fields := range map[string]string{
		"app": `"role":"integration"`, "scoped": `"role":"integration","inboxes":["web"]`, "listed": `"permissions":["conversations.open"]`,
	} {
		c.createToken("admin", id, fields)
		open, finish := `POST /v1/conversations {"id":"`+id+`","inbox":"web",`+fromKim+`}`, "POST /v1/conversations/"+id+"/close"
		c.expect(id, inBatch(finish), http.StatusOK, "rondo token set "+id)
		advice := command.FindStringSubmatch(c.send(id, finish).body)
		if advice == nil {
			t.Fatalf("%s gets no command", id)
		}
		c.mustSend("admin", "PATCH /v1/tokens/"+advice[1]+` {"role":null,"permissions":["`+strings.ReplaceAll(advice[2], ",", `","`)+`"]}`)
		c.mustSend(id, open, finish)
	}
	c.createToken("admin", "ana", `"agent":"ana"`)
	c.expect("ana", "GET /v1/tokens", http.StatusForbidden, "access.read", "rondo agent set ana --role")
	c.expect("scoped", "GET /v1/tokens", http.StatusForbidden, "rondo token create NAME --permissions access.read")
}

func TestReplaySaysWhyItHasNoSecret(t *testing.T) {
	c := newIntakeFixture(t)
	for i, request := range []string{
		`PUT /v1/tokens/app {"name":"A","role":"integration"}`, `POST /v1/tokens/app/exchange`,
		`PUT /v1/webhooks/crm {"name":"C","url":"https://example.com/"}`, `POST /v1/webhooks/crm/exchange`,
		`POST /v1/agents/ana/invite`,
	} {
		for _, want := range []string{"!secret_not_replayed", "secret_not_replayed"} {
			wantTexts(t, c.send("admin", request, "Idempotency-Key", fmt.Sprint(i)).body, want)
		}
	}
}
