package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// ReportDeliveries records the leader's delivery progress. Progress is batched rather than
// logged per event, so a new leader resends, with the same ids, the events delivered since the
// last report.
type ReportDeliveries struct {
	// One report for each webhook.
	Webhooks []DeliveryReport `json:"webhooks" cbor:"1,keyasint"`
	// The sender's Raft term. Reports from other terms are ignored.
	Term uint64 `json:"term" cbor:"2,keyasint"`
}

// A DeliveryReport is the progress of one webhook.
//
// Invariant: every matching event up to Position has been delivered, is in Waiting, has an
// existing Deliveries row that is not in Done, or follows such a row in its conversation.
type DeliveryReport struct {
	// The conversation's handle.
	Webhook store.WebhookHandle `json:"webhook" cbor:"1,keyasint"`
	// The webhook's era when the report was made.
	Era uint64 `json:"era" cbor:"2,keyasint"`
	// The position at which this report starts.
	From store.RecordID `json:"from" cbor:"3,keyasint,omitzero"`
	// The position that delivery has reached.
	Position store.RecordID `json:"position" cbor:"4,keyasint,omitzero"`
	// The events whose stored deliveries are finished.
	Done []store.RecordID `json:"done" cbor:"5,keyasint,omitempty"`
	// The pending and failed deliveries to store.
	Waiting []store.Delivery `json:"waiting" cbor:"6,keyasint,omitempty"`
	DeliveryNews
	// If set, disables the webhook for this reason.
	Off store.WebhookOff `json:"off" cbor:"10,keyasint,omitempty"`
	// The result of a test delivery.
	Test store.WebhookTest `json:"test" cbor:"11,keyasint,omitzero"`
}

// DeliveryNews holds a webhook's delivery statistics since the last report.
type DeliveryNews struct {
	// The number of events delivered since the last report.
	Delivered uint32 `json:"delivered" cbor:"7,keyasint,omitempty"`
	// The time of the last successful delivery, in Unix milliseconds.
	DeliveredMs int64 `json:"delivered_ms" cbor:"8,keyasint,omitempty"`
	// When deliveries started failing, in Unix milliseconds, or 0.
	FailingMs int64 `json:"failing_ms" cbor:"9,keyasint,omitempty"`
}

// Check implements Command.
func (c ReportDeliveries) Check() error {
	var check store.Checker
	if len(c.Webhooks) > MaxWebhooks {
		check.Add("/webhooks", "too_many", "%d items, but at most %d are allowed", len(c.Webhooks), MaxWebhooks)
	}
	return check.Err()
}

func (c ReportDeliveries) apply(tx *Tx) (store.Result, error) {
	if c.Term != tx.Term {
		return store.Result{}, nil // a late report from a former leader; the new leader resends those events
	}
	for _, report := range c.Webhooks {
		if row, ok := tx.Webhooks.Shown(report.Webhook); ok {
			report.apply(tx, row)
		}
	}
	return store.Result{}, nil
}

// apply records a report, unless the webhook's progress has been reset since it was made.
func (r DeliveryReport) apply(tx *Tx, row store.Webhook) {
	if r.Test.Seq != 0 && r.Test.Seq == row.Test.Seq {
		row.Test = r.Test
	}
	if r.Era != row.Era || r.From.Compare(row.Position) > 0 {
		tx.Webhooks.Put(row)
		return
	}
	for _, event := range r.Done {
		tx.Deliveries.Delete(store.Delivery{Webhook: row.Handle, Event: event})
	}
	for _, d := range r.Waiting {
		if d.Webhook = row.Handle; !tx.Forgotten.Covers(d.Event) {
			tx.Deliveries.Put(d)
		}
	}
	if r.Position.Compare(row.Position) > 0 {
		row.Position = r.Position
	}
	row.Delivered += uint64(r.Delivered)
	row.DeliveredMs, row.FailingMs = max(row.DeliveredMs, r.DeliveredMs), r.FailingMs
	row.Missed += tx.trimDeadLetters(row.Handle)
	if r.Off != store.WebhookIsOn && row.Off == store.WebhookIsOn {
		row.Off, row.Revision = r.Off, tx.Seq
		tx.Webhooks.Put(row)
		tx.emit(store.Record{Event: store.WebhookStopped, Telling: webhookEventDetails(row)}, nil)
		return
	}
	tx.Webhooks.Put(row)
}

// trimDeadLetters drops the oldest dead letters beyond MaxDeadLetters.
func (tx *Tx) trimDeadLetters(webhook store.WebhookHandle) (dropped uint64) {
	dead := slices.Collect(tx.Deliveries.Dead(webhook))
	for _, d := range dead[:max(0, len(dead)-MaxDeadLetters)] {
		tx.Deliveries.Delete(d)
		dropped++
	}
	return dropped
}

// countMissedEvents counts the undelivered events that each webhook loses when the records up to
// last are deleted. before is the history before the deletion.
func (tx *Tx) countMissedEvents(before *store.Records, last store.RecordID) {
	var behind []store.UndeliveredEvents
	for _, row := range tx.Webhooks.Live() {
		if oldest, waits := store.First(tx.Deliveries.Of(row.Handle)); row.Position.Compare(last) < 0 || waits && oldest.Event.Compare(last) <= 0 {
			behind = append(behind, store.OwedTo(tx.State, row))
		}
	}
	if len(behind) == 0 {
		return
	}
	missed := make([]uint64, len(behind))
	for rec := range before.From(store.RecordID{Index: 1}) {
		if rec.ID.Compare(last) > 0 {
			break
		}
		for i, o := range behind {
			if o.Has(rec) {
				missed[i]++
			}
		}
	}
	for i, o := range behind {
		tx.skipDeletedEvents(o.Webhook, last, missed[i])
	}
}

// skipDeletedEvents advances a webhook past last, and schedules an event if it has missed any.
func (tx *Tx) skipDeletedEvents(row store.Webhook, last store.RecordID, missed uint64) {
	for _, d := range slices.Collect(tx.Deliveries.Of(row.Handle)) {
		if d.Event.Compare(last) <= 0 {
			tx.Deliveries.Delete(d)
			tx.holdNextDelivery(row, d, last)
		}
	}
	if row.Position.Compare(last) < 0 {
		row.Position = last
	}
	if missed > 0 {
		if row.MissedMs == 0 || tx.NowMs-row.MissedMs >= missedNoticeMs {
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerWebhookMissed, Ref: uint64(row.Handle)})
		}
		row.Missed, row.MissedMs, row.Era = row.Missed+missed, tx.NowMs, tx.Seq
	}
	tx.Webhooks.Put(row)
}

// holdNextDelivery replaces the pending delivery of a deleted event with the conversation's next
// undelivered event.
func (tx *Tx) holdNextDelivery(w store.Webhook, d store.Delivery, last store.RecordID) {
	if d.Dead || d.Conversation == 0 {
		return
	}
	if next := w.LaterOf(tx.State, d.Conversation, last, w.Position); len(next) > 0 {
		tx.Deliveries.Put(store.Delivery{Webhook: w.Handle, Event: next[0].ID, Seq: next[0].Seq, Conversation: d.Conversation})
	}
}

// missedNoticeMs is how long a webhook must go without missing events before a new miss is
// reported.
const missedNoticeMs = 3600 * 1000

func (tx *Tx) emitMissedEvents(handle store.WebhookHandle) {
	if row, ok := tx.Webhooks.Shown(handle); ok {
		tx.emit(store.Record{Event: store.WebhookMissed, Telling: webhookEventDetails(row)}, nil)
	}
}
