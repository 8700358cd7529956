package deliver

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// waits is the retry schedule of Standard Webhooks, about three days in total.
var waits = []time.Duration{
	5 * time.Second, 5 * time.Minute, 30 * time.Minute, 2 * time.Hour, 5 * time.Hour, 10 * time.Hour, 14 * time.Hour, 20 * time.Hour, 24 * time.Hour,
}

// allWaits is the time from the first attempt to the last.
var allWaits = func() (sum time.Duration) {
	for _, wait := range waits {
		sum += wait
	}
	return sum
}()

const (
	// maxAfter caps a receiver's Retry-After.
	maxAfter = 24 * time.Hour

	// probeMs is the interval for probing a receiver that fails every event, regardless of the
	// retry schedule, so that its recovery is noticed quickly.
	probeMs = int64(5 * time.Minute / time.Millisecond)

	// recordsAtOnce limits the records scanned for one webhook before the others are served.
	recordsAtOnce = 2048

	// MaxFollowing is how many later events of a conversation may wait behind a failing event.
	// Beyond that, the failing event is given up.
	MaxFollowing = 1000
)

// A sendState is the leader's in-memory state for one webhook: requests in flight, pending
// retries and unreported progress.
type sendState struct {
	webhook store.WebhookHandle
	era     uint64

	head    store.RecordID // Invariant: every event up to head is delivered, is a letter, or follows one.
	letters map[store.RecordID]*letter
	lanes   map[store.ConversationHandle]*letter // the letter that blocks each conversation
	sending int

	lookedAt  time.Time // last comparison with a fresh view
	lastTryMs int64
	pending

	// The webhook's health.
	failingMs   int64 // start of the current outage; 0 if healthy
	deliveredMs int64
	restMs      int64            // no request before this time (Retry-After)
	off         store.WebhookOff // why the webhook is disabled
	tested      store.WebhookTest
	told        bool // off and tested are committed, or about to be
}

// A letter is an event being delivered.
type letter struct {
	store.Delivery
	sending   bool
	probing   bool // this attempt is a probe and does not count
	dueAgain  int64
	following []follower // later events of its conversation
}

type follower struct {
	event store.RecordID
	seq   uint64
}

// newSendState resumes from the position stored in the state.
func newSendState(view *store.State, row store.Webhook, nowMs int64) *sendState {
	c := &sendState{
		webhook: row.Handle, era: row.Era, head: row.Position, letters: map[store.RecordID]*letter{}, lanes: map[store.ConversationHandle]*letter{},
		failingMs: row.FailingMs, deliveredMs: row.DeliveredMs,
		pending: newPending(row.Position, nowMs),
	}
	for d := range view.Deliveries.Of(row.Handle) {
		if d.Dead {
			continue
		}
		l := &letter{Delivery: d}
		c.letters[d.Event] = l
		c.known[d.Event] = true
		if d.Conversation != 0 {
			c.lanes[d.Conversation] = l
			for _, rec := range row.LaterOf(view, d.Conversation, d.Event, row.Position) {
				l.following = append(l.following, follower{rec.ID, rec.Seq})
			}
		}
	}
	return c
}

// inOrder lists the letters, the oldest event first.
func (c *sendState) inOrder() []*letter {
	return slices.SortedFunc(maps.Values(c.letters), func(a, b *letter) int { return a.Event.Compare(b.Event) })
}

// due returns the oldest letter that is due.
func (c *sendState) due(nowMs int64) *letter {
	for _, l := range c.inOrder() {
		if !l.sending && l.DueMs <= nowMs {
			return l
		}
	}
	return nil
}

// advance finds the next subscribed event that is not blocked. more reports that records remain
// to be scanned.
func (c *sendState) advance(read *window, view *store.State, row store.Webhook) (found, more bool) {
	if len(c.letters) >= fsm.MaxDeliveries && !makeRoom(c) {
		return false, false
	}
	looked := 0
	for rec := range read.behind(view, c.head) {
		if looked++; looked > recordsAtOnce {
			return false, true
		}
		c.head = rec.ID
		c.passed++
		if !row.Wants(&rec.Record) {
			continue
		}
		if ahead := c.lanes[rec.Conversation]; ahead != nil && rec.Conversation != 0 {
			if ahead.following = append(ahead.following, follower{rec.ID, rec.Seq}); len(ahead.following) > MaxFollowing && !ahead.sending {
				c.giveUp(ahead)
			}
			continue
		}
		c.add(follower{rec.ID, rec.Seq}, rec.Conversation)
		return true, false
	}
	return false, false
}

// add schedules an event for immediate delivery.
func (c *sendState) add(f follower, conversation store.ConversationHandle) *letter {
	l := &letter{Delivery: store.Delivery{Webhook: c.webhook, Event: f.event, Seq: f.seq, Conversation: conversation}}
	c.letters[f.event] = l
	if conversation != 0 {
		c.lanes[conversation] = l
	}
	c.touched[f.event] = true
	return l
}

// makeRoom gives up the oldest letter if other events are being delivered, so that it cannot
// block them. If the receiver fails every event, nothing is given up.
func makeRoom(c *sendState) bool {
	failing := slices.DeleteFunc(c.inOrder(), func(l *letter) bool { return l.sending || l.Failure == "" || l.FirstMs > c.deliveredMs })
	if len(failing) == 0 {
		return false
	}
	c.giveUp(slices.MinFunc(failing, func(a, b *letter) int { return cmp.Compare(a.FirstMs, b.FirstMs) }))
	return true
}

// probe retries the oldest letter early, if the receiver is failing and has not been tried
// recently.
func (c *sendState) probe(nowMs int64) {
	if c.failingMs == 0 || c.sending > 0 || nowMs-c.lastTryMs < probeMs {
		return
	}
	if letters := c.inOrder(); len(letters) > 0 && letters[0].DueMs > nowMs {
		letters[0].probeAt(nowMs)
	}
}

// probeAt schedules an attempt that does not count against the retry limit.
func (l *letter) probeAt(nowMs int64) {
	if !l.sending && !l.probing && l.DueMs > nowMs {
		l.probing, l.dueAgain, l.DueMs = true, l.DueMs, nowMs
	}
}
