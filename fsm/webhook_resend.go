package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// ResendDeliveries resends a webhook's failed deliveries, and retries its pending deliveries
// immediately.
type ResendDeliveries struct {
	// The id of the webhook.
	Webhook store.WebhookID `json:"webhook" cbor:"1,keyasint"`
	// The id of one event to resend. If omitted, all failed deliveries are resent.
	Event string `json:"event" cbor:"2,keyasint,omitempty"`
}

// DropDeliveries discards a webhook's failed deliveries and, optionally, its pending ones.
type DropDeliveries struct {
	// The id of the webhook.
	Webhook store.WebhookID `json:"webhook" cbor:"1,keyasint"`
	// The id of one event whose failed delivery is dropped. If omitted, all failed deliveries are
	// dropped. Cannot be combined with `waiting`.
	Event string `json:"event" cbor:"2,keyasint,omitempty"`
	// Whether pending deliveries are dropped too, so that the webhook continues with new events
	// only. The default is false.
	Waiting bool `json:"waiting" cbor:"3,keyasint,omitempty"`
}

// TestWebhook sends a test event now, even if the webhook is disabled.
type TestWebhook struct {
	// The id of the webhook.
	Webhook store.WebhookID `json:"webhook" cbor:"1,keyasint"`
}

func checkDeliveries(webhook store.WebhookID, event string) (check store.Checker) {
	check.ID("/webhook", string(webhook))
	if _, err := store.ParseRecordID(event); event != "" && err != nil {
		check.Add("/event", "event_id", "%q is not a valid event id, such as 1042.0", store.ClipText(event))
	}
	return check
}

// Check implements Command.
func (c ResendDeliveries) Check() error {
	check := checkDeliveries(c.Webhook, c.Event)
	return check.Err()
}

// Check implements Command.
func (c DropDeliveries) Check() error {
	check := checkDeliveries(c.Webhook, c.Event)
	if c.Event != "" && c.Waiting {
		check.Add("/event", "ambiguous", "specify either event or waiting, not both")
	}
	return check.Err()
}

// Check implements Command.
func (c TestWebhook) Check() error {
	check := checkDeliveries(c.Webhook, "")
	return check.Err()
}

func (ResendDeliveries) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleAdmin }
func (DropDeliveries) isAllowed(_ *Tx, by store.Agent) bool   { return by.Role == store.RoleAdmin }
func (TestWebhook) isAllowed(_ *Tx, by store.Agent) bool      { return by.Role == store.RoleAdmin }

// findFailedDeliveries returns a webhook and the delivery of event or, if event is "", all its failed
// deliveries.
func (tx *Tx) findFailedDeliveries(webhook store.WebhookID, event string) (row store.Webhook, list []store.Delivery, err error) {
	row, ok := tx.Webhooks.ByID(webhook)
	if !ok {
		return row, nil, webhookNotFound(webhook)
	}
	if event == "" {
		return row, slices.Collect(tx.Deliveries.Dead(row.Handle)), nil
	}
	id, _ := store.ParseRecordID(event) // validated by Check
	d, ok := tx.Deliveries.Get(store.DeliveryKey{Webhook: row.Handle, Event: id})
	if !ok {
		return row, nil, store.Reject(store.NotFound, "event %s is neither a pending nor a failed delivery of webhook %q", event, webhook)
	}
	return row, []store.Delivery{d}, nil
}

func (c ResendDeliveries) apply(tx *Tx) (store.Result, error) {
	row, list, err := tx.findFailedDeliveries(c.Webhook, c.Event)
	if err != nil {
		return store.Result{}, err
	}
	for _, d := range list {
		if d.Dead { // later events of its conversation were not held back for it
			d.Conversation = 0
		}
		d.Dead, d.Trials = false, store.Trials{}
		tx.Deliveries.Put(d)
	}
	if c.Event == "" {
		tx.resumeWebhook(&row)
	}
	row.Era = tx.Seq
	tx.Webhooks.Put(row)
	return store.Result{Subject: store.Subject{Noun: store.NounWebhook, Handle: uint64(row.Handle)}}, nil
}

func (c DropDeliveries) apply(tx *Tx) (store.Result, error) {
	row, list, err := tx.findFailedDeliveries(c.Webhook, c.Event)
	if err != nil {
		return store.Result{}, err
	}
	if c.Waiting {
		list = slices.Collect(tx.Deliveries.Of(row.Handle))
		row.Position, row.FailingMs = tx.Records.Newest(), 0
	}
	for _, d := range list {
		if !d.Dead && !c.Waiting {
			return store.Result{}, store.Reject(store.StillWaiting, "event %s is still being retried; drop it after its retries are exhausted, or drop all pending deliveries", c.Event)
		}
		tx.Deliveries.Delete(d)
	}
	row.Era = tx.Seq
	tx.Webhooks.Put(row)
	return store.Result{Subject: store.Subject{Noun: store.NounWebhook, Handle: uint64(row.Handle)}}, nil
}

func (c TestWebhook) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Webhooks.ByID(c.Webhook)
	switch {
	case !ok:
		return store.Result{}, webhookNotFound(c.Webhook)
	case tx.Settings.Outgoing.Paused():
		return store.Result{}, store.Reject(store.CallsPaused, "outgoing requests are paused; run rondo resume first")
	}
	row.Test = store.WebhookTest{Seq: tx.Seq}
	tx.Webhooks.Put(row)
	return store.Result{Subject: store.Subject{Noun: store.NounWebhook, Handle: uint64(row.Handle)}}, nil
}

// dropRestoredDeliveries skips the events that were undelivered when the backup was taken, at
// seq, because the original cluster went on to send them. It does nothing if seq is 0.
func (tx *Tx) dropRestoredDeliveries(seq uint64) {
	if seq == 0 {
		return
	}
	for _, row := range tx.Webhooks.Live() {
		for _, d := range slices.Collect(tx.Deliveries.Of(row.Handle)) {
			if d.Seq <= seq && !d.Dead {
				tx.Deliveries.Delete(d)
			}
		}
		row.Skip, row.Era = seq, tx.Seq
		tx.Webhooks.Put(row)
	}
}
