package connectors

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// channels holds realistically configured channels. Each sample's file name in testdata starts with its key.
var channels = map[string]Channel{
	"whatsapp":  Meta{},
	"messenger": Meta{},
	"instagram": Meta{},
	"twilio":    Twilio{},
	"chatwoot":  Chatwoot{Site: "https://chat.example.com/"},
	"intercom":  Intercom{Site: "https://app.intercom.example"},
	"zendesk":   Zendesk{Site: "https://acme.zendesk.example"},
	"email":     Email{OwnAddresses: []string{"support@acme.example"}},
	"telegram":  Telegram{},
	"generic": Generic{
		Signature: GenericSignature{Header: "X-Signature"},
		List:      "/events",
		Where: GenericPointers{
			ID: "/message/id", At: "/at", Account: "/account", CustomerID: "/from/id", Name: "/from/name", Phone: "/from/phone",
			Conversation: "/thread/id", URL: "/thread/url",
		},
		Types: GenericTypes{Pointer: "/kind", Messages: []string{"in"}, Replies: []string{"out"}, Ignored: []string{"seen"}},
	},
}

// samples maps each file in testdata to its expected events.
var samples = map[string][]string{
	"whatsapp-batch.json": {
		"message whatsapp 800000000000001/+4930555010 wamid.AAA= at 12:00:00 from DE.90071992547409931 'Ann Example' +4915550000111",
		"message whatsapp 800000000000001/+4930555010 wamid.BBB= at 12:00:01 from DE.90071992547409932 'bo_the_baker'",
		"ignored reaction from DE.90071992547409931 'Ann Example' +4915550000111",
		"ignored receipt",
		"address whatsapp 800000000000002/+4930555020 wamid.DDD= at 12:00:04 from +4915550000222",
		"answer whatsapp 800000000000002/+4930555020 wamid.EEE= at 12:00:05 from DE.4 'Cy' +4915550000444",
		"ignored notice",
		"unknown account_update",
	},
	"whatsapp-odd.json": {
		"unknown unexpected form of entry.changes.value",
		"message whatsapp 8 wamid.1 from DE.5 'Only One'",
		"unknown message without a sender",
		"unknown message without an id",
		"message whatsapp 8 wamid.3 from +4915550000111 in group-1",
		"message whatsapp 8 wamid.4 from +4915550000111",
	},
	"messenger.json": {
		"message messenger 300 m_1 at 12:00:00 from 9007199254740993",
		"answer messenger 300 m_2 at 12:00:01 from 9007199254740993",
		"answer messenger 300 m_3 at 12:00:02 from 9007199254740993",
		"ignored receipt",
		"ignored receipt",
		"message messenger 300 m_4 at 12:00:04 from 11",
		"ignored notice",
		"ignored edit from 11",
		"unknown optin",
		"ignored other_app from 11",
	},
	"instagram.json": {"message instagram 17841400000000001 aWdfZAG1faXRlbTox at 12:00:00 from 55"},

	"twilio-sms.form": {
		"message sms AC00000000000000000000000000000001/+4930555010 SM00000000000000000000000000000001 from +4915550000111",
	},
	"twilio-whatsapp.form":    {"message whatsapp AC1/+4930555010 SM2 from 'Ann' +4915550000111"},
	"twilio-whatsapp-id.form": {"message whatsapp AC1/+4930555010 SM3 from DE.5"},
	"twilio-word.form":        {"message sms AC1/+4930555010 SM4 from DHL"},
	"twilio-receipt.form":     {"ignored receipt"},

	"chatwoot-incoming.json": {
		"message chatwoot 3/7 9007199254740993 at 12:00:00 from 41 'Ann' ann@example.com +4915550000111 in 512 https://chat.example.com/app/accounts/3/conversations/512",
	},
	"chatwoot-old.json": {"message chatwoot 3/7 12 at 12:00:00 from 41 'Ann' in 512 https://chat.example.com/app/accounts/3/conversations/512"},
	"chatwoot-outgoing.json": {
		"answer chatwoot 3/7 13 at 12:01:00 from 41 'Ann' by 5 'Chris' chris@example.com in 512 https://chat.example.com/app/accounts/3/conversations/512",
	},
	"chatwoot-bot.json":  {"answer automatic chatwoot 3/7 14 from 41 by 1 'Helper' in 512 https://chat.example.com/app/accounts/3/conversations/512"},
	"chatwoot-note.json": {"ignored internal"},
	"chatwoot-assigned.json": {
		"assignment chatwoot 3/7 DIGEST at 12:00:00 from 41 'Ann' to 5 'Chris' in 512 https://chat.example.com/app/accounts/3/conversations/512",
		"status open chatwoot 3/7 DIGEST at 12:00:00 from 41 'Ann' in 512 https://chat.example.com/app/accounts/3/conversations/512",
	},
	"chatwoot-status.json": {"status closed chatwoot 3/7 DIGEST from 41 in 512 https://chat.example.com/app/accounts/3/conversations/512"},
	"chatwoot-label.json":  nil,

	"intercom-created.json": {
		"message intercom app1 3300000001 at 12:00:01 from 66aa in 215000000000001 https://app.intercom.example/a/apps/app1/conversations/215000000000001",
	},
	"intercom-replied.json": {
		"message intercom app1 371 at 12:00:50 from 66bb 'Ann' ann@example.com in 2130 https://app.intercom.example/a/apps/app1/conversations/2130",
		"message intercom app1 372 at 12:00:59 from 66bb 'Ann B' ann@example.com in 2130 https://app.intercom.example/a/apps/app1/conversations/2130",
	},
	"intercom-admin-replied.json": {
		"answer intercom app1 373 at 12:01:39 from 66bb ann@example.com by 900 'Chris' chris@example.com in 2130 https://app.intercom.example/a/apps/app1/conversations/2130",
	},
	"intercom-bot.json": {
		"answer automatic intercom app1 374 at 12:01:40 from 66bb by 901 'Fin' in 2130 https://app.intercom.example/a/apps/app1/conversations/2130",
	},
	"intercom-assigned.json": {
		"assignment intercom app1 notif_5 at 12:01:40 from 66bb by 900 'Chris' to 902 'Mallory' in 2130 https://app.intercom.example/a/apps/app1/conversations/2130",
	},
	"intercom-unassigned.json": {
		"assignment intercom app1 notif_6 at 12:01:40 from 66bb by 900 to nobody in 2130 https://app.intercom.example/a/apps/app1/conversations/2130",
	},
	"intercom-closed.json": {
		"status closed intercom app1 notif_7 at 12:01:40 from 66bb by 900 in 2130 https://app.intercom.example/a/apps/app1/conversations/2130",
	},
	"intercom-away.json": {"availability away intercom app1 notif_8 at 12:01:40 by 900 'Chris' chris@example.com"},
	"intercom-ping.json": {"ignored notice"},

	"zendesk-created.json":          {"message zendesk 12000001 01NEWS1 at 12:00:00 from 77 in 5158 https://acme.zendesk.example/agent/tickets/5158"},
	"zendesk-created-by-agent.json": {"answer zendesk 12000001 01NEWS2 at 12:00:00 from 77 by 10011 in 5159 https://acme.zendesk.example/agent/tickets/5159"},
	"zendesk-comment.json":          {"message zendesk 12000001 30064117810589 at 12:01:00 from 77 'Ann' in 5158 https://acme.zendesk.example/agent/tickets/5158"},
	"zendesk-answer.json":           {"answer zendesk 12000001 30064117810590 at 12:02:00 from 77 by 10011 'Chris' in 5158 https://acme.zendesk.example/agent/tickets/5158"},
	"zendesk-note.json":             {"ignored internal"},
	"zendesk-chat.json":             {"message zendesk 12000001 67ac at 12:03:00 from 67aa 'Ann' in 141 https://acme.zendesk.example/agent/tickets/141"},
	"zendesk-chat-bot.json":         {"answer automatic zendesk 12000001 67ad at 12:03:01 by zd:answerBot 'Acme' in 141 https://acme.zendesk.example/agent/tickets/141"},
	"zendesk-assigned.json":         {"assignment zendesk 12000001 01NEWS8 at 12:04:00 from 77 by 10011 to 10012 in 5158 https://acme.zendesk.example/agent/tickets/5158"},
	"zendesk-unassigned.json":       {"assignment zendesk 12000001 01NEWS9 at 12:04:00 from 77 by 10011 to nobody in 5158 https://acme.zendesk.example/agent/tickets/5158"},
	"zendesk-solved.json":           {"status closed zendesk 12000001 01NEWSA at 12:05:00 from 77 by 10011 in 5158 https://acme.zendesk.example/agent/tickets/5158"},
	"zendesk-agent.json":            {"availability available zendesk 2/support 01NEWSB at 12:06:00 by 10011"},
	"zendesk-typed.json":            {"message zendesk DIGEST from 77 ann@example.com in 5158 https://acme.zendesk.example/agent/tickets/5158"},

	"telegram-message.json":  {"message telegram 12 at 12:00:00 from 9007199254740993 'Ann Example' in 9007199254740993"},
	"telegram-group.json":    {"message telegram 12 at 12:00:00 from 41 'Ann' in -1001000000000001"},
	"telegram-moved.json":    {"ignored notice"},
	"telegram-business.json": {"answer telegram bc1 14 at 12:00:00 from 41 'Ann' by 7 'Chris' in 41"},
	"telegram-away.json":     {"answer automatic telegram bc1 15 at 12:00:00 from 41 'Ann' by 7 'Chris' in 41"},
	"telegram-post.json":     {"ignored notice"},
	"telegram-edited.json":   {"ignored edit"},
	"telegram-unknown.json":  {"unknown purchased_paid_media"},

	"generic-list.json": {
		"message generic acme 9007199254740993 at 12:00:00 from u/1 'Ann' +4915550000111 in 5 https://desk.example.com/5",
		"answer generic acme b at 11:00:00 from u/1 in 5",
		"ignored notice",
		"unknown dance",
		"unknown message without an id",
	},

	"email-first.eml":      {"message email /support@acme.example one@example.com+SUM at 12:00:00 from 'Ann Müller' ann@example.com in one@example.com"},
	"email-reply.eml":      {"message email /support@acme.example three@example.com+SUM from 'Ann, at home' ann@home.example in one@example.com"},
	"email-answer.eml":     {"answer email /support@acme.example two@acme.example+SUM at 12:05:00 from 'Ann' ann@example.com by 'Chris' support@acme.example in one@example.com"},
	"email-absence.eml":    {"message automatic email /support@acme.example four@example.com+SUM from ann@example.com in two@acme.example"},
	"email-bounce.eml":     {"message automatic email /support@acme.example five@mx.example.com+SUM from 'Mail Delivery System' mailer-daemon@mx.example.com in five@mx.example.com"},
	"email-own-list.eml":   {"message email /support@acme.example six@example.com+SUM from 'Ann' ann@example.com in six@example.com"},
	"email-newsletter.eml": {"message automatic email /support@acme.example seven@shop.example+SUM from news@shop.example in seven@shop.example"},
	"email-broken.eml":     {"message email +SUM from ann@example.com"},
	"email-bare.eml":       {"message email +SUM from ann@example.com"},
}

