package ingest

import (
	"fmt"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

func whatsAppBody(field, value string) string {
	return `{"object":"whatsapp_business_account","entry":[{"id":"1","changes":[{"field":"` + field + `","value":{` +
		`"metadata":{"display_phone_number":"15550100","phone_number_id":"2"},` + value + `}}]}]}`
}

// whatsApp delivers a customer's message or, if party is "to", an echo. It was written some seconds ago.
func (c *company) whatsApp(party, number string, ago int64) {
	c.t.Helper()
	c.sent++
	at := c.cluster.Latest().NowMs/1000 - ago
	message := fmt.Sprintf(`[{"id":"wamid.%d","%s":%q,"timestamp":"%d","type":"text"}]`, c.sent, party, number, at)
	body := whatsAppBody("messages", `"messages":`+message)
	if party == "to" {
		body = whatsAppBody("smb_message_echoes", `"message_echoes":`+message)
	}
	c.ingest(c.parse(body)...)
}

func TestWhatsAppGreetingIsNoReply(t *testing.T) {
	c := newCompany(t, "whatsapp", nil)
	c.whatsApp("from", "4915100000001", 100)
	c.whatsApp("to", "4915100000001", 96)
	c.wantConversations("+4915100000001 waits")
	c.whatsApp("to", "4915100000001", 50)
	c.wantConversations("+4915100000001 answered")
}

func TestReplyAfterClosingJoinsTheConversation(t *testing.T) {
	c := newCompany(t, "whatsapp", nil)
	c.whatsApp("from", "4915100000001", 100)
	c.closeAll()
	c.whatsApp("to", "4915100000001", 0)
	c.wantConversations("+4915100000001 answered")
	c.whatsApp("to", "4915100000001", -int64((90 * 24 * time.Hour).Seconds()))
	c.wantConversations("+4915100000001 answered", "+4915100000001 answered")
}

func TestWhatsAppCustomerIsOneContact(t *testing.T) {
	c := newCompany(t, "whatsapp", nil)
	hidden := func(id string) string {
		return whatsAppBody("messages", `"contacts":[{"user_id":"`+id+`","profile":{"username":"kettle"}}],`+
			`"messages":[{"id":"`+id+`","from_user_id":"`+id+`","type":"text"}]`)
	}
	c.ingest(c.parse(hidden("US.1"))...)
	c.ingest(c.parse(whatsAppBody("user_id_update", `"user_id_update":[{"user_id":{"previous":"US.1","current":"US.2"}}]`))...)
	c.ingest(c.parse(hidden("US.2"))...)
	c.whatsApp("from", "551187654321", 0)
	c.whatsApp("from", "5511987654321", 0)
	c.wantConversations("US.2 waits", "+551187654321 waits")
	row, _ := store.First(c.cluster.Latest().Conversations.All())
	if got := store.AttributeValue(row.Attributes, "whatsapp_username"); got != "kettle" {
		t.Errorf("the username is %q, want kettle", got)
	}
}

func TestEachGroupMemberIsACustomer(t *testing.T) {
	c := newCompany(t, "telegram", map[string]string{GroupAgentsSetting: "@Ada, 8"})
	write := func(fields string) {
		c.sent++
		c.ingest(c.parse(fmt.Sprintf(`{"message":{"message_id":%d,"chat":{"id":-5},"text":"x",%s}}`, c.sent, fields))...)
	}
	write(`"from":{"id":1}`)
	write(`"from":{"id":2}`)
	write(`"from":{"id":7,"username":"ada"}`)
	c.wantConversations("telegram:1 waits", "telegram:2 waits")
	write(`"from":{"id":7,"username":"ada"},"reply_to_message":{"from":{"id":2}}`)
	c.wantConversations("telegram:1 waits", "telegram:2 answered")
	write(`"from":{"id":8},"reply_to_message":{"from":{"id":2}}`)
	c.wantConversations("telegram:1 waits", "telegram:2 answered")
	write(`"from":{"id":8}`)
	write(`"from":{"id":1087968824,"is_bot":true},"sender_chat":{"id":-5,"title":"Group"}`)
	write(`"from":{"id":9,"is_bot":true}`)
	c.wantConversations("telegram:1 answered", "telegram:2 answered", "telegram:-5 waits")
	c.wantListed("bot telegram:9")
}

// Chatwoot's API omits the marker of a campaign, so its second copy looks like an agent's reply.
func TestFetchedCampaignIsNoReply(t *testing.T) {
	c := newCompany(t, "chatwoot", nil)
	now := c.cluster.Latest().NowMs / 1000
	message := func(id int, kind string, at int64, more string) {
		c.ingest(c.parse(fmt.Sprintf(`{"event":"message_created","id":%d,"message_type":%q,"created_at":%d,%s`+
			`"conversation":{"id":5,"status":"open","meta":{"sender":{"id":41}}}}`, id, kind, at, more))...)
	}
	const sender = `"sender":{"id":3,"type":"user"},`
	message(1, "outgoing", now-60, sender+`"additional_attributes":{"campaign_id":9},`)
	message(2, "incoming", now-50, "")
	message(1, "outgoing", now-60, sender)
	c.wantConversations("in:41 waits")
	message(3, "outgoing", now-49, sender)
	c.wantConversations("in:41 answered")
}
