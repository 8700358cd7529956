package ingest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/scripts/tier"
)

var deliveryTime = time.Unix(1795348800, 0)

// itemTemplates returns deliveries of one item each, for a kind of connector. ID stands for the item's id, and WHO for a customer's number.
func itemTemplates(kind string) (bodies []string) {
	each := func(template string, variants ...string) {
		for _, variant := range variants {
			bodies = append(bodies, strings.ReplaceAll(template, "VARIANT", variant))
		}
	}
	switch kind {
	case "whatsapp":
		types := strings.Fields("text image unsupported invented system edit revoke reaction request_welcome")
		each(whatsAppBody("messages", `"messages":[{"id":"ID","from":"WHO","type":"VARIANT"}]`), types...)
		each(whatsAppBody("messages", `"messages":[{"id":"ID","from":"WHO","group_id":"g","type":"VARIANT"}]`), "text", "edit")
		each(whatsAppBody("smb_message_echoes", `"message_echoes":[{"id":"ID","to":"WHO","type":"VARIANT"}]`), types...)
		each(whatsAppBody("messages", "VARIANT"), `"statuses":[{"status":"read"}]`, `"statuses":[{"status":"failed"}]`, `"errors":[{"code":1}]`,
			`"messages":[{"id":"ID"}]`, `"invented":[{"id":"ID"}]`)
		each(whatsAppBody("VARIANT", `"calls":[{"id":"ID","from":"WHO"}]`), "calls", "history", "account_update", "standby")
		events := []string{
			`"message":{"mid":"ID"}`, `"message":{"mid":"ID","is_echo":true}`, `"message":{"mid":"ID","is_deleted":true}`, `"postback":{}`,
			`"postback":{"mid":"ID"}`, `"read":{}`, `"delivery":{}`, `"reaction":{}`, `"message_edit":{}`, `"optin":{}`,
		}
		for _, list := range []string{"messaging", "standby"} {
			each(`{"object":"page","entry":[{"id":"3","`+list+`":[{"sender":{"id":"WHO"},"timestamp":ID,VARIANT}]}]}`, events...)
		}
		each(`{"object":"instagram","entry":[{"id":"3","changes":[{"field":"comments","value":{VARIANT}}]}]}`,
			`"id":"ID","from":{"id":"WHO"}`, "")
	case "twilio":
		each("MessageSid=ID&From=%2BWHO&To=%2B15550100&VARIANT", "Body=Hi", "Body=STOP", "MessageStatus=delivered", "MessageStatus=failed")
	case "telegram":
		for _, chat := range []string{"WHO", "-5"} {
			message := `{"message_id":ID,"from":{"id":WHO},"chat":{"id":` + chat + `},`
			each(`{"message":`+message+`VARIANT}}`, `"text":"x"`, `"web_app_data":{}`, `"invented":{}`, `"new_chat_members":[]`,
				`"text":"x","is_automatic_forward":true`, `"text":"x","from":{"id":9,"is_bot":true}`, `"text":"x","from":{"id":8}`)
			each(`{"VARIANT":`+message+`"text":"x"}}`,
				"business_message", "edited_message", "callback_query", "message_reaction", "chat_member", "poll")
		}
	case "generic":
		each(`{"id":"ID","from":"+WHO","kind":"VARIANT"}`, "in", "out", "seen", "invented", "two words")
	case fsm.FormKind:
		each(`{"phone":"+WHO","message":"ID"VARIANT}`, "", `,"_gotcha":"x"`)
	case "email", fsm.IMAPKind, fsm.Microsoft365Kind:
		for _, from := range []string{"WHO@example.com", "ada@acme.example", "help@acme.example", "postmaster@example.com"} {
			for _, to := range []string{"help@acme.example", "WHO@example.com\nCc: help@acme.example", "bo@acme.example"} {
				each("Message-ID: <ID>\nFrom: "+from+"\nTo: "+to+"\nVARIANT\n\n", "Subject: x", "In-Reply-To: <1>", "Precedence: bulk",
					"Auto-Submitted: auto-replied", "Reply-To: WHO@other.example\nPrecedence: bulk", connectors.OwnMailHeader+": yes")
			}
		}
	case "chatwoot":
		each(`{"event":"message_created","id":ID,"inbox":{"id":7},`+
			`"conversation":{"id":WHO,"status":"open","meta":{"sender":{"id":1,"phone_number":"+WHO"}}},VARIANT}`,
			`"message_type":0`, `"message_type":1`, `"message_type":1,"sender":{"id":2}`, `"message_type":2`, `"message_type":9`,
			`"message_type":1,"private":true`, `"event":"contact_updated"`, `"event":"invented"`, `"event":"conversation_updated"`)
	case "intercom":
		for _, author := range []string{`"user","phone":"+WHO"`, `"admin"`, `"bot"`} {
			each(`{"topic":"VARIANT","id":"ID","data":{"item":{"id":"WHO","state":"open","conversation_parts":{"conversation_parts":[`+
				`{"id":"ID","author":{"id":"WHO","type":`+author+`}}]}}}}`, "conversation.user.replied", "conversation.admin.noted", "ping", "invented")
		}
	case "zendesk":
		for _, comment := range []string{`false`, `true,"author":{"id":WHO}`, `true,"author":{"is_staff":true}`} {
			each(`{"type":"zen:event-type:ticket.VARIANT","id":"ID","detail":{"id":WHO,"requester_id":WHO,"status":"open"},`+
				`"event":{"comment":{"id":ID,"is_public":`+comment+`}}}`, "created", "comment_added", "tags_changed", "invented")
		}
	}
	return bodies
}

