package deliver

import (
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
)

// recordSuccess completes a delivery and releases the next event of its conversation. If the receiver
// had been down, all other deliveries are retried immediately.
func (c *webhookState) recordSuccess(l *activeDelivery, nowMs int64) {
	c.stats.Delivered++
	c.deliveredMs = nowMs
	if c.failingMs != 0 && nowMs-c.failingMs >= probeIntervalMs {
		c.retryAllEarly(nowMs)
	}
	c.failingMs = 0
	c.completeDelivery(l)
}

// recordTestSuccess retries all deliveries immediately, because the receiver has accepted a test event.
// While deliveries remain, only delivering one of them ends the outage.
func (c *webhookState) recordTestSuccess(nowMs int64) {
	if c.retryAllEarly(nowMs); len(c.deliveries) == 0 {
		c.failingMs = 0
	}
}

func (c *webhookState) retryAllEarly(nowMs int64) {
	for _, l := range c.deliveries {
		l.scheduleProbe(nowMs)
	}
}

// completeDelivery replaces a delivery with the next event of its conversation.
func (c *webhookState) completeDelivery(l *activeDelivery) {
	c.removeDelivery(l)
	if len(l.following) > 0 {
		next := c.addDelivery(l.following[0], l.Conversation)
		next.following = l.following[1:]
	}
}

// removeDelivery removes a delivery permanently.
func (c *webhookState) removeDelivery(l *activeDelivery) {
	delete(c.deliveries, l.Event)
	delete(c.dirty, l.Event)
	if c.byConversation[l.Conversation] == l {
		delete(c.byConversation, l.Conversation)
	}
	if c.stored[l.Event] {
		delete(c.stored, l.Event)
		c.done = append(c.done, l.Event)
	}
}

// recordFailure records a failed attempt and schedules the next. After the last attempt the delivery is
// given up or, if nothing else was delivered either, the webhook is disabled.
func (c *webhookState) recordFailure(l *activeDelivery, got attemptResult, nowMs int64) {
	if c.failingMs == 0 {
		c.failingMs = nowMs
	}
	c.dirty[l.Event] = true
	l.Failure, l.Status, l.LastMs = got.reason, got.status, nowMs
	if l.FirstMs == 0 {
		l.FirstMs = nowMs
	}
	switch {
	case got.status == http.StatusGone:
		c.off = store.DisabledEndpointGone
	case got.reason == store.WebhookNoKey:
		l.DueMs = nowMs + missingKeyRetryMs
	case got.retryAfter > 0 && nowMs-l.FirstMs < totalRetryTime.Milliseconds():
		// Retry-After applies to all events of the webhook.
		l.probing = false
		l.DueMs = nowMs + min(got.retryAfter, maxRetryAfter).Milliseconds()
		c.retryAfterMs = max(c.retryAfterMs, l.DueMs)
	case l.probing:
		l.probing, l.DueMs = false, max(l.dueBeforeProbeMs, nowMs+retrySchedule[0].Milliseconds())
	case int(l.Attempts) < len(retrySchedule):
		l.DueMs = nowMs + retrySchedule[l.Attempts].Milliseconds()
		l.Attempts++
	case c.deliveredMs < l.FirstMs:
		c.off = store.DisabledAfterFailures
	default:
		l.Attempts++
		c.moveToDeadLetters(l)
	}
}

// moveToDeadLetters turns a delivery into a dead letter and releases the later events of its
// conversation.
func (c *webhookState) moveToDeadLetters(l *activeDelivery) {
	dead := l.Delivery
	dead.Dead, dead.DueMs = true, 0
	c.givenUp = append(c.givenUp, dead)
	delete(c.stored, l.Event) // its row remains in the state
	c.completeDelivery(l)
}
