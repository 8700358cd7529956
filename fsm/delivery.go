package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Limits on a webhook's undelivered events.
const (
	// MaxDeliveries limits a webhook's events that are in flight or awaiting a retry. Each
	// blocks later events of its conversation. At the limit, all events wait.
	MaxDeliveries = 100

	// MaxDeadLetters limits the dead letters kept per webhook. Beyond it, the oldest are dropped
	// and counted as missed.
	MaxDeadLetters = 1000
)

// resumeWebhook resets the attempts of all pending deliveries, so that they are retried immediately.
func (tx *Tx) resumeWebhook(w *store.Webhook) {
	w.Era, w.FailingMs = tx.Seq, 0
	for _, d := range slices.Collect(tx.Deliveries.Of(w.Handle)) {
		if !d.Dead {
			d.Trials = store.Trials{}
			tx.Deliveries.Put(d)
		}
	}
}
