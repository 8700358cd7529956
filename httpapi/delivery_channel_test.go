package httpapi

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func (p connectorFixture) deliverWhatsApp(t *testing.T, message string) {
	t.Helper()
	body := `{"object":"whatsapp_business_account","entry":[{"changes":[{"field":"messages","value":{"messages":[{` + message + `}]}}]}]}`
	p.wantDeliveryStatus(t, "whatsapp", body, http.StatusOK)
}

// wantOneConversation checks that there is one conversation, and that its view has the texts.
func (p connectorFixture) wantOneConversation(t *testing.T, texts ...string) {
	t.Helper()
	if n := p.View(0).Conversations.Len(); n != 1 {
		t.Errorf("%d conversations, want 1", n)
	}
	wantTexts(t, doRequest(p, "GET", "/v1/conversations", "").body, texts...)
}

func TestReplyFollowsTheCustomersLatestChannel(t *testing.T) {
	p := newFormFixture(t, "")
	p.putConnector(t, "email", "")
	p.putConnector(t, "twilio", "")
	p.mustPut(t, "/v1/contacts/kim", `{"name":"Kim","addresses":["kim@example.com","+12025550111"]}`)
	const mail = "From: kim@example.com\r\nTo: support@acme.example\r\n"
	for _, c := range []struct{ kind, body, channel, link string }{
		{"email", mail + "Message-ID: <1@x>\r\n\r\n", "email", "mailto:kim@example.com"},
		{"twilio", "MessageSid=1&From=whatsapp:%2B12025550111&ExternalUserId=whatsapp:US.1", "whatsapp", "https://wa.me/12025550111"},
		{"twilio", "MessageSid=2&From=%2B12025550111", "sms", "sms:+12025550111"},
		{"twilio", "MessageSid=3&From=whatsapp:US.1&ExternalUserId=whatsapp:US.1", "whatsapp", "https://wa.me/12025550111"},
		{"email", mail + "Message-ID: <2@x>\r\nAuto-Submitted: auto-replied\r\n\r\n", "whatsapp", "https://wa.me/12025550111"},
		{"email", mail + "Message-ID: <3@x>\r\nReferences: <1@x>\r\n\r\n", "email", "mailto:kim@example.com"},
	} {
		p.wantDeliveryStatus(t, c.kind, c.body, http.StatusOK)
		p.wantOneConversation(t, `"channel":"`+c.channel+`"`, c.link)
	}
}

func TestWhatsAppCustomerStaysOneContact(t *testing.T) {
	p := newFormFixture(t, "")
	p.putConnector(t, "whatsapp", "")
	p.deliverWhatsApp(t, `"id":"1","type":"text","from":"12025550111","from_user_id":"US.1"`)
	row, _ := store.First(p.View(0).Conversations.All())
	doRequest(p, "POST", "/v1/conversations/"+string(row.ID)+"/close", "")
	p.deliverWhatsApp(t, `"id":"2","type":"unsupported","unsupported":{"type":"edit"},"from":"12025550111"`)
	p.deliverWhatsApp(t, `"id":"3","type":"system","from":"12025550111","system":{"wa_id":"12025550122","user_id":"US.2"}`)
	p.deliverWhatsApp(t, `"id":"4","type":"system","system":{"previous_user_id":"US.2","user_id":"US.3"}`)
	p.wantOneConversation(t, `"status":"closed"`)
	p.deliverWhatsApp(t, `"id":"5","type":"unsupported","unsupported":{"type":"poll_creation"},"from_user_id":"US.3"`)
	p.wantOneConversation(t, `"status":"open"`, "https://wa.me/12025550122")

	p.mustPut(t, "/v1/contacts/lou", `{"name":"Lou","addresses":["+12025550133"]}`)
	p.deliverWhatsApp(t, `"id":"6","type":"system","from":"12025550122","system":{"wa_id":"12025550133"}`)
	wantTexts(t, doRequest(p, "GET", "/v1/connectors/whatsapp/failed-items", "").body, "address_taken", string(row.ID), "!1202555")
}

func TestWhatsAppDeliveriesDuringAnUpgrade(t *testing.T) {
	p := newConnectorFixture(t)
	p.state.FeatureLevel = 11
	p.onEntry = func(e fsm.Entry) {
		if level := fsm.NewEntry(11, e.TimeMs, e.Items).MinFeatureLevel; level > 11 {
			t.Errorf("an entry needs feature level %d", level)
		}
	}
	p.putConnector(t, "whatsapp", "")
	p.deliverWhatsApp(t, `"id":"1","type":"text","from":"12025550111"`)
	p.deliverWhatsApp(t, `"id":"2","type":"system","from":"12025550111","system":{"wa_id":"12025550122"}`)
	p.wantOneConversation(t, `"channel":"whatsapp"`, "https://wa.me/12025550111")
}

func TestRulesReadTheChannelOfTheInboxOrOfTheMessage(t *testing.T) {
	for field, want := range map[string]string{"conversation.channel": `"tags":[]`, "conversation.last_channel": `"tags":["chat"]`} {
		p := newConnectorFixture(t)
		p.state.FeatureLevel = store.MaxFeatureLevel
		p.mustPut(t, "/v1/inboxes/support", `{"name":"Support","channel":{"kind":"email"}}`)
		p.putConnector(t, "whatsapp", "")
		p.mustPut(t, "/v1/rules/chat", `{"name":"Chat","on":{"on":"conversation_opened"},
			"when":{"field":"`+field+`","op":"is","value":"whatsapp"},"steps":[{"add_tag":{"tag":"chat"}}]}`)
		doRequest(p, "POST", "/v1/rules/chat/publish", "")
		p.deliverWhatsApp(t, `"id":"1","type":"text","from":"12025550111"`)
		p.wantOneConversation(t, want)
	}
}
