package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Limits on webhooks. Each has a test.
const (
	MaxWebhooks = 100

	// WebhookKeepMs is the default time for which a replaced secret keeps signing alongside the
	// new one.
	WebhookKeepMs = 24 * 3600 * 1000
)

func webhookEventDetails(w store.Webhook) store.Telling {
	return store.Telling{OfThing: store.OfThing{Webhook: w.Handle}}
}

// dropWebhookSecrets deletes a webhook's expired secrets.
func (tx *Tx) dropWebhookSecrets(handle store.WebhookHandle) {
	row, ok := tx.Webhooks.Shown(handle)
	if !ok {
		return
	}
	left := slices.DeleteFunc(slices.Clone(row.Secrets), func(s store.WebhookSecret) bool { return s.UntilMs != 0 && s.UntilMs <= tx.NowMs })
	if len(left) == len(row.Secrets) {
		return
	}
	row.Secrets, row.Revision = left, tx.Seq
	tx.Webhooks.Put(row)
	tx.emit(store.Record{Event: store.WebhookChanged, Telling: webhookEventDetails(row)}, nil)
}