// traces returns how many messages, submissions and set-aside items the state has recorded.
func (c *company) traces() (n uint64) {
	for rec := range c.cluster.Latest().Records.From(store.RecordID{}) {
		if rec.MessageID != "" || rec.Event == store.FormSubmitted {
			n++
		}
	}
	for _, count := range c.list().Counts {
		n += count.Count
	}
	return n
}

// TestNothingVanishes sends every kind of item to every connector, in a random order, with duplicates, closed conversations, a blocked
// customer and an inbox mapping. Each new item must leave a message in a conversation, or a count.
func TestNothingVanishes(t *testing.T) {
	excluded := map[string]string{"whatsapp": "+1999", "twilio": "+1999", "chatwoot": "99", "email": "other@acme.example", "zendesk": "99"}
	withoutItems := []string{store.SlackKind, store.SMTPKind, store.TicketSystemKind} // the last lists tickets, and delivers no messages
	for _, kind := range fsm.ConnectorKinds() {
		templates := itemTemplates(kind)
		if (len(templates) == 0) != slices.Contains(withoutItems, kind) {
			t.Errorf("the kind %s has %d templates", kind, len(templates))
		}
		for round := range uint64(min(len(templates), 3)) {
			t.Run(fmt.Sprint(kind, round), func(t *testing.T) {
				settings := map[string]string{
					OwnSetting: "help@acme.example", GroupAgentsSetting: "8",
					MappingSetting: `{"where":{"id":"/id","phone":"/from"},` +
						`"types":{"pointer":"/kind","messages":["in"],"answers":["out"],"ignored":["seen"]}}`,
				}
				if round == 1 {
					settings[connectors.InboxMapSetting] = excluded[kind]
				}
				c := newCompany(t, kind, settings)
				c.sendEachItem(rand.New(rand.NewPCG(tier.Seed(), round)), slices.Concat(templates, templates, templates))
			})
		}
	}
}

func (c *company) sendEachItem(random *rand.Rand, templates []string) {
	c.apply(fsm.PutContact{ID: "blocked", Name: "Blocked", Addresses: []string{"+4915100000000", "4915100000000@example.com"}, Blocked: true})
	random.Shuffle(len(templates), func(i, j int) { templates[i], templates[j] = templates[j], templates[i] })
	deliver := func(body string) {
		if err := c.ingester.Ingest(c.t.Context(), c.connector(), c.parse(body)); err != nil && !errors.Is(err, ErrContactBlocked) {
			c.t.Fatalf("%s: %v", body, err)
		}
		c.flush()
	}
	for i, template := range templates {
		customer := fmt.Sprint(4915100000000 + random.IntN(4))
		body := strings.NewReplacer("Message-ID", "Message-ID", "ID", fmt.Sprint(i+1), "WHO", customer).Replace(template)
		before := c.traces()
		deliver(body)
		if c.traces() == before {
			c.t.Errorf("this item left no trace: %s", body)
		}
		conversations, listed := c.cluster.Latest().Conversations.Len(), len(c.list().Items)
		deliver(body)
		if c.cluster.Latest().Conversations.Len() != conversations || len(c.list().Items) != listed {
			c.t.Errorf("the duplicate opened a conversation or was listed: %s", body)
		}
		if random.IntN(10) == 0 {
			c.closeAll()
		}
	}
}

func TestSetAsideKeepsNoText(t *testing.T) {
	names, _ := filepath.Glob("../testdata/*.eml")
	c := newCompany(t, "email", map[string]string{OwnSetting: "support@acme.example"})
	for _, name := range names {
		c.ingest(c.parse(string(store.Must(os.ReadFile(name))))...)
	}
	if text := fmt.Sprintf("%+v", c.list()); len(c.list().Items) == 0 || strings.Contains(text, "SECRET") {
		t.Errorf("the list is empty, or holds a text: %s", text)
	}
}

func TestFloodCostsBoundedWrites(t *testing.T) {
	const flood = 2000
	c := newMailCompany(t)
	before := c.cluster.Latest().Index
	for i := range flood {
		c.mail(fmt.Sprintf("From: news%d@shop.example; To: help@; Precedence: bulk", i))
	}
	c.flush()
	const limit = 2*MaxSetAsideWritesPerMinute + store.MaxSetAsideItems/fsm.MaxSetAsidePerNote // a minute may have passed
	if writes := c.cluster.Latest().Index - before; writes > limit {
		t.Errorf("the flood cost %d entries, want at most %d", writes, limit)
	}
	if list := c.list(); len(list.Items) != store.MaxSetAsideItems || list.Counts[0].Count != flood {
		t.Errorf("%d items are listed, and the counts are %v", len(list.Items), list.Counts)
	}
}
