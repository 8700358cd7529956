package deliver

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// BenchmarkUnsubscribedRecord measures the leader's cost for a record that no webhook subscribes to. All
// webhooks share one read of the record.
func BenchmarkUnsubscribedRecord(b *testing.B) {
	const conversations = 2000
	for _, webhooks := range []int{1, 20} {
		b.Run(fmt.Sprint(webhooks, " webhooks"), func(b *testing.B) {
			d := newFixture(b)
			for i := range webhooks {
				d.mustApply(fsm.PutWebhook{ID: store.WebhookID(fmt.Sprint("w", i)), Name: "W", URL: "https://hooks.example.com/", Types: []string{"rule.ran"},
					NewWebhookSecret: fsm.NewWebhookSecret{Given: store.EncryptedSecret(firstSecret)}})
			}
			s, err := New(d.options())
			if err != nil {
				b.Fatal(err)
			}
			s.runPass(b.Context())
			records := 0
			for b.Loop() {
				b.StopTimer()
				before := d.Latest().Seq
				for i := range conversations {
					d.openConversations(fmt.Sprint("c", before, "-", i))
				}
				records += conversations
				b.StartTimer()
				for s.runPass(b.Context()); !s.isCaughtUp(); s.runPass(b.Context()) {
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(records), "ns/record")
		})
	}
}

// isCaughtUp reports whether every webhook has processed every record.
func (s *Sender) isCaughtUp() bool {
	newest := s.Cluster.Latest().Records.NewestRecordID()
	for _, c := range s.states {
		if c.head != newest {
			return false
		}
	}
	return true
}

// BenchmarkDelivery measures the delivery of a subscribed event to a local server.
func BenchmarkDelivery(b *testing.B) {
	const events = 2000
	r := newSocketReceiver(b)
	d := newFixture(b)
	d.putWebhook("crm", r.URL)
	d.startSender(r)
	for b.Loop() {
		b.StopTimer()
		before, attemptsBefore := d.Latest().Seq, r.attemptCount()
		d.mustApply(fsm.PutWebhook{ID: "crm", Name: "crm", URL: r.URL, Types: []string{"conversation.opened"}, Off: true})
		for i := range events {
			d.openConversations(fmt.Sprint("c", before, "-", i))
		}
		b.StartTimer()
		d.mustApply(fsm.PutWebhook{ID: "crm", Name: "crm", URL: r.URL, Types: []string{"conversation.opened"}})
		d.waitUntil("all are sent", func() bool { return r.attemptCount() >= attemptsBefore+events })
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*events), "ns/event")
}