func TestSamplePayloadsParse(t *testing.T) {
	files, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if file.IsDir() { // the fuzz corpus
			continue
		}
		if _, listed := samples[file.Name()]; !listed {
			t.Errorf("testdata/%s is in no table", file.Name())
		}
	}
	for _, name := range slices.Sorted(maps.Keys(samples)) {
		t.Run(name, func(t *testing.T) {
			events, err := channelOf(name).ParseEvents(Delivery{Method: http.MethodPost, Body: readSample(t, name)})
			if err != nil {
				t.Fatal(err)
			}
			events = sanitizeEvents(events)
			var listed []string
			for _, e := range events {
				listed = append(listed, formatEvent(e))
				wantValidMessage(t, e)
			}
			if !slices.Equal(listed, samples[name]) {
				t.Errorf("it says\n\t%s\nnot\n\t%s", strings.Join(listed, "\n\t"), strings.Join(samples[name], "\n\t"))
			}
			if all := fmt.Sprintf("%+v", events); strings.Contains(all, "SECRET") {
				t.Errorf("an event holds the text of a message: %s", all)
			}
		})
	}
}

// TestPayloadVariantsParse covers payloads that differ only slightly from the samples.
func TestPayloadVariantsParse(t *testing.T) {
	whatsApp := func(messages string) string {
		return `{"object": "whatsapp_business_account", "entry": [{"changes": [{"field": "messages", "value": {"messages": [` + messages + `]}}]}]}`
	}
	for _, c := range []struct {
		channel, body string
		want          []string
	}{
		{"whatsapp", whatsApp(`{"id": "1", "from": "49155", "type": "request_welcome"}, {"id": "2", "from": "49155", "type": "edit"}`),
			[]string{"ignored notice from +49155", "ignored edit from +49155"}},
		{"whatsapp", `{"object": "user", "entry": [{"id": 1}]}`, []string{"unknown user"}},
		{"chatwoot", `{"event": "message_created", "id": 1, "message_type": "activity"}`, []string{"ignored notice"}},
		{"chatwoot", `{"event": "message_created", "id": 1, "message_type": 3}`, []string{"ignored notice"}},
		{"chatwoot", `{"event": "message_created", "id": 1, "message_type": 9}`, []string{"unknown message_type 9"}},
		{"chatwoot", `{"event": "message_created", "id": 1, "message_type": 1, "content_attributes": {"automation_rule_id": 4}, "conversation": {"id": 5}}`,
			[]string{"answer automatic chatwoot 1 in 5"}},
		{"chatwoot", `{"event": "conversation_status_changed", "id": 5, "status": "parked"}`, []string{"unknown status parked"}},
		{"chatwoot", `{"event": "contact_updated"}`, []string{"ignored notice"}},
		{"chatwoot", `{"event": "call_started"}`, []string{"unknown call_started"}},
		{"intercom", `{"topic": "admin.logged_out", "id": "n", "data": {"item": {"id": 9}}}`, []string{"availability unavailable intercom n by 9"}},
		{"intercom", `{"topic": "admin.logged_in", "id": "n", "data": {"item": {"id": 9}}}`, []string{"availability available intercom n by 9"}},
		{"intercom", `{"topic": "admin.logged_in", "id": "n", "data": {"item": {"id": 9, "away_mode_enabled": true}}}`, []string{"availability away intercom n by 9"}},
		{"intercom", `{"topic": "conversation.admin.single.created", "data": {"item": {"source": {"id": "3", "author": {"type": "admin", "id": "9"}}, "contacts": {"contacts": [{"type": "contact", "id": "66"}]}}}}`,
			[]string{"answer intercom 3 from 66 by 9"}},
		{"intercom", `{"topic": "conversation.admin.noted"}`, []string{"ignored notice"}},
		{"intercom", `{"topic": "company.created"}`, []string{"unknown company.created"}},
		{"zendesk", `{"type": "zen:event-type:ticket.comment_added", "event": {"comment": {"id": 1}}}`, []string{"unknown ticket.comment_added without is_public"}},
		{"zendesk", `{"type": "zen:event-type:ticket.comment_added", "event": {"comment": {"id": 1, "is_public": true}}}`,
			[]string{"unknown ticket.comment_added without is_staff"}},
		{"zendesk", `{"type": "zen:event-type:ticket.form_changed"}`, []string{"unknown ticket.form_changed"}},
		{"zendesk", `{"type": "zen:event-type:agent.state_changed", "detail": {"agent_id": "1"}, "event": {"new_state": "transfers_only"}}`,
			[]string{"unknown agent state transfers_only"}},
		{"zendesk", `{"ticket_id": 5}`, []string{"unknown the body of a trigger that is not the template"}},
		{"telegram", `{"message": {"message_id": 1, "text": "SECRET TEXT", "from": {"id": 2, "is_bot": true}, "chat": {"id": 2}}}`, []string{"message automatic telegram 1 from 2 in 2"}},
		{"telegram", `{"business_message": {"message_id": 1, "text": "SECRET TEXT", "from": {"id": 7}, "sender_business_bot": {"id": 8}, "chat": {"id": 2}}}`,
			[]string{"answer automatic telegram 1 from 2 by 7 in 2"}},
		{"telegram", `{"message": {"message_id": 1, "text": "SECRET TEXT", "chat": {"id": -2}}}`, []string{"unknown message without a sender"}},
	} {
		wantEvents(t, channels[c.channel], c.body, c.want...)
	}
}

