package deliver

import (
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
)

// delivered completes a letter and releases the next event of its conversation. If the receiver
// had been down, all other letters are retried immediately.
func (c *sendState) delivered(l *letter, nowMs int64) {
	c.news.Delivered++
	c.deliveredMs = nowMs
	if c.failingMs != 0 && nowMs-c.failingMs >= probeMs {
		probeAll(c, nowMs)
	}
	c.failingMs = 0
	c.finish(l)
}

// testDelivered retries all letters immediately, because the receiver has accepted a test event.
// While letters remain, only delivering one of them ends the outage.
func testDelivered(c *sendState, nowMs int64) {
	if probeAll(c, nowMs); len(c.letters) == 0 {
		c.failingMs = 0
	}
}

func probeAll(c *sendState, nowMs int64) {
	for _, l := range c.letters {
		l.probeAt(nowMs)
	}
}

// finish replaces a letter with the next event of its conversation.
func (c *sendState) finish(l *letter) {
	c.forget(l)
	if len(l.following) > 0 {
		next := c.add(l.following[0], l.Conversation)
		next.following = l.following[1:]
	}
}

// forget removes a letter permanently.
func (c *sendState) forget(l *letter) {
	delete(c.letters, l.Event)
	delete(c.touched, l.Event)
	if c.lanes[l.Conversation] == l {
		delete(c.lanes, l.Conversation)
	}
	if c.known[l.Event] {
		delete(c.known, l.Event)
		c.done = append(c.done, l.Event)
	}
}

// failed records a failed attempt and schedules the next. After the last attempt the letter is
// given up or, if nothing else was delivered either, the webhook is disabled.
func (c *sendState) failed(l *letter, got answer, nowMs int64) {
	if c.failingMs == 0 {
		c.failingMs = nowMs
	}
	c.touched[l.Event] = true
	l.Failure, l.Status, l.LastMs = got.why, got.status, nowMs
	if l.FirstMs == 0 {
		l.FirstMs = nowMs
	}
	switch {
	case got.status == http.StatusGone:
		c.off = store.OffSinceGone
	case got.why == store.WebhookNoKey:
		l.DueMs = nowMs + noKeyMs
	case got.after > 0 && nowMs-l.FirstMs < allWaits.Milliseconds():
		// Retry-After applies to all events of the webhook.
		l.probing = false
		l.DueMs = nowMs + min(got.after, maxAfter).Milliseconds()
		c.restMs = max(c.restMs, l.DueMs)
	case l.probing:
		l.probing, l.DueMs = false, max(l.dueAgain, nowMs+waits[0].Milliseconds())
	case int(l.Tries) < len(waits):
		l.DueMs = nowMs + waits[l.Tries].Milliseconds()
		l.Tries++
	case c.deliveredMs < l.FirstMs:
		c.off = store.OffSinceFailed
	default:
		l.Tries++
		c.giveUp(l)
	}
}

// giveUp turns a letter into a dead letter and releases the later events of its conversation.
func (c *sendState) giveUp(l *letter) {
	dead := l.Delivery
	dead.Dead, dead.DueMs = true, 0
	c.dead = append(c.dead, dead)
	delete(c.known, l.Event) // its row remains in the state
	c.finish(l)
}
