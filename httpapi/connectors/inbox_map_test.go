package connectors

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestInboxMap(t *testing.T) {
	open := Ticket{Status: store.TicketOpen}
	for _, c := range []struct {
		kind, setting string
		event         Event
		want          string // the inbox, or - if the event is excluded
	}{
		{"chatwoot", "", Event{Location: Location{Inbox: "2"}}, ""},
		{"chatwoot", "1", Event{Location: Location{Inbox: "2", Team: "1"}}, "-"},
		{"chatwoot", "team:1=vip, 2=sales", Event{Location: Location{Inbox: "2", Team: "1"}}, "vip"},
		{"zendesk", "brand:4=shop, *=rest", Event{Location: Location{Group: "4", Brand: "5"}}, "rest"},
		{"intercom", "none=triage", Event{Ticket: open}, "triage"},
		{"zendesk", "none=triage", Event{}, "-"},
		{"twilio", "whatsapp:+1 (555) 0100=sales", Event{Location: Location{Inbox: "+15550100"}}, "sales"},
		{"whatsapp", "page:300", Event{Location: Location{Channel: "messenger", Account: "300"}}, ""},
		{"whatsapp", "page:300", Event{Location: Location{Channel: whatsApp, Account: "300"}}, "-"},
		{"email", "Sales@example.com=sales", Event{Location: Location{Inbox: "sales@example.com"}}, "sales"},
	} {
		m, err := ParseInboxMap(c.kind, c.setting)
		got, ok := m.Inbox(c.event)
		if !ok {
			got = "-"
		}
		if err != nil || string(got) != c.want {
			t.Errorf("%s %q: %q, %v; want %q", c.kind, c.setting, got, err, c.want)
		}
	}
}

func TestInvalidInboxMaps(t *testing.T) {
	var full []string
	for id := range MaxInboxMapEntries {
		full = append(full, fmt.Sprint(id))
	}
	if _, err := ParseInboxMap("zendesk", strings.Join(full, ",")); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	for setting, want := range map[string]string{
		"Support": "KIND is group or brand", "team:1": "not valid", "1=": "not valid", "1 2": "not valid", " , ": "no entry",
		"1, group:1=sales": "never match", "*, 1": "never match", strings.Join(full, ",") + ",999": "at most 200",
	} {
		if _, err := ParseInboxMap("zendesk", setting); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20q: %v, want %q", setting, err, want)
		}
	}
}

func TestTicketStatuses(t *testing.T) {
	zendesk := func(event, status string) string {
		return `{"type":"zen:event-type:ticket.` + event + `","id":"e","detail":{"id":"5","status":"` + status + `"},"event":{"current":"` + status + `"}}`
	}
	chatwoot := func(meta string) string {
		return `{"event":"conversation_status_changed","id":5,"status":"pending","meta":` + meta + `}`
	}
	for _, c := range []struct{ channel, body, want string }{
		{"zendesk", zendesk("status_changed", "HOLD"), store.TicketSnoozed},
		{"zendesk", zendesk("soft_deleted", "OPEN"), store.TicketDeleted},
		{"zendesk", zendesk("marked_as_spam", "NEW"), store.TicketDeleted},
		{"zendesk", zendesk("merged", "OPEN"), store.TicketClosed},
		{"zendesk", zendesk("undeleted", "NEW"), store.TicketOpen},
		{"chatwoot", chatwoot(`{"assignee":{"id":7,"type":"user"},"assignee_type":"User"}`), store.TicketSnoozed},
		{"chatwoot", chatwoot(`{"assignee":{"id":7},"assignee_type":"Captain::Assistant"}`), store.TicketPending},
		{"intercom", `{"topic":"conversation.deleted","id":"n","data":{"item":{"type":"conversation","conversation_id":"5"}}}`, store.TicketDeleted},
	} {
		events, err := channels[c.channel].ParseEvents(Delivery{Body: []byte(c.body)})
		if err != nil || len(events) != 1 || events[0].Kind != StatusChanged || events[0].Status != c.want || events[0].RemoteID() != "5" {
			t.Errorf("%s: %+v, %v; want %s", c.body, events, err, c.want)
		}
	}
	events, _ := Chatwoot{}.ParseEvents(Delivery{Body: []byte(`{"event":"message_created","id":1,"message_type":"outgoing","sender":{"id":1,"type":"captain_assistant"}}`)})
	if len(events) != 1 || !events[0].Automatic {
		t.Errorf("a reply of Chatwoot's AI: %+v", events)
	}
}

func TestChatwootReplyNeedsAPerson(t *testing.T) {
	for fields, automatic := range map[string]bool{
		`"sender":{"id":1,"type":"user"}`: false,
		`"sender":null`:                   true,
		`"sender":null,"content_attributes":{"external_echo":true}`:                 false,
		`"sender":{"id":1,"type":"user"},"additional_attributes":{"campaign_id":4}`: true,
	} {
		body := `{"event":"message_created","id":1,"message_type":"outgoing",` + fields + `}`
		events, err := Chatwoot{}.ParseEvents(Delivery{Body: []byte(body)})
		if err != nil || len(events) != 1 || events[0].Automatic != automatic {
			t.Errorf("%s: %+v, %v", fields, events, err)
		}
	}
}

func TestIntercomValidatesWithHead(t *testing.T) {
	if got, err := Receive(Intercom{}, Delivery{Method: http.MethodHead}, nil); err != nil || len(got.Events) > 0 {
		t.Errorf("HEAD: %+v, %v", got, err)
	}
}

// TestZendeskAddresses checks that a customer from a webhook shares an address with the same
// customer from the API, which does not name the account.
func TestZendeskAddresses(t *testing.T) {
	listed, _ := EventFromListing(Zendesk{}, Location{}, Person{ID: "77"}, "open", "")
	delivered := listed
	delivered.Account = "12"
	if got := fmt.Sprint(delivered.Addresses("desk"), listed.Addresses("desk")); got != "[desk:12:77 desk:77] [desk:77]" {
		t.Errorf("addresses: %s", got)
	}
	for address, want := range map[string]string{"desk:12:77": "12", "desk:77": "", "desk:zd:bot": "", "other:12:77": ""} {
		if got := AccountIDFromAddress("desk", address); got != want {
			t.Errorf("the account in %q is %q, want %q", address, got, want)
		}
	}
}