// wantEvents fails unless body parses to exactly the wanted events.
func wantEvents(t *testing.T, channel Channel, body string, want ...string) {
	t.Helper()
	events, err := channel.ParseEvents(Delivery{Body: []byte(body)})
	if err != nil {
		t.Errorf("%s: %v", body, err)
		return
	}
	var listed []string
	for _, e := range sanitizeEvents(events) {
		listed = append(listed, formatEvent(e))
	}
	if !slices.Equal(listed, want) {
		t.Errorf("%s\n\tsays %q, not %q", body, listed, want)
	}
}

// wantValidMessage fails unless the cluster would accept the message unchanged.
func wantValidMessage(t *testing.T, e Event) {
	t.Helper()
	if e.Kind != Message {
		return
	}
	for _, address := range e.Addresses("desk") {
		command := fsm.ReceiveMessage{
			Inbox: "support", ID: e.DeduplicationKey("desk"), Direction: "inbound", From: store.Sender{Address: address, Name: e.Customer.Name},
			Automatic: e.Automatic, MintedContact: "p1", MintedID: "c1",
		}
		if !e.At.IsZero() {
			command.SentAt = e.At.Format(time.RFC3339)
		}
		if err := command.Validate(); err != nil {
			t.Errorf("%s does not fit the cluster: %v", formatEvent(e), err)
		}
	}
	if len(e.Addresses("desk")) == 0 {
		t.Errorf("%s has no sender", formatEvent(e))
	}
}

