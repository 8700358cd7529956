package httpapi

import (
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	// lateMs is how long deliveries must fail before a webhook is reported as late.
	lateMs = int64(10 * time.Minute / time.Millisecond)

	// missedMs is how long a webhook is reported after it missed events.
	missedMs = int64(24 * time.Hour / time.Millisecond)
)

// A webhookTroubleView is a webhook that needs attention.
type webhookTroubleView struct {
	Webhook store.WebhookID `json:"webhook"` // The webhook's id.
	// `gone`: disabled because its server responded with 410. `failing`: disabled because
	// deliveries failed for three days. `late`: deliveries have failed for more than ten
	// minutes. `missed`: within the last day, events expired before they could be delivered.
	Trouble string    `json:"trouble"`
	Since   timestamp `json:"since"` // When deliveries began to fail or, for `missed`, when the latest event was missed.
}

// troubledWebhooks returns the webhooks that need attention, sorted by id.
func troubledWebhooks(v *store.State) []webhookTroubleView {
	list := []webhookTroubleView{}
	for row := range v.Webhooks.FromID("") {
		switch {
		case row.Off == store.OffByPerson:
		case row.Off != store.WebhookIsOn:
			list = append(list, webhookTroubleView{row.ID, row.Off.String(), formatTimestamp(row.FailingMs)})
		case row.FailingMs != 0 && v.NowMs-row.FailingMs >= lateMs:
			list = append(list, webhookTroubleView{row.ID, "late", formatTimestamp(row.FailingMs)})
		case row.MissedMs != 0 && v.NowMs-row.MissedMs < missedMs:
			list = append(list, webhookTroubleView{row.ID, "missed", formatTimestamp(row.MissedMs)})
		}
	}
	return list
}
