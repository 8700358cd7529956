package ingest

import (
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// maxRetryLookback is the number of events in which a retry is looked up. It bounds the work for a request that anybody can send.
const maxRetryLookback = 50_000

// isStoredRetry reports whether an earlier attempt has stored a form whose first attempt was age ago. The idempotency key of
// that attempt expires after minutes, but the visitor may click the button much later.
func (t Ingester) isStoredRetry(v *store.State, inbox store.InboxHandle, form FormReading, age time.Duration) bool {
	if age == 0 {
		return false
	}
	nowMs := v.NowMs
	if t.NowMs != nil {
		nowMs = t.NowMs(v)
	}
	sinceMs := nowMs - age.Milliseconds() - store.ContentKeyLifetimeMs // the first attempt may have been a duplicate itself
	for back := range min(v.Events, maxRetryLookback) {
		row, found := v.Submissions.OfEvent(v.Events - back)
		switch {
		case !found:
		case row.TimeMs < sinceMs:
			return false
		case row.Inbox == inbox && row.Form == form.Name && slices.Equal(row.Answers, form.Answers):
			return true
		}
	}
	return false
}