func channelOf(sample string) Channel {
	name, _, _ := strings.Cut(strings.TrimSuffix(sample, filepath.Ext(sample)), "-")
	return channels[name]
}

func readSample(t testing.TB, name string) []byte {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// formatEvent formats an event on one line, omitting empty fields. Hashes are replaced by a placeholder.
func formatEvent(e Event) string {
	parts := []string{string(e.Kind), e.Type, e.Status}
	if e.Automatic {
		parts = append(parts, "automatic")
	}
	location, id := e.Account, e.ID
	if e.Inbox != "" {
		location += "/" + e.Inbox
	}
	if at := strings.LastIndexByte(id, '+'); e.Channel == "email" && at >= 0 && len(id) == at+9 {
		id = id[:at] + "+SUM"
	}
	if len(id) == 32 && strings.Trim(id, "0123456789abcdef") == "" {
		id = "DIGEST"
	}
	if e.Kind == Ignored {
		return strings.Join(withoutEmpty([]string{"ignored", string(e.Reason), formatPerson("from", e.Customer)}), " ")
	}
	if e.Kind == Unknown {
		return strings.Join(withoutEmpty(parts), " ")
	}
	parts = append(parts, e.Channel, location, id)
	if !e.At.IsZero() {
		parts = append(parts, "at "+e.At.UTC().Format(time.TimeOnly))
	}
	parts = append(parts, formatPerson("from", e.Customer), formatPerson("by", e.Agent))
	if e.Kind == AssignmentChanged && e.Assignee == (Person{}) {
		parts = append(parts, "to nobody")
	}
	parts = append(parts, formatPerson("to", e.Assignee))
	if e.Conversation.ID != "" {
		parts = append(parts, "in "+e.Conversation.ID, e.Conversation.URL)
	}
	return strings.Join(withoutEmpty(parts), " ")
}

func formatPerson(role string, p Person) string {
	if p == (Person{}) {
		return ""
	}
	name := ""
	if p.Name != "" {
		name = "'" + p.Name + "'"
	}
	return strings.Join(withoutEmpty([]string{role, p.ID, name, p.Email, p.Phone}), " ")
}

func withoutEmpty(parts []string) []string {
	return slices.DeleteFunc(parts, func(part string) bool { return part == "" })
}
