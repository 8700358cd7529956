package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestWebhookMissedEvents: records that go before a webhook was sent them are counted, and told once;
// it goes on behind them.
func TestWebhookMissedEvents(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.putWebhook("crm")
	began := l.webhook("crm").Position
	stuck := l.openAndGet("stuck")
	opened, _ := l.state.Records.At(stuck.Opening)
	l.mustApply(ReportDeliveries{[]DeliveryReport{{Webhook: l.webhook("crm").Handle, Era: l.webhook("crm").Era, From: began, Position: l.state.Records.Newest(),
		Waiting: []store.Delivery{{Event: opened.ID, Seq: opened.Seq, Conversation: stuck.Handle, Trials: store.Trials{Tries: 1, Failure: store.WebhookStatus, Status: 500}}}}}, l.state.Term})
	l.state.Settings.RecordBytes = store.SegmentBytes
	all := l.state.Clone()
	l.fillSegments(2)
	for l.state.Forgotten.Segments == 0 {
		all = l.state.Clone()
		l.fillSegments(l.state.Forgotten.Segments + uint64(store.SegmentCount(&l.state.Records)) + 1)
	}
	wanted := func(upTo store.RecordID) (n uint64) {
		w := l.webhook("crm")
		for rec := range all.Records.From(began.Next()) {
			if rec.ID.Compare(upTo) <= 0 && w.Wants(&rec) {
				n++
			}
		}
		return n
	}
	w, f := l.webhook("crm"), l.state.Forgotten
	if want := wanted(f.Last); want < 2 || w.Missed != want || w.MissedMs == 0 || w.Position != f.Last || w.Era <= opened.Seq {
		t.Errorf("%+v, want %d missed, and that it goes on behind %s", w.WebhookCourse, want, f.Last)
	}
	if left := slices.Collect(l.state.Deliveries.Of(w.Handle)); len(left) > 0 {
		t.Errorf("what is forgotten still waits: %+v", left)
	}
	l.apply()
	notified := 0
	for rec := range l.state.Records.From(store.RecordID{}) {
		if rec.Event == store.WebhookMissed && rec.Webhook == w.Handle {
			notified++
		}
	}
	if notified != 1 {
		t.Errorf("it was told %d times", notified)
	}
	waits := uint64(0)
	for rec := range l.state.Records.From(w.Position.Next()) {
		if w.Wants(&rec) {
			waits++
		}
	}
	if b := store.BacklogOf(l.state, w, 1_000_000); b.Waiting != int(waits) || !b.Exact {
		t.Errorf("%+v, want %d", b, waits)
	}
}

// TestDeadLetterLimit: beyond MaxDeadLetters the oldest go, and count as missed.
func TestDeadLetterLimit(t *testing.T) {
	l := newHarness(t)
	l.putWebhook("crm")
	w := l.webhook("crm")
	report := DeliveryReport{Webhook: w.Handle, Era: w.Era, From: w.Position, Position: w.Position}
	for i := range MaxDeadLetters + 3 {
		report.Waiting = append(report.Waiting, store.Delivery{Event: store.RecordID{Index: 1, N: uint32(i)}, Dead: true})
	}
	l.mustApply(ReportDeliveries{[]DeliveryReport{report}, l.state.Term})
	oldest, _ := store.First(l.state.Deliveries.Of(w.Handle))
	if b := store.BacklogOf(l.state, l.webhook("crm"), 10); b.Dead != MaxDeadLetters || l.webhook("crm").Missed != 3 || oldest.Event != (store.RecordID{Index: 1, N: 3}) {
		t.Errorf("%+v, missed %d, the oldest is %s", b, l.webhook("crm").Missed, oldest.Event)
	}
}

// TestDeliveryReportFromFormerLeader: what a former leader tells after the next one has begun changes nothing.
func TestDeliveryReportFromFormerLeader(t *testing.T) {
	l := newHarness(t)
	l.putWebhook("crm")
	w := l.webhook("crm")
	late := ReportDeliveries{[]DeliveryReport{{Webhook: w.Handle, Era: w.Era, From: w.Position, Position: store.RecordID{Index: 99, N: 0}, Waiting: []store.Delivery{{Event: store.RecordID{Index: 98, N: 0}}},
		DeliveryNews: DeliveryNews{Delivered: 3}}}, l.state.Term}
	l.mustApply(BeginTerm{Node: "n2", Term: l.state.Term + 1, ClusterID: l.state.ClusterID})
	l.mustApply(late)
	if now := l.webhook("crm"); now.WebhookCourse != w.WebhookCourse || l.state.Deliveries.Len() != 0 {
		t.Errorf("%+v, it was %+v", now.WebhookCourse, w.WebhookCourse)
	}
	late.Term++
	l.mustApply(late)
	if now := l.webhook("crm"); now.Delivered != 3 || now.Position != (store.RecordID{Index: 99, N: 0}) || l.state.Deliveries.Len() != 1 {
		t.Errorf("a report in time leaves %+v", now.WebhookCourse)
	}
}

// TestWebhookBacklogs: counted together, webhooks wait for what each waits for alone.
func TestWebhookBacklogs(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	var all []store.Webhook
	for _, id := range []store.WebhookID{"a", "b", "c", "d"} {
		l.putWebhook(id)
		l.openAndGet("after-" + store.ConversationID(id))
		all = append(all, l.webhook(id))
	}
	slices.Reverse(all)
	for _, limit := range []int{1, 3, 1000} {
		for i, b := range store.BacklogsOf(l.state, all, limit) {
			want := store.Backlog{Exact: true}
			looked := 0
			for rec := range l.state.Records.From(all[i].Position.Next()) {
				if looked++; looked > limit {
					want.Exact = false
					break
				}
				if all[i].Wants(&rec) {
					want.Add(l.state, &rec)
				}
			}
			if b != want {
				t.Errorf("%s, at most %d: %+v, want %+v", all[i].ID, limit, b, want)
			}
		}
	}
}
