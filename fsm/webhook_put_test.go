package fsm

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

var sampleDelivery = store.Delivery{Webhook: 3, Event: store.RecordID{Index: 7, N: 1}, Seq: 9, Conversation: 4, Trials: store.Trials{Tries: 2, FirstMs: 5, LastMs: 6, DueMs: 7, Failure: store.WebhookStatus, Status: 500}, Dead: true}

func init() {
	secret := NewWebhookSecret{Given: store.Sealed("given"), Minted: store.Sealed("minted")}
	test := store.WebhookTest{Seq: 9, AnsweredMs: 10, Failure: store.WebhookStatus, Status: 500, TookMs: 12}
	samples = append(samples,
		PutWebhook{"crm", "CRM", "https://crm.example.com/rondo", []string{"conversation.opened"}, "sms", "sales", true, WebhookOptions{}, secret},
		ExchangeWebhookSecret{"crm", new(uint32(60)), secret},
		DeleteWebhook{"crm"},
		ResendDeliveries{"crm", "7.1"},
		DropDeliveries{"crm", "7.1", true},
		TestWebhook{"crm"},
		ReportDeliveries{[]DeliveryReport{{Webhook: 3, Era: 8, From: store.RecordID{Index: 6, N: 1}, Position: store.RecordID{Index: 7, N: 2}, Done: []store.RecordID{{Index: 5, N: 1}}, Waiting: []store.Delivery{sampleDelivery},
			DeliveryNews: DeliveryNews{4, 11, 12}, Off: store.OffSinceGone, Test: test}}, 5},
	)
	maps.Copy(laterRows, map[string]any{
		"webhooks": store.Webhook{Handle: 3, ID: "crm", Name: "CRM", URL: "https://crm.example.com/", WantedEvents: store.WantedEvents{Types: []store.Event{store.ConversationOpened}, Inbox: 1, Team: 2}, Off: store.OffByPerson,
			Secrets: []store.WebhookSecret{{Sealed: store.Sealed("s"), SinceMs: 4, UntilMs: 5}}, Revision: 6, Removed: true,
			WebhookCourse: store.WebhookCourse{Position: store.RecordID{Index: 7, N: 1}, Era: 8, Delivered: 9, DeliveredMs: 10, FailingMs: 11, Missed: 12, MissedMs: 13, Test: test, Skip: 14}},
		"deliveries": sampleDelivery,
	})
	laterRecords["record of a webhook"] = store.Record{ID: store.RecordID{Index: 8, N: 1}, Actor: "system:webhook", Event: store.WebhookStopped, Telling: store.Telling{OfThing: store.OfThing{Webhook: 3}}}
}

// putWebhook puts a webhook that wants everything about conversations opened and closed.
func (l *harness) putWebhook(id store.WebhookID) {
	l.t.Helper()
	l.mustApply(PutWebhook{ID: id, Name: "Hook", URL: "https://hooks.example.com/", Types: []string{"conversation.opened", "conversation.closed"},
		NewWebhookSecret: NewWebhookSecret{Minted: store.Sealed("first")}})
}

func (l *harness) webhook(id store.WebhookID) store.Webhook {
	l.t.Helper()
	row, ok := l.state.Webhooks.ByID(id)
	if !ok {
		l.t.Fatalf("there is no webhook %s", id)
	}
	return row
}

// TestWebhookSecrets: a secret that changes signs beside the one before for a day, also where
// it is given by a PUT, and the same one again changes nothing.
func TestWebhookSecrets(t *testing.T) {
	l := newHarness(t)
	l.putWebhook("crm")
	put := PutWebhook{ID: "crm", Name: "Hook", URL: "https://hooks.example.com/", NewWebhookSecret: NewWebhookSecret{Minted: store.Sealed("nobody's")}}
	signs := func() (list []string) {
		for _, s := range l.webhook("crm").Secrets {
			list = append(list, string(s.Sealed))
		}
		return list
	}
	l.mustApply(put)
	if got := signs(); !slices.Equal(got, []string{"first"}) {
		t.Errorf("a PUT without a secret has left %v", got)
	}
	put.Given = store.Sealed("second")
	l.mustApply(put, put)
	if got := signs(); !slices.Equal(got, []string{"first", "second"}) {
		t.Errorf("a new secret leaves %v", got)
	}
	l.mustApply(ExchangeWebhookSecret{ID: "crm", NewWebhookSecret: NewWebhookSecret{Minted: store.Sealed("third")}})
	if got := signs(); !slices.Equal(got, []string{"second", "third"}) {
		t.Errorf("one more leaves %v", got)
	}
	l.nowMs += WebhookKeepMs
	l.apply()
	if got := signs(); !slices.Equal(got, []string{"third"}) {
		t.Errorf("after a day there are %v", got)
	}
}

// TestWebhookLimits: what is too much is refused, and says what to do.
func TestWebhookLimits(t *testing.T) {
	l := newHarness(t)
	for i := range MaxWebhooks {
		l.putWebhook(store.WebhookID(fmt.Sprint("w", i)))
	}
	one := PutWebhook{ID: "more", Name: "More", URL: "https://hooks.example.com/", NewWebhookSecret: NewWebhookSecret{Minted: store.Sealed("x")}}
	if r := l.mustReject(one); r.Reason != store.TooManyWebhooks {
		t.Errorf("one more: %+v", r)
	}
	l.mustApply(DeleteWebhook{"w1"}, one)
	for field, bad := range map[string]PutWebhook{
		"/url":     {ID: "w2", Name: "W", URL: "hooks.example.com"},
		"/types/0": {ID: "w2", Name: "W", URL: "https://a.example.com", Types: []string{"conversation.exploded"}},
		"/types/1": {ID: "w2", Name: "W", URL: "https://a.example.com", Types: []string{"rule.ran", "rule.ran"}},
		"/inbox":   {ID: "w2", Name: "W", URL: "https://a.example.com", Inbox: "nobody"},
		"/team":    {ID: "w2", Name: "W", URL: "https://a.example.com", Team: "nobody"},
		"/name":    {ID: "w2", URL: "https://a.example.com"},
	} {
		if r := l.mustReject(bad); len(r.Fields) != 1 || r.Fields[0].Pointer != field || strings.TrimSpace(r.Fields[0].Detail) == "" {
			t.Errorf("%s: %+v", field, r)
		}
	}
}
