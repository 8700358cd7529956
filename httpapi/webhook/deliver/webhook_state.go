package deliver

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// retrySchedule is the retry schedule of Standard Webhooks, about three days in total.
var retrySchedule = []time.Duration{
	5 * time.Second, 5 * time.Minute, 30 * time.Minute, 2 * time.Hour, 5 * time.Hour, 10 * time.Hour, 14 * time.Hour, 20 * time.Hour, 24 * time.Hour,
}

// totalRetryTime is the time from the first attempt to the last.
var totalRetryTime = func() (sum time.Duration) {
	for _, wait := range retrySchedule {
		sum += wait
	}
	return sum
}()

const (
	// maxRetryAfter caps a receiver's Retry-After.
	maxRetryAfter = 24 * time.Hour

	// probeIntervalMs is the interval for probing a receiver that fails every event, regardless of the
	// retry schedule, so that its recovery is noticed quickly.
	probeIntervalMs = int64(5 * time.Minute / time.Millisecond)

	// maxRecordsPerPass limits the records scanned for one webhook before the others are served.
	maxRecordsPerPass = 2048

	// MaxFollowing is how many later events of a conversation may wait behind a failing event.
	// Beyond that, the failing event is given up.
	MaxFollowing = 1000
)

// A webhookState is the leader's in-memory state for one webhook: requests in flight, pending
// retries and unreported progress.
type webhookState struct {
	webhook store.WebhookHandle
	epoch   uint64

	head           store.RecordID // Invariant: every event up to head is delivered, is an activeDelivery, or follows one.
	deliveries     map[store.RecordID]*activeDelivery
	byConversation map[store.ConversationHandle]*activeDelivery // the delivery that blocks each conversation
	sending        int

	refreshedAt time.Time // last comparison with a fresh view
	lastTryMs   int64
	unreportedProgress

	// The webhook's health.
	failingMs      int64 // start of the current outage; 0 if healthy
	deliveredMs    int64
	retryAfterMs   int64                       // no request before this time (Retry-After)
	off            store.WebhookDisabledReason // why the webhook is disabled
	tested         store.WebhookTest
	statusReported bool // off and tested are committed, or about to be
}

// An activeDelivery is an event being delivered.
type activeDelivery struct {
	store.Delivery
	sending          bool
	probing          bool // this attempt is a probe and does not count
	dueBeforeProbeMs int64
	following        []queuedEvent // later events of its conversation
}

type queuedEvent struct {
	event store.RecordID
	seq   uint64
}

// newWebhookState resumes from the position stored in the state.
func newWebhookState(view *store.State, row store.Webhook, nowMs int64) *webhookState {
	c := &webhookState{
		webhook: row.Handle, epoch: row.Epoch, head: row.Position, deliveries: map[store.RecordID]*activeDelivery{}, byConversation: map[store.ConversationHandle]*activeDelivery{},
		failingMs: row.FailingMs, deliveredMs: row.DeliveredMs,
		unreportedProgress: newUnreportedProgress(row.Position, nowMs),
	}
	for d := range view.Deliveries.OfWebhook(row.Handle) {
		if d.Dead {
			continue
		}
		l := &activeDelivery{Delivery: d}
		c.deliveries[d.Event] = l
		c.stored[d.Event] = true
		if d.Conversation != 0 {
			c.byConversation[d.Conversation] = l
			for _, rec := range row.ConversationEventsBetween(view, d.Conversation, d.Event, row.Position) {
				l.following = append(l.following, queuedEvent{rec.ID, rec.Seq})
			}
		}
	}
	return c
}

// deliveriesInOrder lists the deliveries, the oldest event first.
func (c *webhookState) deliveriesInOrder() []*activeDelivery {
	return slices.SortedFunc(maps.Values(c.deliveries), func(a, b *activeDelivery) int { return a.Event.Compare(b.Event) })
}

// nextDue returns the oldest delivery that is due.
func (c *webhookState) nextDue(nowMs int64) *activeDelivery {
	for _, l := range c.deliveriesInOrder() {
		if !l.sending && l.DueMs <= nowMs {
			return l
		}
	}
	return nil
}

// scanForNextEvent finds the next subscribed event that is not blocked. more reports that records
// remain to be scanned.
func (c *webhookState) scanForNextEvent(read *eventCache, view *store.State, row store.Webhook) (found, more bool) {
	if len(c.deliveries) >= fsm.MaxDeliveries && !c.evictOldestDelivery() {
		return false, false
	}
	scanned := 0
	for rec := range read.eventsAfter(view, c.head) {
		if scanned++; scanned > maxRecordsPerPass {
			return false, true
		}
		c.head = rec.ID
		c.scanned++
		if !row.SubscribesTo(&rec.Record) {
			continue
		}
		if ahead := c.byConversation[rec.Conversation]; ahead != nil && rec.Conversation != 0 {
			if ahead.following = append(ahead.following, queuedEvent{rec.ID, rec.Seq}); len(ahead.following) > MaxFollowing && !ahead.sending {
				c.moveToDeadLetters(ahead)
			}
			continue
		}
		c.addDelivery(queuedEvent{rec.ID, rec.Seq}, rec.Conversation)
		return true, false
	}
	return false, false
}

// addDelivery schedules an event for immediate delivery.
func (c *webhookState) addDelivery(f queuedEvent, conversation store.ConversationHandle) *activeDelivery {
	l := &activeDelivery{Delivery: store.Delivery{Webhook: c.webhook, Event: f.event, Seq: f.seq, Conversation: conversation}}
	c.deliveries[f.event] = l
	if conversation != 0 {
		c.byConversation[conversation] = l
	}
	c.dirty[f.event] = true
	return l
}

// evictOldestDelivery gives up the oldest delivery if other events are being delivered, so that it cannot
// block them. If the receiver fails every event, nothing is given up.
func (c *webhookState) evictOldestDelivery() bool {
	failing := slices.DeleteFunc(c.deliveriesInOrder(), func(l *activeDelivery) bool { return l.sending || l.Failure == "" || l.FirstMs > c.deliveredMs })
	if len(failing) == 0 {
		return false
	}
	c.moveToDeadLetters(slices.MinFunc(failing, func(a, b *activeDelivery) int { return cmp.Compare(a.FirstMs, b.FirstMs) }))
	return true
}

// retryOldestEarly retries the oldest delivery early, if the receiver is failing and has not been tried
// recently.
func (c *webhookState) retryOldestEarly(nowMs int64) {
	if c.failingMs == 0 || c.sending > 0 || nowMs-c.lastTryMs < probeIntervalMs {
		return
	}
	if letters := c.deliveriesInOrder(); len(letters) > 0 && letters[0].DueMs > nowMs {
		letters[0].scheduleProbe(nowMs)
	}
}

// scheduleProbe schedules an attempt that does not count against the retry limit.
func (l *activeDelivery) scheduleProbe(nowMs int64) {
	if !l.sending && !l.probing && l.DueMs > nowMs {
		l.probing, l.dueBeforeProbeMs, l.DueMs = true, l.DueMs, nowMs
	}
}
